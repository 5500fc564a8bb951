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

library() { cc -shared -fPIC -x c -I"$top/scenarios/systems/student" -I"$(dirname "$program")/library/include" -o "$1.so" -; }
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
    ends 2 run a.textproto && says 'checks no recovery'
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
    gives 0 real 'duration: "1s"'
    gives 2 real "$crash" && says "writes the real file 'vote'"
    student pauses 'int wavetank_traits(void) { return WT_SURVIVES_CRASHES; }'
    gives 2 pauses "$crash" && says 'line 1: a crash only pauses'
    gives 2 pauses 'duration: "2s" nemesis { crash: 1 }' && says 'line 1: nemesis: a crash only pauses'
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
    student good
    gives 2 good 'step { when { metric: TERM min: 1000 } }' && says 'give this step a bound with within'
    echo 'story: "x" duration: "0s" clients { think { constant: "1s" } } step { when { operations_ok: 400 } }' >a.textproto
    ends 0 run a.textproto
    ends 1 run a.textproto --set 'step[1].within=60s'
}

"$part"
