#!/bin/bash
# witness.sh WAVETANK LIBRARY: with_witness.c passes if it declares its witness, and is told to otherwise.
set -euo pipefail
program=$1
# shellcheck source=tools/wavetank/test/expect.sh
source "$(dirname "$0")/../../../tools/wavetank/test/expect.sh"
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
ends 0 run --swarm --system "$2" --seeds 1..100 --jobs 1
says 'a majority that needs a witness'
ends 0 run any_raft --system "$2" --seeds 1..10 --jobs 1 --known-failure 'timeline: the witness has a longer log'
says '^KNOWN'
echo 'story: "Clients write." step { when { operations_ok: 20 } }' >calm.textproto
UNDECLARED=yes ends 1 run calm.textproto --system "$2" --seed 1
says 'equality.*server 1 has applied'
says WT_WITNESS
