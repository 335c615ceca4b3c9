// Waits for ten seconds in every way at once, and prints after how many seconds each wait has ended.
#define _GNU_SOURCE
#include <errno.h>
#include <linux/futex.h>
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/select.h>
#include <sys/syscall.h>
#include <sys/timerfd.h>
#include <time.h>
#include <unistd.h>

static long millis(void) {
    struct timespec t;
    clock_gettime(CLOCK_MONOTONIC, &t);
    return t.tv_sec * 1000 + t.tv_nsec / 1000000;
}

static void awaitSignal(int number, struct timespec *limit) {
    sigset_t set;
    sigemptyset(&set);
    sigaddset(&set, number);
    sigtimedwait(&set, NULL, limit);
}

// The words of the name select the call, the clock and the flags.
static void *await(void *name) {
#define HAS(word) (strstr(name, word) != NULL)
    int clock = HAS("wall") ? CLOCK_REALTIME : HAS("tai") ? CLOCK_TAI : HAS("boot") ? CLOCK_BOOTTIME : CLOCK_MONOTONIC;
    int absolute = HAS("absolute"), word = HAS("lock") ? getpid() : 0;
    int futex = FUTEX_PRIVATE_FLAG | (HAS("wall") ? FUTEX_CLOCK_REALTIME : 0);
    struct itimerspec setting = {0};
    struct timespec *t = &setting.it_value;
    long start = millis(), count;
    if (absolute) clock_gettime(clock, t);
    t->tv_sec += 10;
    if (HAS("sleep")) clock_nanosleep(clock, absolute, t, NULL);
    if (HAS("futex")) syscall(SYS_futex, &word, futex | (absolute ? FUTEX_WAIT_BITSET : FUTEX_WAIT), 0, t, NULL, -1);
    if (HAS("lock")) syscall(SYS_futex, &word, FUTEX_LOCK_PI_PRIVATE, 0, t);
    if (HAS("ppoll")) ppoll(NULL, 0, t, NULL);
    if (HAS("select")) pselect(0, NULL, NULL, NULL, t, NULL);
    if (HAS("epoll")) epoll_wait(epoll_create1(0), &(struct epoll_event){0}, 1, 10000);
    if (HAS("signal")) awaitSignal(SIGUSR1, t);
    if (HAS("alarm")) alarm(10), awaitSignal(SIGALRM, NULL);
    if (HAS("posix")) {
        struct sigevent event = {.sigev_notify = SIGEV_SIGNAL, .sigev_signo = SIGRTMIN + 2 * clock + absolute};
        timer_t timer;
        timer_create(clock, &event, &timer);
        timer_settime(timer, absolute, &setting, NULL);
        awaitSignal(event.sigev_signo, NULL);
    }
    if (HAS("timerfd")) {
        int fd = timerfd_create(clock, 0), flags = absolute | (HAS("cancel") ? TFD_TIMER_CANCEL_ON_SET : 0);
        if (HAS("past")) t->tv_sec -= 22, setting.it_interval.tv_sec = 11;
        timerfd_settime(fd, flags, &setting, NULL);
        if (HAS("past")) read(fd, &count, sizeof count);
        if (HAS("rearm")) sleep(3), timerfd_settime(fd, flags, &setting, NULL);
        read(fd, &count, sizeof count);
    }
    printf("%s: %ld%s\n", (char *)name, (millis() - start + 500) / 1000, errno == ECANCELED ? " canceled" : "");
    return NULL;
}

int main(int count, char **names) {
    pthread_t threads[count];
    sigset_t all;
    sigfillset(&all);
    sigprocmask(SIG_BLOCK, &all, NULL);
    for (int i = 1; i < count; i++) pthread_create(&threads[i], NULL, await, names[i]);
    for (int i = 1; i < count; i++) pthread_join(threads[i], NULL);
}
