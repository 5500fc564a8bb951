#!/bin/bash
# saved_failures_test.sh PART WAVETANK LIBRARY [APPLICATION]: a saved failure does not pass while its bug is there.
# LIBRARY is a correct Raft. The others are built from the same source, with model-written defects.
set -euo pipefail
part=$1 program=$2 good=$3 application=${4:-}
top=$(cd "$(dirname "$0")/../../.." && pwd)
# shellcheck source=tools/wavetank/test/expect.sh
source "$top/tools/wavetank/test/expect.sh"
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
mkdir "$folder/project"
cd "$folder/project"
echo 'story: "Nothing goes wrong." duration: "600ms"' >calm.textproto

# student NAME CODE: builds NAME.so with this code before the Raft.
student() {
    printf '#include <wavetank/system.h>\n%s\n#include "raft.c"\n' "$2" |
        cc -shared -fPIC -x c -I"$top/scenarios/systems/student" -I"$(dirname "$program")/library/include" -o "$1.so" -
}
# It crashes when it has set ten election timers.
crashing() {
    student "$1" 'static int timers;
        #define wt_random(host) (++timers > 10 ? __builtin_trap(), 0 : wt_random(host))'
}
# Its timeouts depend on an address that the kernel chooses for each new program, but not for a fork.
reading_at_start() {
    student "$1" '#include <sys/auxv.h>
        static uint64_t real;
        __attribute__((constructor)) static void start(void) { real = getauxval(AT_BASE) * 0x9e3779b97f4a7c15 >> 20; }
        #define wt_random(host) (wt_random(host) ^ real)'
}

libraries() {
    crashing "it's bad"
    ends 1 run calm.textproto --system "./it's bad.so" --no-conformance --out failures
    ends 0 shrink failures --to small.textproto -j1
    ends 1 hunt calm.textproto --system "$PWD/it's bad.so" --causes 1 -j1
    local saved
    for saved in failures small.textproto hunt; do
        ends 1 run "$saved"
        says "^FAIL .*bad.so"
        ends 0 run "$saved" --system "$good"
        says "^PASS .*$good"
        ends 0 run "$saved" --set origin=
    done
    grep -q '^conformance: false' failures/*/scenario.textproto || fail "the checks are not saved"
    ends 1 replay failures
    ends 0 explain small.textproto
    says "^FAIL "
    ends 1 measure small.textproto --seed 1
    ends 1 run - <small.textproto
    ends 1 hunt calm.textproto --duration 100ms -j1
    ends 1 hunt --merge hunt --out merged --json hunt/result.json
    ends 1 hunt --merge hunt --out merged --json hunt/result.json
    ends 64 hunt --merge hunt --out merged --json hunt/hunt.db
    ends 0 shrink small.textproto --to small.textproto -j1
    ends 1 run small.textproto
    ends 64 shrink failures --to failures/*/scenario.textproto

    # Each file runs on its own Raft.
    mkdir mixed
    cp "$good" good.so
    cp -r calm.textproto failures mixed
    sed 's/system: ".*bad.so"/system: "good.so"/' small.textproto >mixed/cured.textproto
    ends 1 run mixed --out again
    says '^FAIL .* 22 runs .*: 1 failed.*good.so.*bad.so'
    ends 1 run again
    ends 64 hunt mixed --out other

    # The folder moves without its library, and then the whole project does.
    cp -r failures ../moved
    (cd .. && ends 1 run moved)
    cp -r ../project ../copy
    cp good.so "../copy/it's bad.so"
    ends 64 run ../copy/failures
    says 'which may be .* give the library with --system'
    (cd ../copy && ends 0 run small.textproto --seed 1 && rm "it's bad.so" && ends 64 run small.textproto && says 'not found here')
    cp good.so "../copy/it's bad.so"
    mv ../project ../renamed
    ends 1 run failures
    ends 0 run ../copy/failures
    ends 64 run ../moved calm.textproto
    says 'bad.so, which was not found'
}

earlier_releases() {
    crashing bad
    ends 1 run calm.textproto --system ./bad.so --out failures
    cp calm.textproto failures/*/ && (cd failures/*/ && mv calm.textproto scenario.textproto)
    ends 1 run failures
    sed -i '/^ "system":/d' failures/*/record.json
    ends 1 run failures
    { echo "# Needs --system bad.so; without it, Wavetank's own Raft runs." && cat calm.textproto; } >old.textproto
    ends 1 run old.textproto
    ends 0 run old.textproto --set origin=
    rm bad.so
    ends 64 run old.textproto
    ends 0 run old.textproto failures --system "$good"
}

new_process() {
    if [[ $(LD_SHOW_AUXV=1 env true | grep AT_BASE) == "$(LD_SHOW_AUXV=1 env true | grep AT_BASE)" ]]; then
        echo "NOT RUN  this machine does not randomize addresses"
        return
    fi
    reading_at_start real
    ends 0 run calm.textproto --system ./real.so --seed 16  # it is repeated, but only in its process
    ends 1 run calm.textproto --system ./real.so --seed 3 --check-determinism --out failures
    says 'new process'
    says 'explain 3 .* --check-determinism'
    ends 0 explain 3 calm.textproto --system ./real.so --check-determinism
    says '^FAIL '
    says 'shrink 3 .* --check-determinism'
    ends 1 run failures
    ends 1 run failures --system ./real.so
    ends 0 run failures --system "$good"
    ends 0 shrink failures --to small.textproto --duration 2s -j1
    ends 1 run small.textproto
    cp calm.textproto failures/*/scenario.textproto  # as earlier releases wrote it
    ends 1 run failures
}

drawn_parts() {
    student shared 'int wavetank_traits(void) { return WT_SHARES_CLOCK; }'
    local clock='duration: "600ms" clock { server: 1 offset: "3ms" } nemesis { clock_step: 1 }'
    local drawn='story: "Drawn by the swarm from seed 7."'
    mkdir kept
    cp calm.textproto kept
    local run=(run kept --system ./shared.so --strict-notes)
    echo "$drawn $clock step { at: '100ms' expect { metric: TERM min: 1000 } }" >kept/a.textproto
    ends 1 "${run[@]}"
    echo "$drawn $clock" >kept/a.textproto
    ends 0 "${run[@]}"
    says '2 runs'
    echo "story: 'Mine.' $clock" >kept/a.textproto
    ends 0 "${run[@]}"
    says '1 of 2 scenarios are left out'
    # A scenario that the swarm has only printed has never failed, unlike one that was shrunk.
    echo "$drawn step { transfer {} }" >kept/a.textproto
    ends 0 "${run[@]}"
    says '1 of 2 scenarios are left out'
    echo "story: 'x' seed: 7 origin { swarm: true } step { transfer {} }" >kept/a.textproto
    ends 2 "${run[@]}"
    # A printed scenario still names its library.
    echo "story: 'x' origin { system: './shared.so' }" >kept/a.textproto
    ends 0 run kept/a.textproto --print-scenario
    says 'origin \{ system: "./shared.so" \}'
    # These have failed with a library that could do more.
    local origin='origin { system: "other.so" swarm: true }'
    echo "story: 'x' $origin step { transfer {} }" >kept/a.textproto
    ends 2 "${run[@]}"
    says '^UNKNOWN .*left out: it needs leadership transfers'
    echo "story: 'x' $origin duration: '600ms' hold_ups {}" >kept/a.textproto
    ends 2 "${run[@]}"
    says 'failed with hold_ups'
    # Only faults that a person has asked for are required.
    local idle='duration: "600ms" nemesis { crash: 1 interval { constant: "1h" } }'
    echo "story: 'x' $idle" >kept/a.textproto
    ends 2 "${run[@]}"
    says 'no fault of the kind crash'
    echo "story: 'x' $origin $idle" >kept/a.textproto
    ends 0 "${run[@]}"
}

application() {
    echo 'story: "It cannot hold." step { expect { metric: TERM min: 1000 } }' >never.textproto
    program=$application ends 1 run never.textproto --out failures
    program=$application ends 1 run failures
    ends 64 run failures
    says 'is a run with the application of'
    # The swarm also draws sizes of values for an application, which then has no use for them.
    printf '%s\n' 'story: "Drawn by the swarm." duration: "600ms" clients { value_bytes: 100 }' >drawn.textproto
    program=$application ends 0 run drawn.textproto --check-determinism
}

"$part"
