#!/bin/bash
# explanations.sh WAVETANK: a story has what a failure needs, and nothing that is needless or later.
set -euo pipefail
program=$1
# shellcheck source=tools/wavetank/test/expect.sh
source "$(dirname "${BASH_SOURCE[0]}")/expect.sh"
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"

# tell COMMAND CODE SCENARIO: leaves only the story in the output, as one line.
tell() {
    echo "story: 'x' $3" >a.textproto
    ends "$2" "$1" a.textproto --seed 1
    sed -n '/how it came about/,/^$/p' out | sed -E 's/ +event [0-9]+$//' | tr -s ' \n' ' ' >err
    : >out
}

tell run 1 'step { at: "1s" expect { no_leader: true } } step { crash { target { all: true } } }'
says 'leads term 1' && is_silent_on crash

tell explain 0 'servers: 5
    step { at: "1s" pause { target { leader: true } resume_after: "1s" } }
    step { at: "3s" crash { target { random_followers: 1 } restart_after: "1ms" } }
    step { at: "4s" expect { metric: TERM max: 1 } }'
says 'needed .*pause' && is_silent_on crash
grep -oE 'H4sI[A-Za-z0-9+/=]+' failure.html | base64 -d | gunzip >out
says '"Needed"'

tell run 1 'step { at: "1s" crash { target { leader: true } } }
    step { always { holds { metric: TERM max: 1 } lasts: "3s" } }'
says 'goes from term 1 to term 2, becomes candidate'

tell run 1 'liveness { caught_up_within: "1ms" } duration: "2s" options { entries_per_message_max: 1 }
    link { from: 3 quality { latency { constant: "900ms" } } }
    step { crash { target { servers: 3 } } }'
says 'sends server 3: ' && says 'server 3 is follower'

tell run 1 'duration: "1s" liveness { leader_within: "20ms" } step { at: "500ms" crash { target { all: true } } }'
says 'crash; down for' && says 'has heard no server since its restart'

tell run 1 'duration: "1s" liveness { leader_within: "20ms" } clock { server: 2 offset: "2160000s" }
    step { at: "500ms" crash { target { all: true } } }'
says 'clocks server 2 is 25 days ahead'

# The details of one seed do not stand for others.
echo 'story: "x" step { at: "1s" expect { metric: OPERATIONS_OK max: 1 } }' >a.textproto
ends 1 run a.textproto --seeds 1..4 --out failures
says '^FAILED a.textproto, seeds 1..4: timeline: in seed 1: '
grep -qF "in the folder $(pwd -P)" failures/*-1/reproduce.txt || fail 'the commands have no folder'

echo 'story: "x" duration: "500ms" liveness { bare_majority_first: true }' >a.textproto
ends 0 replay 1 a.textproto
says 's  until a client is served, server . [a-z]'

# Random faults are tried one by one, also beside steps that wait.
tell explain 0 'duration: "1s" nemesis { crash_leader: 1 clock_drift: 3 interval { constant: "200ms" } }
    step { when { operations_ok: 5 } backup { may_fail: true } }
    step { at: "5s" expect { metric: TERM max: 1 } }'
says 'needed .*crash' && is_silent_on clock

# An independent step does not wait for the step before it, and the run waits for it.
tell run 1 'duration: "0s" step { always { holds { metric: TERM max: 1 } lasts: "3s" } }
    step { at: "9s" mark {} } step { at: "1s" independent: true crash { target { leader: true } } }'
says 'goes from term 1 to term 2'
echo 'story: "x" duration: "1s" step { at: "2s" independent: true resume { target { servers: 1 } } }' >a.textproto
ends 1 run a.textproto
echo 'story: "x" step { after: "2s" independent: true mark {} }' >a.textproto
ends 64 check a.textproto
says 'needs at' && says 'must be a fault'
