// Writes many times, through the C library or, with the argument "own", through code too short to patch.
#include <string.h>
#include <unistd.h>

int main(int argc, char **argv) {
    for (int i = 0; i < 5000; i++) {
        if (strcmp(argv[1], "own")) write(1, "x", 1);
        else __asm__ volatile("push $1; pop %%rax; syscall"
                              : : "D"(1), "S"("x"), "d"(1) : "rax", "rcx", "r11", "memory");
    }
}
