/* The jobs of the probe that the tests also run on the real Linux, in an empty folder. */
#define _GNU_SOURCE /* NOLINT(bugprone-reserved-identifier) */
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <linux/aio_abi.h>
#include <netinet/in.h>
#include <pthread.h>
#include <semaphore.h>
#include <signal.h>
#include <spawn.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/eventfd.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <sys/wait.h>
#include <unistd.h>

#define REQUIRE(fact) \
    ((fact) ? (void)0 : (fprintf(stderr, "not so: %s (%s)\n", #fact, strerror(errno)), _exit(3)))

static int status_of(pid_t child, int options) {
    int status = -1;
    REQUIRE(waitpid(child, &status, options) == child);
    return status;
}

static void block(int signal, sigset_t* set) {
    sigemptyset(set);
    sigaddset(set, signal);
    sigprocmask(SIG_BLOCK, set, NULL);
}

static void* rest(void* unused) {
    for (;;) pause();
    return unused;
}

/* ---- Children ---- */

static void wait_for_children(void) {
    sigset_t set;
    siginfo_t info;
    block(SIGCHLD, &set);
    const pid_t parent = getpid();
    pid_t child = fork();
    if (child == 0) _exit(getppid() == parent && getpid() == gettid() ? 7 : 1);
    REQUIRE(sigwaitinfo(&set, &info) == SIGCHLD && info.si_pid == child && info.si_status == 7);
    REQUIRE(waitid(P_ALL, 0, &info, WEXITED | WNOWAIT) == 0 && info.si_code == CLD_EXITED);
    REQUIRE(kill(child, 0) == 0 && status_of(child, 0) == W_EXITCODE(7, 0));
    REQUIRE(kill(child, 0) == -1 && wait(NULL) == -1 && errno == ECHILD);

    child = fork();
    if (child == 0) rest(NULL);
    REQUIRE(setpgid(child, 0) == 0 && getpgid(child) == child && getsid(child) == getsid(0));
    REQUIRE(waitpid(child, NULL, WNOHANG) == 0);
    REQUIRE(kill(child, SIGSTOP) == 0 && status_of(child, WUNTRACED) == W_STOPCODE(SIGSTOP));
    REQUIRE(kill(child, SIGCONT) == 0 && WIFCONTINUED(status_of(child, WCONTINUED)));
    REQUIRE(kill(-child, SIGTERM) == 0 && status_of(child, 0) == SIGTERM);

    signal(SIGCHLD, SIG_IGN);
    if (fork() == 0) _exit(0);
    REQUIRE(wait(NULL) == -1 && errno == ECHILD);
}

static void spawn(void) {
    pthread_t thread;
    pthread_create(&thread, NULL, rest, NULL);
    pid_t child = 0;
    REQUIRE(posix_spawn(&child, "/bin/none", NULL, NULL, (char*[]){"none", NULL}, NULL) == ENOENT);
    // NOLINTBEGIN(bugprone-command-processor): these calls are under test
    REQUIRE(system("exit 5") == W_EXITCODE(5, 0));
    REQUIRE(system("kill -KILL $$") == SIGKILL);
    char line[10] = "";
    FILE* const output = popen("umask 077; : >private; echo a | tr a b", "r");
    REQUIRE(fgets(line, sizeof line, output) && strcmp(line, "b\n") == 0 && pclose(output) == 0);
    REQUIRE(system("ln -s /bin/sh shell && echo '#!./shell\nexit 6' >script && chmod +x script && "
                   "./script") == W_EXITCODE(6, 0));
    // NOLINTEND(bugprone-command-processor)
    struct stat status;
    REQUIRE(stat("private", &status) == 0 && (status.st_mode & 077) == 0);
    REQUIRE(umask(0) != 077);
    child = fork();
    if (child == 0) {
        setitimer(ITIMER_REAL, &(struct itimerval){.it_value = {0, 50000}}, NULL);
        execlp("sleep", "sleep", "100", (char*)NULL);
    }
    REQUIRE(status_of(child, 0) == SIGALRM);
}

static void share_with_child(void) {
    const int file = open("shared", O_RDWR | O_CREAT, 0600);
    struct flock lock = {.l_type = F_WRLCK};
    REQUIRE(fcntl(0, F_OFD_SETLK, &(struct flock){0}) == 0 || errno == EBADF || errno == EINVAL);
    REQUIRE(ftruncate(file, 4096) == 0 && fcntl(file, F_SETLK, &lock) == 0);
    sem_t* const ready = mmap(NULL, 4096, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
    sem_init(ready, 1, 0);
    const pid_t child = fork();
    if (child == 0) {
        REQUIRE(fcntl(file, F_GETLK, &lock) == 0 && lock.l_pid == getppid());
        usleep(1000);
        sem_post(ready);
        REQUIRE(munmap(ready, 4096) == 0 && fcntl(file, F_SETLKW, &lock) == 0);
        _exit(0);
    }
    REQUIRE(sem_wait(ready) == 0 && close(file) == 0 && status_of(child, 0) == 0);
    REQUIRE(msync(ready, 4096, MS_SYNC) == 0);
}

static void pass_descriptors(void) {
    int ends[2];
    int files[2];
    char bytes[4] = "";
    _Alignas(struct cmsghdr) char control[CMSG_SPACE(sizeof files)];
    struct msghdr message = {NULL, 0, &(struct iovec){bytes, 1}, 1, control, sizeof control, 0};
    struct cmsghdr* const head = CMSG_FIRSTHDR(&message);
    REQUIRE(socketpair(AF_UNIX, SOCK_STREAM, 0, ends) == 0);
    const pid_t child = fork();
    if (child == 0) {
        REQUIRE(recvmsg(ends[1], &message, MSG_CMSG_CLOEXEC) == 1);
        memcpy(files, CMSG_DATA(head), sizeof files);
        REQUIRE(fcntl(files[0], F_GETFD) == FD_CLOEXEC && read(files[0], bytes, 4) == 4);
        _exit(write(files[1], bytes, 4) != 4);
    }
    int pipe_ends[2];
    REQUIRE(pipe(pipe_ends) == 0);
    *head = (struct cmsghdr){CMSG_LEN(sizeof files), SOL_SOCKET, SCM_RIGHTS};
    memcpy(CMSG_DATA(head), (int[]){open("/bin/sh", O_RDONLY), pipe_ends[1]}, sizeof files);
    REQUIRE(sendmsg(ends[0], &message, 0) == 1 && close(pipe_ends[1]) == 0);
    REQUIRE(read(pipe_ends[0], bytes, 4) == 4 && memcmp(bytes, "\177ELF", 4) == 0);
    REQUIRE(read(pipe_ends[0], bytes, 4) == 0 && status_of(child, 0) == 0);
}

/* ---- Signals ---- */

static void do_nothing(int signal) {
    (void)signal;
}

static void carry_values(void) {
    sigset_t set;
    siginfo_t info;
    timer_t timer;
    block(SIGRTMIN, &set);
    struct sigevent event = {.sigev_value = {.sival_ptr = &timer}, .sigev_signo = SIGRTMIN};
    REQUIRE(timer_create(CLOCK_MONOTONIC, &event, &timer) == 0);
    timer_settime(timer, 0, &(struct itimerspec){.it_value = {0, 1000}}, NULL);
    REQUIRE(sigwaitinfo(&set, &info) > 0 && info.si_code == SI_TIMER && info.si_ptr == &timer);
    const pid_t child = fork();
    for (int i = 1; child == 0 && i <= 2; ++i) sigqueue(getppid(), SIGRTMIN, (union sigval){i});
    if (child == 0) _exit(0);
    REQUIRE(status_of(child, 0) == 0);
    for (int i = 1; i <= 2; ++i)
        REQUIRE(sigwaitinfo(&set, &info) > 0 && info.si_pid == child && info.si_int == i);
}

static void interrupt_writes(void) {
    static char bytes[1 << 20];
    int ends[2];
    sigaction(SIGALRM, &(struct sigaction){.sa_handler = do_nothing}, NULL);
    setitimer(ITIMER_REAL, &(struct itimerval){{0, 10000}, {0, 10000}}, NULL);
    REQUIRE(pipe(ends) == 0 && write(ends[1], bytes, sizeof bytes) == fcntl(ends[1], F_GETPIPE_SZ));
    REQUIRE(write(ends[1], bytes, sizeof bytes) == -1 && errno == EINTR);
    REQUIRE(socketpair(AF_UNIX, SOCK_STREAM, 0, ends) == 0 && write(ends[1], bytes, 5) == 5);
    REQUIRE(recv(ends[0], bytes, 9, MSG_WAITALL) == 5);
}

/* ---- Others ---- */

static void name_threads(void) {
    pthread_t thread;
    char name[16] = "";
    pthread_create(&thread, NULL, rest, NULL);
    REQUIRE(pthread_setname_np(thread, "pool") == 0);
    REQUIRE(pthread_getname_np(thread, name, sizeof name) == 0 && strcmp(name, "pool") == 0);
    REQUIRE(prctl(PR_GET_NAME, name) == 0 && strcmp(name, "probe") == 0);
    struct dirent** entries = NULL;
    REQUIRE(scandir("/proc/self/task", &entries, NULL, NULL) == 4);
}

static void use_kernel_aio(void) {
    aio_context_t context = 0;
    char bytes[4] = "";
    const unsigned file = (unsigned)open("aio", O_CREAT | O_RDWR | O_DSYNC, 0600);
    const int counter = eventfd(0, 0);
    struct iocb writing = {.aio_data = 7,
                           .aio_lio_opcode = IOCB_CMD_PWRITE,
                           .aio_fildes = file,
                           .aio_buf = (size_t) "abc",
                           .aio_nbytes = 3,
                           .aio_flags = IOCB_FLAG_RESFD,
                           .aio_resfd = (unsigned)counter};
    struct iocb reading = {.aio_fildes = file, .aio_buf = (size_t)bytes, .aio_nbytes = 3};
    struct io_event events[2];
    eventfd_t count = 0;
    REQUIRE(syscall(SYS_io_setup, 2, &context) == 0);
    REQUIRE(syscall(SYS_io_getevents, context, 1, 2, events, &(struct timespec){0, 1000}) == 0);
    REQUIRE(syscall(SYS_io_submit, context, 2, (struct iocb*[]){&writing, &reading}) == 2);
    REQUIRE(syscall(SYS_io_getevents, context, 2, 2, events, NULL) == 2);
    const struct io_event* const written = &events[events[0].data == 7 ? 0 : 1];
    REQUIRE(written->data == 7 && written->obj == (size_t)&writing && written->res == 3);
    REQUIRE(strcmp(bytes, "abc") == 0 && eventfd_read(counter, &count) == 0 && count == 1);
    REQUIRE(syscall(SYS_io_destroy, context) == 0);
}

static void exchange_datagrams(void) {
    const int udp = socket(AF_INET, SOCK_DGRAM, 0);
    struct sockaddr_in own = {AF_INET, 0, {htonl(INADDR_LOOPBACK)}, {0}};
    socklen_t size = sizeof own;
    REQUIRE(bind(udp, (void*)&own, size) == 0 && getsockname(udp, (void*)&own, &size) == 0);
    char bytes[] = "abc";
    struct sockaddr_in sender = {0};
    struct iovec parts[] = {{bytes, 3}, {bytes, 1}};
    struct mmsghdr all[2] = {{{&own, size, &parts[0], 1, NULL, 0, 0}, 0},
                             {{&own, size, &parts[1], 1, NULL, 0, 0}, 0}};
    REQUIRE(sendmmsg(udp, all, 2, 0) == 2 && all[0].msg_len == 3);
    parts[0].iov_len = 2;
    all[0].msg_hdr.msg_name = &sender;
    REQUIRE(recvmmsg(udp, all, 2, 0, NULL) == 2 && sender.sin_port == own.sin_port);
    REQUIRE(all[0].msg_len == 2 && all[0].msg_hdr.msg_flags == MSG_TRUNC);
    REQUIRE(all[1].msg_len == 1 && all[1].msg_hdr.msg_flags == 0);
}

int run_like_linux(const char* job) {
    static const struct {
        const char* name;
        void (*run)(void);
    } kJobs[] = {
        {"wait", wait_for_children}, {"spawn", spawn},         {"share", share_with_child},
        {"pass", pass_descriptors},  {"values", carry_values}, {"interrupt", interrupt_writes},
        {"tasks", name_threads},     {"aio", use_kernel_aio},  {"datagrams", exchange_datagrams}};
    for (size_t i = 0; i < sizeof kJobs / sizeof *kJobs; ++i) {
        if (strcmp(job, kJobs[i].name) != 0) continue;
        kJobs[i].run();
        return 0;
    }
    return 64;
}
