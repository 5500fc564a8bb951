/* The program that the tests run in a sealed process. Its first argument names what it does.
 * It exits with status 3 if something is not as on Linux. */
#define _GNU_SOURCE /* NOLINT(bugprone-reserved-identifier) */
#include <arpa/inet.h>
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <net/if.h>
#include <netdb.h>
#include <poll.h>
#include <pthread.h>
#include <pwd.h>
#include <setjmp.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/random.h>
#include <sys/select.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/un.h>
#include <time.h>
#include <unistd.h>

#define REQUIRE(fact) ((fact) ? (void)0 : fail(#fact))

static char** words;
int run_like_linux(const char* job); /* probe_like_linux.c */

static void fail(const char* fact) {
    fprintf(stderr, "not so: %s (%s)\n", fact, strerror(errno));
    exit(3);
}

static long millis_on(clockid_t id) {
    struct timespec now;
    clock_gettime(id, &now);
    return now.tv_sec * 1000 + now.tv_nsec / 1000000;
}

static struct sockaddr_in address_with(int port) {
    return (struct sockaddr_in){AF_INET, htons((uint16_t)port), {htonl(INADDR_LOOPBACK)}, {0}};
}

static int listen_on(int port) {
    const struct sockaddr_in address = address_with(port);
    const int listener = socket(AF_INET, SOCK_STREAM, 0);
    REQUIRE(bind(listener, (const void*)&address, sizeof address) == 0 && listen(listener, 5) == 0);
    return listener;
}

static int connect_to(int port) {
    const struct sockaddr_in address = address_with(port);
    const int connection = socket(AF_INET, SOCK_STREAM, 0);
    return connect(connection, (const void*)&address, sizeof address) == 0 ? connection : -1;
}

/* ---- Chance ---- */

static void* print_letter(void* letter) {
    for (int i = 0; i < 20; ++i) {
        getppid();
        putchar(*(char*)letter);
    }
    return NULL;
}

static void show_chance(void) {
    pthread_t threads[3];
    for (int i = 0; i < 3; ++i) pthread_create(&threads[i], NULL, print_letter, &"abc"[i]);
    for (int i = 0; i < 3; ++i) pthread_join(threads[i], NULL);
    unsigned long bits = 0;
    REQUIRE(getrandom(&bits, sizeof bits, 0) == sizeof bits);
    printf("\n%lx %llu %p %p %p %p %d\n", bits, __builtin_ia32_rdtsc(), (void*)&bits, malloc(1),
           malloc(1 << 20), (void*)stdout, getpid());
}

/* ---- Time ---- */

static volatile int flag;
static void* set_flag_later(void* unused) {
    usleep(1000);
    flag = 1;
    return unused;
}

static void spin(void) {
    pthread_t thread;
    pthread_create(&thread, NULL, set_flag_later, NULL);
    for (volatile long rounds = 0; words[2] == NULL && !flag;) rounds = rounds + 1;
    while (!flag) __builtin_ia32_pause();
    printf("%llu\n", __builtin_ia32_rdtsc());
}

/* std::random_device, by the names that C++ gives to its functions. */
static void use_random_device(void) {
    void* const library = dlopen("libstdc++.so.6", RTLD_NOW);
    REQUIRE(library != NULL);
    void (*init)(void*, const void*) = dlsym(
        library,
        "_ZNSt13random_device7_M_initERKNSt7__cxx1112basic_stringIcSt11char_traitsIcESaIcEEE");
    unsigned (*next)(void*) = dlsym(library, "_ZNSt13random_device9_M_getvalEv");
    static long device[1000];
    init(device, &(struct {
             const char* text;
             size_t size;
         }){"default", 7});
    printf("%u %u\n", next(device), next(device));
}

static void serve_once(void) {
    const int listener = listen_on(7000);
    REQUIRE(connect_to(7000) >= 0 && accept(listener, NULL, NULL) >= 0);
    sleep(1);
    if (strcmp(words[2], "abort") == 0) abort();
    exit((int)strtol(words[2], NULL, 10));
}

static void poll_time(void) {
    for (const long end = millis_on(CLOCK_MONOTONIC) + 2000; millis_on(CLOCK_MONOTONIC) < end;) {
    }
    alarm(1);
    for (;;) getppid();
}

static void sleep_on_wall_clock(void) {
    const long begin = millis_on(CLOCK_MONOTONIC);
    const struct timespec end = {millis_on(CLOCK_REALTIME) / 1000 + 3600, 0};
    REQUIRE(clock_nanosleep(CLOCK_REALTIME, TIMER_ABSTIME, &end, NULL) == 0);
    REQUIRE(millis_on(CLOCK_REALTIME) / 1000 >= end.tv_sec);
    REQUIRE(millis_on(CLOCK_MONOTONIC) - begin < 1000);
}

static void time_out(void) {
    const int listener = listen_on(7000);
    const int connection = connect_to(7000);
    const struct timeval limit = {1, 0};
    const long begin = millis_on(CLOCK_MONOTONIC);
    char byte = 0;
    setsockopt(connection, SOL_SOCKET, SO_RCVTIMEO, &limit, sizeof limit);
    REQUIRE(read(connection, &byte, 1) == -1 && errno == EAGAIN);
    REQUIRE(poll(&(struct pollfd){connection, POLLIN, 0}, 1, 1000) == 0);
    fd_set set;
    FD_ZERO(&set);
    FD_SET(connection, &set);
    REQUIRE(select(connection + 1, &set, NULL, NULL, &(struct timeval){1, 0}) == 0);
    REQUIRE(!FD_ISSET(connection, &set));
    FD_SET(connection, &set);
    FD_SET(listener, &set);
    REQUIRE(select(connection + 1, &set, NULL, NULL, NULL) == 1 && FD_ISSET(listener, &set));
    REQUIRE((millis_on(CLOCK_MONOTONIC) - begin + 50) / 100 == 30);
}

/* ---- Signals ---- */

static sigjmp_buf before_fault;
static int pipe_ends[2];
static void on_alarm(int signal) {
    REQUIRE(write(pipe_ends[1], &signal, 1) == 1);
}
static void on_fault(int signal) {
    siglongjmp(before_fault, signal);
}

static void handle_signals(void) {
    char byte = 0;
    REQUIRE(pipe(pipe_ends) == 0);
    sigaction(SIGALRM, &(struct sigaction){.sa_handler = on_alarm, .sa_flags = SA_RESTART}, NULL);
    alarm(1);
    REQUIRE(read(pipe_ends[0], &byte, 1) == 1 && byte == SIGALRM);
    sigaction(SIGALRM, &(struct sigaction){.sa_handler = on_alarm}, NULL);
    alarm(1);
    REQUIRE(read(pipe_ends[0], &byte, 1) == -1 && errno == EINTR);
    alarm(1);
    struct timespec rest = {10, 0};
    REQUIRE(nanosleep(&rest, &rest) == -1 && rest.tv_sec >= 8 && rest.tv_sec <= 9);
    signal(SIGSEGV, on_fault);
    if (sigsetjmp(before_fault, 1) == 0) {
        *(volatile char*)mmap(NULL, 1, PROT_NONE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0) = 1;
        fail("a fault");
    }
}

static void write_to_closed_peer(void) {
    const int listener = listen_on(7000);
    const int connection = connect_to(7000);
    close(accept(listener, NULL, NULL));
    if (strcmp(words[2], "ignored") == 0) signal(SIGPIPE, SIG_IGN);
    const int flags = strcmp(words[2], "flag") == 0 ? MSG_NOSIGNAL : 0;
    while (send(connection, "x", 1, flags) == 1 || errno != EPIPE) usleep(1000);
}

/* ---- Descriptors and memory ---- */

static void echo(void) {
    const int epoll = epoll_create1(0);
    const int connection = accept4(listen_on(7000), NULL, NULL, SOCK_NONBLOCK);
    struct epoll_event event = {EPOLLIN | EPOLLET, {0}};
    epoll_ctl(epoll, EPOLL_CTL_ADD, connection, &event);
    for (char bytes[3]; epoll_wait(epoll, &event, 1, -1) == 1;) {
        ssize_t count = 0;
        while ((count = read(connection, bytes, sizeof bytes)) > 0)
            REQUIRE(write(connection, bytes, (size_t)count) == count);
        if (count == 0) return;
    }
}

static void relay(void) {
    for (int descriptor = 3; descriptor < 100; ++descriptor) REQUIRE(close(descriptor) == -1);
    const int connection = connect_to(7000);
    for (char line[100]; fgets(line, sizeof line, stdin) != NULL;) {
        const size_t size = strlen(line);
        REQUIRE(write(connection, line, size) == (ssize_t)size);
        REQUIRE(recv(connection, memset(line, 0, size), size, MSG_WAITALL) == (ssize_t)size);
        REQUIRE(write(STDOUT_FILENO, line, size) == (ssize_t)size);
    }
}

static void map_file(void) {
    const int file = open("mapped", O_RDWR | O_CREAT, 0644);
    REQUIRE(ftruncate(file, 8192) == 0 && fsync(file) == 0);
    char* bytes = mmap(NULL, 4096, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
    bytes = mremap(bytes, 4096, 8192, MREMAP_MAYMOVE);
    strcpy(bytes + 4096, "kept");
    REQUIRE(msync(bytes + 4096, 4096, MS_SYNC) == 0 && fsync(open(".", O_RDONLY)) == 0);
    REQUIRE(pwrite(file, "seen", 4, 0) == 4 && strcmp(bytes, "seen") == 0);
    char* block = calloc(1, 1 << 20);
    block[0] = 1;
    for (size_t size = 2 << 20; size < 64 << 20; size *= 2) {
        char* larger = realloc(block, size);
        REQUIRE(larger != NULL);
        block = larger;
    }
    REQUIRE(block[0] == 1);
}

static void look_up_names(void) {
    struct addrinfo* found = NULL;
    REQUIRE(getpwuid(getuid()) != NULL);
    struct ifreq interfaces[4];
    struct ifconf list = {sizeof interfaces, {(char*)interfaces}};
    REQUIRE(ioctl(socket(AF_INET, SOCK_DGRAM, 0), SIOCGIFCONF, &list) == 0);
    REQUIRE(list.ifc_len == 2 * sizeof *interfaces && if_nametoindex(interfaces[1].ifr_name) == 2);
    REQUIRE(((struct sockaddr_in*)&interfaces[1].ifr_addr)->sin_addr.s_addr ==
            inet_addr("10.0.0.1"));
    REQUIRE(getaddrinfo("localhost", "80", NULL, &found) == 0);
    REQUIRE(getaddrinfo("server1", "80", NULL, &found) == 0);
    REQUIRE(getaddrinfo("none.server1", "80", NULL, &found) == EAI_NONAME);
    REQUIRE(getaddrinfo(NULL, "80", &(struct addrinfo){.ai_flags = AI_PASSIVE}, &found) == 0);
}

/* ---- Calls that must not reach the real machine. The test has made their target. ---- */

static long stray_call(const char* name, const char* target) {
    const struct sockaddr_in address = address_with((int)strtol(target, NULL, 10));
    struct sockaddr_un local = {AF_UNIX, ""};
    char other[300];
    snprintf(local.sun_path, sizeof local.sun_path, "%s", target);
    snprintf(other, sizeof other, "%s.new", target);
#define CASE(case_name, call) \
    if (strcmp(name, case_name) == 0) return call
    CASE("read", read(open(target, O_RDONLY), other, 1));
    CASE("write", write(open(target, O_WRONLY), "x", 1));
    CASE("create", open(other, O_WRONLY | O_CREAT, 0644));
    CASE("truncate", truncate(target, 0));
    CASE("unlink", unlink(target));
    CASE("rename", rename(target, other));
    CASE("mkdir", mkdir(other, 0755));
    CASE("chmod", fchmod(open(target, O_RDONLY), 0));
    CASE("symlink", symlink(target, other));
    CASE("mmap", (long)mmap(NULL, 1, PROT_WRITE, MAP_SHARED, open(target, O_RDONLY), 0));
    CASE("mprotect",
         mprotect(mmap(NULL, 1, PROT_READ, MAP_SHARED, open(target, O_RDONLY), 0), 1, PROT_WRITE));
    CASE("tcp", connect_to((int)strtol(target, NULL, 10)));
    CASE("udp",
         sendto(socket(AF_INET, SOCK_DGRAM, 0), "x", 1, 0, (const void*)&address, sizeof address));
    CASE("unix", connect(socket(AF_UNIX, SOCK_STREAM, 0), (void*)&local, sizeof local));
    CASE("kill", kill((int)strtol(target, NULL, 10), SIGTERM));
    CASE("clone", syscall(SYS_clone, CLONE_FILES | SIGCHLD, 0, 0, 0, 0));
    CASE("prctl", prctl(12345));
    CASE("exec", execlp("touch", "touch", other, (char*)NULL));
    CASE("io_uring", syscall(SYS_io_uring_setup, 1, (char[120]){0}));
    CASE("unknown", syscall(SYS_semget, 0, 0, 0));
    exit(64);
}

static void stray(void) {
    if (stray_call(words[2], words[3]) == -1) exit(1);
}

int main(int count, char** arguments) {
    static const struct {
        const char* name;
        void (*run)(void);
    } kJobs[] = {{"chance", show_chance},
                 {"spin", spin},
                 {"random_device", use_random_device},
                 {"serve", serve_once},
                 {"poll_time", poll_time},
                 {"wall", sleep_on_wall_clock},
                 {"time_out", time_out},
                 {"signals", handle_signals},
                 {"sigpipe", write_to_closed_peer},
                 {"abort", abort},
                 {"echo", echo},
                 {"relay", relay},
                 {"map", map_file},
                 {"names", look_up_names},
                 {"stray", stray}};
    words = arguments;
    for (size_t i = 0; count > 1 && i < sizeof kJobs / sizeof *kJobs; ++i) {
        if (strcmp(words[1], kJobs[i].name) != 0) continue;
        kJobs[i].run();
        return 0;
    }
    return count > 1 ? run_like_linux(words[1]) : 64;
}
