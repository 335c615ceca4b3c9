// Writes a byte after each of many pauses, and then dies of a fault without another system call.
#include <linux/futex.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

#ifdef __aarch64__
#define UNDEFINED "udf #0"
#else
#define UNDEFINED "ud2"
#endif

int main(void) {
	int word = 0;
	struct timespec pause = {0, 1000000};
	for (int i = 0; i < 300; i++) {
		syscall(SYS_futex, &word, FUTEX_WAIT_PRIVATE, 0, &pause, 0, 0);
		if (write(1, "x", 1) != 1) return 1;
	}
	__asm__ volatile(UNDEFINED);
}
