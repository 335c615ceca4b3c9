// Makes the calls that its arguments name. Prints their results, and then the file's offset and size.
#define _GNU_SOURCE
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/statfs.h>
#include <sys/uio.h>
#include <unistd.h>

static char data[6000];

static long call(int fd, const char *name) {
	struct iovec halves[] = {{data, 3000}, {data, 3000}};
	if (!strcmp(name, "write"))
		return write(fd, data, sizeof data);
	if (!strcmp(name, "writev"))
		return writev(fd, halves, 2);
	if (!strcmp(name, "pwrite"))
		return pwrite(fd, data, sizeof data, 0);
	if (!strcmp(name, "dsync"))
		return pwritev2(fd, halves, 2, -1, RWF_DSYNC);
	if (!strcmp(name, "append"))
		return fcntl(fd, F_SETFL, O_APPEND);
	if (!strcmp(name, "reserve"))
		return fallocate(fd, FALLOC_FL_KEEP_SIZE, 0, 20000);
	if (!strcmp(name, "grow"))
		return ftruncate(fd, 20000);
	if (!strcmp(name, "small"))
		return write(fd, data, 60);
	if (!strcmp(name, "allocate"))
		return fallocate(fd, 0, 0, 20000);
	if (!strcmp(name, "fsync"))
		return fsync(fd);
	if (!strcmp(name, "open"))
		return open("log", O_RDWR | O_TRUNC);
	if (!strcmp(name, "close"))
		return close(4);
	if (!strcmp(name, "list"))
		return getdents64(open(".", O_RDONLY), data, sizeof data);
	if (!strcmp(name, "rename"))
		return close(creat("new", 0600)) + rename("new", "state");
	if (!strcmp(name, "space")) {
		struct statfs volume;
		return fstatfs(fd, &volume) == 0 && volume.f_bavail > 0;
	}
	return syncfs(fd);
}

int main(int count, char **names) {
	int fd = open("log", O_CREAT | O_RDWR, 0600);
	for (int i = 1; i < count; i++) {
		long result = call(fd, names[i]);
		if (result < 0)
			printf("%s ", strerrorname_np(errno));
		else
			printf("%ld ", result);
	}
	struct stat status;
	fstat(fd, &status);
	printf("at %ld of %ld", (long)lseek(fd, 0, SEEK_CUR), (long)status.st_size);
	return 0;
}
