#!/bin/bash
# test_uv.sh WAVETANK INCLUDE_FOLDER SEEDS: tests libraft with its own transport and storage. With its known bugs
# repaired, it must pass so many seeds of the swarm, and repeat its runs. Without its syncs, it must fail within 50.
set -euo pipefail
[[ $# == 3 ]] || { echo "usage: $0 WAVETANK INCLUDE_FOLDER SEEDS" >&2; exit 64; }
program=$(realpath "$1")
headers=$(realpath "$2")
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=tools/wavetank/test/expect.sh
source "$here/../../../tools/wavetank/test/expect.sh"
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"

"$here/repair.sh" "$work"
export VARIANT=-DLIBRAFT_UV
"$here/build.sh" raft repaired.so "$headers"
sed -i 's/flags |= O_DSYNC;//' raft/src/uv_fs.c
sed -i -E 's/return uv_fs_f(data)?sync\(.*/return 0;/' raft/src/uv_os.c
"$here/build.sh" raft unsynced.so "$headers"

ends 0 run --swarm --system ./repaired.so --seeds 1..10 --jobs 1 --check-determinism
ends 1 run --swarm --system ./unsynced.so --seeds 1..50 --jobs 1 --stop-on-failure
ends 0 run --swarm --system ./repaired.so --seeds "1..$3" --jobs 1 --known-failure 'crash: is past last snapshot'
