/* A server without a Raft, which does what the variable CASE names. It aborts if its machine gives
 * an answer that Linux does not give. Its term is 1 when it is done. */
#undef NDEBUG
#include <assert.h>
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <netinet/in.h>
#include <pthread.h>
#include <semaphore.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <time.h>
#include <unistd.h>
#include <wavetank_system.h>

static wt_host* host;
static int is_done;

static int is(const char* name) {
    return strcmp(getenv("CASE"), name) == 0;
}
static int64_t nanos_on(clockid_t clock) {
    struct timespec now;
    clock_gettime(clock, &now);
    return now.tv_sec * 1000000000 + now.tv_nsec;
}
static void overwrite(const char* path) {
    FILE* file = fopen(path, "w");
    assert(file != NULL && fputs("simulated", file) >= 0 && fclose(file) == 0);
}

/* The program has a function of this name, too. */
int sqlite3_libversion_number(void) {
    return 42;
}

static FILE* of_loading;
__attribute__((constructor)) static void load(void) {
#ifndef GO
    assert(sqlite3_libversion_number() == 42);
#endif
    if (is("files")) overwrite("precious"), of_loading = fopen("other", "w");
}

int wavetank_traits(void) {
    if (is("declarations")) overwrite("precious");
    return 0;
}
int wavetank_unsupported_orders(void) {
    return wavetank_traits();
}
size_t wavetank_checks(const wt_check** checks) {
    *checks = NULL;
    return (size_t)wavetank_traits();
}

static void log_to_file(void) {
    assert(freopen("err.log", "a", stderr) != NULL && fsync(fileno(stderr)) == 0);
    assert(rename("err.log", "err.log.1") == 0);
    assert(dup2(open("out.log", O_WRONLY | O_CREAT, 0644), STDOUT_FILENO) == STDOUT_FILENO);
    assert(fputs("error", stderr) >= 0 && printf("%d", 42) == 2 && fflush(stdout) == 0);
    char bytes[16];
    assert(wt_read(host, "err.log.1", 0, bytes, sizeof bytes) == 5);
    assert(wt_read(host, "out.log", 0, bytes, sizeof bytes) == 2);
    assert(!is("freopen_and_abort"));
}

static void repeat_numbers(void) {
    srand(7);  // NOLINT(*-generator-seed): the numbers must repeat
    const int first = rand();
    srand(7);  // NOLINT(*-generator-seed): the numbers must repeat
    assert(rand() == first && rand() != first);
}

static void* fill_stack(void* unused) {
    volatile char bytes[20 << 20];
    for (size_t i = sizeof bytes; i > 0; i -= 4096) bytes[i - 1] = 1;
    return unused;
}
static void use_large_stack(void) {
    pthread_t thread;
    pthread_attr_t how;
    assert(pthread_attr_init(&how) == 0 && pthread_attr_setstacksize(&how, 21 << 20) == 0);
    assert(pthread_create(&thread, &how, fill_stack, NULL) == 0 && pthread_join(thread, NULL) == 0);
}

/* The other servers do the same while it sleeps. */
static void keep_state_in_c_library(void) {
    char id[16], text[32];
    snprintf(id, sizeof id, "%u", host->id);
    snprintf(text, sizeof text, "server %s", id);
    char* words[] = {"server", "-i", id, NULL};
    assert(getopt(3, words, "i:") == 'i' && getenv("ID") == NULL && setenv("ID", id, 1) == 0);
    const struct tm* parts = gmtime(&(time_t){host->id});
    assert(strtok(text, " ") == text && usleep(1000) == 0);
    assert(optarg == id && strcmp(strtok(NULL, " "), id) == 0 && strcmp(getenv("ID"), id) == 0);
    assert(parts->tm_sec == (int)host->id);
}

static void use_files(void) {
    char path[4096], bytes[16] = "";
    overwrite("precious");
    assert(wt_read(host, "precious", 0, bytes, sizeof bytes) == 9);
    wt_write(host, "by_host", 0, "x", 1);
    const int file = open("/data/by_host", O_RDWR);
    fputs("a global's log", of_loading), fflush(of_loading);
    assert(read(file, bytes, sizeof bytes) == 1 && bytes[0] == 'x');
    for (int i = 0; i < 2; ++i) {
        const char* folder = getenv(i == 0 ? "TMPDIR" : "HOME");
        snprintf(path, sizeof path, "%s/XXXXXX", folder != NULL ? folder : "/tmp");
        assert(mkstemp(path) >= 0);
    }
    assert(socket(AF_INET, SOCK_STREAM, 0) >= 0);
}

static void use_clocks(void) {
    const int file = creat("file", 0644);
    const int64_t before = nanos_on(CLOCK_MONOTONIC);
    assert(write(file, "x", 1) == 1 && nanos_on(CLOCK_MONOTONIC) / 1000 > before / 1000);
    while (nanos_on(CLOCK_MONOTONIC) < before + 20000) continue;
    const uint64_t cycles = __builtin_ia32_rdtsc();
    assert(__builtin_ia32_rdtsc() > cycles);
    wt_send(host, host->id, &cycles, sizeof cycles); /* the digest has it */
}

/* The first start leaves an unsynced file, and the second one says whether it is there. */
static void leave_unsynced(void) {
    wt_log(host, access("unsynced", F_OK) == 0 ? "finds its file" : "finds no file");
    overwrite("unsynced");
}

static void on_sigpipe(int signal) {
    is_done = signal == SIGPIPE;
}
static void write_to_closed_pipe(void) {
    int ends[2];
    sigset_t set;
    sigemptyset(&set), sigaddset(&set, SIGPIPE);
    if (is("sigpipe_ignored")) signal(SIGPIPE, SIG_IGN);
    if (is("sigpipe_blocked")) pthread_sigmask(SIG_BLOCK, &set, NULL);
    if (is("sigpipe_handled")) sigaction(SIGPIPE, &(struct sigaction){.sa_handler = on_sigpipe}, 0);
    assert(pipe(ends) == 0 && close(ends[0]) == 0 && write(ends[1], "x", 1) < 0 && errno == EPIPE);
    assert(is_done == is("sigpipe_handled"));
}

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static pthread_cond_t never = PTHREAD_COND_INITIALIZER;
static void unlock(void* mutex) {
    pthread_mutex_unlock(mutex);
}
static void* wait_for_ever(void* descriptor) {
    pthread_mutex_lock(&lock);
    pthread_cleanup_push(unlock, &lock);
    while (descriptor == NULL) pthread_cond_wait(&never, &lock);
    assert(read(*(int*)descriptor, &(char){0}, 1) == 2);
    pthread_cleanup_pop(1);
    return NULL;
}
static void cancel_threads(void) {
    int ends[2];
    assert(pipe(ends) == 0);
    for (int reads = 0; reads < 2; ++reads) {
        pthread_t thread;
        void* result = NULL;
        pthread_create(&thread, NULL, wait_for_ever, reads ? &ends[0] : NULL);
        usleep(1000);
        assert(pthread_cancel(thread) == 0 && pthread_join(thread, &result) == 0);
        assert(result == PTHREAD_CANCELED && pthread_mutex_trylock(&lock) == 0);
        pthread_mutex_unlock(&lock);
    }
}
static void keep_lock(void) {
    static int ends[2];
    pthread_t thread;
    assert(pipe(ends) == 0);
    pthread_create(&thread, NULL, wait_for_ever, &ends[0]);
    sleep(1);
    pthread_mutex_lock(&lock);
}

/* The scenario sets the clock back by ten seconds meanwhile. */
static void wait_on_wall_clock(void) {
    const int64_t steady = nanos_on(CLOCK_MONOTONIC);
    const struct timespec until = {time(NULL) + 3, 0};
    pthread_mutex_lock(&lock);
    assert(pthread_cond_timedwait(&never, &lock, &until) == ETIMEDOUT);
    pthread_mutex_unlock(&lock);
    assert(time(NULL) == until.tv_sec && (nanos_on(CLOCK_MONOTONIC) - steady) / 1000000000 >= 12);
}

/* The log is in no state to be read while the lock is held. */
static int is_half_built;
static void rebuild_log(void) {
    const int file = creat("log", 0644);
    is_done = 1;
    for (int i = 0; i < 200; ++i) {
        pthread_mutex_lock(&lock);
        is_half_built = 1;
        if (is("rebuilds_with_sync")) assert(write(file, "x", 1) == 1 && fsync(file) == 0);
        for (int j = 0; j < 20; ++j) pthread_cond_signal(&never); /* it may be held up here */
        is_half_built = 0;
        pthread_mutex_unlock(&lock);
        usleep(5000);
    }
}
static void read_log(void) {
    pthread_mutex_lock(&lock);
    assert(!is_half_built);
    pthread_mutex_unlock(&lock);
}

static void* act(void* unused) {
    pthread_t thread;
    if (is("files")) use_files();
    if (is("overwrite")) overwrite("precious");
    if (is("freopen") || is("freopen_and_abort")) log_to_file();
    if (is("srand")) repeat_numbers();
    if (is("large_stack")) use_large_stack();
    if (is("c_library")) keep_state_in_c_library(), sleep(1000);
    if (is("raise_handled")) signal(SIGUSR1, on_sigpipe), raise(SIGUSR1);
    if (is("raise_ignored")) signal(SIGPIPE, SIG_IGN), raise(SIGPIPE);
    if (is("raise_abort")) raise(SIGABRT);
    if (is("sem_open")) sem_open("/name", 0);
    if (is("clocks")) use_clocks();
    if (is("unsynced")) leave_unsynced();
    if (is("dlopen")) assert(dlopen("libplugin.so", RTLD_NOW) != NULL);
    if (strncmp(getenv("CASE"), "sigpipe", 7) == 0) write_to_closed_pipe();
    if (strncmp(getenv("CASE"), "rebuilds", 8) == 0) rebuild_log();
    if (is("cancel")) cancel_threads();
    if (is("keeps_lock")) keep_lock();
    if (is("wall_clock")) wait_on_wall_clock();
    if (is("sleep")) usleep(1);
    if (is("thread")) pthread_create(&thread, NULL, wait_for_ever, NULL);
    while (is("retries")) usleep(0);
    is_done = 1;
    return unused;
}

#ifdef GO
void crosscall2(void) {} /* Wavetank knows Go's runtime by this name. */
#endif
#ifdef THREADS
int wavetank_threads(void) {
    return 0;
}
#endif

void* wavetank_create(wt_host* its_host) {
    host = its_host;
    is_done = 0;
    while (is("never_starts")) sleep(1000);
    if (is("disk_error")) wt_wake_at(host, 0);
#ifdef THREADS
    pthread_t thread;
    pthread_create(&thread, NULL, act, NULL);
#else
    act(NULL);
#endif
    return host;
}
void wavetank_wake(void* server) {
    const int file = open("log", O_WRONLY | O_CREAT, 0644);
    if (file < 0 || write(file, "x", 1) != 1 || fsync(file) != 0) abort();
    close(file);
    wt_wake_at(server, wt_now(server) + 100000000);
}
void throw_error(void) __attribute__((weak)); /* in C++ */
void wavetank_look(void* server, wt_state* state) {
    (void)server;
    if (is("look_throws")) throw_error();
    if (is("rebuilds")) read_log();
    if (is("look_crashes")) abort();
    state->term = state->last = (uint64_t)is_done;
    state->role = is_done ? WT_LEADER : WT_FOLLOWER;
}
void wavetank_entry(void* server, uint64_t index, wt_entry* entry) {
    (void)server;
    if (is("entry_crashes")) *(volatile int*)getenv("NO_SUCH_VARIABLE") = 0;
    if (is("entry_throws")) throw_error();
    if (strncmp(getenv("CASE"), "rebuilds", 8) == 0) read_log();
    entry->term = index;
}
void wavetank_receive(void* server, uint32_t from, wt_bytes message) {
    (void)server, (void)from, (void)message;
}
void wavetank_request(void* server, uint64_t request, wt_bytes command, int is_question) {
    (void)server, (void)request, (void)command, (void)is_question;
}
