#!/bin/bash
# short_output_test.sh PART WAVETANK SYSTEMS: what a user of another Raft reads, and how much of it.
# SYSTEMS is the folder with the student's libraries.
set -euo pipefail
part=$1 program=$2 systems=$3
# shellcheck source=tools/wavetank/test/expect.sh
source "$(dirname "${BASH_SOURCE[0]}")/expect.sh"
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
cp "$systems/libstudent.so" libraft.so

# on_screen CODE ARGUMENTS...: runs the program on a terminal of 100 columns. `out` gets the lines of that screen.
on_screen() {
    local code=0
    python3 -c 'import os, pty, sys; sys.exit(os.waitstatus_to_exitcode(pty.spawn(sys.argv[1:])))' \
        bash -c 'stty cols 100 && NO_COLOR=1 exec -a wavetank "$@" 2>err' bash "$program" "${@:2}" </dev/null >raw || code=$?
    tr -d '\r' <raw | fold -w 100 >out
    [[ $code == "$1" ]] || fail "exit code $code of: ${*:2}"
}
has_at_most() {
    (($(wc -l <out) <= $1)) || fail "more than $1 lines"
}

pass() {
    on_screen 0 run --swarm --system ./libraft.so --seeds 1..20 -j1
    has_at_most 7
    says '^PASS .*libraft.so$'
    says '^ +members, transfers, lost disks +export wavetank_order$'
    says '^ +how long clients wait +promise WT_REPLACES_USELESS_LEADERS$'
    says '^ +digest [0-9a-f]{16}$'
    on_screen 0 run any_raft --system ./libraft.so --seeds 1..5 -j1
    has_at_most 7
    says '^PASS .*libraft.so; [0-9]+ left out$'
    ends 0 run any_raft --system ./libraft.so -j1 --details
    says '^left out: transfer_succeeds needs'
    says 'did not check disks, messages and timers'
    says 'export wavetank_order'
    says '^new seeds: .* --seeds fresh$'
    # Without a table, the result itself says what a library cannot show.
    echo 'story: "Calm." duration: "1s"' >calm.textproto
    ends 0 run calm.textproto --system "$systems/libstudent_with_promises.so"
    says 'did not check disks, messages and timers'
    is_silent_on 'not tested'
}

first_pass() {
    ends 0 new system --language c project
    cd project
    make -s libraft.so
    on_screen 0 run election.textproto --system ./libraft.so --seeds 1..100 -j1
    has_at_most 10
    says 'line 10 +a leader +waited'
    says 'logs, commits, applied entries, equal states +export wavetank_entry, call wt_apply'
    says 'linearizability, waits, recovery +answer clients, write liveness'
}

failure() {
    local bug
    for bug in that_keeps_leading with_bug; do
        cp "$systems/libstudent_$bug.so" libraft.so
        rm -rf failures
        on_screen 1 run --swarm --system ./libraft.so --seeds 1..200 -j1 --stop-on-failure --out failures
        has_at_most 22
        # The story has the other 11 of 22 lines. A blank line is only there if it fits.
        sed -i '/how it came about/,${/^        /d;/^$/d}' out
        has_at_most 11
        [[ $(tail -2 out | awk '{print $1, $2, $3}') == $'page: wavetank explain\nagain: wavetank run' ]] ||
            fail 'it does not end with two commands'
        [[ $(grep -c 'wavetank ' out) == 2 ]] || fail 'it has other commands'
        ends 1 run --swarm --system ./libraft.so --seeds 1..200 -j1 --stop-on-failure
        message=$(sed -n 's/^FAILED swarm, seed [0-9]*: [a-z ]*: //p' out | cut -c1-24)
        [[ $message && $(sed '/how it came about/,$d' out | grep -cF "$message") == 1 ]] || fail 'the finding is not told once'
    done
    ends 1 run failures --details
    says '^the smallest scenario .* shrink '
    cp "$systems/libstudent.so" libraft.so
    ends 0 run failures
    says 'The saved seed passes now'
    ends 0 run failures --seeds 1..2
    is_silent_on 'saved seed'
    ends 0 run failures --set origin=
    is_silent_on 'saved seed'

    # The user's own steps get the room that is left.
    echo 'story: "Never."' >long.textproto
    for _ in {1..30}; do echo 'step { after: "20ms" mark {} }'; done >>long.textproto
    echo 'step { expect { metric: TERM min: 1000 } }' >>long.textproto
    on_screen 1 run long.textproto --system ./libraft.so --seeds 1..3 -j1
    has_at_most 22
    says '> line 32'
}

# interrupt_after LINES ARGUMENT...: sends Ctrl-C when the search has shown its progress so often.
interrupt_after() {
    python3 - "$1" "$program" "${@:2}" <<'END' >out 2>err || fail 'Ctrl-C'
import contextlib, os, pty, signal, sys
child, terminal = pty.fork()
if child == 0:
    os.execv(sys.argv[2], sys.argv[2:])
shown = b""
while shown.count(b"searching: ") < int(sys.argv[1]):
    shown += os.read(terminal, 1000)
os.kill(child, signal.SIGINT)
with contextlib.suppress(OSError):
    while os.read(terminal, 1000):
        pass
code = os.waitstatus_to_exitcode(os.waitpid(child, 0)[1])
assert code in (130, -signal.SIGINT), code
END
}

# A search spends a part of its time between two batches of runs, so it gets the signal at several moments.
interrupted() {
    cp "$systems/libstudent_with_bug.so" libraft.so
    ends 1 run --swarm --system ./libraft.so --seeds 1..200 -j1 --stop-on-failure --out failures
    for lines in 1 2 3; do
        rm -f small.textproto
        interrupt_after "$lines" shrink failures --to small.textproto --duration 1h -j1
        ! grep -Eq 'seeds: ([0-9]{4}|[2-9][0-9]{2})' small.textproto || fail 'the file has too many seeds'
        ends 1 run small.textproto
    done
    # Without time to try other seeds, the file asks for none.
    ends 0 shrink failures --to small.textproto --duration 1ns -j1
    grep -q '^the file has 1 seed, and takes about' err || fail 'the cost is not shown'
    ! grep -q sample small.textproto || fail 'the file has seeds that nobody has tried'
    interrupt_after 1 explain failures --html page.html
    [[ -s page.html ]] || fail 'explain has written no page'

    # The signal comes as soon as a worker has begun a folder.
    echo 'story: "Never." step { at: "20s" expect { metric: TERM min: 1000 } }' >never.textproto
    "$program" run never.textproto --seeds 1..1000000 -j1 --out cut >out 2>err &
    until [[ -d cut/never-seed-2 ]]; do kill -0 $!; done
    kill $!
    wait $! || [[ $? == 143 ]] || fail "it does not end by the signal"
    for each in cut/*/; do [[ -s $each/scenario.textproto && -s $each/reproduce.txt ]] || fail "$each is not whole"; done
}

"$part"
