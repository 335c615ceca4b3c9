#include <sys/auxv.h>

#define READ(name) ({ unsigned long value; __asm__ volatile("mrs %0, " #name : "=r"(value) : : "cc"); value; })

static int roundingMode(void) { return READ(fpcr) >> 22 & 3; }

static void setRoundingMode(long mode) { __asm__ volatile("msr fpcr, %0" : : "r"(mode << 22)); }

// The value passes through the registers that a thunk borrows, the one that ptrace hides, and the carry flag.
static long sleepHolding(long value) {
    struct timespec pause = {0, 1000};
    __asm__ volatile("fmov d9, %0; mov x7, %0; mov x16, %0; mov x17, %0; mov x0, %1; mov x1, #0; mov x8, #101;"
                     "cmp x0, x0; svc #0; fmov %0, d9; adc %0, %0, x16; sub %0, %0, x17; add %0, %0, x7;"
                     "add %0, %0, x8; sub %0, %0, #102; lsr %0, %0, #1"
                     : "+&r"(value) : "r"(&pause) : "x0", "x1", "x7", "x8", "x16", "x17", "v9", "cc", "memory");
    return value;
}

static void countForever(volatile long *count) {
    __asm__ volatile("1: ldr x0, [%0]; add x0, x0, #1; str x0, [%0]; mov x0, #0; b 1b" : : "r"(count) : "x0");
}

static void countInVectors(void) {
    static volatile long count[32];
    __asm__ volatile("mov x0, #1; dup v1.2d, x0; 1: ldp q2, q0, [%0, #128]; add v0.2d, v0.2d, v1.2d;"
                     "stp q2, q0, [%0, #128]; movi v0.2d, #0; .rept 40; yield; .endr; b 1b"
                     : : "r"(count) : "x0", "v0", "v1", "v2");
}

static void instructions(void) {
    unsigned long start = READ(cntvct_el0);
    usleep(1000000);
    unsigned long ms = (READ(cntvct_el0) - start) * 100 / READ(cntfrq_el0) * 10;
    // The table holds a read of the counter, in an executable segment.
    static const unsigned table[] = {0xd53be040};
    printf("%lu ms, random %d, identity %d %lx %lx, %x\n", ms, !!(getauxval(AT_HWCAP2) & HWCAP2_RNG),
           !!(getauxval(AT_HWCAP) & HWCAP_CPUID), READ(midr_el1), READ(id_aa64isar0_el1), *(volatile unsigned *)table);
}
