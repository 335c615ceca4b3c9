#include <cpuid.h>
#include <x86intrin.h>

static int roundingMode(void) { return _MM_GET_ROUNDING_MODE() >> 13; }

static void setRoundingMode(int mode) { _MM_SET_ROUNDING_MODE(mode << 13); }

static long sleepHolding(long value) {
    struct timespec pause = {0, 1000};
    __asm__ volatile("movq %0, %%xmm9; mov $35, %%eax; syscall; movq %%xmm9, %0"
                     : "+r"(value) : "D"(&pause), "S"(0) : "rax", "rcx", "r11", "xmm9", "memory");
    return value;
}

static void countForever(volatile long *count) {
    __asm__ volatile("1: incq %0; xor %%eax, %%eax; jmp 1b" : "+m"(*count) : : "eax");
}

// The decoder describes the operands of AVX instructions differently.
static void countInVectors(void) {
    static volatile long count;
    if (!__builtin_cpu_supports("avx")) countForever(&count);
    __asm__ volatile("vpcmpeqd %%xmm1, %%xmm1, %%xmm1; 1: vmovq %0, %%xmm0; vpsubq %%xmm1, %%xmm0, %%xmm0;"
                     "vmovq %%xmm0, %0; vpxor %%xmm0, %%xmm0, %%xmm0; .rept 40; pause; .endr; jmp 1b"
                     : "+m"(count) : : "xmm0", "xmm1");
}

static void instructions(void) {
    unsigned a, b, c, d;
    __cpuid(1, a, b, c, d);
    unsigned long start = __rdtsc();
    usleep(1000000);
    unsigned long ms = (__rdtsc() - start) / 10000000 * 10;
    // The constant holds the bytes of rdtsc and cpuid.
    printf("%lu ms, rdrand %d, %x\n", ms, !!(c & bit_RDRND), 0xa20f310f);
}
