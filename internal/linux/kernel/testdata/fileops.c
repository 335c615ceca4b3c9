// Performs each kind of file operation in the working directory, and prints the unexpected results.
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

static void expect(const char *name, long got, long want) {
	if (got < 0)
		dprintf(1, "%s: %s\n", name, strerror(errno));
	else if (got != want)
		dprintf(1, "%s: %ld\n", name, got);
}

int main(void) {
	char record[10] = "0123456789";
	int fd = open("new", O_CREAT | O_RDWR, 0600);
	expect("create", fd, 3);
	if (fd < 0)
		return 0;
	// The process answers the later writes itself.
	for (int i = 0; i < 40; i++)
		expect("write", write(fd, record, 10), 10);
	expect("sync", fsync(fd), 0);
	expect("sync", fsync(fd), 0);
	expect("read", pread(fd, record, 10, 0), 10);
	expect("size", lseek(fd, 0, SEEK_END), 400);
	expect("truncate", ftruncate(fd, 5), 0);
	expect("rename", rename("new", "log"), 0);
	expect("remove", unlink("log"), 0);
	return 0;
}
