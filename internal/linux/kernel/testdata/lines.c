// Takes a known path through its source, past the tracer's other patches: a redirected system call, a read of the
// CPU's counter, a spin loop and a fork. A comment that starts with "step" names a line for the test.
#include <pthread.h>
#include <stdio.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

static volatile int released;
static struct timespec brief = {0, 1000};

static void nap(void) {
#ifdef __x86_64__
    asm volatile("mov %0, %%eax" : : "i"(SYS_nanosleep));
    asm volatile("lea brief(%rip), %rdi");
    asm volatile("xor %esi, %esi");
    asm volatile("syscall" : : : "rax", "rdi", "rsi", "rcx", "r11", "memory");
    asm volatile("rdtsc" : : : "rax", "rdx");
#else
    asm volatile("mov x0, %0; mov x1, 0; mov x8, %1" : : "r"(&brief), "i"(SYS_nanosleep) : "x0", "x1", "x8");
    asm volatile("svc 0" : : : "x0", "memory");
    asm volatile("mrs x0, cntvct_el0" : : : "x0");
#endif
}

static void *release(void *unused) {
    usleep(1000);
    released = 1; // step other
    return unused;
}

static void odd(int n) {
    printf("odd %d\n", n); // step odd
}

static void even(int n) {
    printf("even %d\n", n); // step even
}

int main(void) {
    setbuf(stdout, NULL);
    for (int n = 0; n < 3; n++) {
        if (n % 2 == 0)
            even(n);
        else
            odd(n);
    }
    for (int n = 0; n < 10; n++)
        nap();
    pthread_t thread;
    pthread_create(&thread, NULL, release, NULL);
    for (;;) {
        if (released)
            break;
        if (released > 1)
            puts("never"); // step never
    }
    pthread_join(thread, NULL);
    if (fork() == 0) {
        _exit(0); // step child
    }
    wait(NULL);
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    printf("%ld\n", now.tv_nsec); // step end
    return 0;
}
