// Guests for tests of spin loops, work limits and nondeterministic instructions. The first argument selects one.
#define _GNU_SOURCE
#include <cpuid.h>
#include <fcntl.h>
#include <netdb.h>
#include <pthread.h>
#include <resolv.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>
#include <x86intrin.h>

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

// The registers repeat, but the memory does not.
static void counting(void) {
    __asm__ volatile("1: incq %0; xor %%eax, %%eax; jmp 1b" : "+m"(count) : : "eax");
}

static void waitfile(void) {
    while (access("ready", F_OK)) {}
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

static void instructions(void) {
    unsigned a, b, c, d;
    __cpuid(1, a, b, c, d);
    unsigned long start = __rdtsc();
    usleep(1000000);
    // The constant holds the bytes of rdtsc and cpuid.
    printf("%lu ms, rdrand %d, %x\n", (unsigned long)(__rdtsc() - start) / 10000000 * 10, !!(c & bit_RDRND), 0xa20f310f);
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
    GUEST(waitfile);
    GUEST(polling);
    GUEST(retry);
    GUEST(instructions);
    GUEST(allocate);
    GUEST(names);
}
