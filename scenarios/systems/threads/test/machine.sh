#!/bin/bash
# machine.sh WAVETANK: each library has the simulated machine, with and without threads.
set -euo pipefail
program=$1
here=$(realpath "$(dirname "$0")")
root=$here/../../../..
# shellcheck source=tools/wavetank/test/expect.sh
source "$root/tools/wavetank/test/expect.sh"
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"

mkdir plugins
cc -shared -fPIC -xc /dev/null -o plugins/libplugin.so
for form in PLAIN THREADS GO; do
    cc -D_GNU_SOURCE -D$form -shared -fPIC -I "$root/core/system" "$here/machine.c" -Wl,-rpath,"\$ORIGIN/plugins" -o $form.so
done
echo 'extern "C" void throw_error() { throw 1; }' | c++ -c -fPIC -xc++ - -o throws.o
for form in PLAIN THREADS; do
    cc -D_GNU_SOURCE -D$form -shared -fPIC -I "$root/core/system" "$here/machine.c" throws.o -lstdc++ -o ${form}_CPP.so
done
# scenario NAME STEPS: it ends when the server is done.
scenario() {
    echo 'story: "One server acts." servers: 1 clients { count: 0 } liveness { owed: false } disk { on_crash: LOSE_ALL }' \
        "$2" 'step { when { leader_exists: true } within: "20s" may_be_idle: true }' >"$1.textproto"
}
scenario plain ''
scenario long 'step { at: "3s" mark {} }'
scenario set_back 'step { at: "1s" change_clock { target { servers: 1 } step: "-10s" } }'
scenario errors 'step { at: "1s" fail_disk { target { servers: 1 } write: true } } step { after: "1s" mend_disk { target { servers: 1 } } }
    step { restart { target { servers: 1 } } }'
for cause in KILL POWER_CUT; do
    scenario $cause 'step { at: "1s" crash { target { servers: 1 } cause: '$cause' } } step { restart { target { servers: 1 } } }'
done
# gives CODE FORM CASE [SCENARIO]: leaves the result as one line in `err`.
gives() {
    CASE=$3 ends "$1" run "${4:-plain}.textproto" --system "./$2.so" --seeds 1..3 --jobs 1 --check-determinism
    tr -s ' \n' ' ' <out >err
}
is_unchanged() { [[ $(cat precious) == real && ! -e other ]] || fail "a write has reached the real machine"; }

echo real >precious
for form in PLAIN THREADS; do
    TMPDIR=$work/plugins HOME=$work gives 0 $form files
    is_unchanged
    gives 0 $form clocks
    digest=$(grep -o 'digest [0-9a-f]*' out)
    gives 0 $form clocks
    says "$digest"
    gives 0 $form dlopen
    gives 0 $form declarations
    is_unchanged
    gives 0 $form freopen
    gives 1 $form freopen_and_abort
    says "Assertion .*freopen_and_abort"
    gives 0 $form srand
    for guard in handled ignored; do
        gives 2 $form raise_$guard
        says 'calls raise for the signal'
    done
    gives 1 $form raise_abort
    gives 2 $form sem_open
    says 'calls sem_open'
    for guard in ignored blocked handled; do gives 0 $form sigpipe_$guard; done
    gives 1 $form sigpipe
    says 'SIGPIPE ends a server that calls write'
    for function in look entry; do
        gives 2 $form ${function}_crashes
        says "the adapter has crashed in wavetank_$function"
        gives 2 ${form}_CPP ${function}_throws
        says "the adapter has crashed in wavetank_$function"
    done
    CASE=unsynced ends 0 replay KILL.textproto --system ./$form.so --seed 1 --narrate all
    says 'finds its file'
    CASE=unsynced ends 0 replay POWER_CUT.textproto --system ./$form.so --seed 1 --narrate all
    is_silent_on 'finds its file'
    CASE=disk_error ends 0 replay errors.textproto --system ./$form.so --seed 1 --narrate all
    says 'stops because of its disk'
done

gives 2 PLAIN sleep
says 'sleeps. That is simulated only if the library exports wavetank_threads'
gives 2 PLAIN thread
says 'starts a thread'
gives 2 GO overwrite
says "system call openat for 'precious'"
is_unchanged

gives 0 THREADS rebuilds long
gives 0 THREADS rebuilds_with_sync long
gives 0 THREADS cancel
gives 0 THREADS large_stack
echo 'story: "x" duration: "1s" clients { count: 0 } liveness { owed: false }' >three.textproto
gives 0 THREADS c_library three
cc -fsanitize=address -D_GNU_SOURCE -shared -fPIC -I "$root/core/system" "$here/machine.c" -o asan.so
if ! grep -q __asan_init "$program"; then
    CASE=nothing ends 64 run plain.textproto --system ./asan.so && says 'LD_PRELOAD='
    CASE=nothing LD_PRELOAD=$(cc -print-file-name=libasan.so) ASAN_OPTIONS=detect_leaks=0 ends 0 run plain.textproto --system ./asan.so
fi
echo 'void _ZN6google8protobuf23ShutdownProtobufLibraryEv(void) {}' >protobuf.c
cc -D_GNU_SOURCE -DGO -shared -fPIC -I "$root/core/system" "$here/machine.c" protobuf.c -o protobuf.so
CASE=nothing ends 64 run plain.textproto --system ./protobuf.so && says 'its own Protobuf'
gives 0 THREADS wall_clock set_back
gives 1 THREADS keeps_lock
says 'keeps a lock from 1 thread, and waits for a socket, pipe or timer, in wait_for_ever'
gives 1 THREADS never_starts
says 'wavetank_create. has not returned'
gives 1 THREADS retries
says 'is in a loop that wakes it every'

# On a machine that cannot trap system calls, only a library that uses files is UNKNOWN.
echo 'int prctl(int option) { return option == 59 ? -1 : 0; }' | cc -shared -fPIC -xc - -o old_linux.so
export ASAN_OPTIONS=${ASAN_OPTIONS:-}:verify_asan_link_order=0
for form in PLAIN THREADS; do
    LD_PRELOAD=$work/old_linux.so gives 0 $form nothing
    LD_PRELOAD=$work/old_linux.so gives 2 $form overwrite
    says 'Syscall User Dispatch'
    is_unchanged
done
