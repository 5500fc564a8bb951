#!/bin/bash
# stacks.sh etcd|bolt WAVETANK SEEDS: tests etcd's whole server, or hashicorp/raft on Bolt. With the library's known
# bugs repaired, the adapter must pass so many seeds of the swarm. With Debian's sources, it must repeat its runs,
# show known bugs, and fail within 50 seeds if syncing is off. It uses the Go that WAVETANK_GO names.
set -euo pipefail
[[ $# == 3 && $1 =~ ^(etcd|bolt)$ ]] || { echo "usage: $0 etcd|bolt WAVETANK SEEDS" >&2; exit 64; }
program=$(realpath "$2")
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=tools/wavetank/test/expect.sh
source "$here/../../tools/wavetank/test/expect.sh"
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"

if [[ $1 == etcd ]]; then
    adapter=etcd_server library=etcd
else
    adapter=hashicorp library=hashicorp
fi
# build NAME SYNCING. etcd's adapter has no variants, and ignores "bolt".
build() {
    "$here/go/build.sh" "$here/$adapter" "$1.so" -tags bolt -ldflags "-w -X main.variant=bolt -X main.syncing=$2"
}
"$here/$library/repair.sh" "$work/repaired"
GOPATH=$work/repaired build repaired ''
build unchanged ''
build ext4 ext4
build unsynced off

# shows_bug SCENARIO SEEDS WORDS [LIBRARY]. By default, the bug of lost_files cannot hide this one.
shows_bug() {
    ends 1 run "$here/$adapter/$1.textproto" --system "./${4:-ext4}.so" --seeds "1..$2" --jobs 1 --stop-on-failure
    says "$3"
    ends 0 run "$here/$adapter/$1.textproto" --system ./repaired.so --seeds "1..$2" --jobs 1
}
shows_bug lost_files 10 'two leaders|term of server . fell' unchanged
ends 0 run "$here/$adapter/lost_files.textproto" --system ./ext4.so --seeds 1..10 --jobs 1
if [[ $1 == etcd ]]; then
    shows_bug repeated_read 20 'linearizability: .* returned "old"'
    shows_bug removed_leader 10 'there is no leader'
    shows_bug lost_commit 10 'no leader 5s after'
    shows_bug ignored_candidate 60 'waited 30s for leaders'
    ends 0 run "$here/$adapter/hung_voter.textproto" --system ./ext4.so --seeds 1..10 --jobs 1
else
    shows_bug hung_leader 20 'waits for a stalled disk'
fi
ends 0 run --swarm --system ./ext4.so --seeds 1..5 --jobs 1 --check-determinism
for seed in {1..50}; do
    "$program" run --swarm --system ./unsynced.so --seed "$seed" >out 2>err || ! grep -q 'loses writes to' out || break
done
says '^FAIL'
says 'loses writes to'
ends 0 run --swarm --system ./repaired.so --seeds "1..$3" --jobs 1
