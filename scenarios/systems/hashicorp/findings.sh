#!/bin/sh
# Builds the adapter with the Go that WAVETANK_GO names (or the `go` of the PATH), and repeats each bug of
# hashicorp/raft that docs/bugs-found.md describes. Fails if one does not show, or if its seed does not repeat.
# The same adapter must pass that seed with the copy of the library that repair.sh makes.
#     scenarios/systems/hashicorp/findings.sh WAVETANK FOLDER
set -eu
[ $# -eq 2 ] || { echo "usage: $0 WAVETANK FOLDER" >&2; exit 64; }
wavetank=$1
folder=$(realpath -m "$2")
here=$(cd "$(dirname "$0")" && pwd)
kit=$here/../go
# shellcheck source=scenarios/systems/go/prepare.sh
. "$kit/prepare.sh"
choose_go
go version
"$here/repair.sh" "$folder/repaired"
for variant in plain slow_log slow_heartbeats thorough; do
    flags="-ldflags=-w -X main.variant=$variant"
    GOPATH=/usr/share/gocode "$kit/build.sh" "$here" "$folder/$variant.so" "$flags"
    GOPATH=$folder/repaired "$kit/build.sh" "$here" "$folder/$variant.repaired.so" "$flags"
done

missing=0
# finding BUG SCENARIO VARIANT SEEDS PATTERN: the first of these seeds that fails must fail like this, and again alone.
finding() {
    bug=$1 seeds=$4 pattern=$5 library=$folder/$3 out=$folder/$2-$3
    set -- run "$here/$2.textproto" --jobs 1 --quiet
    "$wavetank" "$@" --system "$library.so" --seeds "$seeds" --stop-on-failure --digests "$out.digests" >"$out.txt" || true
    seed=$(sed -nE "s/^FAILED .*, seeds? ([0-9]+).*($pattern).*/\1/p" "$out.txt")
    if [ -z "$seed" ]; then
        result="NOT FOUND in seeds $seeds; see $out.txt" missing=1
    else
        "$wavetank" "$@" --system "$library.so" --seed "$seed" --digests "$out.alone" >/dev/null || true
        result="fails in seed $seed, which passes with the repaired library"
        "$wavetank" "$@" --system "$library.repaired.so" --seed "$seed" >"$out.repaired.txt" ||
            result="seed $seed ALSO FAILS with the repaired library; see $out.repaired.txt" missing=1
        grep -qxFf "$out.alone" "$out.digests" || result="seed $seed DOES NOT REPEAT" missing=1
    fi
    printf '%-36s %s\n' "$bug" "$result"
}
finding "a term falls" late_messages plain 1..50 'the term of server . fell'
finding "two leaders" late_messages slow_log 10..300 'has two leaders|two different entries|commits another entry'
finding "a leadership transfer never ends" transfers slow_heartbeats 1..40 'the leader answered no client'
finding "the same snapshot is sent for ever" snapshots slow_heartbeats 81..400 'the leader answered no client'
finding "wrong commits after a disk error" failing_disks slow_heartbeats 1..100 'commits another entry'
finding "a hung leader stays" hung_leader plain 1..3 'waits for a stalled disk'
finding "a late answer confirms a read" late_confirmation thorough 1..100 'read index|linearizability'
finding "a learner confirms a read" learner_confirms thorough 1..50 'read index|linearizability'
finding "a transfer fails under load" transfer_under_load thorough 1..200 'to be a leader'
finding "an unwritten configuration is used" unwritten_change plain 1..10 'no majority'
finding "the end of the log is wrong" failed_append plain 1..10 'log not found|to be caught up'
finding "the cache has a missing entry" cached_entry thorough 1..20 'gap in its log|log not found'
finding "replication waits for 10 s" long_backoff thorough 1..20 'waited 4s'
exit $missing
