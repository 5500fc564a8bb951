#!/bin/bash
# stuck.sh PART WAVETANK SYSTEMS: what the result says about a Raft that is stuck, and which known failures cover a bug.
set -euo pipefail
part=$1 program=$2 systems=$3
# shellcheck source=tools/wavetank/test/expect.sh
source "$(dirname "$0")/../../../tools/wavetank/test/expect.sh"
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"

unwrap() {
    tr -s '\n ' ' ' <out >line
    mv line out
}

retry_loop() {
    echo 'story: "s" duration: "0s" network { latency { constant: "50us" } } clients { mix { put: 1 } }
          step { when { operations_ok: 20 } }' >fast.textproto
    local run=(run fast.textproto --seed 1 --system "$systems/libstudent_that_retries.so")
    ends 1 "${run[@]}"
    unwrap
    says 'without progress: server 1 repeats Piece\{0\}, and server 3 answers Piece\{0\}'
    says '\(event [0-9]{1,5}\)' # a short trial without the delay is enough
    # Only a failure that is not known is confirmed without the delay.
    ends 0 "${run[@]}" --known-failure 'liveness: the members did not become equal within 20s: 1 behind' --json result.json
    grep -Eq '"events": ?[0-9]{1,5}\b' result.json || fail 'the loop was not delayed'
    # A written bound is judged on the scenario's own links.
    ends 1 "${run[@]}" --set liveness.caught_up_within=6s
    says '\(event 1[0-9]{5}\)'

    # Heartbeats alone are no loop, however many they are.
    ends 1 run --swarm --seeds 1..30 --jobs 1 --details --system "$systems/libstudent_that_keeps_leading.so"
    is_silent_on 'without progress'

    for many in echo beats; do
        RETRIES=$many ends 1 "${run[@]}" && unwrap && says 'liveness: .*without progress'
    done
    RETRIES=flood ends 2 "${run[@]}" && unwrap && says 'a retry loop has ended the run early'
    RETRIES=timer ends 0 "${run[@]}"
    RETRIES=pieces ends 0 "${run[@]}"
    RETRIES=data ends 0 "${run[@]}"
}

refused_request() {
    echo 'story: "s" duration: "1s"' >calm.textproto
    local run=(run calm.textproto --seed 1 --system "$systems/libstudent_that_only_transfers.so")
    ends 1 "${run[@]}"
    unwrap
    says 'server . was asked [0-9]{2,} times for the change to the voters .*, and refused it'
    is_silent_on 'times the same'
    ends 0 "${run[@]}" --known-failure 'liveness: is not removed'
}

# The bug's first wrong step is an incomplete leader. A known failure of its harm does not cover that step.
early_findings() {
    local run=(run --swarm --seeds 1..60 --jobs 1 --system "$systems/libstudent_with_bug.so" --end-at-known)
    local harm=(--known-failure 'durable quorum' --known-failure 'state machine safety' --known-failure liveness)
    ends 1 "${run[@]}" "${harm[@]}"
    says 'FAILED.*leader completeness'
    ends 0 "${run[@]}" "${harm[@]}" --known-failure 'leader completeness' --out failures
    says "^KNOWN 'leader completeness'"
    [[ -z $(find failures -mindepth 1) ]] || fail 'a run that passed has a folder'
}

"$part"
