// Guests for tests of faults and limits. The first argument selects one.
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/un.h>
#include <time.h>
#include <unistd.h>

static char **args;

static void show(long result) { puts(result < 0 ? strerror(errno) : "ok"); }

static long millis(int clock) {
    struct timespec t;
    clock_gettime(clock, &t);
    return t.tv_sec * 1000 + t.tv_nsec / 1000000;
}

static struct sockaddr_in inet(const char *ip, int port) {
    return (struct sockaddr_in){AF_INET, htons(port), {inet_addr(ip)}};
}

static int file(const char *name, int flags) {
    int fd = open(name, O_CREAT | O_RDWR | flags, 0644);
    write(fd, "old ", 4);
    fsync(fd);
    return fd;
}

static char *map(int fd) { return memcpy(mmap(NULL, 4, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0), "new", 3); }

static void store(void) {
    int a = file("a", 0), b = file("b", 0), c = file("c", O_DSYNC), d = file("d", 0), e = file("e", 0);
    file("f", 0);
    fsync(open(".", O_RDONLY));
    pwrite(a, "new", 3, 0);
    pwrite(b, "new", 3, 0);
    fdatasync(b);
    pwrite(c, "new", 3, 0);
    map(d);
    msync(map(e), 4, MS_SYNC);
    unlink("f");
    puts("stored");
    pause();
}

static void save(void) {
    int fd = open("file", O_CREAT | O_WRONLY | O_APPEND, 0644);
    show(write(fd, "x", 1));
    show(fsync(fd));
}

static void echo(void) {
    struct sockaddr_in any = inet("0.0.0.0", 7000);
    int l = socket(AF_INET, SOCK_STREAM, 0);
    setsockopt(l, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int));
    bind(l, &any, sizeof any);
    listen(l, 1);
    puts("listening");
    char b[1 << 16];
    for (int c = accept(l, NULL, NULL), n; (n = read(c, b, sizeof b)) > 0;) write(c, b, n);
}

static void clocks(void) {
    long wall = millis(CLOCK_REALTIME), monotonic = millis(CLOCK_MONOTONIC);
    do printf("%ld %ld\n", (millis(CLOCK_REALTIME) - wall) / 1000, (millis(CLOCK_MONOTONIC) - monotonic) / 1000);
    while (getchar() != EOF);
}

static void *chatter(void *letter) {
    for (int i = 0; i < 20; i++) write(1, letter, 1);
    return NULL;
}

static void race(void) {
    pthread_t other;
    pthread_create(&other, NULL, chatter, "a");
    chatter("b");
    pthread_join(other, NULL);
}

// The arguments are a directory, a loopback port and a process, all of which the test created.
static void stray(void) {
    chdir(args[0]);
    show(open("file", O_RDONLY));
    show(open("file", O_WRONLY));
    show(open("file", O_RDONLY | O_TRUNC));
    show(open("/proc/self/fd/3", O_WRONLY));
    show(creat("new", 0644));
    show(unlink("file"));
    show(rename("file", "/node/file"));
    show(fchmod(3, 0));
    symlink(args[0], "/node/link");
    show(truncate("/node/link/file", 0));
    show(link("file", "/node/file"));
    show(mprotect(mmap(NULL, 1, PROT_READ, MAP_SHARED, 3, 0), 1, PROT_WRITE));
    struct sockaddr_in port = inet("127.0.0.1", atoi(args[1]));
    show(connect(socket(AF_INET, SOCK_STREAM, 0), &port, sizeof port));
    show(connect(socket(AF_UNIX, SOCK_STREAM, 0), &(struct sockaddr_un){AF_UNIX, "s"}, sizeof(struct sockaddr_un)));
    show(kill(atoi(args[2]), SIGKILL));
}

static void spin(void) {
    sigset_t all;
    sigfillset(&all);
    sigprocmask(SIG_BLOCK, &all, NULL);
    if (fork()) pause();
    for (volatile long turns = 0;; turns++) {}
}

static void hog(void) {
    for (int i = 0; i < 512; i++) memset(malloc(1 << 20), 1, 1 << 20), getppid();
    spin();
}

static void fill(void) {
    static char block[1 << 20];
    for (int fd = creat("file", 0644), i = 0; i < 64; i++) write(fd, block, sizeof block);
}

static void watch(void) {
    for (long end = millis(CLOCK_MONOTONIC) + 1000; millis(CLOCK_MONOTONIC) < end;) {}
}

static void unknown(void) {
    show(syscall(SYS_io_uring_setup, 0, NULL));
    show(syscall(SYS_mq_open, "q", 0));
    show(syscall(999));
}

static void linger(void) {
    if (!fork()) setsid(), puts("forked");
    pause();
}

#define GUEST(name) if (!strcmp(argv[1], #name)) name()

int main(int argc, char **argv) {
    args = argv + 2;
    setlinebuf(stdout);
    GUEST(store);
    GUEST(save);
    GUEST(echo);
    GUEST(clocks);
    GUEST(race);
    GUEST(stray);
    GUEST(spin);
    GUEST(hog);
    GUEST(fill);
    GUEST(watch);
    GUEST(unknown);
    GUEST(linger);
}
