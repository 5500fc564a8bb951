#!/bin/bash
# size_limit.sh WAVETANK LIBRARY: with_size_limit.c may refuse a size that the swarm has drawn, and no other.
set -euo pipefail
program=$1
system=(--system "$2")
# shellcheck source=tools/wavetank/test/expect.sh
source "$(dirname "$0")/../../../tools/wavetank/test/expect.sh"
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
unchecked='did not check large commands'
swarm=(run --swarm --seeds 1..30 --jobs 1 "${system[@]}")
for manner in refuses names_no_leader; do
    LARGE=$manner ends 0 "${swarm[@]}"
    says "$unchecked .in [0-9]+ of 30 runs"
done

ends 0 "${swarm[@]}" --quiet --junit runs.xml
says "$unchecked"
grep -q "$unchecked" runs.xml || fail 'JUnit does not say it'

# Followers refuse every command, and so does a former leader. That excuses no silent leader.
echo 'story: "s" duration: "1s" client_network { duplicate: "30%" }
      clients { value_bytes: 500 size_may_be_refused: true may_be_unanswered: true }' >free.textproto
ends 0 run free.textproto --seeds 1..9 "${system[@]}"
for manner in ignores steps_down; do
    LARGE=$manner ends 1 run free.textproto --seeds 1..9 "${system[@]}" --json runs.json
    ! grep -qE '"verdict": ?"pass"' runs.json || fail "a seed passes although the leader $manner"
done
ends 1 run free.textproto --seed 1 "${system[@]}" --set clients.size_may_be_refused=
says 'answered no put of 5[0-9]{2}'
says 'size_may_be_refused:'
ends 1 run free.textproto --seed 1 "${system[@]}" --set "step[+]={ invoke { value: '$(printf '%0300d' 0)' key: 'k' } }"
says 'answered no put of 3[0-9]{2}'

# A size that was served must stay so. With 120 bytes, only a cas is large.
for bytes in 120 500; do
    LARGE=takes_at_first ends 1 run free.textproto --seed 1 "${system[@]}" --set clients.value_bytes=$bytes \
        --set 'clients.mix={ put: 1 cas: 1 }' --set client_network=
    tr -s '\n ' ' ' <out | grep -E 'a write of [0-9]{3,4} bytes was acknowledged' >/dev/null || fail 'the cause is not named'
done
# Near the limit, the length of the key decides whether a value fits.
ends 0 run free.textproto --seed 1 "${system[@]}" --set 'clients.mix={ put: 1 cas: 1 }' \
    --vary "clients.value_bytes=$(seq -s , 68 71),$(seq -s , 141 145)"

# All clients wait for their first write until the recovery, so the faults were not tested.
ends 2 run free.textproto --seeds 1..3 "${system[@]}" --set clients.may_be_unanswered= --set 'clients.mix={ put: 1 }'
says 'value_bytes'

# The files that come from the swarm demand no more than it did.
LARGE=ignores ends 1 "${swarm[@]}" --stop-on-failure --keep 1 --out failures
seed=$(grep -oE -m 1 'seed [0-9]+' out | cut -d ' ' -f 2)
ends 0 run --swarm --seed "$seed" "${system[@]}" --print-scenario
mv out printed.textproto
LARGE=aborts ends 0 shrink free.textproto --seed 1 "${system[@]}" --jobs 1 --to shrunk.textproto
for what in --swarm printed.textproto shrunk.textproto failures/*/; do
    for command in run replay; do
        ends 0 "$command" "$what" --seed "$seed" "${system[@]}"
        says "$unchecked"
    done
done
