// Exercises calls that a process or its tracer answers without the kernel model. The arguments are a group, a seed and,
// on the real kernel, any third word. The output must be the same on both kernels.
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <pthread.h>
#include <sched.h>
#include <signal.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/file.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/timerfd.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#define REPEAT for (int i = 0; i < 200; i++)
#define CHECK(condition) ((condition) ? (void)0 : (void)(printf("line %d: errno %d\n", __LINE__, errno), exit(1)))

static long outcome(long result) { return result < 0 ? -errno : result; }

static int listener;
static struct sockaddr_in listening = {AF_INET};

static void connection(int ends[2], int flags) {
    socklen_t size = sizeof listening;
    if (!listener) {
        listening.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
        listener = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0);
        CHECK(!bind(listener, (void *)&listening, size) && !listen(listener, 8));
        CHECK(!getsockname(listener, (void *)&listening, &size));
    }
    CHECK(accept4(listener, NULL, NULL, 0) == -1 && errno == EAGAIN);
    ends[0] = socket(AF_INET, SOCK_STREAM, 0);
    CHECK(!connect(ends[0], (void *)&listening, size) && poll(&(struct pollfd){listener, POLLIN}, 1, 5000) == 1);
    CHECK((ends[1] = accept4(listener, NULL, NULL, 0)) >= 0);
    for (int i = 0; i < 2; i++) {
        CHECK(!setsockopt(ends[i], IPPROTO_TCP, TCP_NODELAY, &(int){1}, sizeof(int)));
        CHECK(!fcntl(ends[i], F_SETFL, flags));
    }
}

static int watch(int epoll, int op, int fd, uint32_t events) {
    return epoll_ctl(epoll, op, fd, &(struct epoll_event){events, {.u64 = (uint64_t)fd << 32 | 7}});
}

// The real kernel may deliver a loopback packet after the write has returned, if it is busy.
static int real;
static void awaitDelivery(int fd, int unread) {
    for (int arrived = 0; real && arrived < unread; sched_yield()) CHECK(!ioctl(fd, FIONREAD, &arrived));
}

static int byData(const void *a, const void *b) {
    return (int)(((struct epoll_event *)a)->data.u64 >> 32) - (int)(((struct epoll_event *)b)->data.u64 >> 32);
}

// Makes random calls on two eventfds, two connections and a pipe, which two instances watch.
static void randomCalls(void) {
    enum { readEnd = 6, writeEnd, count };
    int fds[count] = {eventfd(0, EFD_NONBLOCK), eventfd(0, EFD_NONBLOCK)};
    int epolls[] = {epoll_create(1), epoll_create(1)};
    int unread[count] = {0};
    connection(fds + 2, O_NONBLOCK);
    connection(fds + 4, O_NONBLOCK);
    CHECK(!pipe2(fds + readEnd, O_NONBLOCK));
    for (int step = 0; step < 4000; step++) {
        int index = rand() % count, fd = fds[index], epoll = epolls[rand() % 2], size = 8 + rand() % 2 * (rand() % 90);
        uint32_t events = (uint32_t[]){EPOLLIN, EPOLLIN | EPOLLET, EPOLLOUT, EPOLLIN | EPOLLOUT | EPOLLET}[rand() % 4];
        uint64_t data[16] = {1 + step % 5, step};
        struct epoll_event found[count];
        long result;
        if (index == writeEnd) events &= ~EPOLLET; // Linux versions differ in when they signal it
        switch (rand() % 12) {
        case 0:
        case 1:
            printf("write %d: %ld\n", index, result = outcome(write(fd, data, index < 2 ? 8 : size)));
            if (index >= 2 && result > 0) unread[index ^ 1] += result, awaitDelivery(fds[index ^ 1], unread[index ^ 1]);
            break;
        case 2:
        case 3:
        case 4:
            memset(data, 0, sizeof data);
            result = outcome(read(fd, data, size));
            printf("read %d: %ld %lx %lx\n", index, result, data[0], data[1]);
            if (index >= 2 && result > 0) unread[index] -= result;
            break;
        case 5:
        case 6:
            printf("control %d: %ld\n", index, outcome(watch(epoll, 1 + rand() % 3, fd, events)));
            break;
        case 7: // a stop, which shows the kernel model's view
            if (rand() % 4 > 0) break;
            struct pollfd state = {fd, POLLIN | POLLOUT};
            poll(&state, 1, 0);
            printf("poll %d: %x\n", index, state.revents);
            break;
        default:
            CHECK((result = epoll_wait(epoll, found, count, 0)) >= 0);
            qsort(found, result, sizeof *found, byData);
            for (int i = 0; i < result; i++) {
                for (index = 0; fds[index] != found[i].data.u64 >> 32;) CHECK(++index < count);
                printf("%d.%d:%x ", index, (int)found[i].data.u64, found[i].events);
            }
            puts("events");
        }
    }
}

// A channel carries signals to a waiter, which waits for them in one of several ways.
enum waiting { edge, level, nested, polling, blocking, ways };
struct channel { int in, out, epoll; enum waiting waiting; };

enum medium { counter, stream, fifo, media };

static struct channel openChannel(enum medium medium, enum waiting waiting) {
    int ends[2], flags = waiting == blocking ? 0 : O_NONBLOCK, epoll = epoll_create(1);
    if (medium == stream) connection(ends, flags);
    else if (medium == fifo) CHECK(!pipe2(ends, flags));
    else ends[0] = ends[1] = eventfd(0, flags);
    CHECK(!watch(epoll, EPOLL_CTL_ADD, ends[0], EPOLLIN | (waiting == edge ? EPOLLET : 0)));
    if (waiting == nested) {
        int inner = epoll;
        CHECK(!watch(epoll = epoll_create(1), EPOLL_CTL_ADD, inner, EPOLLIN));
    }
    return (struct channel){ends[0], ends[1], epoll, waiting};
}

static int64_t now(void) {
    struct timespec time;
    clock_gettime(CLOCK_MONOTONIC, &time);
    return time.tv_sec * 1000000000 + time.tv_nsec;
}

static void sendTime(struct channel *c) { CHECK(write(c->out, &(int64_t){now()}, 8) == 8); }

// In the simulation, a signal must end the wait before another thread's sleep lets time pass.
static void receiveTime(struct channel *c) {
    int64_t sent;
    struct epoll_event event;
    if (c->waiting == polling) CHECK(poll(&(struct pollfd){c->in, POLLIN}, 1, 20000) == 1);
    else if (c->waiting != blocking) CHECK(epoll_wait(c->epoll, &event, 1, 20000) == 1);
    CHECK(read(c->in, &sent, 8) == 8);
    CHECK(real || now() - sent < 400000);
}

static struct channel there, back;

static void *respond(void *unused) {
    for (int i = 0; i < 40; i++) receiveTime(&there), sendTime(&back);
    return NULL;
}

static void wakeups(void) {
    for (int kind = 0; kind < 2 * media * ways; kind++) {
        int medium = kind % media, process = kind / media % 2, status = 0;
        pthread_t thread;
        there = openChannel(medium, kind / media / 2), back = openChannel(medium, edge);
        fflush(stdout);
        if (!process) pthread_create(&thread, NULL, respond, NULL);
        else if (fork() == 0) respond(NULL), exit(0);
        for (int i = 0; i < 40; i++) {
            int64_t sent;
            sendTime(&there);
            usleep(500);
            CHECK(epoll_wait(back.epoll, &(struct epoll_event){}, 1, 20000) == 1 && read(back.in, &sent, 8) == 8);
        }
        if (process) wait(&status);
        else pthread_join(thread, NULL);
        printf("%d: %d\n", kind, status);
        for (int fd = 3; fd < 64; fd++) close(fd);
        listener = 0;
    }
}

static void *awaitTimeout(void *c) {
    int64_t start = now();
    int count = epoll_wait(((struct channel *)c)->epoll, &(struct epoll_event){}, 1, 1);
    CHECK(count == 1 || count == 0 && now() - start >= 1000000);
    CHECK(real || now() - start < 1150000); // a wake-up in vain must not restart the timeout
    return NULL;
}

// Events vanish before their waiter runs, exceed its buffer, or meet a bad one.
static void unusualWaits(void) {
    struct channel c = openChannel(counter, level);
    struct epoll_event event;
    int64_t value;
    for (int i = 0; i < 60; i++) {
        pthread_t thread;
        pthread_create(&thread, NULL, awaitTimeout, &c);
        usleep(500);
        sendTime(&c);
        CHECK(read(c.in, &value, 8) == 8);
        pthread_join(thread, NULL);
    }
    int other = eventfd(1, 0), seen = 0;
    sendTime(&c);
    CHECK(!watch(c.epoll, EPOLL_CTL_ADD, other, EPOLLIN));
    REPEAT {
        CHECK(epoll_wait(c.epoll, &event, 1, 0) == 1);
        seen += event.data.u64 >> 32 == other;
    }
    for (int i = 0; i < 8; i++) {
        CHECK(!watch(c.epoll, EPOLL_CTL_MOD, other, EPOLLIN | EPOLLET) && !watch(c.epoll, EPOLL_CTL_MOD, c.in, 0));
        CHECK(epoll_wait(c.epoll, (void *)8, 2, 0) == -1 && errno == EFAULT);
        CHECK(epoll_wait(c.epoll, &event, 2, 0) == 1 && epoll_wait(c.epoll, &event, 2, 0) == 0);
        CHECK(!watch(c.epoll, EPOLL_CTL_MOD, other, EPOLLIN | EPOLLONESHOT));
        CHECK(epoll_wait(c.epoll, &event, 2, 0) == 1 && epoll_wait(c.epoll, &event, 2, 0) == 0);
    }
    printf("turns: %d\n", seen);
}

static void timers(void) {
    int epoll = epoll_create(1), timer = timerfd_create(CLOCK_MONOTONIC, TFD_NONBLOCK);
    struct epoll_event event;
    uint64_t count;
    CHECK(!watch(epoll, EPOLL_CTL_ADD, timer, EPOLLIN));
    for (int i = 0; i < 40; i++) {
        int64_t start = now();
        CHECK(!timerfd_settime(timer, 0, &(struct itimerspec){{0}, {0, 200000}}, NULL));
        CHECK(epoll_wait(epoll, &event, 1, real ? 20000 : 1) == 1 && now() - start >= 200000);
        CHECK(real || now() - start < 400000);
        if (i % 2) CHECK(read(timer, &count, 8) == 8 && count == 1);
        CHECK(!timerfd_settime(timer, 0, &(struct itimerspec){{0}, {0, 300000}}, NULL));
        CHECK(!timerfd_settime(timer, 0, &(struct itimerspec){0}, NULL) && epoll_wait(epoll, &event, 1, 1) == 0);
        CHECK(read(timer, &count, 8) == -1 && errno == EAGAIN);
    }
    puts("timers");
}

static void lifeOfSockets(void) {
    int epoll = epoll_create(1);
    struct epoll_event event;
    for (int i = 1; i <= 30; i++) {
        int ends[2], idle;
        char data[4];
        struct sockaddr_in local, peer;
        socklen_t size = sizeof local, shortSize = 4, intSize = sizeof idle;
        connection(ends, 0);
        CHECK(!getsockname(ends[0], (void *)&local, &size) && !getpeername(ends[1], (void *)&peer, &size));
        CHECK(size == sizeof local && !memcmp(&local, &peer, size) && local.sin_port != listening.sin_port);
        CHECK(!getpeername(ends[0], (void *)&peer, &shortSize) && shortSize == size);
        CHECK(!setsockopt(ends[0], IPPROTO_TCP, TCP_KEEPIDLE, &i, sizeof i));
        CHECK(!getsockopt(ends[0], IPPROTO_TCP, TCP_KEEPIDLE, &idle, &intSize) && idle == i);
        CHECK(setsockopt(ends[0], IPPROTO_TCP, TCP_KEEPIDLE, &(int){0}, sizeof i) == -1 && errno == EINVAL);
        CHECK(!fcntl(ends[0], F_SETFL, O_NONBLOCK) && fcntl(ends[0], F_GETFL) & O_NONBLOCK);
        CHECK(recv(ends[0], data, 1, MSG_PEEK) == -1 && errno == EAGAIN);
        fflush(stdout);
        if (i % 2 && fork() == 0) { // holds the other end, so that the two are not linked
            close(ends[0]);
            CHECK(recv(ends[1], data, 4, MSG_WAITALL) == 3 && !memcmp(data, "end", 3));
            exit(0);
        }
        CHECK(!watch(epoll, EPOLL_CTL_ADD, ends[0], EPOLLOUT) && (i % 2 == 0 || !close(ends[1])));
        CHECK(write(ends[0], "end", 3) == 3 && !shutdown(ends[0], SHUT_WR));
        CHECK(send(ends[0], "x", 1, MSG_NOSIGNAL) == -1 && errno == EPIPE);
        if (i % 2) CHECK(wait(&idle) > 0 && idle == 0);
        else CHECK(recv(ends[1], data, 4, MSG_WAITALL) == 3 && !close(ends[1]));
        CHECK(epoll_wait(epoll, &event, 1, 0) == 1 && !close(ends[0]) && epoll_wait(epoll, &event, 1, 0) == 0);
    }
    puts("sockets");
}

static int handled;
static void first(int signal) { handled = 1; }
static void second(int signal) { handled = 2; }

static void settings(void) {
    struct sigaction old;
    struct stat status;
    cpu_set_t cpus;
    int epoll = epoll_create(1);
    for (int round = 0; round < 3; round++) {
        REPEAT {
            CHECK(!sigaction(SIGUSR1, &(struct sigaction){.sa_handler = (i + round) % 2 ? second : first}, &old));
            CHECK(i == 0 || old.sa_handler == ((i + round) % 2 ? first : second));
        }
        CHECK(sigaction(SIGKILL, &old, NULL) == -1 && !raise(SIGUSR1));
        printf("handler %d\n", handled);
    }
    for (int i = 1; i <= 30; i++) {
        int fd = open("file", O_RDWR | O_CREAT | O_TRUNC, 0600), twin = dup(fd);
        CHECK(!fstat(twin, &status) && status.st_size == 0 && !flock(fd, LOCK_EX | LOCK_NB));
        CHECK(watch(epoll, EPOLL_CTL_ADD, fd, EPOLLIN) == -1 && errno == EPERM);
        CHECK(write(fd, "abc", 3) == 3 && !fcntl(fd, F_SETFL, O_NONBLOCK) && write(fd, "de", 2) == 2 && !close(fd));
        CHECK(!fstat(twin, &status) && status.st_size == 5 && lseek(twin, 0, SEEK_CUR) == 5);
        CHECK(fcntl(twin, F_GETFL) & O_NONBLOCK && !close(twin) && !sched_getaffinity(0, sizeof cpus, &cpus));
        CHECK(real || CPU_COUNT(&cpus) == 1);
    }
}

static int isZero(const char *memory, size_t size) { return !*memory && !memcmp(memory, memory + 1, size - 1); }

static void memory(void) {
    char *start = sbrk(0), *mappings[100];
    CHECK(!brk(start += -(uintptr_t)start % getpagesize()));
    for (int i = 0; i < 30; i++) {
        size_t size = getpagesize() * (1 + rand() % (i % 3 ? 100 : 2000));
        CHECK(!brk(start + size) && sbrk(0) == start + size && isZero(start, size));
        memset(start, 1, size);
        CHECK(!brk(start));
    }
    CHECK(brk((void *)(1L << 50)) == -1 && sbrk(0) == start);
    for (int i = 0; i < 100; i++) { // more than the pool holds
        size_t size = (1 << 20) - i;
        char *m = mappings[i] = mmap(NULL, size, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
        CHECK(m != MAP_FAILED && (uintptr_t)m % 4096 == 0 && isZero(m, size));
        memset(m, 1 + i, size);
        if (i % 10 == 3) CHECK((mappings[i] = mremap(m, size, 3 << 20, MREMAP_MAYMOVE)) != MAP_FAILED);
        if (i % 10 == 4) CHECK(!munmap(m, size) && msync(m, 4096, MS_ASYNC) == -1), mappings[i] = NULL;
        if (i % 10 == 5 && fork() == 0) { // allocates the same addresses as the parent, in its own memory
            memset(mmap(NULL, size, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0), 1, size);
            _exit(brk(start + size));
        }
        if (i % 10 == 5) CHECK(wait(NULL) > 0 && (char *)syscall(SYS_brk, 0) == start);
    }
    for (int i = 0; i < 100; i++) CHECK(!mappings[i] || mappings[i][0] == 1 + i && mappings[i][1000000] == 1 + i);
    puts("memory");
}

int main(int argc, char **argv) {
    struct { char *name; void (*run)(void); } groups[] = {
        {"random", randomCalls}, {"wakeups", wakeups},   {"unusual", unusualWaits},
        {"sockets", lifeOfSockets}, {"settings", settings}, {"memory", memory}, {"timers", timers},
    };
    srand(atoi(argv[2]));
    real = argc > 3;
    for (int i = 0; i < sizeof groups / sizeof *groups; i++) {
        if (!strcmp(argv[1], groups[i].name)) groups[i].run();
    }
}
