// Guests for tests of spin loops, work limits and nondeterministic instructions. The first argument selects one.
#define _GNU_SOURCE
#include <fcntl.h>
#include <netdb.h>
#include <netinet/tcp.h>
#include <pthread.h>
#include <resolv.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include "machine.h"

static volatile int turn;
static volatile long count;
static pthread_spinlock_t lock;

// Each player holds the lock during most of its loop.
static void *play(void *player) {
    for (int round = 0; round < 2;) {
        pthread_spin_lock(&lock);
        if (turn == 2 * round + (long)player) turn++, round++;
        pthread_spin_unlock(&lock);
    }
    return NULL;
}

static void spin(void) {
    pthread_t other;
    pthread_spin_init(&lock, 0);
    pthread_create(&other, NULL, play, (void *)1);
    play(0);
    pthread_join(other, NULL);
    printf("turns: %d\n", turn);
}

static void forever(void) {
    while (!turn) {}
}

static void counting(void) { countForever(&count); }

static void vectors(void) { countInVectors(); }

// Computes for a few tenths of a second in all, between calls that the process answers itself.
static void computing(void) {
    for (int i = 0; i < 200; i++) {
        for (unsigned long j = 0, x = 1; j < 300000; j++) count = x = x * x % 1000003;
        gettid();
    }
}

static void waitfile(void) {
    while (access("ready", F_OK)) {}
}

static void endTurn(int signal) { turn = 1; }

static void redial(void) {
    struct sockaddr_in address = {AF_INET, htons(1), {htonl(INADDR_LOOPBACK)}};
    for (int fd;; close(fd)) {
        fd = socket(AF_INET, SOCK_STREAM, 0);
        setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &(int){1}, sizeof(int));
        connect(fd, &address, sizeof address);
    }
}

// Polls a listener without a pause, for three seconds.
static void accepting(void) {
    int fd = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0);
    listen(fd, 1);
    alarm(3);
    signal(SIGALRM, endTurn);
    while (!turn) accept(fd, NULL, NULL);
}

// Allocates 400 MB, and touches a page of each block.
static void sparse(void) {
    for (int i = 0; i < 4000; i++) *(volatile char *)malloc(100 << 10) = 1;
    for (int i = 0; i < 100000000; i++) count++; // the limit is checked periodically
}

static void polling(void) {
    for (int i = 0; i < 300; i++) {
        for (int j = 0; j < 4; j++) access("ready", F_OK);
        usleep(10000);
    }
}

static void retry(void) {
    for (int fd = open("/dev/null", O_WRONLY);; usleep(100)) write(fd, "x", 1);
}

// Prints how often a write over loopback had not arrived when it returned.
static void loopback(void) {
    struct sockaddr_in address = {AF_INET, 0, {htonl(INADDR_LOOPBACK)}};
    int listener = socket(AF_INET, SOCK_STREAM, 0), a = socket(AF_INET, SOCK_STREAM, 0), ep = epoll_create1(0);
    bind(listener, &address, sizeof address);
    listen(listener, 1);
    getsockname(listener, &address, &(socklen_t){sizeof address});
    setsockopt(a, IPPROTO_TCP, TCP_NODELAY, &(int){1}, sizeof(int));
    connect(a, &address, sizeof address);
    int b = accept(listener, NULL, NULL), late[3] = {0};
    struct epoll_event event = {EPOLLIN};
    epoll_ctl(ep, EPOLL_CTL_ADD, b, &event);
    for (int i = 0; i < 90; i++) {
        char byte;
        fd_set set = {0};
        FD_SET(b, &set);
        getppid(); // stops, so that the process learns that the socket is empty
        write(a, "x", 1);
        if (i % 3 == 0) late[0] += recv(b, &byte, 1, MSG_DONTWAIT) != 1 && read(b, &byte, 1);
        if (i % 3 == 1) late[1] += epoll_wait(ep, &event, 1, 0) != 1;
        if (i % 3 == 2) late[2] += select(b + 1, &set, NULL, NULL, &(struct timeval){0}) != 1;
        if (i % 3 != 0) read(b, &byte, 1);
    }
    printf("recv %d, epoll_wait %d, select %d\n", late[0], late[1], late[2]);
}

static void allocate(void) {
    for (int i = 0; i < 64; i++) mmap(NULL, 1L << 34, PROT_NONE, MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
}

static void names(void) {
    unsigned char reply[512];
    int n = res_query("PEER", C_IN, T_A, reply, sizeof reply);
    printf("%d.%d\n", reply[n - 2], reply[n - 1]);
    printf("%d\n", res_query("peer", C_IN, T_TXT, reply, sizeof reply) < 0 && h_errno == NO_DATA);
    printf("%d\n", res_query("_x._tcp.peer", C_IN, T_SRV, reply, sizeof reply) < 0 && h_errno == HOST_NOT_FOUND);
    printf("%d\n", !gethostbyname("missing") && h_errno == HOST_NOT_FOUND);
}

#define GUEST(name) if (!strcmp(argv[1], #name)) name()

int main(int argc, char **argv) {
    GUEST(spin);
    GUEST(forever);
    GUEST(counting);
    GUEST(vectors);
    GUEST(computing);
    GUEST(waitfile);
    GUEST(redial);
    GUEST(accepting);
    GUEST(sparse);
    GUEST(polling);
    GUEST(retry);
    GUEST(loopback);
    GUEST(instructions);
    GUEST(allocate);
    GUEST(names);
}
