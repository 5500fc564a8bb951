# shellcheck shell=bash
# Servers of $program in namespaces of their own, with their folders in $data.
# shellcheck source=tools/wavetank/test/expect.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../test/expect.sh"
# shellcheck source=tools/wavetank/cluster/test/namespaces.sh
source "$(dirname "${BASH_SOURCE[0]}")/namespaces.sh"
mkdir disk && mount -t tmpfs -o size=512m tmpfs disk
declare -A pid=()
data=disk/data

# plan OPTIONS ID...: writes the cluster's file.
plan() {
    local id
    echo "cluster: 11 log_files: true" >file
    echo "options { election_timeout_min: '200ms' election_timeout_max: '400ms' heartbeat_interval: '20ms' $1 }" >>file
    for id in "${@:2}"; do echo "servers { id: $id host: '127.0.0.1' port: 700$id http_port: 710$id }" >>file; done
}
up() {
    "${program:?}" serve --id "$1" --cluster file --dir "$data/$1" "${@:2}" 2>"$1.log" &
    pid[$1]=$!
}
up_all() { up 1 "$@" && up 2 "$@" && up 3 "$@"; }
# end SIGNAL ID...
end() {
    local id
    for id in "${@:2}"; do
        kill "-$1" "${pid[$id]}"
        wait "${pid[$id]}" || true
        unset "pid[$id]"
    done 2>/dev/null
}
client() { ends 0 client --cluster file --timeout 60s "$@"; }
try() { "$program" "$@" >out 2>err; }
settle() { eventually curl -sf -o out http://127.0.0.1:7101/settledz; }
is_ready() { curl -s -o out -w '%{http_code}' "http://127.0.0.1:710$1/readyz" | grep -q 200; }
# reports ID PATTERN: the server is not ready, for this reason.
reports() { ! is_ready "$1" && grep -qE -- "$2" out; }
all_have_lost() { reports 1 'has lost' && reports 2 'has lost' && reports 3 'has lost'; }
