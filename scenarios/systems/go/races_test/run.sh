#!/bin/bash
# run.sh WAVETANK LIBRARY: where and when the goroutines of main.go are held up.
set -euo pipefail
program=$(realpath "$1")
library=$(realpath "$2")
# shellcheck source=tools/wavetank/test/expect.sh
source "$(realpath "$(dirname "$0")")/../../../../tools/wavetank/test/expect.sh"
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
cat >calm.textproto <<'END'
story: "Goroutines run."
clients { count: 0 }
duration: "2s"
liveness { owed: false }
END
{ cat calm.textproto && echo 'hold_ups { places: "100%" longest: "20ms" }'; } >held.textproto

ends 0 run held.textproto --system "$library" --seeds 1..3 --jobs 1 --check-determinism --strict-notes
ends 0 replay held.textproto --system "$library" --seed 1 --narrate all
for deed in lock 'write lock' 'read lock' send select start; do says "delayed: ${deed}[.]"; done
is_silent_on 'delayed: (another package|with a mutex|global|watch)'
says 'last index [0-9]+ -> 9[0-9]$' # the state is judged again and again
says 'held up before it locks a mutex in watchAll.func1 .main.go:[0-9]'
says 'held up before it sends on a channel in watchAll.func4 .main.go:[0-9]'
says 'held up at its start in watchAll.func6 .main.go:[0-9]'
says 'held up between two locks in watchAll'
is_silent_on 'after it unlocks'

sed 's/places:/after_unlocks: true &/' held.textproto >unlocks.textproto
ends 0 run unlocks.textproto --system "$library" --seed 1 --check-determinism
ends 0 replay unlocks.textproto --system "$library" --seed 1 --narrate all
for number in 1 2 3; do says "held up after it unlocks a mutex in watchAll.func${number}[^ ]* .main.go:[0-9]"; done
is_silent_on 'delayed: (another package|with a mutex|global|watch)'

# Of the 11 places, about two are chosen.
sed 's/places:/places_max: 2 &/' held.textproto >few.textproto
places=0
for seed in {1..10}; do
    ends 0 replay few.textproto --system "$library" --seed "$seed" --narrate 1s..
    places=$((places + $(sed -n 's/.*is held up //p' out | sort -u | wc -l)))
done
((places >= 10 && places <= 40)) || fail "10 seeds have chosen $places places"

sed 's/places:/after_first_write: true &/' held.textproto >unserved.textproto
ends 0 replay unserved.textproto --system "$library" --seed 1 --narrate all
is_silent_on 'delayed|is held up'

ends 0 replay calm.textproto --system "$library" --seed 1 --narrate all
is_silent_on 'delayed|held up'

# They end with the faults. This library then elects no leader.
sed 's/owed: false/leader_within: "1s"/' held.textproto >recovery.textproto
ends 1 replay recovery.textproto --system "$library" --seed 1 --narrate 2.001s..
is_silent_on 'is held up'

sed 's/100%/0%/' held.textproto >none.textproto
ends 2 run none.textproto --system "$library" --seed 1 && says 'no goroutine was held up'
TYPO=e ends 2 run held.textproto --system "$library" --seed 1 && says 'no goroutine was held up.*HoldUpPackages'
HABIT=cache ends 2 run held.textproto --system "$library" --seed 1 --check-determinism && says 'two runs of seed 1 differ'
HABIT=wrong_entry ends 2 run calm.textproto --system "$library" --seed 1 && says 'method Entry of the server'
HABIT=wrong_order ends 2 run calm.textproto --system "$library" --seed 1 && says 'method Order of the server'
HABIT=own_entry ends 0 run calm.textproto --system "$library" --seed 1
ends 64 run held.textproto --seed 1 && says HoldUpPackages
