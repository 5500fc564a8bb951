#!/bin/bash
# run.sh WAVETANK LIBRARY: when the state of main.go is judged, and what its server does after a disk error.
set -euo pipefail
program=$(realpath "$1")
library=$(realpath "$2")
# shellcheck source=tools/wavetank/test/expect.sh
source "$(realpath "$(dirname "$0")")/../../../../tools/wavetank/test/expect.sh"
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
cat >calm.textproto <<'END'
story: "Goroutines sync without a pause."
disk { write { constant: "5ms" } }
clients { count: 0 }
duration: "500ms"
liveness { owed: false }
END
gives() { HABIT=$1 ends "$2" run "${3:-calm}.textproto" --system "$library" --seed 1 --check-determinism; }

for WRITER in yes locks groups ''; do # another goroutine syncs for the one that holds the mutex
    for CONTENDED in '' yes; do
        export WRITER CONTENDED
        gives appends 0
        JUDGE=yes gives appends 2 && says "adapter's Entry has panicked in Entry .main.go"
        gives leads 1 && says 'election safety' # each whole state is still judged
    done
done

# The state belongs to one goroutine, or its mutex is held over a timer or a call.
sed 's/"500ms"/"800ms"/' calm.textproto >long.textproto
sed '/^disk/d' long.textproto >without_syncs.textproto
for WRITER in '' yes groups 3ms; do
    if [[ $WRITER == 3ms ]]; then scenario=without_syncs; else scenario=long; fi
    for OWNER in idles busy; do
        OWNER=$OWNER CONTENDED='' gives appends 0 "$scenario"
        OWNER=$OWNER CONTENDED='' gives leads 1 "$scenario" && says 'election safety'
    done
done
for CONTENDED in '' yes; do
    WRITER=3ms gives appends 0 without_syncs
    WRITER=3ms gives leads 1 without_syncs && says 'election safety'
done
WRITER=''

# A group commit is also recognized if its first wait changes nothing, or its first sync is slow.
EARLY=yes WRITER=groups gives appends 0
sed 's/"5ms"/"400ms"/; s/"500ms"/"2s"/' calm.textproto >slow.textproto
TICKS=yes WRITER=groups gives appends 0 slow

# The mutex of a connection hides the state only once, and not for long.
for CALL in 3ms 1h; do
    CALL=$CALL WRITER=groups gives leads 1 && says 'election safety' && says 'kept a mutex'
done
# A result says so, also if it is a pass. It says nothing of a mutex that is kept only for group commits.
gives appends 0 && says 'did not check every state'
CALL=3ms NO_CONNECTION=yes WRITER=groups gives appends 0 && says 'did not check every state'
NO_CONNECTION=yes WRITER=groups gives appends 0 && is_silent_on 'kept a mutex'

# It also stops hiding a state that no longer changes, even if nothing else wakes the server.
{ sed '/^disk/d' calm.textproto && echo 'step { at: "400ms" expect { metric: TERM min: 1 } }'; } >shown.textproto
gives rests 0 shown

CONTENDED='' NO_CONNECTION=yes gives takes_back 2 without_syncs && says 'only half changed'
CONTENDED='' NO_CONNECTION=yes SENDS=yes gives takes_back 1 without_syncs && says 'leader append-only'

gives look_asks 0
LOCKS=yes gives appends 0
LOCKS=yes gives leads 1 && says 'election safety'
gives look_reads_log 0
gives look_panics 2 && says "adapter's Look has panicked in Look .main.go"
gives look_waits 2 && says "adapter's Look must not block" && says 'main.go:[0-9]+'
gives entry_waits 2 && says "adapter's Entry must not block" && says 'main.go:[0-9]+'

{ cat calm.textproto && echo 'step { at: "102ms" fail_disk { target { servers: 1 } sync: true } }'; } >failing.textproto
gives unlocks 0 failing
HABIT=unlocks ends 0 replay failing.textproto --system "$library" --seed 1 --narrate all && says 'stops because of its disk'
