// Like calls.c, for asynchronous I/O, inotify and the limits of files.
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <linux/aio_abi.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/eventfd.h>
#include <sys/inotify.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

static char buf[4096] __attribute__((aligned(4096)));

static long show(int line, const char *text, long result) {
    printf("%d: %s = %ld %s\n", line, text, result, result == -1 ? strerror(errno) : "");
    return result;
}

#define S(call) show(__LINE__, #call, (long)(call))

static int create(const char *name, int flags) { return open(name, O_CREAT | O_RDWR | flags, 0666); }

static aio_context_t context;

static void submit(struct iocb request) {
    struct iocb *list = &request;
    struct io_event event;
    if (S(syscall(SYS_io_submit, context, 1, &list)) < 1) return;
    S(syscall(SYS_io_getevents, context, 1, 1, &event, NULL));
    printf("data %lld, result %lld, %d\n", event.data, event.res, event.obj == (long)list);
}

static void aio(void) {
    S(syscall(SYS_io_setup, 0, &context));
    S(syscall(SYS_io_setup, 4, &context));
    S(syscall(SYS_io_setup, 4, &context));
    int f = create("f", 0), counter = eventfd(0, 0);
    submit((struct iocb){
        .aio_data = 7, .aio_lio_opcode = IOCB_CMD_PWRITE, .aio_fildes = f, .aio_buf = (long)"hello", .aio_nbytes = 5,
        .aio_offset = 2, .aio_rw_flags = RWF_DSYNC, .aio_flags = IOCB_FLAG_RESFD, .aio_resfd = counter});
    eventfd_t count;
    eventfd_read(counter, &count);
    S(count);
    submit((struct iocb){.aio_fildes = f, .aio_buf = (long)buf, .aio_nbytes = 99, .aio_offset = 3});
    puts(buf);
    submit((struct iocb){.aio_lio_opcode = IOCB_CMD_FSYNC, .aio_fildes = f});
    submit((struct iocb){.aio_fildes = 99});
    submit((struct iocb){.aio_fildes = f, .aio_flags = IOCB_FLAG_RESFD, .aio_resfd = f});
    submit((struct iocb){.aio_lio_opcode = IOCB_CMD_PWRITE, .aio_fildes = open("f", O_RDONLY)});
    S(syscall(SYS_io_getevents, context, 1, 1, buf, &(struct timespec){0, 1000000}));
    S(syscall(SYS_io_destroy, context));
    S(syscall(SYS_io_destroy, context));
}

static void drain(int fd) {
    for (long n = read(fd, buf, sizeof buf), at = 0; at < n;) {
        struct inotify_event *e = (void *)(buf + at);
        printf("watch %d, mask %x, cookie %d, %d %s\n", e->wd, e->mask, e->cookie != 0, e->len, e->len ? e->name : "");
        at += sizeof *e + e->len;
    }
}

static void inotify(void) {
    int in = inotify_init1(IN_NONBLOCK);
    S(inotify_add_watch(in, "d", IN_ALL_EVENTS));
    mkdir("d", 0777);
    S(inotify_add_watch(in, "d", IN_ALL_EVENTS));
    S(read(in, buf, sizeof buf));
    int f = create("d/f", 0);
    write(f, "a", 1), write(f, "b", 1), pread(f, buf, 1, 0), fchmod(f, 0600), close(f);
    S(read(in, buf, 1));
    drain(in);
    S(inotify_add_watch(in, "d/f", IN_MOVE_SELF | IN_DELETE_SELF));
    S(inotify_add_watch(in, "d/f", IN_ATTRIB | IN_MASK_ADD));
    S(inotify_add_watch(in, "d/f", IN_ATTRIB | IN_ONLYDIR));
    rename("d/f", "d/g"), unlink("d/g"), mkdir("d/e", 0777), rmdir("d/e");
    drain(in);
    S(inotify_add_watch(in, ".", IN_CREATE | IN_ONESHOT));
    symlink("x", "one"), symlink("x", "two");
    S(inotify_rm_watch(in, 1));
    S(inotify_rm_watch(in, 1));
    drain(in);
}

static void limits(void) {
    int f = create("f", 0);
    struct stat s;
    S(ftruncate(f, 1 << 26));
    S((fstat(f, &s), s.st_blocks));
    S(futimens(f, (struct timespec[]){{12}, {0, UTIME_OMIT}}));
    S((fstat(f, &s), s.st_atime));
    S(futimens(f, (struct timespec[]){{0, -1}, {0}}));
    S(sync_file_range(99, 0, 0, 0));
    S(sync_file_range(f, 0, 0, 64));
    S(posix_fadvise(99, 0, 0, 0));
    S(syncfs(99));
    S(fsync(open("f", O_PATH)));
    S(write(open("/dev/full", O_WRONLY), "x", 1));
    S(open(".", O_CREAT, 0666));
    S(open("new/", O_CREAT, 0666));
    signal(SIGXFSZ, SIG_IGN);
    setrlimit(RLIMIT_FSIZE, &(struct rlimit){10, 10});
    f = create("g", 0);
    S(write(f, buf, 100));
    S(write(f, buf, 100));
    S(ftruncate(f, 11));
}

// The results of these groups depend on the file system or the user, so they are not compared with the real kernel's.
static void direct(void) {
    int f = create("f", O_DIRECT);
    printf("%ld %ld %ld %ld ", write(f, buf, 3), write(f, buf + 1, 512), pwrite(f, buf, 512, 1), write(f, buf, 512));
    mkdir("d", 0600);
    puts(create("d/f", 0) < 0 ? strerror(errno) : "ok");
}

static void mapped(void) {
    int f = create("f", 0);
    ftruncate(f, 3);
    memcpy(mmap(NULL, 3, PROT_WRITE, MAP_SHARED, f, 0), "new", 3);
    sleep(40);
}

#define GROUP(name) if (argc < 2) puts(#name); else if (!strcmp(argv[1], #name)) name()

int main(int argc, char **argv) {
    GROUP(aio);
    GROUP(inotify);
    GROUP(limits);
    if (argc < 2) return 0;
    GROUP(direct);
    GROUP(mapped);
}
