#!/bin/bash
# loader.sh WAVETANK: with and without threads, a library calls its own functions, keeps no state from run to run,
# and learns nothing of the machine.
set -euo pipefail
program=$1
here=$(realpath "$(dirname "$0")")
root=$here/../../../..
# shellcheck source=tools/wavetank/test/expect.sh
source "$root/tools/wavetank/test/expect.sh"
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
echo 'story: "One server starts." servers: 1 clients { count: 0 } liveness { owed: false }
step { after: "1s" expect { metric: TERM min: 1 } }' >one.textproto

# repeats FILES AND OPTIONS: each seed gives the same twice in one process, and in another one.
repeats() {
    cc -D_GNU_SOURCE -shared -fPIC -I "$root/core/system" "$here/probe.c" "$@" -o lib.so
    local run=(run one.textproto --system ./lib.so --seeds 1..4 --check-determinism --jobs 1 --out failures) digest
    ends 0 "${run[@]}"
    digest=$(grep -o 'digest .*' out)
    ends 0 "${run[@]}"
    says "$digest"
}

echo 'int step(void) { static int calls; return ++calls; }' >util.c
cc -shared -fPIC util.c -Wl,-soname,libutil.so -o libutil.so
cat >all.c <<'END'
#include <assert.h>
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/auxv.h>
#include <sys/syscall.h>
#include <unistd.h>
int step(void);
unsigned crc32(const char* text) { return *text; }
static __thread int calls;
static char*** volatile variables = &environ;
static unsigned (*volatile own)(const char*) = crc32;
unsigned probe(void) {
    unsigned words[4] = {0};
    assert(crc32("a") == 'a' && step() == 1 && ++calls == 1 && *environ != NULL);
    assert(sysconf(_SC_NPROCESSORS_ONLN) == 4);
    assert(own("b") == 'b' && *variables != NULL && getenv("OF_PROBE") == NULL && setenv("OF_PROBE", "1", 1) == 0);
    FILE* uuid = fopen("/proc/sys/kernel/random/uuid", "r");
    const unsigned more = fgetc(uuid) + *(unsigned*)getauxval(AT_RANDOM);
    fclose(uuid);
    syscall(SYS_getrandom, &words[0], 4, 0);
    ((long (*)(void*, size_t, unsigned))dlsym(RTLD_DEFAULT, "getrandom"))(&words[1], 4, 0);
    FILE* device = fopen("/dev/urandom", "r");
    assert(fread(&words[2], 4, 1, device) == 1 && read(fileno(device), &words[3], 4) == 4 && fclose(device) == 0);
    assert(words[0] && words[1] && words[2] && words[3]);
    pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
    pthread_cond_t never = PTHREAD_COND_INITIALIZER;
    pthread_mutex_lock(&mutex);
    assert(pthread_cond_timedwait(&never, &mutex, &(struct timespec){0, 1100000000}) == EINVAL);
    pthread_mutex_unlock(&mutex);
#ifdef LOADS
    assert(dlopen("libm.so.6", RTLD_NOW) != NULL);
#endif
    return more + words[0] + words[1] + words[2] + words[3] + getpid() + lrand48();
}
END
for form in -DPLAIN -DTHREADS -DLOADS; do repeats all.c $form -L. -lutil -Wl,-rpath,"$work"; done

# Generated code registers itself in libprotobuf, which this program has, too.
echo 'syntax = "proto3"; message Vote { uint64 term = 1; }' >vote.proto
protoc --cpp_out=. vote.proto
cat >votes.cc <<'END'
#include "vote.pb.cc"
inline int& unique() { static int calls; return calls; }
thread_local std::string text;
extern "C" unsigned probe() { return (text += Vote::descriptor()->name()).size() + ++unique(); }
END
read -ra protobuf <<<"$(pkg-config --cflags --libs protobuf 2>/dev/null || echo -lprotobuf) ${LDFLAGS:-}"
repeats votes.cc "${protobuf[@]}" -lstdc++

cat >throws.cc <<'END'
#include <random>
#include <stdexcept>
std::random_device device;
const int drawn = std::uniform_int_distribution(1, 1000000)(device);
extern "C" unsigned probe() { throw std::runtime_error("drawn " + std::to_string(drawn)); }
END
cc -shared -fPIC -I "$root/core/system" "$here/probe.c" throws.cc -lstdc++ -o lib.so
ends 1 run one.textproto --system ./lib.so --seed 1 --details
first=$(grep -om1 'drawn [0-9]*' out)
ends 1 run one.textproto --system ./lib.so --seed 2 --details
says drawn && is_silent_on "$first"
