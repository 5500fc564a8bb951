#!/bin/bash
# run.sh WAVETANK: the habits of main.go.in pass or are UNKNOWN, and its bugs fail. WAVETANK_GO names the Go.
set -euo pipefail
program=$(realpath "$1")
here=$(realpath "$(dirname "$0")")
# shellcheck source=tools/wavetank/test/expect.sh
source "$here/../../../../tools/wavetank/test/expect.sh"
go=${WAVETANK_GO:-go}
work=$(mktemp -d)
trap 'rm -rf "$work" "$("$go" env GOCACHE)/wavetank$work"' EXIT
cd "$work"

# A module without a go.mod, from a proxy that is a folder.
versions=$work/proxy/example.org/table/@v
mkdir -p mine example.org/table@v1.0.0 "$versions"
cp "$here/table.go.in" example.org/table@v1.0.0/table.go
cmake -E tar cf "$versions/v1.0.0.zip" --format=zip example.org/table@v1.0.0/table.go
echo 'module example.org/table' >"$versions/v1.0.0.mod"
echo '{"Version": "v1.0.0"}' >"$versions/v1.0.0.info"
cp "$here/main.go.in" mine/main.go
printf 'module example.org/mine\n\ngo 1.19\n\nrequire example.org/table v1.0.0\n' >mine/go.mod
export GOPROXY=file://$work/proxy GOSUMDB=off GOMODCACHE=$work/modules GOFLAGS=-modcacherw
(cd mine && "$go" mod download example.org/table)
"$here/../build.sh" mine mine.so

cat >calm.textproto <<'END'
story: "Each server reaches a later term."
clients { count: 0 }
duration: "300ms"
liveness { owed: false }
step { at: "290ms" expect { metric: TERM min: 2 } }
END
gives() { HABIT=$1 ends "$2" run calm.textproto --system ./mine.so --seed 1 --check-determinism; }

for habit in atomic select goto yield bounded bounded_with_break foreign_loop goroutines mutexes locked pool look_fails look_exits; do
    gives $habit 0
    BUG=yes gives $habit 1 && says 'election safety'
done
STAYS_HALF=yes gives look_fails 1 && says 'has a gap in its log'
gives endless 1 && says 'hang' && says 'wait .main.go:[0-9]+'
echo 'story: "x" clients { count: 0 } duration: "2s" liveness { owed: false }' >long.textproto
HABIT=endless_with_call ends 2 run long.textproto --system ./mine.so --seed 1
says 'may never end' && says 'main.go:[0-9]+'
# No owner hides the state for ever.
echo 'story: "x" clients { count: 0 } duration: "3s" liveness { owed: false }
    step { at: "2.9s" expect { metric: TERM min: 500 } }' >shown.textproto
for habit in busy_owners idle_owner owners_in_turns; do
    HABIT=$habit ends 0 run shown.textproto --system ./mine.so --seed 1
done
gives computes 0
BUG=yes gives computes 2 && says 'main.go:[0-9]+'
BUG=yes gives counts 1 && says 'election safety'
for habit in nobody logger listener; do
    gives $habit 2 && says 'no single mutex or goroutine'
    LOOK_LOCKS=yes gives $habit 2 && says 'no single mutex or goroutine'
done
# A change that spans two jobs looks like a wrong state, until the server acts on it.
for habit in jobs late_win; do
    gives $habit 2 && says 'before the server acted' && says 'only half changed'
done
gives jobs_that_send 1 && says 'election safety'
# Such a doubt excuses no harm: each server applies the commands of its own clients.
echo 'story: "x" clients { count: 9 } duration: "1s" liveness { owed: false } step { stop_clients {} }
    step { at: "70ms" start_clients {} }' >harm.textproto
HABIT=late_win ends 1 run harm.textproto --system ./mine.so --seed 1 && says 'state machine safety'

gives remembers 2 && says 'two runs of seed 1 differ'
gives registers 2 && says 'registers a name in a global table'
BUG=yes gives foreign_cache 1 && says 'election safety'
gives foreign_state 0
BUG=yes gives foreign_state 2 && says 'servers .table.go.' && says 'wavetank:shares'
echo '//wavetank:shares example.org' >>mine/main.go
"$here/../build.sh" mine mine.so
BUG=yes gives foreign_state 1 && says 'election safety'
