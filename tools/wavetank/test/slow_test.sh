#!/bin/bash
# slow_test.sh PART WAVETANK [SCENARIOS [FIRST]]: correct servers that are slow do not fail, and the result says what
# was not checked. The part `drawn` runs that number of scenarios, each drawn from its own number.
set -euo pipefail
part=$1 program=$2 scenarios=${3:-6} first=${4:-1}
# shellcheck source=tools/wavetank/test/expect.sh
source "$(dirname "$0")/expect.sh"
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
excused='did not check how long clients wait.*can explain a long wait'

# pick VARIABLE VALUES...: sets the variable to one of the values. $RANDOM differs between versions of bash.
pick() {
    state=$(((state * 1103515245 + 12345) % 2147483648))
    local chosen=$((state / 65536 % ($# - 1) + 2))
    printf -v "$1" %s "${!chosen}"
}

# Server 2 returns with a backlog or for a snapshot. Then the majority needs it, and all others that run.
draw() {
    local state=$(($1 * 7919)) servers fault share rate quality place value options down id
    pick servers 3 3 5
    pick fault loss loss corrupt 'reorder_delay { constant: "2s" } reorder'
    pick share 5 20 30 50 80
    pick rate 3000 30000 300000
    pick quality "$fault: '$share%'" "bytes_per_second: $rate" "bytes_per_second: $rate queue_bytes_max: 8000" \
        "$fault: '$share%' bytes_per_second: $rate" 'latency { constant: "60ms" }' 'latency { constant: "400ms" }'
    pick place "network { $quality }" "client_network { $quality }" "link { to: 2 quality { $quality } }" \
        "link { from: 1 to: 2 quality { $quality } } link { from: 2 to: 1 quality { $quality } }" \
        "server_disk { server: 2 quality { bytes_per_second: $rate } }" "disk { bytes_per_second: $((rate * 5)) }"
    # Where no server can win an election, not even the recovery is possible.
    [[ $place != network*400ms* ]] || place="client_$place"
    pick value 10 1000 10000
    pick options '' 'snapshot_entries: 40 snapshot_trailing_entries: 5' \
        'snapshot_entries: 40 snapshot_trailing_entries: 5 snapshot_piece_bytes: 2000' \
        'window_messages_max: 1 entries_per_message_max: 1'
    for ((id = servers; id > servers / 2 + 1; --id)); do down+=" servers: $id"; done
    echo "story: 'drawn' servers: $servers duration: '40s' $place options { $options }
        clients { count: 2 keys: 200 value_bytes: $value think { constant: '40ms' } may_be_unanswered: true }
        step { crash { target { servers: 2 } } }
        step { after: '4s' restart { target { servers: 2 } } }
        step { crash { target { $down } } }"
}

drawn() {
    local number
    for ((number = first; number < first + scenarios; ++number)); do draw "$number" >"$number.textproto"; done
    "$program" run . --seed 1 --jobs 1 --quiet --json runs.json >out 2>err || true
    grep -qE '"failed": ?[1-9]' runs.json && fail 'correct servers fail'
    grep -qE '"verdict": ?"pass"' runs.json || fail 'no run passes'
    grep -q 'can explain a long wait' runs.json || fail 'no scenario is slow enough'
}

reported() {
    echo 'story: "s" duration: "1m" link { from: 1 to: 2 quality { loss: "50%" } } link { from: 2 to: 1 quality { loss: "50%" } }
        step { crash { target { servers: 3 } } }' >lossy.textproto
    ends 0 run lossy.textproto --seeds 1..3 --quiet --junit runs.xml
    says "$excused"
    grep -qE "$excused" runs.xml || fail 'JUnit does not say it'
    ends 0 run lossy.textproto --quiet --set link= --set duration=1s
    is_silent_on 'did not check'

    # The default limit of the recovery waits for a slow disk. The scenario's own limit does not.
    echo 'story: "s" duration: "0s" server_disk { server: 3 quality { bytes_per_second: 20000 } }
        clients { count: 1 value_bytes: 10000 operations_max: 60 mix { put: 1 } }
        step { when { operations_ok: 60 } }' >behind.textproto
    ends 0 run behind.textproto --quiet
    says 'did not check how long the recovery takes'
    ends 1 run behind.textproto --set liveness.caught_up_within=21s
    ends 2 run behind.textproto --set 'server_disk[1].quality.bytes_per_second=200'
    says 'the recovery still waits'
}

# Heartbeats arrive, but entries do not fit into the queue of the link, or wait there for minutes.
# In 491 and 709, the follower rejects old heartbeats from that queue meanwhile. In 528, it sends
# signs of life while one large message arrives. In 2498, it answers old questions about a snapshot.
entries_held_up() {
    local run # SCENARIO:SEED
    for run in 175:1 261:1 491:1 528:1 709:1 2498:2; do
        draw "${run%:*}" >held.textproto
        "$program" run held.textproto --seed "${run#*:}" >out 2>err || (($? == 2)) || fail "scenario $run fails"
    done
}

# With its own bound, the last phase of this recovery would take 50 million events.
gives_up() {
    echo "story: 'narrow' duration: '5s' events_max: 3000000
        link { from: 1 to: 3 quality { bytes_per_second: 500 } }
        link { from: 2 to: 3 quality { bytes_per_second: 500 } }" >narrow.textproto
    ends 2 run narrow.textproto --quiet
    says 'still waits for slow links or disks'
}

one_instant() {
    echo 'story: "s" duration: "0s" servers: 1 disk { write { constant: "0s" } } options { snapshot_piece_bytes: 1 }
        clients { count: 1 keys: 1000 value_bytes: 100000 operations_max: 15 mix { put: 1 } }
        step { when { operations_ok: 15 } take_snapshot { target { all: true } } }
        step { when { snapshots_taken: 1 } }' >pieces.textproto
    ends 2 run pieces.textproto
    says 'the time stands still'
}

"$part"
