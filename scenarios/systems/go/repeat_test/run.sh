#!/bin/sh
# A seed gives the same run in each process, whichever runs came before it.
#     repeat_test/run.sh WAVETANK LIBRARY.so
set -eu
wavetank=$1
library=$2
scenario=$(dirname "$0")/restarts.textproto
run() { "$wavetank" run "$scenario" --system "$library" --jobs 1 --quiet "$@"; }
fail() {
    echo "error: $*" >&2
    exit 1
}

run --seeds 1..4 --check-determinism --digests "$library.together"
run --seed 4 --digests "$library.alone"
grep -qxFf "$library.alone" "$library.together" || fail "seed 4 has another digest after other runs"
"$wavetank" replay 4 "$scenario" --system "$library" --narrate >"$library.4"
"$wavetank" replay 3 "$scenario" --system "$library" --narrate >"$library.3"
[ "$(grep -c 'all exercises are done' "$library.4")" -eq 3 ] || fail "not all servers have finished: $library.4"
for source in math/rand crypto/rand select; do
    [ "$(grep -om 1 "$source [0-9]*" "$library.3")" != "$(grep -om 1 "$source [0-9]*" "$library.4")" ] ||
        fail "$source does not depend on the seed"
done
