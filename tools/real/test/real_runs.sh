#!/bin/bash
# real_runs.sh WAVETANK LIBRARY STACK: `run --real` as a user calls it.
# A busy machine may make a run UNKNOWN. So a run that must pass or fail may instead name that
# reason, and the script says so; the opposite verdict is always wrong.
set -euo pipefail
program=$1 library=$2 stack=$3
folder=$(mktemp -d)
trap 'jobs -p | xargs -r kill; rm -rf "$folder"' EXIT
cd "$folder"

fail() {
    echo "FAILED: $*"
    cat out err
    exit 1
}
says() { cat out err | tr -s ' \n' ' ' | grep -qE -- "$1" || fail "nothing matches: $1"; }
# ends CODE ARGUMENTS...: a real run, which must end with this code.
ends() {
    local code=0
    "$program" run --real --dir "$folder/work" "${@:2}" >out 2>err || code=$?
    [[ $code == "$1" ]] || fail "exit code $code of: ${*:2}"
}
# The same, but returns 1 if the machine was too slow for a verdict.
judged() {
    local code=0
    "$program" run --real --dir "$folder/work" "${@:2}" >out 2>err || code=$?
    [[ $code == "$1" ]] && return 0
    [[ $code == 2 ]] || fail "exit code $code of: ${*:2}"
    says "too slow or too busy"
    echo "NOT JUDGED on this busy machine: ${*:2}"
    return 1
}
# scenario NAME LINES...: with long timeouts, so that short delays do no harm.
scenario() {
    printf '%s\n' 'story: "A test."' 'duration: "0s"' \
        'options { election_timeout_min: "1500ms" election_timeout_max: "2s" heartbeat_interval: "50ms" }' \
        "${@:2}" >"$1.textproto"
}
servers() { pgrep -f -- "serve .*--dir $folder/work/" || true; }
# await WHAT COMMAND...
await() {
    for _ in {1..3000}; do
        "${@:2}" && return
        sleep 0.02
    done
    fail "waited a minute for $1"
}
all_are_up() { [[ $(cat work/*/*/[123].log 2>/dev/null | grep -cE 'follows|leads term') -ge 3 ]]; }
one_is_paused() { ps -o stat= -p "$(servers | paste -sd,)" 2>/dev/null | grep -q T; }
has_started() { [[ $(cat work/*/*/1.log 2>/dev/null | grep -c "leads term") -ge $1 ]]; }
none_is_left() { [[ -z $(servers) ]]; }

refusals() {
    mkdir some
    scenario some/lossy 'client_network { loss: "1%" }' 'network {' '  loss: "1%" }'
    scenario some/clock 'step { wait {} }' 'step { change_clock { target { servers: 1 } step: "1s" } }'
    scenario some/counts 'step { expect { metric: MESSAGES max: 5 } }'
    scenario some/rots 'disk { storage: SQLITE }' 'nemesis { crash: 1' 'rot_disk: 1 }'
    scenario some/long 'step { after: "1h" wait {} }'
    ends 64 some/lossy.textproto
    says 'lost \(line 6\)'
    ends 64 some/clock.textproto
    says 'simulated clock \(line 5\)'
    ends 64 some/counts.textproto
    says 'messages between servers \(line 4\)'
    ends 64 some/rots.textproto
    says 'rot_disk \(line 6\)'
    ends 64 some/long.textproto
    says '--timeout allows'
    ends 64 some
    says 'nothing can run here'
    ends 64 --swarm
    scenario some/calm 'servers: 1' 'step { when { operations_ok: 5 } }'
    ends 2 some/calm.textproto some/clock.textproto
    if judged 0 some; then says '5 of 6 scenarios are left out'; fi
    [[ -z $(ls work) ]] || fail "files are left: $(ls work)"
}

# Each step shows its effect, so a fault that is not carried out makes the run fail.
faults() {
    scenario faults 'servers: 4' 'members { voters: [1, 2, 3] }' \
        'step { when { operations_ok: 5 } partition { shape: ISOLATE target { leader: true name: "old" } } }' \
        'step { when { server { target { leader: true except: "old" } is: LEADER } } heal_network {} }' \
        'step { when { caught_up: true } mark {} }' \
        'step { pause { target { leader: true } } }' \
        'step { when { metric: TERM min: 1 since_mark: true } resume { target { all: true } } }' \
        'step { when { one_leader: true } mark {} }' \
        'step { when { operations_ok: 5 since_mark: true } change_members { add { servers: 4 } } }' \
        'step { when { changes_done: 1 } transfer { to { servers: 4 } } }' \
        'step { when { leader_is: 4 } crash { target { servers: 1 } restart_after: "10ms" } }' \
        'step { when { transfers_done: 1 } expect { voters: 4 } may_be_idle: true }' 'step { after: "20ms" wait {} }'
    if judged 0 faults.textproto --junit junit.xml --json result.json --details; then
        says 'checked.*elections, logs and commits'
        grep -q -- '--real' result.json || fail "the result does not say that the servers were real"
        says '1 crash, 1 membership change, 1 transfer'
        grep -q 'failures="0"' junit.xml || fail "no JUnit"
    fi
    scenario slow 'clients { count: 1 think { constant: "0s" } }' 'network { latency { constant: "100ms" } }' \
        'step { when { operations_ok: 1 } mark {} }' \
        'step { after: "1s" expect { metric: OPERATIONS_OK max: 12 since_mark: true } }'
    judged 0 slow.textproto || true
}

verdicts() {
    scenario wrong 'step { when { leader_exists: true } expect { voters: 2 } }'
    if judged 1 wrong.textproto --out kept; then says 'line 4: expected voters to be 2; it is 3'; fi
    says 'replay --recorded kept/real/wrong-seed-1'
    [[ -s kept/real/wrong-seed-1/1.log && -d kept/real/wrong-seed-1/1.recording ]] || fail "nothing is kept"
    ! "$program" replay kept/wrong-seed-1 >out 2>err || fail "a real run was simulated"
    says 'is a run on real servers'
    ends 64 wrong.textproto --out --details
    says '--out needs a value'
    # The servers elect a leader while the clock of the scenario stands still.
    scenario hidden 'servers: 5' 'clients { count: 0 }' \
        'step { when { one_leader: true } crash { target { leader: true } } }' \
        'step { choose { target { random_followers: 1 name: "victim" } } }' \
        'step { repeat { times: 80 step { after: "2ms" crash { target { named: "victim" } restart_after: "1ms" } } } }' \
        'step { after: "30ms" expect { no_leader: true } }'
    judged 0 hidden.textproto || true
    # No server starts within these timeouts. The summary says that once for all runs.
    scenario hasty 'servers: 1' 'step { when { operations_ok: 1 } within: "10s" }' \
        'step { after: "100ms" crash { target { servers: 1 } restart_after: "1ms" } }' \
        'step { after: "2ms" wait {} }'
    sed -i 's/"1500ms"/"3ms"/; s/"2s"/"6ms"/; s/"50ms"/"1ms"/' hasty.textproto
    judged 0 hasty.textproto --seeds 1..2 --details || true
    says 'the exact times of the steps, because starting or stopping servers took too long'
    # After a late step, a missed expectation is no failure.
    scenario late 'servers: 1' 'step { when { operations_ok: 20 } within: "1ms" }' \
        'step { expect { metric: OPERATIONS_OK max: 0 } }'
    # The run waits for two seconds, so the election must be over well before.
    sed -i 's/"1500ms"/"200ms"/; s/"2s"/"300ms"/' late.textproto
    ends 2 late.textproto
    says 'too slow or too busy'
    scenario few 'servers: 1' 'clients { count: 1 operations_max: 5 }' \
        'step { when { operations_ok: 5 } expect { operations_ok: 20 } }'
    ends 2 few.textproto
    says 'it is 5;.* too slow or too busy'
    scenario fleeting 'servers: 1' 'step { when { joint: true } within: "1ms" }'
    ends 2 fleeting.textproto
    says 'between two looks'
    # If the client repeated its slow writes, their copies would fill the link for minutes.
    scenario patient 'servers: 1' 'client_network { bytes_per_second: 20000 queue_bytes_max: 64 MiB }' \
        'clients { count: 1 value_bytes: 16000 mix { put: 1 } request_timeout: "400ms" operation_timeout: "1m" }' \
        'step { when { operations_ok: 7 } within: "40s" }'
    ends 0 patient.textproto
}

# The survivor has entries that were never committed, and lacks some that were.
new_clusters() {
    scenario doomed 'clients { count: 4 keys: 3 new_keys_every: "1s" operation_timeout: "500ms" }' \
        'step { when { operations_ok: 20 } backup {} }' 'step { after: "200ms" restore_backup {} }' \
        'step { mark {} }' \
        'step { when { operations_ok: 20 since_mark: true }' \
        '       partition { shape: ISOLATE target { leader: true name: "old" } } }' \
        'step { after: "3s" recover { target { named: "old" } } }' 'step { mark {} }' \
        'step { when { operations_ok: 20 since_mark: true } expect { voters: 1 } }'
    if judged 0 doomed.textproto --details; then says 'Wavetank checked [^.]*linearizability'; fi
    scenario nothing 'step { restore_backup {} }'
    ends 1 nothing.textproto
    says 'there is no backup'
}

applications() {
    local program=$stack
    scenario stack 'step { when { operations_ok: 20 } crash { target { leader: true } } }'
    if judged 0 stack.textproto --details; then says 'Wavetank checked [^.]*linearizability'; fi
    scenario compacts 'step { wait {} }' 'step { take_snapshot { target { all: true } } }'
    ends 64 compacts.textproto
    says 'whole log \(line 5\)'
}

# in_background SCENARIO: sets `run`.
in_background() {
    "$program" run --real --dir "$folder/work" "$1.textproto" >out 2>err &
    run=$!
}
ended() {
    local code=0
    wait "$run" || code=$?
    [[ $code == "$1" ]] || fail "exit code $code instead of $1"
}

disturbances() {
    rm -rf work
    scenario calm 'step { when { one_leader: true } mark {} }' 'step { after: "100s" wait {} }'
    for signal in ABRT:1 KILL:2; do
        in_background calm
        await "a leader" all_are_up
        kill "-${signal%:*}" "$(servers | head -1)"
        ended "${signal#*:}"
        says 'server [123] has ended by itself, by signal'
        rm -rf work
    done
    scenario hung 'clients { count: 0 }' 'liveness { owed: false }' \
        'step { when { one_leader: true } always { holds { one_leader: true } lasts: "15s" } }'
    in_background hung
    await "a leader" all_are_up
    servers | xargs kill -STOP
    ended 2
    says 'has not answered'
    rm -rf work
    # The kills of the nemesis would cure the hang.
    scenario cured 'servers: 1' 'nemesis { crash: 1 interval { constant: "8s" } }' 'step { after: "10s" wait {} }'
    in_background cured
    await "a leader" has_started 1
    servers | xargs kill -STOP
    ended 2
    says 'has not answered'
    rm -rf work
    scenario paused 'step { pause { target { servers: 1 } } }' 'step { after: "100s" wait {} }'
    for signal in TERM:143 KILL:137; do
        in_background paused
        await "a paused server" one_is_paused
        kill "-${signal%:*}" "$run"
        ended "${signal#*:}"
        await "the end of all servers" none_is_left
    done
}

# rolled_back SCENARIO: its only server is down twice. The second time it gets the data of the first.
rolled_back() {
    rm -rf work copy
    in_background "$1"
    await "the first start" has_started 1
    await "the first crash" none_is_left
    local data
    data=$(echo work/*/*/1)
    cp -a "$data" copy
    await "the second start" has_started 2
    await "the second crash" none_is_left
    rm -r "$data" && mv copy "$data"
    ended 1
}

lost_data() {
    local twice=('servers: 1' 'step { when { operations_ok: 30 } crash { target { servers: 1 } } }'
        'step { after: "3s" restart { target { servers: 1 } } }' 'step { mark {} }'
        'step { when { operations_ok: 100 since_mark: true } crash { target { servers: 1 } } }')
    scenario survivor 'clients { new_keys_every: "500ms" operation_timeout: "500ms" }' "${twice[@]}" \
        'step { after: "3s" recover { target { servers: 1 } } }'
    rolled_back survivor
    says linearizab
    local program=$stack
    scenario replies "${twice[@]}" 'step { after: "3s" stop_clients {} }'
    rolled_back replies
    says 'acknowledged, but is lost'
}

ulimit -c 0
refusals
faults
verdicts
new_clusters
applications
disturbances
lost_data
judged 0 "$library/partitions/minority_with_leader.textproto" "$library/persistence/term_survives_restart.textproto" || true
