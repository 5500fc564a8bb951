#!/bin/bash
# verdict_test.sh PART WAVETANK: what is asked of another Raft happens, or the verdict is not PASS.
# The libraries are the student's Raft with model-written changes.
set -euo pipefail
part=$1 program=$2
top=$(cd "$(dirname "$0")/../../.." && pwd)
# shellcheck source=tools/wavetank/test/expect.sh
source "$top/tools/wavetank/test/expect.sh"
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"

library() { cc -shared -fPIC -x c -I"$top" -I"$top/scenarios/systems/student" -I"$(dirname "$program")/library/include" -o "$1.so" -; }
# student NAME DEFINITIONS AT_START BEFORE_MESSAGE
student() {
    library "$1" <<END
#include <stdio.h>
#include <stdlib.h>
#include <wavetank/kit.h>
${2:-}
#define wavetank_create create
#define wavetank_receive receive
#include "raft.c"
#undef wavetank_create
#undef wavetank_receive
void* wavetank_create(wt_host* host) { ${3:-}; return create(host); }
void wavetank_receive(void* me, uint32_t from, wt_bytes bytes) { wt_host* host = ((server*)me)->host; ${4:-}; receive(me, from, bytes); }
END
}
# gives CODE LIBRARY TEXT [OPTIONS]
gives() {
    echo "story: 'x' $3" >a.textproto
    ends "$1" run a.textproto --system "./$2.so" --jobs 1 "${@:4}"
    tr -s ' \n' ' ' <out >>err
}
crash='duration: "2s" step { at: "1500ms" crash { target { random_followers: 1 } restart_after: "100ms" } }'

upgrade() {
    student old
    student new
    student dead '' 'abort()'
    # These two understand only their own kind. A cluster of either works.
    local mark='#define wt_send(h, to, data, size) do { char out[size + 1]; memcpy(out, data, size); out[size] = MARK; (wt_send)(h, to, out, size + 1); } while (0)'
    local check='if (((const char*)bytes.data)[--bytes.size] != MARK) return'
    for kind in 1 2; do student "kind$kind" "#define MARK $kind"$'\n'"$mark" '' "$check"; done
    gives 0 old 'duration: "1s" liveness { leader_within: "1ms" }
        step { when { one_leader: true } always { holds { leader_exists: true } also_in_recovery: true } may_be_idle: true }' \
        --upgrade ./new.so --seeds 1..5
    gives 1 old 'duration: "1s"' --upgrade ./dead.so
    gives 0 kind2 'duration: "1s"'
    gives 1 kind1 'duration: "1s"' --upgrade ./kind2.so && says liveness
    echo 'story: "x" duration: "1s" beyond_limit: true liveness { commit_within: "1ns" }' >a.textproto
    ends 2 run a.textproto && says 'beyond_limit checks'
    echo 'story: "x" duration: "0s" step { at: "1s" fail_disk { target { servers: 1 } write: true only_call: 2 } }' >a.textproto
    ends 0 run a.textproto
    gives 2 old 'duration: "1s" liveness { owed: false }' --upgrade ./dead.so && says 'no server has started the library of --upgrade'
}

disks() {
    local writes='if (wt_elapsed(host) > 1000000000 && wt_file_size(host, "b") < 0) { wt_write(host, "b", 0, "1", 1); wt_write(host, "a", 0, "2", 1); }'
    student needs_both '' 'if (wt_file_size(host, "b") > 0 && wt_file_size(host, "a") <= 0) abort()' "$writes"
    student needs_order '' 'if (wt_file_size(host, "a") > 0 && wt_file_size(host, "b") <= 0) abort()' "$writes"
    local idle="$crash clients { count: 0 } disk { on_crash:"
    gives 0 needs_both "$idle LOSE_ALL }" --seeds 1..30
    gives 1 needs_both "$idle IN_ORDER }" --seeds 1..30 --stop-on-failure
    gives 0 needs_order "$idle IN_ORDER }" --seeds 1..100
    gives 1 needs_order "$idle TORN }" --seeds 1..100 --stop-on-failure
    student real '' 'fclose(fopen("vote", "w"))'
    gives 0 real "$crash"
    [[ ! -e vote ]] || fail "a write has reached the real machine"
    student lacks 'size_t wavetank_checks(const wt_check** all) { static wt_check one = {"it", "we lack it", WT_UNMET}; *all = &one; return 1; }'
    gives 2 lacks 'duration: "1s"' && says 'it: we lack it'
    gives 2 needs_order 'duration: "2s" nemesis { clog: 1 change_members: 5 }' && says 'line 1: nemesis: .* change_members'
}

store() {
    # It has no keys, which is right as long as clients only read and compare.
    library store <<END
#include <wavetank/system.h>
void* wavetank_create(wt_host* host) { return host; }
void wavetank_receive(void* host, uint32_t from, wt_bytes message) {}
void wavetank_wake(void* host) {}
void wavetank_look(void* host, wt_state* state) {}
void wavetank_operation(void* host, uint64_t request, const wt_operation* operation) { wt_reply(host, request, wt_of(0, 0)); }
END
    local one='servers: 1 duration: "1s" liveness { owed: false } clients'
    gives 0 store "$one { mix { get: 1 cas: 1 } repeats: 0 }"
    gives 2 store "$one { mix { get: 1 append: 9 } }" && says 'line 1: clients: the system does not support append'
    gives 2 store "$one { mix { get: 1 cas: 1 } repeats: 2 }" && says 'does not support repeats'
    mkdir files
    mv a.textproto files
    ends 0 run files --system ./store.so && says '^NOTE .*repeats'
    ends 2 run files --system ./store.so --strict-skipped
    ends 0 hunt files --system ./store.so --duration 1ms --out first
    echo 'story: "x" past_entries: 9' >files/b.textproto
    ends 2 hunt files --system ./store.so --duration 1ms --out second --strict-skipped
    ends 2 hunt --merge first --merge second --system ./store.so --out both && says 'left out: it needs'
    # It answers no read of a key that was written.
    library mute <<END
#define wavetank_operation operate
#include "$top/scenarios/systems/test/single_store.c"
#undef wavetank_operation
void wavetank_operation(void* host, uint64_t request, const wt_operation* it) { if (it->kind != WT_READ || store.count == 0) operate(host, request, it); }
END
    gives 2 mute "$one { keys: 1 mix { get: 1 put: 1 } operation_timeout: '50ms' }" --seeds 1..9 && says 'no read has returned a written value'
}

deadlines() {
    local calm='duration: "1s" clients { may_be_unanswered: true }'
    student slow '#define wt_election_timeout(host) (20000000000 + (int64_t)(wt_random(host) % 6000000000u))'
    student never '#define wt_election_timeout(host) 7000000000000'
    gives 2 slow "$calm" && says 'no leader 5s after .*stuck_after'
    gives 0 slow "$calm liveness { stuck_after: '1m' }"
    gives 1 slow "$calm liveness { leader_within: '5s' }"
    gives 1 never "$calm" && says 'no leader 5s after'
    gives 1 never "$calm step { when { leader_exists: true } }" && says 'waited 1m for'
    # Server 3 gets no entries with values. With large ones, that looks like the arrival of a snapshot.
    student behind '' '' 'if (host->id == 3 && bytes.size > 400) return'
    local far='duration: "4s" network { latency { constant: "20ms" } } clients { count: 1 mix { put: 1 } value_bytes:'
    gives 1 behind "$far 500 }" && says 'did not become equal'
    gives 2 behind "$far 60000 }" && says 'a large snapshot may be arriving'
    gives 1 behind "$far 60000 } liveness { stuck_after: '1m' }"
    # A deaf leader that does not step down, while another server is behind.
    printf '#define STUDENT_KEEPS_LEADING\n#include "with_promises.c"\n' | library keeps
    gives 2 keeps 'servers: 5 duration: "0s" network { latency { constant: "8ms" } }
        clients { count: 2 mix { put: 1 } value_bytes: 60000 request_timeout: "100ms" }
        step { when { operations_ok: 70 } partition { shape: ISOLATE target { random_followers: 1 } } }
        step { when { operations_ok: 80 } partition { shape: DEAF target { leader: true } } }
        step { after: "11s" heal_network {} }' --seed 1 && says 'has waited.*a large snapshot may be arriving'
    student good
    gives 2 good 'step { when { metric: TERM min: 1000 } }' && says 'give this step a bound with within'
    echo 'story: "x" duration: "0s" clients { think { constant: "1s" } } step { when { operations_ok: 400 } }' >a.textproto
    ends 0 run a.textproto
    ends 1 run a.textproto --set 'step[1].within=60s'
    local calm='story: "x" duration: "0s" clients { count: 0 } step { when { leader_exists: true }'
    echo "$calm crash { target { all: true } restart_after: '3m' } } step { when { leader_exists: true } }" >a.textproto
    ends 0 run a.textproto
    ends 2 run a.textproto --set 'step[1].crash.restart_after=' && says 'no majority'
    echo "$calm mark {} } step { when { new_leader: true } }" >a.textproto
    ends 2 run a.textproto && says 'give this step a bound'
}

# A whole store is judged by what it shows, and gets only the operations that it declares.
habits() {
    local store=$top/scenarios/systems/test/single_store.c
    # single NAME LOOK TRAITS
    single() {
        sed -e "s|core/system/wavetank_system.h|wavetank/system.h|; s|(void)server, (void)state;|$2|" \
            -e "s|^    wt_host\\* host = server;|&if (operation->kind == WT_CAS \\&\\& $3) __builtin_trap();|" \
            -e "\$ a int wavetank_traits(void) { return $3; }" "$store" | library "$1"
    }
    local role='state->term = 1; state->role = ((wt_host*)server)->id == 1 ? WT_LEADER : WT_FOLLOWER;'
    single silent '' WT_NO_CAS
    single roles "$role" 0
    single behind "$role if (state->role) state->last = state->commit = state->applied = 1;" 0
    single hiding "$role state->last = state->commit = state->applied = 1; if (!state->role) state->role = WT_HALF_CHANGED;" 0
    gives 0 silent 'duration: "1s"'
    gives 2 silent 'duration: "1s" clients { mix { put: 1 cas: 1 } }' && says 'does not support cas'
    gives 64 silent 'step { when { leader_is: 1 } }' && says 'show their state'
    gives 0 roles 'duration: "1s" step { when { leader_exists: true } pause { target { leader: true } resume_after: "9ms" } }'
    gives 64 roles 'step { when { committed: 1 } }' && says 'show their indexes'
    gives 1 behind 'duration: "1s"' && says 'did not become equal'
    gives 2 hiding 'duration: "1s"' && says 'seem to have caught up'
    # Only the recovery reads what this store has forgotten.
    gives 1 roles 'duration: "1s" step { at: "500ms" stop_clients {} } step { after: "99ms" crash { target { all: true } } }' &&
        says linearizability
    # The first answer comes after `duration`.
    local late='duration: "1s" nemesis { pause: 1 interval { constant: "1ms" } duration { constant: "9s" } active_max: 1'
    gives 0 roles "$late wait_for_answer: '5s' } clients { mix { put: 1 } } client_network { latency { constant: '1s' } }" --set clients.request_timeout=3s
}

# What a command or a file asks for is not dropped.
situation() {
    local assumes='story: "x" duration: "1s" step { when { leader_is: 2 } within: "1s" assume: true }'
    echo "$assumes step { expect { leader_is: 2 } may_be_idle: true } sample { seeds: 30 situations_min: 3 }" >a.textproto
    ends 0 run a.textproto && says '30 runs'
    ends 0 run a.textproto --seeds 41..42 && says '32 runs'
    ends 2 run a.textproto --set sample.situations_min=25 && says 'it needs 25'
    ends 0 run a.textproto --set sample.situations_min=25 --seed 5
    ends 2 run a.textproto --set 'server_priority={ server: 2 priority: 0 }' && says 'line 1: the wait for'
    ends 64 run a.textproto --set sample.situations_min=31 && says 'more than seeds'
    ends 64 run a.textproto --set 'step[1].within=' && says 'assume needs'
    # Without a sample, one run must reach it.
    echo "${assumes/1s\" assume/1ms\" assume}" >a.textproto
    ends 2 run a.textproto && says 'in 21 runs'
    ends 2 replay 1 a.textproto
    # The successor of server 2 crashes. That is mended, or server 2 never leads.
    local leads='wt_state it = {0}; wavetank_look(me, &it); static int has_led; has_led |= host->id == 2 && it.role == WT_LEADER; if (has_led && host->id != 2 && it.role == WT_LEADER) abort()'
    student bad '' '' "$leads"
    student good
    student idle '#define wt_election_timeout(host) (wt_election_timeout(host) * ((host)->id == 2 ? 9999 : 1))' '' "$leads"
    echo "$assumes step { after: '50ms' crash { target { servers: 2 } } } sample { seeds: 30 situations_min: 3 }" >a.textproto
    ends 1 run a.textproto --system ./bad.so --out failures --keep 1
    ends 0 run failures --system ./good.so && says '30 runs'
    ends 2 run failures --system ./idle.so
    ends 1 hunt a.textproto --system ./bad.so --causes 1 -j 1 --out first
    cp -r first second
    echo 'story: "x" duration: "1s"' >calm.textproto
    ends 0 hunt calm.textproto --system ./good.so --duration 1ms -j 1 --out first && says 'now passes'
    ends 1 hunt calm.textproto --system ./idle.so --duration 1ms -j 1 --out second && is_silent_on 'now passes'
}

requests() {
    echo 'story: "x" duration: "1s"' >a.textproto
    ends 0 run a.textproto --matrix --row 2 --print-scenario --set network.loss=3% && says 'loss: "3%"'
    ends 0 run a.textproto --matrix --details --vary options.window_messages_max=2,3 && is_silent_on ' window '
    ends 2 run a.textproto --seeds 1..1000000 --duration 1ms && says 'write --seeds 1\.\.$'
    ends 0 run a.textproto --seeds 7.. --duration 1ms
    ends 0 run --swarm --seed 3 --print-scenario && mv out drawn.textproto
    ends 0 run drawn.textproto --seed 3
    echo 'step { pause { target { servers: 1 may_be_nobody: true } resume_after: "900h" } }' >>drawn.textproto
    ends 2 run drawn.textproto --seed 3 && says 'the recovery ended this fault'
    ends 2 run a.textproto --set servers=1 --set nemesis.one_way=1 && says 'one_way'
    ends 2 run a.textproto --set nemesis.clog=1 --set 'nemesis.duration={ constant: "1ns" }' && says 'clog has had an effect'
    ends 0 run a.textproto --set nemesis.clog=1
    ends 2 run a.textproto --set network.loss=0.000001% && says 'rate loss has met no message'
    ends 2 run a.textproto --set liveness.owed=false --set 'step[+]={ at: "990ms" invoke { count: 900 concurrent: false } }' && says 'sent all its'
    ends 2 replay a.textproto --seed 1 --set liveness.owed=false --set liveness.leader_within=1ns
    ends 2 run a.textproto --set servers=1 --set network.loss=3% && says 'one server has no links'
    ends 2 run a.textproto --set clients.count=0 --set clients.rate=9 && says 'no client for this load'
    ends 1 run a.textproto --set 'measure.limit=write_latency.median < 1us' --set measure.seeds=1
    ends 1 replay a.textproto --seed 1 --set 'measure.limit=write_latency.median < 1us' --set measure.seeds=1
    student good
    gives 2 good 'duration: "1s" options { window_messages_max: 1 }' && says 'not support window_messages_max'
    gives 2 good 'duration: "1s" clients { watches: "9%" }' && says 'not support watches'
    mkdir files && echo 'story: "x" duration: "1s"' >files/b.textproto
    ends 2 run files --system ./good.so --set options.follower_reads=true && says 'not support follower_reads'
    ends 2 run files --system ./good.so --vary past_entries=0,100
    ends 2 run files --set 'clients.mix={ put: 1000000 cas: 1 }' --set liveness.owed=false && says 'no cas was answered'
    ends 0 run files/b.textproto --system ./good.so --matrix --print-scenario --row 2 && is_silent_on snapshot_piece
    ends 2 run files/b.textproto --set 'step[+]={ stop_nemesis {} }' && says 'has no nemesis'
    student loud '' 'fputs("bad:\n  ::error::a\n##[error]b\n##vso[task]c\n", stderr); abort()'
    gives 1 loud '' && says '\| ::error::a' && is_silent_on '^\s*::|##(vso)?\['
    student logs '' 'fputs("ERROR: a peer is late\nthe log has a gap\n", stderr); abort()'
    gives 1 logs '' && says 'crash: the log has a gap'
}

# Each option of `run` changes what the command prints or writes. A new one needs a case here.
options() {
    student good
    student other
    mkdir files parts
    echo 'story: "x" duration: "1s"' >files/a.textproto
    echo 'story: "x" duration: "1s" disk { storage: SQLITE } nemesis { crash_at_writes: 1 }' >files/b.textproto
    echo 'story: "x" step { expect { voters: 9 } } step { expect { voters: 8 } }' >bad.textproto
    echo 'story: "x" nemesis { crash_several: 1 interval { constant: "9ms" } } duration: "60s"' >dense.textproto
    echo 'story: "x" executable { command: "./none" read: "/var" }' >reads.textproto
    ends 0 run files --json parts/1.json
    local -A cases=(
        [--system]='files|./good.so' [--seed]='files|2' [--seeds]='files|1..2' [--filter]='files|b'
        [--exclude]='files|b' [--duration]='files --seeds 7..|1ms' [--details]='files|' [--quiet]='files|'
        [--stop-on-failure]='bad.textproto --seeds 1..9|' [--out]='bad.textproto|made' [--junit]='files|made'
        [--html]='files|made' [--json]='files|made' [--digests]='files|made' [--trace]='files/a.textproto|made'
        [--known-failure]='bad.textproto|timeline:voters' [--strict-known]='files --known-failure timeline:voters|'
        [--end-at-known]='bad.textproto --known-failure timeline:9|' [--strict-notes]='dense.textproto|'
        [--strict-skipped]='files --system ./good.so|' [--set]='files|servers=5' [--vary]='files|servers=3,5'
        [--matrix]='files/a.textproto|' [--row]='files/a.textproto --matrix|2' [--print-scenario]='files/a.textproto|'
        [--real]='files/b.textproto|' [--hosts]='files|a' [--dir]='files|a' [--no-conformance]='files|'
        [--upgrade]='files --system ./good.so|./other.so' [--check-determinism]='files --details|'
        [--jobs]='files|0' [--timeout]='dense.textproto --set duration=99h --set events_max=999999|1ms'
        [--shard]='files --seeds 1..4|1/2' [--merge]='files --seeds 1..2|parts' [--coverage]='files|'
        [--exec]='files|./none' [--client]='files --exec ./none|wrong' [--client-exec]='files|./none'
        [--http]='files --exec ./none|wrong' [--status]='files --exec ./none|wrong' [--read]='reads.textproto|/var'
        [--setup]='files|true' [--workload]='files|true' [--fault]='files|true' [--check]='files|true'
        [--keep]='bad.textproto --seeds 1..3 --out made|1' [--junit-flavor]='files --junit made|gitlab')
    outcome() {
        rm -rf made
        "$program" run "$@" 2>&1 | sed -E 's/[0-9.]+ m?s\b//g' || true
        find made -type f -printf '%p\n' -exec grep -c file= {} \; 2>/dev/null | sort || true
    }
    local option all
    ends 0 run --help=all
    mapfile -t all < <(grep -oE '^  (-., )?--[a-z-]+' out | grep -oE -- '--[a-z-]+')
    for option in "${all[@]}"; do
        [[ -v cases[$option] ]] || fail "$option has no case"
        # shellcheck disable=SC2086
        [[ $(outcome ${cases[$option]%|*}) != "$(outcome ${cases[$option]%|*} $option ${cases[$option]#*|})" ]] ||
            fail "$option changes nothing"
    done
}

"$part"
