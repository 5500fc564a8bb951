#!/usr/bin/env bash
# usage: commands_test.sh PART WAVETANK. Tests the user's own commands beside the example in C.
# shellcheck source=scenarios/systems/executables/test/project.sh disable=SC2016
source "$(dirname "$0")/project.sh"
server good
good=(--exec "./good $words" -j 1)
calm=(run calm.textproto --seed 1 "${good[@]}")

# script NAME TEXT: writes a script, in which `ask REQUEST` asks the leader and sets `answer`.
script() {
    cat >"$1" <<END
#!/bin/bash
ask() {
    for ((id = 1; id <= \${SERVERS:-3}; ++id)); do
        exec 3<>/dev/tcp/10.0.0.\$id/27000 && echo "\$*" >&3 && read -r -t 1 answer <&3 || continue
        [[ \$answer == NOTLEADER* || \$answer == UNKNOWN ]] || return 0
    done 2>/dev/null
    return 1
}
$2
END
    chmod +x "$1"
}
# steps CODE TEXT [OPTIONS...]: runs a scenario with this text.
steps() {
    echo "story: \"Steps.\" duration: \"0s\" $2" >steps.textproto
    ends "$1" run steps.textproto --seed 1 "${good[@]}" "${@:3}"
}

part_verdicts() {
    # The first attempts of the set-up come before the election.
    script put 'ask PUT own 7 && echo 7 >/data/written'
    script get 'read -r wanted </data/written; ask GET own; echo "found $answer"; [[ $answer == "VALUE $wanted$1" ]]'
    ends 0 "${calm[@]}" --setup ./put --check ./get --details
    says "the check './get'"
    ends 1 "${calm[@]}" --setup ./put --check ./get --check './get 0'
    says "check at .*'./get 0' exits with status 1"
    says 'found VALUE 7'
    ends 2 "${calm[@]}" --check "sh -c 'echo no idea; exit 2'"
    says 'no idea'
    ends 1 "${calm[@]}" --check "sh -c 'kill -ABRT \$\$'"
    says SIGABRT
    ends 2 "${calm[@]}" --check "sh -c /app/missing"
    printf '#!/bin/sh\n[ ! -e broken ] && exec /app/good "$@"\n' >picky && chmod +x picky
    ends 1 run calm.textproto --seed 1 --exec "./picky $words" --check 'WAVETANK_ON=disk touch broken'
    ends 2 "${calm[@]}" --check ./missing
    says "the check './missing' does not start"
    ends 64 "${calm[@]}" --setup "sh -c 'echo no such user; exit 1'"
    says '--setup: .*has not succeeded.*no such user'
    ends 64 "${calm[@]}" --check 'true {nothing}'
    says '--check: \{nothing\} is no placeholder'
    ends 64 run calm.textproto --check true
    says '--check needs --exec'
    ends 1 "${calm[@]}" --check 'test {id} != 3'
    says 'for server 3'
    ends 2 "${calm[@]}" --client none
    says 'nothing was tested'
    ends 0 "${calm[@]}" --client none --setup ./put --check ./get
}

part_workloads() {
    script count 'until [[ -e /run/recovered ]]; do ask PUT n $((++n)) && kept=$n; sleep 0.1; done
        ask GET n; [[ ${answer#VALUE } -ge $kept ]] || { echo "has lost $kept"; exit 1; }'
    ends 0 run --swarm --seeds 1..2 "${good[@]}" --workload 'SERVERS={servers} ./count' --client none --check-determinism
    script once 'ask PUT n 1 || exit 2; until [[ -e /run/recovered ]]; do sleep 0.1; done
        ask GET n; [[ $answer == "VALUE 1" ]] || { echo "has lost its write"; exit 1; }'
    server lossy '/fdatasync(log_file)/d; s/^        report();//'
    echo 'story: "A power cut." duration: "0s" disk { on_crash: LOSE_ALL }
        step { after: "1s" crash { target { all: true } } }' >cut.textproto
    ends 0 run cut.textproto --seed 1 "${good[@]}" --client none --workload ./once
    ends 1 run cut.textproto --seed 1 --exec "./lossy $words" --client none --workload ./once --out found
    says 'has lost its write'
    says 'servers 1, 2, 3 +crash, which loses'
    ends 1 run found
    ends 0 run found "${good[@]}"
    # It begins when the servers answer, and so do the steps.
    steps 0 'step { after: "300ms" expect { operations_ok: 10 } }' --workload ./once
    ends 2 "${calm[@]}" --workload 'sleep 1000' --set 'liveness.stuck_after=5s'
    says /run/recovered
    script history 'printf "{:process 0 :type :%s :f :%s :value %s}\n" invoke write 1 ok write 1 invoke read nil ok read $1 >>"$WAVETANK_HISTORY"'
    ends 0 "${calm[@]}" --workload './history 1'
    ends 1 "${calm[@]}" --workload './history 2'
    says 'linearizability at .*the history of the workloads'
    ends 2 "${calm[@]}" --workload "sh -c 'echo nonsense >/data/history'"
    # Without clients and {election_ms}, nothing shows how long an election takes.
    ends 0 run calm.textproto --seed 1 --exec "./good ${words/\{election_ms\}/300}" --client none \
        --check "bash -c '((EPOCHSECONDS > 1700000030))'"
}

part_faults() {
    ends 2 "${calm[@]}" --fault true
    says "the fault 'true' has not run"
    ends 0 run --swarm --seeds 1..4 "${good[@]}" --fault "sh -c 'echo no such option; exit 1'"
    says 'has never succeeded; it exits with status 1: no such option'
    echo 'story: "Commands." duration: "5s" nemesis { command: 100000 crash: 1 interval { constant: "300ms" } }' >often.textproto
    ends 0 replay often.textproto --seed 1 --narrate --exec "./good $words" --fault 'WAVETANK_ON=server sleep 0.1'
    says "the fault 'WAVETANK_ON=server sleep 0.1' for server . ends with the crash of its machine"
    ends 1 run --swarm --seeds 1..20 "${good[@]}" --stop-on-failure --out found \
        --fault "WAVETANK_ON=disk sh -c 'for file in /data/*; do : >\$file; done'"
    ends 0 shrink found/*/ -j 1 --to small.textproto
    grep -q 'fault: "WAVETANK_ON=disk' small.textproto || fail "the shrunk file has no fault"
    ends 1 run small.textproto -j 1
    # A crash aims at a rename. This start needs both files or none, but creates one after the other.
    cat >renames <<'END'
#!/bin/sh
[ -e a ] && [ ! -e b ] && sleep 0.5 && exit 1
[ -e a ] || (touch x; mv x a; sync; touch b; sync) &
exec /app/good "$@" >/dev/null 2>&1
END
    chmod +x renames
    local rare='story: "Renames." duration: "1s" disk { write { constant: "5ms" } } nemesis { crash: 1 interval { constant: "900ms" }'
    echo "$rare }" >rare.textproto
    ends 0 run rare.textproto --seeds 1..4 --exec "./renames $words" -j 1
    echo "$rare ambush: \"100%\" }" >rare.textproto
    ends 1 run rare.textproto --seeds 1..4 --exec "./renames $words" -j 1 --stop-on-failure
    says 'server . +crashes[,;]'
    # The swarm keeps to the sizes that a server can have.
    for seed in {1..6}; do
        ends 0 run --swarm --seed "$seed" --print-scenario --exec "WAVETANK_SERVERS=3 ./good $words" --fault true
        says '^servers: 3$'
    done
    ends 64 run --swarm --exec "WAVETANK_SERVERS=4..5 ./good $words"
    says 'the trial run has 3 servers'
    ends 2 run --swarm --seed 2 "${good[@]}" --client none --setup 'test {servers} = 3' --check true
    says 'WAVETANK_SERVERS=3'
}

part_steps() {
    local served='step { when { operations_ok: 3 } }'
    steps 1 "$served"' step { run { check: "false" } }'
    says "the check 'false'"
    # Many commands do not hide an earlier fault in the explanation.
    steps 1 "$served"' step { pause { target { servers: 2 } resume_after: "10ms" } }
        step { repeat { times: 7 step { after: "20ms" run { fault: "true" } } } }' --check false
    says 'server 2 +is paused'
    steps 2 'step { run { fault: "sh -c /app/missing" } }'
    steps 0 "$served"' step { run { fault: "sh -c \"touch busy; sleep 3; rm busy\"" } }' --check 'test ! -e busy'
    # A server that a command stops has not crashed.
    printf '#!/bin/sh\necho $$ >/run/pid\nexec /app/good "$@"\n' >with_id && chmod +x with_id
    echo 'story: "A stop." duration: "2s" step { at: "1s" run { target { servers: 1 }
        fault: "WAVETANK_ON=server sh -c \"kill $(cat /run/pid)\"" } }' >stop.textproto
    ends 0 replay stop.textproto --seed 1 --narrate --exec "./with_id $words"
    says 'SIGTERM after a signal from a command'
    # A workload starts again with its server.
    steps 1 "$served"' step { run { workload: "WAVETANK_ON=server sh -c \"test ! -e seen && touch seen && sleep 2\"" target { servers: 1 } } }
        step { after: "1s" crash { target { servers: 1 } cause: KILL } }'
    says 'workload at'
    # A stopped server keeps what a command writes, also across a power cut.
    steps 0 "$served"' step { crash { target { servers: 2 } } }
        step { run { setup: "WAVETANK_ON=server sh -c \"echo 1 >note\"" target { servers: 2 } } }
        step { restart { target { servers: 2 } } }
        step { after: "1s" crash { target { servers: 2 } cause: POWER_CUT restart_after: "1ms" } }
        step { after: "1s" run { check: "WAVETANK_ON=server test -s note" target { servers: 2 } } }
        step { run { check: "WAVETANK_ON=server test ! -e note" target { servers: 1 } } }
        step { lose_disk { target { servers: 2 } } }
        step { run { check: "WAVETANK_ON=server test ! -e note" target { servers: 2 } } }'
    steps 2 "$served"' step { lose_disk { target { servers: [1, 2] } } }'
    says 'no majority is left'
    steps 0 'step { when { logs: "role=leader * commit=3" } crash { target { last_to_log: "role=leader" name: "old" } } }
        step { mark {} } step { when { logs: "role=leader" since_mark: true } within: "5s" }
        step { expect { not { server { target { named: "old" } logs: "role=leader" } since_mark: true } } }'
    steps 1 'step { when { logs: "never printed" } within: "1s" }'
    says 'no server has logged "never printed"'
    # A further server stays down until a step starts it, and may exit once it is removed.
    local spare='servers: 4 members { voters: [1, 2, 3] } '"$served"' step { expect { server { target { servers: 4 } is: DOWN } } }
        step { restart { target { servers: 4 } command: "sh -c \"echo I am {id}; exec sleep 1\"" } }
        step { when { logs: "I am 4" } within: "1s" }'
    steps 1 "$spare"' step { after: "2s" wait {} }'
    says 'server 4 exits'
    local removed=' step { run { setup: "true" removes { servers: 4 } } } step { after: "2s" wait {} }'
    steps 0 "$spare$removed"
    steps 1 "${spare/exec sleep 1/sleep 1; kill -SEGV \$\$}$removed"
    says SIGSEGV
    # A damaged byte may stop a server, which then has not crashed.
    steps 0 'disk { storage: SQLITE } step { when { operations_ok: 30 } rot_disk { target { servers: 2 } } }
        step { crash { target { servers: 2 } restart_after: "10ms" } } step { after: "1s" wait {} }' --details
    # The cluster goes back to empty disks. Only what was written after the mark may be lost.
    local marks='clients { mix { get: 1 put: 1 } think { constant: "10ms" } } step { mark { name: "early" } }
        step { when { operations_ok: 30 } mark { name: "late" } } step { lose_disk { target { all: true } } }'
    local again='step { restart { target { all: true } } } step { after: "2s" wait {} }'
    steps 1 "$marks"' step { run { setup: "true" restores: "late" } } '"$again"
    says linearizability
    steps 0 "$marks"' step { run { setup: "true" restores: "early" } } '"$again"
    ends 0 check steps.textproto
    says 'a step runs: true'
    ends 64 run steps.textproto --seed 1
    says 'an executable'
}

part_assertions() {
    # asserts TYPE CONDITION HIT MUST_HIT CODE: builds a server that writes this line, and expects the exit CODE.
    asserts() {
        local line="{\"antithesis_assert\":{\"assert_type\":\"$1\",\"condition\":$2,\"hit\":$3,\"must_hit\":$4,"
        line+='"message":"votes are in","location":{"file":"raft.c","begin_line":12},"details":{"term":5}}}'
        printf '#!/bin/sh\necho '\''%s'\'' >>"$ANTITHESIS_SDK_LOCAL_OUTPUT"\nexec /app/good "$@"\n' "$line" >asserting
        chmod +x asserting
        ends "$5" run calm.textproto --seed 1 --exec "./asserting $words"
    }
    asserts always false true true 1
    says "assertion at .*server . breaks the assertion 'votes are"
    says raft.c:12
    asserts reachability false true false 1
    asserts always true true true 0
    is_silent_on 'never reached'
    asserts reachability true true true 0
    asserts reachability false false false 0
    is_silent_on 'never reached'
    asserts always false false true 0
    says "the assertion 'votes are in' was never reached"
    asserts sometimes false true true 0
    says 'never reached'
    asserts always NaN true true 2
    says 'an assertion that is no'
}

"part_$part"
