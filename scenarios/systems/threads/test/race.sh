#!/bin/sh
# race.sh WAVETANK LIBRARY CORRECT_LIBRARY WORDS
# The swarm finds the race of LIBRARY, with a report that has WORDS. The scenario that `shrink` makes
# of it fails in the same way, and passes without the race.
set -eu
wavetank=$1 library=$2 correct=$3 words=$4
folder=$(mktemp -d)
trap 'rm -r "$folder"' EXIT
cd "$folder"

fails() {
    code=0
    "$wavetank" run "$@" --system "$library" --jobs 1 --details > report || code=$?
    sed -n '/^FAILED/,$p' report
    [ "$code" = 1 ]
    tr -s '\n ' ' ' < report | grep -Eq "$words"
}

fails --swarm --seeds 1..5000 --stop-on-failure
seed=$(sed -n 's/^FAILED swarm,* seed \([0-9]*\).*/\1/p' report | head -n 1)
"$wavetank" shrink --swarm --seed "$seed" --system "$library" --jobs 1 --duration 2s --to small.textproto > said 2>&1
cat said
seed=$(sed -n 's/^seed: //p' small.textproto)
fails small.textproto --seed "$seed"
"$wavetank" run small.textproto --seed "$seed" --system "$correct"
