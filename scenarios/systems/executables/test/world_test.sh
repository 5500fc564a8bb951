#!/usr/bin/env bash
# usage: world_test.sh PART WAVETANK. Tests the machine that the examples in C see: its limits, real
# files, clocks and date. Also tests how their failures are confirmed and named.
set -euo pipefail
part=$1 program=$(realpath "$2")
examples=$(cd "$(dirname "$0")/.." && pwd)
root=$examples/../../..
# shellcheck source=tools/wavetank/test/expect.sh
source "$root/tools/wavetank/test/expect.sh"
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
ulimit -c 0
echo 'story: "Nothing goes wrong." duration: "1s"' >calm.textproto
words='{id} {peers} {dir} {heartbeat_ms} {election_ms}'

# server NAME [SED SCRIPT]: builds a changed example.
server() { sed "${2:-}" "$examples/server.c" | cc -O1 -w -D_GNU_SOURCE= -include sys/mman.h -include signal.h -x c -o "$1" -; }
# starting NAME CODE: the example, which runs this code at each start. In the trial run, `servers` is 3.
starting() { server "$1" "s@^    recover(words.3.);@$2 &@"; }
# leading NAME CODE: the leader runs this code for each new entry.
leading() { server "$1" "s@^    replicate_to_all();@& $2@"; }
# library NAME CODE: the example library runs this code after each message; `before` is its commit index.
library() {
    cc -O1 -w -shared -fPIC -I "$(dirname "$program")/library/include" -I "$root" -x c -o "$1.so" - <<END
#define wavetank_receive student_receive
#include "scenarios/systems/student/raft.c"
#undef wavetank_receive
#include <signal.h>
#include <time.h>
void wavetank_receive(void* me, uint32_t from, wt_bytes bytes) {
    server* s = me;
    const uint64_t before = s->commit;
    student_receive(me, from, bytes);
    $2
}
END
}

# alone CODE COMMAND: a run with one server ends with this code.
alone() { ends "$1" run calm.textproto --set servers=1 --exec "$2 $words"; }

part_limits() {
    local map='mmap(0, 1L << 36, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0)'
    starting greedy "if (servers == 1) memset($map, 1, 1L << 31);"
    alone 2 ./greedy
    says 'server 1 uses more memory than its limit of 1024 MiB'
    starting reserving "if (servers == 1) memset($map, 1, 200L << 20);"
    alone 0 ./reserving
    alone 2 'WAVETANK_MEMORY_MIB=20 ./reserving'
    says 'limit of 20 MiB'
    ends 64 run calm.textproto --exec "WAVETANK_MEMORY_MIB=1G ./reserving $words"
    says 'give a number'

    local block='write(file, calloc(1, 1 << 20), 1 << 20)'
    for path in /data/big /dev/shm/big; do
        starting filling "int file = creat(\"$path\", 0644); for (int i = 0; servers == 1 \&\& i < 30; ++i) $block;"
        alone 2 'WAVETANK_DISK_MIB=20 ./filling'
        says 'server 1 has more on its disk than its limit of 20 MiB'
    done
    starting tidy "for (int i = 0; i < 30; ++i) { int file = creat(\"old\", 0644); $block; ftruncate(file, 1L << 34); fsync(file); close(file); }"
    alone 0 'WAVETANK_DISK_MIB=20 ./tidy'

    starting endless 'while (servers == 1) putchar(120);'
    alone 2 ./endless
    says 'server 1 prints a line that is longer than the limit of 16 MiB'
    starting flooding 'while (servers == 1) puts("y");'
    alone 2 ./flooding
    says 'server 1 prints more than the limit of 1000000 lines'
    ends 64 run calm.textproto --exec "./tidy $words" --client-exec 'head -c 100M /dev/zero'
    says 'the client program of server . prints a line that is longer'
}

part_hidden() {
    mkdir -p .git sub .config/mine
    echo SECRET | tee .env .git/config sub/.key .config/other .config/mine/.key >/dev/null
    ln -s .env link
    # file COMMAND [FIELDS]
    file() { echo "story: 'Reads.' executable { command: '$1' ${2:-} }" >theirs.textproto; }
    withheld() {
        ends 64 run theirs.textproto "${@:2}"
        says "--read $1"
        is_silent_on SECRET
    }
    file 'cat ./.env' && withheld .env
    ends 64 run theirs.textproto --read .env && says SECRET
    file 'cat ./.git/config' && withheld .git --read .env
    file 'cat ./link' && withheld .env
    file 'cat ./sub/../.env' && withheld .env --read .
    file "cat $PWD/sub/.key" 'read: "sub"' && withheld sub/.key
    file 'cat ./.env' 'read: ".env"' && withheld .env --read .
    file 'cat ./link' 'read: "link"' && withheld link
    file 'cat ./.config/other' && withheld .config/other --read .config/mine
    file 'cat ./.config/mine/.key' && ends 64 run theirs.textproto --read .config/mine && says SECRET
    file 'ls -A ./' && ends 64 run theirs.textproto && says sub && is_silent_on '\.env'
    server .git/server
    file "./.git/server $words" && withheld .git
    ends 0 run calm.textproto --exec "./.git/server $words" --read .git
}

part_clocks() {
    # Their clocks count milliseconds. No two servers may read the same number at their start.
    starting stamping 'struct timespec t; clock_gettime(CLOCK_REALTIME, \&t); fprintf(stderr, "stamp %ld\\n", t.tv_nsec / 1000000);'
    for seed in 1 2 3 4; do
        ends 0 replay calm.textproto --set servers=5 --seed $seed --narrate all --exec "./stamping $words"
        [[ $(grep -oE 'stamp [0-9]+' out | sort -u | wc -l) == 5 ]] || fail "two servers start together"
    done
    library stamping 'struct timespec t; clock_gettime(CLOCK_MONOTONIC, &t);
        printf("ahead %ld\n", (t.tv_sec * 1000000000 + t.tv_nsec - wt_elapsed(s->host) + 500000) / 1000000);'
    ends 0 replay calm.textproto --seed 1 --system ./stamping.so
    [[ $(grep -hoE '^ahead [0-9]+' err | sort -u | wc -l) == 3 ]] || fail "two libraries have the same clock"

    # It works only at the right date, and its steady clock must not jump.
    server dated 's/^    replicate_to_all();/& if (now_ms() > 87000000) abort();/
        s/^    if (role != LEADER) {/if (labs(time(NULL) - 1700000000) > 600) { add(\&links[link].unsent, "NOTLEADER\\n"); return; } &/'
    for fault in 'clock { offset: "-700h" }' 'step { at: "500ms" change_clock { target { all: true } step: "-2h" } }'; do
        echo "story: 'The clocks are wrong.' duration: '1s' clients { may_be_unanswered: true } $fault" >wrong.textproto
        ends 0 replay wrong.textproto --seed 1 --narrate all --exec "./dated $words"
        says 'wall clock is set right'
    done
}

# certificate NAME FROM UNTIL
certificate() {
    : >index
    printf '[ca]\ndefault_ca=own\n[own]\ndatabase=index\nnew_certs_dir=.\nrand_serial=yes\ndefault_md=sha256\npolicy=any\n[any]\nCN=supplied\n' >ca.cnf
    openssl req -new -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout key -out request -subj /CN=test 2>/dev/null
    openssl ca -batch -config ca.cnf -selfsign -keyfile key -in request -startdate "$2" -enddate "$3" -notext -out "$1" 2>/dev/null
}

part_dates() {
    certificate authority.pem 20400101000000Z 20490101000000Z
    certificate own.pem 20400102000000Z 20400104000000Z
    openssl x509 -in own.pem -outform DER -out own.der
    certificate unused.pem 20600101000000Z 20610101000000Z
    local opens='open("/app/authority.pem", O_RDONLY); open("/app/own.der", O_RDONLY);'
    local january_3_2040=2209161600
    starting checking "$opens if (labs(time(NULL) - $january_3_2040) > 600) { fputs(\"not valid\\\\n\", stderr); exit(1); } if (servers == 1) abort();"
    ends 0 run calm.textproto --check-determinism --exec "./checking $words"
    ends 64 run calm.textproto --exec "WAVETANK_DATE=2041-01-01 ./checking $words" && says 'not valid'
    ends 64 run calm.textproto --exec "WAVETANK_DATE=2041-02-31 ./checking $words" && says 'give a date'

    ends 1 run calm.textproto --set servers=1 --exec "./checking $words" --out failures
    local saved=(failures/*/scenario.textproto)
    grep -q 'WAVETANK_DATE=2040-01-03T00:00:00Z' "${saved[0]}" || fail "the date is not saved"
    cp unused.pem authority.pem
    ends 1 run "${saved[0]}" && says SIGABRT
    # Release 0.8.0 saved no date.
    certificate authority.pem 20400101000000Z 20490101000000Z
    sed -i 's/WAVETANK_DATE=[^ ]* //' "${saved[0]}"
    ends 64 run "${saved[0]}" && says 'not valid'
}

part_repeats() {
    local draw='unsigned word; __asm__ volatile("rdrand %0" : "=r"(word) : : "cc");'
    # Each run crashes or misses its step, but each in another way.
    starting crashing "if (servers == 1) { $draw usleep(word % 100000); dprintf(2, \"%u\", word); abort(); }"
    echo 'story: "One server." servers: 1 duration: "1s"' >crashing.textproto
    starting late "$draw usleep(word % 100000);"
    echo 'story: "Too impatient." step { when { operations_ok: 100000 } within: "1s" }' >late.textproto
    for name in crashing late; do
        for command in run replay explain; do
            ends 2 $command $name.textproto --seed 1 --exec "./$name $words"
            says 'has failed, but the same seed does not'
        done
    done
    says 'once: +timeline'
    ends 2 hunt late.textproto --duration 1s -j 1 --exec "./late $words"
    says 'has failed, but the same seed does not'
    server good
    ends 1 run late.textproto --seed 1 --exec "./good $words"
}

# names REASON OPTIONS...: the crash has this reason, and not the line that the server has survived.
names() {
    ends 1 run calm.textproto --seeds 1..2 -j 1 "${@:2}" --known-failure 'crash: no exporter'
    says "^FAILED.*crash: $1"
    is_silent_on '^FAILED.*no exporter'
    ends 1 replay calm.textproto --seed 1 "${@:2}" --known-failure 'crash: no exporter'
}

part_crashes() {
    local harmless='puts("runtime error: no exporter")' reason='fputs("the log is corrupt\n", stderr), abort()'
    library aborting "if (before < 2 && s->commit >= 2) $harmless; if (s->commit >= 20) $reason;"
    names 'the log is corrupt' --system ./aborting.so
    ends 0 run calm.textproto --system ./aborting.so --known-failure 'crash: the log is corrupt'
    library silent "if (before < 2 && s->commit >= 2) $harmless; if (s->commit >= 20) abort();"
    names SIGABRT --system ./silent.so

    local logs='if (last_index == 3) fputs("runtime error: no exporter\\n", stderr); if (last_index > 20)'
    leading aborting "$logs { fputs(\"the log is corrupt\\\\n\", stderr); abort(); }"
    names 'the log is corrupt' --exec "./aborting $words"
    leading faulting "$logs { fputs(\"no exporter yet\\\\n\", stderr); raise(SIGSEGV); }"
    names SIGSEGV --exec "./faulting $words"
    leading exiting "$logs exit(3);"
    names 'exit status 3' --exec "./exiting $words"
    # As in Java, the reason comes long before the end.
    leading dying "$logs"' { fputs("Caused by: java.io.IOException: old epoch\\n", stderr);'\
' for (int i = 0; i < 30; ++i) fputs("\\tat f\\n", stderr), usleep(9000); fputs("Exiting\\n", stderr); exit(1); }'
    names 'java.io.IOException: old epoch' --exec "./dying $words"

    starting stray 'syscall(64, 0, 0, 0);' # semget
    ends 64 run calm.textproto --exec "./stray $words"
    says 'which is not simulated'
    is_silent_on 'not simulated, which'
}

"part_$part"
