#!/bin/bash
# lost_files_test.sh FAULT WAVETANK LIBRARY: each file of a data folder, and the folder, gets this fault under
# the running leader, and then under all servers. An operator's commands follow. No acknowledged write
# may be lost, and no healthy server may end.
set -euo pipefail
fault=$1 program=$2
# shellcheck source=tools/wavetank/test/expect.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../test/expect.sh"
# shellcheck source=tools/wavetank/cluster/test/namespaces.sh
source "$(dirname "${BASH_SOURCE[0]}")/namespaces.sh"
mkdir disk && mount -t tmpfs tmpfs disk
declare -A pid

# FAULT ID FILE
deleted() { rm -r "disk/$1$2"; }
renamed() { mv "disk/$1$2" "disk/$1$2.moved"; }
replaced() { if [[ -n $2 ]]; then mv "disk/old$1$2" "disk/$1$2"; else renamed "$1" '' && mv "disk/old$1" "disk/$1"; fi; }
overwritten() {
    for each in ${2:-$files}; do
        # SQLite maps this file, so it would get a SIGBUS while `cp` has emptied it.
        [[ $each == *-shm ]] || : >"disk/$1$each"
        cat "disk/old$1$each" 1<>"disk/$1$each"
    done
}
failing() { echo "disk/$1$2" >>disk/failing; }

up() {
    LD_PRELOAD=$preload "$program" serve --id "$1" --cluster file --dir "disk/$1" "${@:2}" 2>>"disk/$1.log" &
    pid[$1]=$!
}
down() {
    for id in "$@"; do
        kill -9 "${pid[$id]}" 2>/dev/null || true
        wait "${pid[$id]}" 2>/dev/null || true
    done
}
plan() {
    echo "cluster: $1 options { election_timeout_min: '200ms' election_timeout_max: '400ms' heartbeat_interval: '40ms' }" >file
    for id in "${@:2}"; do echo "servers { id: $id host: '127.0.0.1' port: 700$id http_port: 710$id }" >>file; done
}
client() { ends 0 client --cluster file --timeout 60s "$@"; }
try() { "$program" "$@" >out 2>err; }
# write TIMEOUT: remembers the key if it was acknowledged.
write() { try client --cluster file --timeout "$1" put "key$((++keys))" precious && acknowledged+=("key$keys"); }
is_whole() { for key in "${acknowledged[@]}"; do client get "$key"; done; }
runs() { kill -0 "${pid[$1]}" 2>/dev/null; }
is_sick() { grep -q 'has lost its disk' "disk/$1.log"; }
is_settled() { curl -sf -o out http://127.0.0.1:7101/settledz; }
has_checkpoint() { (($(stat -c %s "disk/$1/raft.db") > 300000)); }

# Three servers, whose files have all changed since the copies disk/oldN were made.
prepare() {
    down "${!pid[@]}"
    rm -rf disk/*
    keys=0 acknowledged=()
    plan 11 1 2 3
    for id in 1 2 3; do up $id --create; done
    write 60s
    eventually is_settled
    for id in 1 2 3; do cp -a disk/$id disk/old$id; done
    for key in $(seq 9); do client put "large$key" "$(printf '%0100000d' 0)"; done
    eventually is_settled
    for id in 1 2 3; do client snapshot $id && eventually has_checkpoint $id; done
    write 60s
    eventually is_settled
    # A seal follows 20 ms after a write. If that fails, the server ends as its manual says.
    [[ $fault != failing ]] || eventually is_at_rest
}

# These hold no data. The server does not have the spare log file open.
is_harmless() { [[ $1 == /log-000002 || $1 == *-journal || ($1 == /raft.lock && $fault == overwritten) ]]; }

# hit FILE ID...
hit() {
    for id in "${@:2}"; do "$fault" "$id" "$1"; done
    [[ $fault == failing ]] || write 200ms || true
    if [[ $fault != failing ]] && ! is_harmless "$1"; then
        for id in "${@:2}"; do eventually is_sick "$id"; done
        ! curl -sf -o out "http://127.0.0.1:710$2/readyz" || fail "a sick server is ready"
        try client --cluster file status || true
        says "server $2 has lost its disk"
        (($# == 2)) || ! write 200ms || fail "a write is acknowledged"
    fi
    ends 0 backup --cluster file disk/saved
    for command in "snapshot $2" transfer "member list" "member add $2"; do
        read -ra words <<<"$command"
        try client --cluster file --timeout 100ms "${words[@]}" || true
    done
    try inspect "disk/$2" || true
}

under_leader() {
    client member list
    leader=$(awk '/leads/ { print $1 }' out)
    hit "$1" "$leader"
    write 60s || fail "the others do not go on"
    is_whole
    for id in 1 2 3; do
        [[ $id == "$leader" ]] || { runs $id && ! is_sick $id; } || fail "server $id was healthy"
    done
}

under_all() {
    hit "$1" 1 2 3
    for id in 1 2 3; do [[ $fault == failing ]] || runs $id || fail "server $id has ended"; done
    down 1 2 3
    plan 12 4
    ends 0 restore disk/saved --cluster file --id 4 --dir disk/4
    up 4
    is_whole
}

preload=
[[ $fault != failing ]] || preload=$3
export ASAN_OPTIONS=${ASAN_OPTIONS:-}:verify_asan_link_order=0
prepare
files=$(find disk/1 -type f -printf '/%f\n' | sort)
[[ $files == */log-000001*/raft.db-wal* ]] || fail "the files are $files"
for name in '' $files; do
    for where in under_leader under_all; do
        echo "${name:-the folder} is $fault, $where"
        prepare
        $where "$name"
    done
done
