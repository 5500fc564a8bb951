#!/bin/bash
# stacks.sh etcd|bolt WAVETANK SEEDS: tests etcd's whole server, or hashicorp/raft on Bolt. With the library's known
# bugs repaired, the adapter must pass so many seeds of the swarm. With Debian's sources, it must repeat its runs,
# show a known bug, and fail within 50 seeds if syncing is off. It uses the Go that WAVETANK_GO names.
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
    adapter=etcd_server library=etcd scenario=repeated_read bug='linearizability: .* returned "old"'
else
    adapter=hashicorp library=hashicorp scenario=hung_leader bug='waits for a stalled disk'
fi
# build NAME SYNCING. etcd's adapter has no variants, and ignores "bolt".
build() {
    "$here/go/build.sh" "$here/$adapter" "$1.so" -tags bolt -ldflags "-w -X main.variant=bolt -X main.syncing=$2"
}
"$here/$library/repair.sh" "$work/repaired"
GOPATH=$work/repaired build repaired on
build unchanged on
build unsynced off

ends 1 run "$here/$adapter/$scenario.textproto" --system ./unchanged.so --seeds 1..20 --jobs 1 --stop-on-failure
says "$bug"
ends 0 run "$here/$adapter/$scenario.textproto" --system ./repaired.so --seeds 1..20 --jobs 1
[[ $1 != etcd ]] || ends 0 run "$here/$adapter/hung_voter.textproto" --system ./unchanged.so --seeds 1..10 --jobs 1
ends 0 run --swarm --system ./unchanged.so --seeds 1..5 --jobs 1 --check-determinism
ends 1 run --swarm --system ./unsynced.so --seeds 1..50 --jobs 1 --stop-on-failure
says 'loses writes to'
ends 0 run --swarm --system ./repaired.so --seeds "1..$3" --jobs 1
