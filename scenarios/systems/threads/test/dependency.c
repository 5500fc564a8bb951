/* A second shared library. It uses the threads of POSIX and C11, and aborts if anything is wrong. */
#undef NDEBUG
#include <assert.h>
#include <errno.h>
#include <linux/futex.h>
#include <pthread.h>
#include <semaphore.h>
#include <stdatomic.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <sys/select.h>
#include <sys/syscall.h>
#include <threads.h>
#include <time.h>
#include <unistd.h>

_Thread_local int local_of_c = 5;

static int calls;
static char large[1 << 20];
static pthread_key_t key;
static pthread_barrier_t barrier;
static pthread_spinlock_t spin;
static pthread_rwlock_t shared = PTHREAD_RWLOCK_INITIALIZER;
static sem_t units;
static int sum, ended_values;
static mtx_t mutex;
static cnd_t changed;
static atomic_int flag;

static void end_value(void* value) {
    ended_values += *(int*)value;
}

static void* work(void* value) {
    assert(pthread_getspecific(key) == NULL && pthread_setspecific(key, value) == 0);
    pthread_barrier_wait(&barrier);
    assert(pthread_getspecific(key) == value);
    pthread_rwlock_wrlock(&shared);
    pthread_spin_lock(&spin);
    const int before = sum;
    const struct timespec span = {.tv_sec = 0, .tv_nsec = 100000};
    struct timespec begun, ended;
    clock_gettime(CLOCK_MONOTONIC, &begun);
    usleep(100);
    pselect(1, NULL, NULL, NULL, &span, NULL);
    clock_gettime(CLOCK_MONOTONIC, &ended);
    assert((ended.tv_sec - begun.tv_sec) * 1000000000 + ended.tv_nsec - begun.tv_nsec >= 200000);
    sum = before + *(int*)value;
    pthread_spin_unlock(&spin);
    pthread_rwlock_unlock(&shared);
    sem_post(&units);
    return value;
}

static struct timespec in_a_second(clockid_t clock) {
    struct timespec when;
    clock_gettime(clock, &when);
    ++when.tv_sec;
    return when;
}

static void use_posix(void) {
    int values[2] = {1, 2};
    pthread_t threads[2];
    pthread_key_create(&key, end_value);
    pthread_barrier_init(&barrier, NULL, 2);
    pthread_spin_init(&spin, 0);
    sem_init(&units, 0, 0);
    for (int i = 0; i < 2; ++i) assert(pthread_create(&threads[i], NULL, work, &values[i]) == 0);
    for (int i = 0; i < 2; ++i) assert(sem_wait(&units) == 0);
    assert(sum == 3 && sem_trywait(&units) == -1 && errno == EAGAIN);
    for (int i = 0; i < 2; ++i) {
        void* result = NULL;
        assert(pthread_join(threads[i], &result) == 0 && result == &values[i]);
    }
    assert(ended_values == 3);
}

static void time_out(void) {
    const time_t began = time(NULL);
    pthread_mutex_t checked = PTHREAD_ERRORCHECK_MUTEX_INITIALIZER_NP;
    assert(pthread_mutex_unlock(&checked) == EPERM && pthread_mutex_lock(&checked) == 0);
    assert(pthread_mutex_lock(&checked) == EDEADLK);
    pthread_condattr_t how;
    pthread_condattr_init(&how);
    pthread_condattr_setclock(&how, CLOCK_MONOTONIC);
    pthread_cond_t never;
    pthread_cond_init(&never, &how);
    struct timespec when = in_a_second(CLOCK_MONOTONIC);
    assert(pthread_cond_timedwait(&never, &checked, &when) == ETIMEDOUT);
    pthread_mutex_unlock(&checked);
    when = in_a_second(CLOCK_REALTIME);
    assert(sem_timedwait(&units, &when) == -1 && errno == ETIMEDOUT);
    const struct timespec second = {1, 0};
    int word = 0;
    assert(syscall(SYS_futex, &word, FUTEX_WAIT_PRIVATE, 0, &second) == -1 && errno == ETIMEDOUT);
    assert(time(NULL) - began >= 3 && time(NULL) - began <= 4);
}

static int set_flag(void* unused) {
    (void)unused;
    mtx_lock(&mutex);
    flag = 1;
    cnd_signal(&changed);
    mtx_unlock(&mutex);
    thrd_sleep(&(struct timespec){0, 1000000}, NULL);
    flag = 2;
    return -3;
}

static void use_c11(void) {
    thrd_t thread;
    int result = 0;
    mtx_init(&mutex, mtx_plain);
    cnd_init(&changed);
    mtx_lock(&mutex);
    assert(mtx_trylock(&mutex) == thrd_busy && thrd_create(&thread, set_flag, NULL) == thrd_success);
    while (flag == 0) cnd_wait(&changed, &mutex);
    mtx_unlock(&mutex);
    while (flag != 2) { /* ends only because of -fsanitize=thread */
    }
    assert(thrd_join(thread, &result) == thrd_success && result == -3);
}

static void use_memory(void) {
    char* text = strdup("grows");
    for (size_t bytes = 6; bytes < 100000; bytes += bytes / 3) {
        char* larger = realloc(text, bytes);
        assert(larger != NULL && strcmp(larger, "grows") == 0);
        text = larger;
        memset(text + 6, 1, bytes - 6);
    }
    free(text);
    void* aligned = NULL;
    assert(posix_memalign(&aligned, 4096, 1) == 0 && (uintptr_t)aligned % 4096 == 0);
    free(aligned);
    free(realpath("/", NULL)); /* of the C library's own heap */
}

uint64_t use_threads_of_c(void) {
    assert(++calls == 1 && ++large[sizeof large / 2] == 1);
    use_posix();
    use_c11();
    use_memory();
    time_out();
    return (uint64_t)rand() + (uint64_t)time(NULL) + (uint64_t)getpid() + (uint64_t)lrand48();
}

// The loop is the first instruction, so the byte before it belongs to another function.
__attribute__((no_sanitize("thread"))) void spin_at_entry(void) {
    for (;;) {
    }
}
