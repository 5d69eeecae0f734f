/* Preloaded into QEMU, this gives it the lab's time from the page that QUORATE_CLOCK names.
 * page.py describes that page. QEMU's timers wait in ppoll(), its threads on conditions and
 * semaphores. All other waits are pauses of its own, and stay in real time. */
#undef _FORTIFY_SOURCE /* it would make ppoll() an inline function */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <pthread.h>
#include <semaphore.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/time.h>
#include <unistd.h>

#define SECOND 1000000000LL
#define HOUR (3600 * SECOND)
#define TICK 5000000LL
#define TICKS 16
#define LOOK_AGAIN 10000000LL /* as in lab_time.py */
#define HELD 1000000LL        /* between two looks at a clock that does not run */

struct tick { int64_t real, lab; double rate; };
struct page { int64_t last; double working_rate, top_rate, others[5]; struct tick ticks[TICKS]; };
struct reading { int64_t lab; double rate; };

static const volatile struct page *page;
static int64_t epoch; /* the date at the lab's time 0 */
static int (*real_gettime)(clockid_t, struct timespec *);
static int (*real_ppoll)(struct pollfd *, nfds_t, const struct timespec *, const sigset_t *);

static int64_t in_ns(const struct timespec *t) { return t->tv_sec * SECOND + t->tv_nsec; }
static struct timespec from_ns(int64_t t) { return (struct timespec){t / SECOND, t % SECOND}; }

static int64_t real_now(clockid_t clock) {
    struct timespec t;
    real_gettime(clock, &t);
    return in_ns(&t);
}

/* Return the lab's time, and its rate: 0 while the pacer is late. */
static struct reading read_page(void) {
    for (;;) {
        int64_t last = __atomic_load_n(&page->last, __ATOMIC_ACQUIRE);
        int64_t now = real_now(CLOCK_MONOTONIC);
        struct tick tick = page->ticks[last % TICKS];
        if (now < tick.real)
            tick = page->ticks[(last - 1) % TICKS];
        __atomic_thread_fence(__ATOMIC_ACQUIRE);
        if (page->last - last >= TICKS - 2)
            continue; /* this thread has slept while the pacer wrote over its tick */
        int64_t passed = now - tick.real < TICK ? now - tick.real : TICK;
        int64_t lab = tick.lab + (int64_t)(passed * tick.rate);
        return (struct reading){lab, passed < TICK ? tick.rate : 0};
    }
}

/* Each function calls it, because the constructor of another library may ask for the time first. */
__attribute__((constructor)) static void begin(void) {
    if (page)
        return;
    real_gettime = dlsym(RTLD_NEXT, "clock_gettime");
    real_ppoll = dlsym(RTLD_NEXT, "ppoll");
    const char *name = getenv("QUORATE_CLOCK");
    int file = name ? open(name, O_RDONLY | O_CLOEXEC) : -1;
    void *mapped = mmap(NULL, sizeof *page, PROT_READ, MAP_SHARED, file, 0);
    if (mapped == MAP_FAILED) {
        fputs("the lab's clock cannot be read; type `quorate down`, and try again\n", stderr);
        _exit(1);
    }
    close(file);
    page = mapped;
    epoch = real_now(CLOCK_REALTIME) - read_page().lab;
}

static int64_t lab_now(clockid_t clock) {
    begin();
    return read_page().lab + (clock == CLOCK_REALTIME ? epoch : 0);
}

/* Return the real time for which a wait may sleep without ending late; 0 once it has ended. */
static int64_t timeout_until(clockid_t clock, int64_t end) {
    begin();
    struct reading now = read_page();
    double left = end - now.lab - (clock == CLOCK_REALTIME ? epoch : 0);
    if (left <= 0)
        return 0;
    double safe = left / page->top_rate, exact = now.rate ? left / now.rate + 1000 : HELD;
    if (safe > LOOK_AGAIN)
        return safe < HOUR ? safe : HOUR;
    return exact < LOOK_AGAIN ? exact : LOOK_AGAIN;
}

int clock_gettime(clockid_t clock, struct timespec *t) {
    begin();
    if (clock != CLOCK_MONOTONIC && clock != CLOCK_REALTIME)
        return real_gettime(clock, t);
    *t = from_ns(lab_now(clock));
    return 0;
}

int gettimeofday(struct timeval *restrict t, void *restrict zone) {
    (void)zone;
    int64_t now = lab_now(CLOCK_REALTIME);
    *t = (struct timeval){now / SECOND, now % SECOND / 1000};
    return 0;
}

int ppoll(struct pollfd *files, nfds_t count, const struct timespec *limit, const sigset_t *mask) {
    begin();
    if (!limit || !in_ns(limit))
        return real_ppoll(files, count, limit, mask);
    int64_t end = lab_now(CLOCK_MONOTONIC) + in_ns(limit);
    for (int64_t left = timeout_until(CLOCK_MONOTONIC, end);;) {
        struct timespec timeout = from_ns(left);
        int ready = real_ppoll(files, count, &timeout, mask);
        if (ready || !(left = timeout_until(CLOCK_MONOTONIC, end)))
            return ready;
    }
}

/* What a QEMU that was built with _FORTIFY_SOURCE=3 may call instead. */
int __ppoll_chk(struct pollfd *files, nfds_t count, const struct timespec *limit,
                const sigset_t *mask, size_t size) {
    (void)size;
    return ppoll(files, count, limit, mask);
}

int sem_timedwait(sem_t *restrict semaphore, const struct timespec *restrict end) {
    for (;;) {
        int64_t left = timeout_until(CLOCK_REALTIME, in_ns(end));
        struct timespec until = from_ns(real_now(CLOCK_MONOTONIC) + left);
        int failed = sem_clockwait(semaphore, CLOCK_MONOTONIC, &until);
        if (!failed || errno != ETIMEDOUT || !left)
            return failed;
    }
}

/* The clock of a condition cannot be asked for, but a date is far larger than any uptime. */
int pthread_cond_timedwait(pthread_cond_t *restrict condition, pthread_mutex_t *restrict mutex,
                           const struct timespec *restrict end) {
    clockid_t clock = end->tv_sec > 1000000000 ? CLOCK_REALTIME : CLOCK_MONOTONIC;
    int64_t left = timeout_until(clock, in_ns(end));
    struct timespec until = from_ns(real_now(CLOCK_MONOTONIC) + left);
    int error = pthread_cond_clockwait(condition, mutex, CLOCK_MONOTONIC, &until);
    /* POSIX allows a wake-up without a reason. To wait again here could miss a signal. */
    return error == ETIMEDOUT && lab_now(clock) < in_ns(end) ? 0 : error;
}
