// Prints the values that real interrupts and the kernel's random keys would change from run to run.
#include <signal.h>
#include <sys/mman.h>

#include "machine.h"

// Counts the failures of stores whose failure the program can see. The pause makes interrupts likely.
static void exclusives(void) {
    static unsigned long __attribute__((aligned(16))) words[2];
    static unsigned char byte;
    static unsigned __attribute__((aligned(8))) halves[2];
    unsigned long failures = 0, a, b, failed;
    for (int i = 0; i < 100000; i++) {
        __asm__ volatile("ldxp %0, %1, [%3]; mov %2, #200; 1: sub %2, %2, #1; cbnz %2, 1b; add %0, %0, #1;"
                         "add %1, %1, #2; stlxp %w2, %0, %1, [%3]"
                         : "=&r"(a), "=&r"(b), "=&r"(failed) : "r"(words) : "memory");
        failures += failed;
        __asm__ volatile("ldxp %w0, %w1, [%3]; add %w0, %w0, #3; add %w1, %w1, #4; stxp %w2, %w0, %w1, [%3]"
                         : "=&r"(a), "=&r"(b), "=&r"(failed) : "r"(halves) : "memory");
        failures += failed;
        __asm__ volatile("ldaxrb %w0, [%2]; add %w0, %w0, #1; stlxrb %w1, %w0, [%2]"
                         : "=&r"(a), "=&r"(failed) : "r"(&byte) : "memory");
        failures += failed;
    }
    printf("%lu failures: %lu %lu %u %u %u\n", failures, words[0], words[1], halves[0], halves[1], byte);
}

// A retry loop that is being stepped must not look like a spin loop.
static void retries(void) {
    static unsigned long word;
    unsigned long value, failed;
    for (int i = 0; i < 20000000; i++) {
        __asm__ volatile("1: ldxr %0, [%2]; add %0, %0, #1; stxr %w1, %0, [%2]; cbnz %w1, 1b"
                         : "=&r"(value), "=&r"(failed) : "r"(&word) : "memory");
    }
    printf("%lu\n", word);
}

static unsigned long *page;

static void unprotect(int signal) {
    mprotect(page, 1, PROT_READ | PROT_WRITE);
    *page += 100; // as another thread might
}

// A store that has faulted must not succeed with the value that was loaded before the handler ran.
static void faults(void) {
    page = mmap(NULL, 1, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
    signal(SIGSEGV, unprotect);
    for (int i = 0; i < 3; i++) {
        if (i == 1) mprotect(page, 1, PROT_READ);
        unsigned long value, failed;
        do {
            __asm__ volatile("ldxr %0, [%2]; add %0, %0, #1; stxr %w1, %0, [%2]"
                             : "=&r"(value), "=&r"(failed) : "r"(page) : "memory");
        } while (failed);
    }
    printf("%lu\n", *page);
}

int main(int argc, char **argv) {
    exclusives();
    retries();
    faults();
    register unsigned long pointer __asm__("x17") = 0x1234, modifier __asm__("x16") = 5;
    __asm__ volatile("hint #8" : "+r"(pointer) : "r"(modifier)); // PACIA1716
    printf("%lx\n", pointer);
    unsigned long generic = 0;
    if (argc > 1) __asm__ volatile(".arch armv8.3-a; pacga %0, %1, %1" : "=r"(generic) : "r"(modifier));
    printf("%lx %lx %lx\n", generic, READ(s3_3_c2_c4_0), READ(s3_3_c2_c4_1)); // RNDR and RNDRRS
}
