// Repeats calls until their sites are redirected, so that the process answers them itself. The output must equal that
// on the real kernel. The first argument is an empty directory, the second a real file of more than 200,000 bytes.
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <linux/futex.h>
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include "machine.h"

#define REPEAT for (int i = 0; i < 200; i++)
#define CHECK(condition) ((condition) ? (void)0 : (void)(printf("line %d: errno %d\n", __LINE__, errno), exit(1)))

static pthread_barrier_t barrier;
static __thread long identity;
static __thread char *handlerStack;

static void handler(int signal) { handlerStack = (char *)&signal; }

static void *keepState(void *argument) {
    long id = identity = (long)argument, tid = syscall(SYS_gettid);
    CHECK(roundingMode() == 2);
    setRoundingMode(id);
    stack_t stack = {malloc(1 << 16), 0, 1 << 16}, seen;
    CHECK(sigaltstack(&stack, &seen) == 0 && seen.ss_flags == SS_DISABLE);
    sigset_t mask;
    sigemptyset(&mask);
    sigaddset(&mask, SIGRTMIN + id);
    REPEAT {
        pthread_sigmask(SIG_SETMASK, &mask, NULL);
        pthread_barrier_wait(&barrier);
        // These calls share a redirected site with gettid, but only the real kernel and the tracer can execute them.
        for (int j = 0; j < 4; j++) CHECK(syscall(SYS_madvise, 0, 0, MADV_NORMAL) == 0);
        if (i % 10 == 0) CHECK(syscall(SYS_sigaltstack, NULL, &seen) == 0 && seen.ss_sp == stack.ss_sp);
        CHECK(sleepHolding(id + i) == id + i);
        CHECK(identity == id && syscall(SYS_gettid) == tid && roundingMode() == id);
        pthread_sigmask(SIG_BLOCK, NULL, &mask);
        for (int other = 0; other < 4; other++) CHECK(sigismember(&mask, SIGRTMIN + other) == (other == id));
        if (i % 40 == 0) {
            raise(SIGUSR1);
            CHECK((size_t)(handlerStack - (char *)stack.ss_sp) < stack.ss_size);
        }
    }
    return NULL;
}

static void threads(void) {
    pthread_t all[4];
    sigaction(SIGUSR1, &(struct sigaction){.sa_handler = handler, .sa_flags = SA_ONSTACK}, NULL);
    pthread_barrier_init(&barrier, NULL, 4);
    setRoundingMode(2);
    for (long id = 0; id < 4; id++) pthread_create(&all[id], NULL, keepState, (void *)id);
    for (int id = 0; id < 4; id++) pthread_join(all[id], NULL);
}

static void timeouts(void) {
    int word = 0;
    REPEAT {
        struct timespec before, after, limit = {0, 20000};
        clock_gettime(CLOCK_MONOTONIC, &before);
        CHECK(syscall(SYS_futex, &word, FUTEX_WAIT_PRIVATE, 0, &limit) == -1 && errno == ETIMEDOUT);
        clock_gettime(CLOCK_MONOTONIC, &after);
        CHECK((after.tv_sec - before.tv_sec) * 1000000000 + after.tv_nsec - before.tv_nsec >= limit.tv_nsec);
        CHECK(syscall(SYS_futex, &word, FUTEX_WAIT_PRIVATE, 1, NULL) == -1 && errno == EAGAIN);
        CHECK(syscall(SYS_futex, &word, FUTEX_WAKE_PRIVATE, 1) == 0);
    }
    REPEAT if (i % 20 == 0) CHECK(syscall(SYS_futex, 4096, FUTEX_WAIT_PRIVATE, 0, NULL) == -1 && errno == EFAULT);
}

static void sockets(void) {
    struct sockaddr_in address = {AF_INET, 0, {htonl(INADDR_LOOPBACK)}};
    socklen_t size = sizeof address;
    int listener = socket(AF_INET, SOCK_STREAM, 0), a = socket(AF_INET, SOCK_STREAM, 0);
    CHECK(!bind(listener, (void *)&address, size) && !listen(listener, 1));
    CHECK(!getsockname(listener, (void *)&address, &size) && !connect(a, (void *)&address, size));
    int b = accept(listener, NULL, NULL), twin = dup(b);
    for (int i = 0; i < 12; i++) {
        char got[8] = {0};
        CHECK(recv(b, got, 8, MSG_DONTWAIT) == -1 && errno == EAGAIN);
        CHECK(writev(a, (struct iovec[]){{"abc", 3}, {"defg", 4}}, 2) == 7);
        CHECK(recv(b, got, 1, 0) == 1 && writev(a, &(struct iovec){(void *)8, 1}, 1) == -1 && errno == EFAULT);
        CHECK(recv(b, got + 1, 2, 0) == 2 && recv(twin, got + 3, 1, 0) == 1);
        CHECK(readv(b, (struct iovec[]){{got + 4, 1}, {got + 5, 3}}, 2) == 3 && !strcmp(got, "abcdefg"));
    }
}

static void mappedWrites(void) {
    int fd = open("mapped", O_RDWR | O_CREAT, 0600), plain = open("plain", O_RDWR | O_CREAT, 0600);
    CHECK(ftruncate(fd, 4096) == 0);
    volatile int *view = mmap(NULL, 4096, PROT_READ, MAP_SHARED, fd, 0);
    REPEAT {
        CHECK(pwrite(fd, &i, 4, 4 * i) == 4 && view[i] == i);
        CHECK(write(plain, &i, 4) == 4 && lseek(plain, 0, SEEK_CUR) == 4 * i + 4);
    }
    int last;
    CHECK(pread(plain, &last, 4, 796) == 4 && last == 199 && pread(fd, &last, 4, 792) == 4 && last == 198);
}

static void realFile(const char *name) {
    char link[4096], data[3000];
    struct stat status;
    unsigned sum = 0;
    for (int round = 0; round < 5; round++) {
        int fd = open(name, O_RDONLY);
        CHECK(fd >= 0 && !fstat(fd, &status) && lseek(fd, 1000 * round, SEEK_SET) >= 0);
        for (int i = 0; i < 60; i++) {
            CHECK(read(fd, data, sizeof data) == sizeof data);
            for (int j = 0; j < sizeof data; j++) sum = sum * 31 + data[j];
        }
        CHECK(pread(fd, data, sizeof data, status.st_size - 7) == 7);
        printf("%d %ld %u\n", (int)lseek(fd, 0, SEEK_CUR), status.st_size, sum);
        CHECK(close(fd) == 0 && close(fd) == -1);
    }
    strcat(getcwd(link, 4000), "/link");
    CHECK(symlink(name, link) == 0);
    REPEAT CHECK(stat(link, &status) == 0 && S_ISREG(status.st_mode));
    CHECK(unlink(link) == 0 && stat(link, &status) == -1);
}

int main(int argc, char **argv) {
    CHECK(chdir(argv[1]) == 0);
    threads();
    timeouts();
    sockets();
    mappedWrites();
    realFile(argv[2]);
    fflush(stdout);
    if (fork() == 0) { // inherits the redirections
        threads();
        timeouts();
        _exit(7);
    }
    int status;
    wait(&status);
    printf("child: %d\n", WEXITSTATUS(status));
}
