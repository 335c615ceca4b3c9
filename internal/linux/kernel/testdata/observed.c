// Writes to a file and to standard output in turn, often enough for the process to answer such calls itself.
#include <fcntl.h>
#include <unistd.h>

int main(void) {
	int fd = open("log", O_WRONLY | O_CREAT, 0644);
	for (int i = 0; i < 100; i++) {
		if (write(fd, "x", 1) != 1 || write(1, "x", 1) != 1) return 1;
	}
	return 0;
}
