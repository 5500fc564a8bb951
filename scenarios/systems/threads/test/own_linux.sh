#!/bin/bash
# own_linux.sh WAVETANK LIBRARY: each way to a system call leads to the simulated Linux, or ends the run as UNKNOWN.
set -euo pipefail
program=$1
# shellcheck source=tools/wavetank/test/expect.sh
source "$(dirname "$0")/../../../../tools/wavetank/test/expect.sh"
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"

head='story: "No Raft." servers: 3 clients { count: 0 } liveness { owed: false } disk { on_crash: LOSE_ALL } duration: "2s"'
echo "$head"' step { after: "500ms" crash { target { all: true } } } step { restart { target { all: true } } }' >crash.textproto
echo "$head"' step { after: "100ms" fail_disk { target { servers: 1 } write: true } }' >errors.textproto
library=(--system "$2" --jobs 1)

RUST_BACKTRACE=1 ends 0 run crash.textproto "${library[@]}" --seeds 1..5 --check-determinism
is_silent_on warning
ends 0 replay crash.textproto --system "$2" --seed 1 --narrate all
[[ $(grep -c 'has called the next server' out) == 6 ]] || fail "not each start has called the next server"
says "its crash loses the creation of 'unsynced'"
says 'connects to port 7000'
[[ ! -e kept && ! -e unsynced ]] || fail "a write has reached the real machine"

is_unknown() {
    DEED=$1 ends 2 run crash.textproto "${library[@]}" --seed 1
    tr -s ' \n' ' ' <out >err
    says "$2"
}
is_unknown unknown 'in do_deed, makes the system call semget'
is_unknown unknown_in_assembly 'makes the system call semget'
DEED=tries_io_uring ends 0 run crash.textproto "${library[@]}" --seed 1
is_unknown needs_io_uring 'has asked for io_uring'
DEED=all_lead ends 1 run crash.textproto "${library[@]}" --seed 1
is_unknown all_lead_without_io_uring 'has asked for io_uring'
is_unknown program 'in do_deed, starts a program'
is_unknown name "looks up the name 'raft-2'"

DEED=abort ends 1 run crash.textproto "${library[@]}" --seed 1
says 'do_deed'
says "gdb -ex 'handle SIGSYS"
DEED=assert ends 1 run crash.textproto "${library[@]}" --seed 1
is_silent_on SystemCallTrap
DEED=stream ends 0 run crash.textproto "${library[@]}" --seeds 1..5
DEED=stream_and_race ends 1 run crash.textproto "${library[@]}" --seeds 1..20 --stop-on-failure
says rename
for end in assert err; do DEED=disk_error END=$end ends 0 run errors.textproto "${library[@]}" --seed 1; done
DEED="exit" ends 1 run crash.textproto "${library[@]}" --seed 1
DEED=exit ON_PURPOSE=1 ends 0 replay crash.textproto --system "$2" --seed 1 --narrate all
says 'stops on purpose'
DEED=disk_error ends 0 run errors.textproto "${library[@]}" --seed 1
is_silent_on complains
DEED=disk_error ends 0 replay errors.textproto --system "$2" --seed 1 --narrate all
says 'sees EIO'
says 'complains: Input/output error'
says 'stops because of its disk'
