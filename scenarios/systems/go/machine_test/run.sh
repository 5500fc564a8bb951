#!/bin/bash
# run.sh WAVETANK LIBRARY [grpc]: runs the cases of the library that is built from this folder. The last word
# says that it was built with grpc.go.in.
set -euo pipefail
program=$(realpath "$1")
library=$(realpath "$2")
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=tools/wavetank/test/expect.sh
source "$here/../../../../tools/wavetank/test/expect.sh"
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"

# gives CASE CODE SEEDS [STEPS]: the steps come before the one that waits for the case.
gives() {
    sed "\$i ${4:-#}" "$here/case.textproto" >case.textproto
    # The other cases send nothing between servers.
    [[ $1 =~ ^(streams|udp|reset|http|keepalive|grpc)$ ]] || sed -i '/^network/d' case.textproto
    CASE=$1 ends "$2" run case.textproto --system "$library" --seeds "1..$3" --check-determinism --jobs 1 --out failures
    tr -s ' \n' ' ' <out >>err
}
gives conn 0 1
gives streams 0 2
gives udp 0 3
gives reset 0 5 'step { after: "10s" crash { target { servers: 2 } cause: POWER_CUT restart_after: "10s" } }'
gives options 0 1
gives questions 1 1 && says 'all questions are answered'
gives http 0 3
CASE=http ends 0 replay 1 case.textproto --system "$library" --narrate all
says "[0-9]+ bytes with 'GET /who" && says "[0-9]+ bytes with 'HTTP/1.1 200"
gives refused 0 1
gives entry 0 1
gives entry_writes 2 1 && says 'os.Remove in Entry .* may only read files'
gives program_habits 0 1
gives wall 0 1
gives clock 0 1
gives steps 0 1 'step { at: "1s" change_clock { target { servers: 1 } step: "-1h" } } step { at: "3s" change_clock { target { servers: 1 } step: "2h" } }'
gives start_waits 0 1
gives symlink 0 1
gives broken_pipe 0 1
gives keepalive 0 2 'step { after: "5s" crash { target { servers: 2 } cause: POWER_CUT restart_after: "1s" } }'
mkdir scratch
TMPDIR=$work/scratch HOME=$work/scratch gives variables 0 1
for fault in 'fail_disk { target { servers: 2 } sync: true' 'fail_disk { target { servers: 2 } write: true' 'fill_disk { target { servers: 2 }'; do
    for each in error_goes_on error_panics error_is_fatal; do
        gives $each 0 1 "disk { storage: SQLITE } step { after: \"1s\" $fault mend_after: \"1s\" } } step { after: \"2s\" restart { target { all: true may_be_nobody: true } } may_be_idle: true }"
    done
done
gives exits 1 1 && says 'os.Exit.1. after: .*for no reason'
gives two_globals 0 1 && says 'change the global variable isBusy'
gives global_table 2 1 && says 'change the global variable table .globals.go.*a bug'
gives global_for_a_while 2 1 && says 'change the global variable isBusy'
gives global_mutex 2 1 && says 'waits for the mutex of the global variable fileMutex'
gives harmless_globals 1 1 && says 'panic: a bug'
crash='step { after: "1s" crash { target { servers: 2 } restart_after: "1ms" } }'
gives process 0 1 "$crash"
gives real_log 0 1
[[ ! -e real_log ]] || fail "a server has written to a real file"
gives files 0 1
gives storage 0 2 "$crash"
# The cases with EXT4 do not sync each folder.
EXT4=yes gives mapping 0 4 "$crash"
EXT4=yes gives written_mapping 0 2 "$crash"
EXT4=yes gives old_mapping 0 1 "$crash"
EXT4=yes gives holes 0 2 "$crash"
gives file_locks 0 1
gives listing 0 1
gives polling 0 1
gives own_locks 0 1 "$crash"
gives held_by_readers 0 1 "$crash"
crashes='step { repeat { times: 90 step { after: "33ms" crash { target { servers: 2 } restart_after: "1ms" } } } }'
EXT4=yes gives crashes 0 2 "$crashes"
EXT4=yes gives moves 0 5 "$crashes"
EXT4=yes gives names 0 2 "$crashes"
gives names 1 1 "$crashes" && says 'a name is lost'
EXT4=yes gives slow_start 0 3 "disk { write { constant: \"20ms\" } } $crashes"
[[ ${3:-} != grpc ]] || gives grpc 0 3 'step { after: "10s" crash { target { servers: 2 } restart_after: "2s" } }'
[[ -z $(find . -name 'done*' -o -name unsynced) ]] || fail "a simulated file is on the real disk"

gives name 2 1 && says 'looks up the name "nobody.invalid"'
gives program 2 1 && says 'exec...Cmd..Run in .* starts a program'
gives times 2 1 && says "syscall.Utimes in .* makes Linux's system call"
gives signal 2 1 && says 'os...Process..Signal in .*main.go:[0-9]+.* sends a signal'
gives raw 2 1 && says "main.go:[0-9]+.* makes Linux's system call 272 .unshare"
gives user 2 1 && says 'syscall.Setuid in .*main.go:[0-9]+'
gives unknown 2 1 && says 'system call 9999'
gives assembly 2 1 && says 'unix.SyscallNoError in .*main.go:[0-9]+.* in assembly code'
gives guess 2 1 && says 'unix.Fallocate in .*main.go:[0-9]+.* asks for the mode 0x8 of fallocate'
gives pipe 2 1 && says 'waits for a real descriptor'
for each in held held_by_reader held_for_reader; do
    gives $each 2 1 "$crash" && says 'locks.go:[0-9]+.* a mutex that a server held or waited for when it crashed'
done
for each in held_waiting awaited; do
    gives $each 2 1 "$crash" && says 'locks.go:[0-9]+.* the global variable global .* another server holds'
done
gives shared 2 1 && says 'os...File..Sync in .* that another server has opened'

echo data >precious
gives init_writes 2 1 && says 'misses "made/by/init", which an init function has made'
[[ $(<precious) == data && ! -e made && ! -e moved ]] || fail "an init function has changed a real file"
gives init_listens 64 1 && says 'an init function.* opens a socket'
echo 'story: "A stall." servers: 1 clients { count: 0 } duration: "1s"' >stall.textproto
CASE=stalls ends 1 run stall.textproto --system "$library" --seed 1 --out failures
says 'server 1 +a goroutine waits at main.go:[0-9]+' && says 'main.deadlock'
