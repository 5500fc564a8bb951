#!/usr/bin/env bash
# Usage: output_test.sh PART PROGRAM
# What commands write for scripts, and what they print on a terminal.
set -euo pipefail
program=$2
test_ca=$(realpath "$(dirname "$0")/../../test-ca")
folder=$(mktemp -d)
trap '"$program" cluster kill --dir "$folder/c" >/dev/null 2>&1 || true; rm -rf "$folder"' EXIT
cd "$folder"

fail() {
    echo "$1"
    cat out err
    exit 1
}
# ends CODE ARGUMENTS...
ends() {
    local code=0
    "$program" "${@:2}" >out 2>err || code=$?
    [[ $code == "$1" ]] || fail "exit code $code of: ${*:2}"
}
# holds FILE EXPRESSION: in Python, where `j` is the JSON in the file.
holds() {
    python3 -c 'import json, sys; j = json.load(open(sys.argv[1])); assert eval(sys.argv[2])' "$@" || fail "not true: $2"
}
# on_terminal COLUMNS ARGUMENTS...: both outputs go to the file `out`.
on_terminal() {
    python3 -c 'import pty, sys; pty.spawn(sys.argv[1:])' \
        sh -c "stty cols $1 && exec \"\$@\"" sh "$program" "${@:2}" </dev/null | tr -d '\r' >out
}
free_port() {
    python3 -c 'import socket; s = socket.socket(); s.bind(("127.0.0.1", 0)); print(s.getsockname()[1])'
}
start_cluster() {
    local port
    port=$(free_port)
    mkdir c
    echo "cluster: 7 servers { id: 1 host: '127.0.0.1' port: $port }" >c/cluster.textproto
    ends 0 cluster start --dir c --timeout 60s
}

lost_checks() {
    echo 'story: "x" beyond_limit: true duration: "1s" step { at: "300ms" save_disk { target { all: true } } }
        step { at: "600ms" crash { target { servers: 1 } } } step { restore_disk { target { servers: 1 } } }' >old.textproto
    ends 0 run old.textproto --quiet
    grep -q 'did not check.*restored' out || fail "--quiet hides the lost checks"
}

stripped_program() {
    strip -o stripped "$program"
    ./stripped run --swarm --seeds 1..4 --shard 1/2 --json parts/1.json >out
    ends 2 run --swarm --seeds 1..4 --merge parts
    grep -q 'no part has the seeds 3..4' out || fail "the missing seeds are not named"
    ! grep -q 'another compiler' out || fail "the builds were not compared"
}

json_of_files() {
    echo 'story: "Calm." duration: "1s"' >calm.textproto
    echo 'servers: three' >broken.textproto
    ends 0 list calm.textproto --json -
    holds out 'j["scenarios"][0]["story"] == "Calm."'
    ends 64 check calm.textproto --json broken.textproto
    grep -q three broken.textproto || fail "--json has replaced a scenario"
    ends 64 check broken.textproto --json new/check.json
    holds new/check.json '"broken.textproto:1:" in j["mistakes"][0]'
    ends 0 check calm.textproto --json new/check.json
    grep -q Calm out || fail "the text is missing"
    holds new/check.json 'j["files"] == ["calm.textproto"] and not j["mistakes"]'
    ends 64 run calm.textproto --junit both --json new/../both
    grep -q 'would both write' err || fail "one report replaces the other"
    ends 0 run calm.textproto --junit /dev/null --json /dev/null
    ends 64 inspect calm.textproto --json new/check.json
    holds new/check.json 'j == {"version": 1, "exit_code": 64}'
    echo '{:process 0, :type :invoke, :f :read} {:process 0, :type :ok, :f :read, :value 1}' >history.edn
    for stream in - /dev/stdout; do
        ends 0 run calm.textproto --json $stream --details
        holds out 'j["runs"][0]["record"]["verdict"] == "pass"'
        ends 0 check-history history.edn --initial 1 --json $stream
        holds out 'j["histories"][0]["verdict"] == "pass"'
    done
    ends 64 run broken.textproto --json -
    holds out 'j == {"version": 1, "exit_code": 64}'
    ends 64 run calm.textproto --junit -
    [[ ! -e - ]] || fail "there is a file with the name -"
    ends 64 hunt calm.textproto --duration 1s --json calm.textproto/result.json
    # Each of these is the beginning of an option of its command.
    for line in "bench --warmup" "replay --record" "backup --as"; do
        read -ra words <<<"$line"
        ends 64 "${words[@]}" 1
        grep -q 'there is no option' err || fail "$line is taken for an abbreviation"
    done
    for line in "explain --html" "explain --format mermaid --to" "diff true --html" "replay --recorded --html"; do
        read -ra words <<<"$line"
        ends 64 "${words[@]}" calm.textproto 1 calm.textproto
        grep -q 'is a scenario, so' err || fail "$line would replace a scenario"
    done
    ends 74 check calm.textproto --json /dev/full
    ends 0 measure calm.textproto --seed 1 --format json
    mv out printed
    ends 0 measure calm.textproto --seed 1 --json -
    cmp out printed || fail "--json and --format json differ"
    for command in measure hunt; do
        ends 0 run calm.textproto --json earlier.json
        ends 64 $command calm.textproto --system missing.so --json earlier.json
        holds earlier.json 'j == {"version": 1, "exit_code": 64}'
    done
    echo 'story: "Too early." step { when { operations_ok: 1 } within: "1ms" }' >early.textproto
    ends 1 hunt early.textproto --causes 1 --json -
    holds out 'j["verdict"] == "fail" and j["runs"] > 0 and "story" in open(j["causes"][0]["file"]).read()'
}

json_of_servers() {
    start_cluster
    ends 0 client --cluster c put colour green
    for command in "client --cluster c" "cluster --dir c"; do
        read -ra words <<<"$command"
        ends 0 "${words[@]}" status --json -
        holds out 'j["leader"] == 1 and j["servers"][0]["role"] == "leader" and j["servers"][0]["term"].isdigit()'
    done
    ends 0 client --cluster c member list --json -
    holds out 'j["members"][0]["role"] == "voter"'
    ends 64 client --cluster c put colour red --json -
    ends 0 backup --cluster c saved
    ends 0 inspect saved --json -
    holds out 'j["verdict"] == "intact"'
    ends 0 cluster stop --dir c
    ends 1 client --cluster c status --json -
    holds out 'j["leader"] is None and not j["servers"][0]["answers"]'
    ends 0 inspect c/1 --json -
    holds out 'j["verdict"] == "intact" and j["server"] == 1 and j["cluster"] == "7"'
    ends 0 bench cluster --servers 1 --payload 4 --concurrency 1 --repeats 1 --messages 5 --warmup-messages 1 \
        --results results.sqlite --json bench.json
    ends 0 bench show results.sqlite --json -
    cmp out bench.json || fail "bench show has other results"
}

hints() {
    ends 64 client --as voter
    grep -q "mean '--role'" err || fail "the hint is an option with another purpose"
    ends 64 replay --record record.json
    grep -q "mean '--compare'" err || fail "the hint is an option with another purpose"
    printf '%s\n' 'story: "caf\xe9"' >latin.textproto
    ends 0 check latin.textproto
    grep -q 'not UTF-8' err || fail "the escape has no notice"
    "$test_ca" --dir tls --cluster 7 --server 1 --client client=read+write+admin >out 2>err || fail "no certificates"
    ends 0 cluster start --dir c --tls tls --servers 1 --port "$(free_port)" --timeout 60s
    grep -q 'has no gateway.pem' err || fail "nothing says why there is no HTTP"
}

failures_on_a_terminal() {
    start_cluster
    ends 1 client --cluster c get colour
    [[ ! -s out && ! -s err ]] || fail "a script gets a message"
    on_terminal 80 client --cluster c get colour
    grep -q "there is no key 'colour'" out || fail "get says nothing"
    on_terminal 80 client --cluster c cas colour red green
    grep -q "does not have the value 'red'" out || fail "cas says nothing"
}

width() {
    local story="This story has so many words that it needs more than one line of a terminal with only eighty columns."
    echo "story: '$story' duration: '1s'" >long.textproto
    for command in run replay check measure; do
        local words=("$command" long.textproto)
        [[ $command == check ]] || words+=(--seed 1)
        on_terminal 160 "${words[@]}"
        grep -qF "$story" out || fail "$command does not use a wide terminal"
        COLUMNS=160 ends 0 "${words[@]}"
        ! grep -qF "$story" out || fail "$command has no fixed width in a file"
    done
}

"$1"
