// Prints the results of system calls. The output must be the same on the real kernel and on the model, so nothing here
// may depend on timing, the user or the file system. The argument selects a group; without one, the groups are listed.
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <ifaddrs.h>
#include <linux/futex.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <pthread.h>
#include <semaphore.h>
#include <setjmp.h>
#include <signal.h>
#include <spawn.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/file.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/sendfile.h>
#include <sys/signalfd.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <sys/timerfd.h>
#include <sys/uio.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <unistd.h>

static char buf[4096], big[3 << 20];
static const struct timespec ms = {0, 1000000};

static long show(int line, const char *text, long result) {
    printf("%d: %s = %ld %s\n", line, text, result, result == -1 ? strerror(errno) : "");
    return result;
}

static void dump(long n) {
    for (long i = 0; i < n; i++) putchar(buf[i] ? buf[i] : '.');
    putchar('\n');
}

// S shows a result, and R also the bytes that the call left in buf.
#define S(call) show(__LINE__, #call, (long)(call))
#define R(call) dump(S(call))
#define CHILD(...) ({ pid_t pid_ = fork(); if (!pid_) { __VA_ARGS__; _exit(0); } pid_; })

static int reap(pid_t pid, int options) {
    int status;
    return waitpid(pid, &status, options) < 0 ? -1 : status & ~WCOREFLAG;
}

static int events(int fd, int await) {
    if (await) poll(&(struct pollfd){fd, await}, 1, -1);
    struct pollfd p = {fd, POLLIN | POLLOUT | POLLRDHUP};
    poll(&p, 1, 0);
    return p.revents;
}

static struct stat info(const char *name) {
    struct stat s = {0};
    lstat(name, &s);
    return s;
}

static int create(const char *name) { return open(name, O_CREAT | O_RDWR, 0666); }

static void files(void) {
    S(open("f", O_RDONLY));
    int f = S(create("f")), append = S(open("f", O_WRONLY | O_APPEND | O_DSYNC));
    S(open("f", O_CREAT | O_EXCL, 0600));
    S(writev(f, (struct iovec[]){{"ab", 2}, {"", 0}, {"cde", 3}}, 3));
    S(pwrite(f, "x", 1, 8));
    S(lseek(f, 0, SEEK_CUR));
    S(write(append, "end", 3));
    R(readv(f, (struct iovec[]){{buf, 2}, {buf + 2, 99}}, 2));
    S(read(append, buf, 1));
    S(ftruncate(f, 2));
    S(truncate("f", 6));
    R(pread(f, buf, 99, 0));
    S(pread(f, buf, 1, -1));
    S(pread(f, (void *)8, 1, 0));
    S(open((char *)8, O_RDONLY));
    S(lseek(f, -7, SEEK_END));
    S(lseek(dup(f), 1, SEEK_SET));
    int copy = create("copy");
    S(sendfile(copy, f, NULL, 99));
    R(pread(copy, buf, 99, 0));
    S(posix_fallocate(f, 0, 9000));
    S(info("f").st_size);
    S(info("f").st_mode);
    S(chmod("f", 0700));
    S(info("f").st_mode);
    S(futimens(f, (struct timespec[]){{1}, {12345}}));
    S(info("f").st_mtime);
    S(unlink("f"));
    S(fsync(f));
    R(pread(open("/proc/self/fd/3", O_RDONLY), buf, 3, 0));
    S(fcntl(f, F_DUPFD_CLOEXEC, 20));
    S(fcntl(20, F_GETFD));
    S(fcntl(f, F_DUPFD, -1));
    S(dup2(f, 20));
    S(fcntl(20, F_GETFD));
    S(dup3(f, f, 0));
    S(close(21));
    S(syscall(SYS_fstatfs, 21, buf));
    R(read(open("/dev/zero", O_RDONLY), buf, 3));
    S(setrlimit(RLIMIT_NOFILE, &(struct rlimit){4, 4}));
    S(dup(f));
}

static void names(void) {
    S(mkdir("d", 0777));
    S(mkdir("d", 0777));
    S(mkdir("d/e/", 0700));
    S(mkdir("x/y", 0777));
    S(creat("d/f", 0600));
    S(open("d/f/", O_RDONLY));
    S(open("d", O_WRONLY));
    S(rmdir("d"));
    S(rmdir("d/f"));
    S(unlink("d/e"));
    S(link("d/f", "g"));
    S(info("g").st_nlink);
    S(info("g").st_ino == info("d/e/../f").st_ino);
    S(rename("g", "d/f"));
    S(rename("g", "d"));
    S(rename("d", "g"));
    S(rename("d", "d/e/x"));
    S(symlink("d/e", "s"));
    S(symlink("loop", "loop"));
    S(open("loop", O_RDONLY));
    S(open("s", O_NOFOLLOW));
    R(readlink("s", buf, 99));
    S(access("s/../f", R_OK));
    S(access("g", X_OK));
    S(rename("loop", "g"));
    S(info("d/f").st_nlink);
    int top = open(".", O_DIRECTORY);
    S(read(top, buf, 1));
    S(chdir("s"));
    S(renameat(top, "d/e", top, "moved"));
    puts(strrchr(getcwd(buf, sizeof buf), '/'));
    S(fchdir(top));
    struct dirent **list;
    for (int i = 0, n = scandir(".", &list, NULL, alphasort); i < n; i++) puts(list[i]->d_name);
}

// A trailing slash asks for a directory. Calls that change an entry do not follow a symbolic link because of it.
static void slashes(void) {
    close(create("f"));
    mkdir("d", 0777);
    symlink("d", "todir");
    symlink("f", "tofile");
    symlink("absent", "dangling");
    symlink("absent/", "slashed");
    const char *paths[] = {"f/", "d/", "new/", "todir/", "tofile/", "dangling/", "slashed", "slashed/"};
    for (int i = 0; i < sizeof paths / sizeof *paths; i++) {
        const char *path = paths[i];
        struct sockaddr_un name = {AF_UNIX};
        strcpy(name.sun_path, path);
        puts(path);
        S(info(path).st_mode & S_IFMT);
        S(create(path));
        S(open(path, O_CREAT | O_EXCL, 0600));
        S(link("f", path));
        S(symlink("f", path));
        S(mkfifo(path, 0600));
        S(bind(socket(AF_UNIX, SOCK_STREAM, 0), &name, sizeof name));
        if (!strchr(path, '/')) continue;
        S(rename("f", path));
        if (!S(rename(path, "moved"))) S(rename("moved", path));
        S(unlink(path));
        if (!S(rmdir(path))) S(mkdir(path, 0777));
        if (!S(mkdir(path, 0777))) S(rmdir(path));
        if (!S(rename("d", path))) S(rename(path, "d"));
    }
    S(access("absent", F_OK));
    S(access("f", 8));
    S(syscall(SYS_faccessat2, AT_FDCWD, "f", R_OK, 2) == -1);
}

static void mappings(void) {
    int f = create("f");
    S(write(f, "hello", 5));
    char *shared = mmap(NULL, 8192, PROT_READ, MAP_SHARED, f, 0);
    char *private = mmap(NULL, 4096, PROT_READ | PROT_WRITE, MAP_PRIVATE, f, 0);
    S(pwrite(f, "j", 1, 0));
    S(mprotect(shared, 8192, PROT_READ | PROT_WRITE));
    private[1] = 'P';
    shared[2] = 'S';
    printf("%s %s\n", shared, private);
    R(pread(f, buf, 9, 0));
    S(reap(CHILD(shared[5000] = 1), 0));
    S(ftruncate(f, 1 << 20));
    shared = mremap(shared, 8192, 1 << 20, MREMAP_MAYMOVE);
    S(reap(CHILD(shared[99999] = 'c'), 0));
    S(msync(shared, 1 << 20, MS_SYNC));
    S(munmap(shared, 1 << 20));
    S(msync(shared, 1, MS_SYNC));
    R(pread(f, buf, 3, 99998));
    S(mmap(NULL, 1, PROT_WRITE, MAP_SHARED, open("f", O_RDONLY), 0));
}

static int lock(int fd, int command, short type, off_t start, off_t length) {
    struct flock l = {type, SEEK_SET, start, length};
    int result = fcntl(fd, command, &l);
    if (command == F_GETLK) printf("held: %d %ld %ld\n", l.l_type, l.l_start, l.l_len);
    return result;
}

static void locks(void) {
    int a = create("f"), b = create("f");
    S(flock(a, LOCK_EX));
    S(flock(b, LOCK_SH | LOCK_NB));
    S(lock(a, F_SETLK, F_WRLCK, 0, 30));
    S(lock(a, F_SETLK, F_UNLCK, 10, 10));
    reap(CHILD(S(lock(a, F_SETLK, F_RDLCK, 10, 10)), S(lock(a, F_GETLK, F_RDLCK, 10, 0))), 0);
    S(lock(b, F_OFD_SETLK, F_RDLCK, 0, 0));
    close(dup(b));
    S(lock(b, F_OFD_SETLK, F_RDLCK, 0, 0));
    pid_t child = CHILD(close(a), S(flock(b, LOCK_EX)));
    usleep(2000);
    puts("unlocking");
    close(a);
    S(reap(child, 0));
}

static long drain(int fd) {
    long total = 0;
    for (long n; (n = read(fd, buf, sizeof buf)) > 0;) total += n;
    return total;
}

static void pipes(void) {
    int p[2], n;
    S(pipe2(p, O_NONBLOCK));
    S(read(p[0], buf, 1));
    S(lseek(p[0], 0, SEEK_SET));
    S(write(p[1], big, sizeof big) < sizeof big);
    S(events(p[1], 0));
    drain(p[0]);
    S(write(p[1], "abc", 3));
    S((ioctl(p[0], FIONREAD, &n), n));
    close(p[1]);
    S(events(p[0], 0));
    R(read(p[0], buf, 9));
    S(read(p[0], buf, 9));
    S(pipe(p));
    close(p[0]);
    S(events(p[1], 0));
    S(reap(CHILD(write(p[1], "x", 1)), 0));
    signal(SIGPIPE, SIG_IGN);
    S(write(p[1], "x", 1));
    S(mkfifo("fifo", 0600));
    S(open("fifo", O_WRONLY | O_NONBLOCK));
    CHILD(write(open("fifo", O_WRONLY), big, sizeof big));
    S(drain(open("fifo", O_RDONLY)));
    int e = eventfd(2, EFD_SEMAPHORE | EFD_NONBLOCK);
    for (int i = 0; i < 3; i++) S(read(e, buf, 8));
}

static void polling(void) {
    int ep = epoll_create1(0), outer = epoll_create(1), p[2], modes[] = {0, EPOLLET, EPOLLONESHOT};
    struct epoll_event in = {EPOLLIN}, out[4];
    S(epoll_ctl(outer, EPOLL_CTL_ADD, ep, &in));
    S(epoll_ctl(ep, EPOLL_CTL_ADD, outer, &in));
    S(epoll_ctl(ep, EPOLL_CTL_ADD, open("/dev/null", O_RDONLY), &in));
    for (int i = 0; i < 3; i++) {
        socketpair(AF_UNIX, SOCK_STREAM, 0, p);
        in = (struct epoll_event){EPOLLIN | modes[i], {.u64 = 1L << 40 | i}};
        S(epoll_ctl(ep, EPOLL_CTL_MOD, p[0], &in));
        S(epoll_ctl(ep, EPOLL_CTL_ADD, p[0], &in));
        S(epoll_ctl(ep, EPOLL_CTL_ADD, p[0], &in));
        S(epoll_wait(ep, out, 4, 1));
        for (int j = 0; j < 2; j++) {
            write(p[1], "x", 1);
            S(epoll_wait(outer, out, 4, 0));
            S(epoll_wait(ep, out, 4, 0));
            S(epoll_wait(ep, out, 4, 0));
        }
        S(epoll_ctl(ep, EPOLL_CTL_MOD, p[0], &in));
        S(epoll_wait(ep, out, 4, -1));
        S(out[0].data.u64);
        close(p[0]);
        S(epoll_wait(ep, out, 4, 0));
    }
    S(events(p[0], 0));
    fd_set r = {0}, w = {0};
    FD_SET(ep, &r);
    FD_SET(p[1], &w);
    S(select(64, &r, &w, NULL, NULL));
    S(FD_ISSET(ep, &r));
    FD_SET(p[0], &r);
    S(select(64, &r, NULL, NULL, NULL));
    struct timeval left = {0, 1000};
    S(select(0, NULL, NULL, NULL, &left));
    S(left.tv_usec);
}

static int option(int fd, int level, int name) {
    int value;
    return getsockopt(fd, level, name, &value, &(socklen_t){4}) ? -1 : value;
}

static struct sockaddr_in address;

static int bound(int type) {
    int fd = socket(AF_INET, type, 0);
    address = (struct sockaddr_in){AF_INET, 0, {htonl(INADDR_LOOPBACK)}};
    if (bind(fd, &address, sizeof address) || getsockname(fd, &address, &(socklen_t){sizeof address})) abort();
    return fd;
}

static int dial(int type) {
    int fd = socket(AF_INET, type, 0);
    S(connect(fd, &address, sizeof address));
    return fd;
}

static void tcp(void) {
    int l = bound(SOCK_STREAM), c = dial(SOCK_STREAM | SOCK_NONBLOCK), s;
    S(events(c, POLLOUT));
    S(option(c, SOL_SOCKET, SO_ERROR));
    S(option(c, SOL_SOCKET, SO_ERROR));
    c = dial(SOCK_STREAM);
    S(read(l, buf, 1));
    S(accept(l, NULL, NULL));
    S(setsockopt(l, IPPROTO_TCP, TCP_KEEPIDLE, &(int){7}, 4));
    S(listen(l, 8));
    S(bind(socket(AF_INET, SOCK_STREAM, 0), &address, sizeof address));
    S(connect(c, &address, sizeof address));
    S(connect(c, &address, sizeof address));
    s = S(accept(l, NULL, NULL));
    S(option(s, IPPROTO_TCP, TCP_KEEPIDLE));
    S(recv(s, buf, 1, MSG_DONTWAIT));
    S(write(c, "hello", 5));
    R(recv(s, buf, 3, MSG_PEEK));
    R(read(s, buf, 9));
    int f = create("f");
    write(f, big, sizeof big);
    pid_t child = CHILD(sendfile(c, f, &(off_t){0}, sizeof big), write(c, big, sizeof big), shutdown(c, SHUT_WR));
    S(recv(s, big, sizeof big, MSG_WAITALL));
    S(drain(s));
    reap(child, 0);
    S(events(s, 0));
    S(send(c, "x", 1, MSG_NOSIGNAL));
    S(setsockopt(c, SOL_SOCKET, SO_RCVTIMEO, &(struct timeval){0, 1000}, sizeof(struct timeval)));
    S(read(c, buf, 1));
    close(s);
    S(events(c, POLLIN));
    for (int how = 0; how < 3; how++) { // an orderly close, one with unread data, and one with a zero linger time
        c = dial(SOCK_STREAM);
        s = accept(l, NULL, NULL);
        if (how == 1) write(c, "x", 1), events(s, POLLIN);
        if (how == 2) setsockopt(s, SOL_SOCKET, SO_LINGER, &(struct linger){1, 0}, sizeof(struct linger));
        close(s);
        S(read(c, buf, 1));
        S(send(c, "x", 1, MSG_NOSIGNAL));
        events(c, POLLHUP);
        S(send(c, "x", 1, MSG_NOSIGNAL));
        S(read(c, buf, 1));
    }
}

static void udp(void) {
    int s = bound(SOCK_DGRAM), c = dial(SOCK_DGRAM);
    struct sockaddr_in from;
    S(write(s, "x", 1));
    S(write(c, big, 70000));
    S(write(c, "first", 5));
    S(recv(s, buf, 1, MSG_PEEK | MSG_TRUNC));
    R(recvfrom(s, buf, 3, 0, &from, &(socklen_t){sizeof from}));
    S(sendto(s, "", 0, 0, &from, sizeof from));
    S(read(c, buf, 9));
    struct iovec v = {buf, 2};
    struct mmsghdr m[2] = {{{.msg_iov = &v, .msg_iovlen = 1}}, {{.msg_iov = &v, .msg_iovlen = 1}}};
    S(sendmmsg(c, m, 2, 0));
    v.iov_len = 1;
    S(recvmmsg(s, m, 2, 0, NULL));
    S(m[1].msg_hdr.msg_flags);
    S(connect(s, &address, sizeof address)); // keeps the port, but no longer receives from c
    S(write(c, "x", 1));
    S(read(c, buf, 1));
    S(connect(c, &(struct sockaddr){AF_UNSPEC}, sizeof(struct sockaddr))); // as getaddrinfo does between addresses
    S((getsockname(c, &from, &(socklen_t){sizeof from}), from.sin_addr.s_addr));
    struct ifaddrs *interfaces;
    S(getifaddrs(&interfaces));
    puts(interfaces->ifa_name);
}

static void local(void) {
    struct sockaddr_un name = {AF_UNIX, "socket"};
    int l = socket(AF_UNIX, SOCK_STREAM, 0), c = socket(AF_UNIX, SOCK_STREAM, 0), p[2];
    S(connect(c, &name, sizeof name));
    S(bind(l, &name, sizeof name));
    S(bind(c, &name, sizeof name));
    S(info("socket").st_mode);
    S(connect(c, &name, sizeof name));
    S(listen(l, 1));
    S(connect(c, &name, sizeof name));
    int s = S(accept4(l, NULL, NULL, SOCK_CLOEXEC));
    socklen_t size = sizeof name;
    S((getpeername(c, &name, &size), size));
    S(option(s, SOL_SOCKET, SO_PEERCRED) == getpid());
    S(socketpair(AF_UNIX, SOCK_SEQPACKET, 0, p));
    struct { struct cmsghdr header; int fd; } rights = {{CMSG_LEN(4), SOL_SOCKET, SCM_RIGHTS}, p[0]};
    struct msghdr m = {NULL, 0, &(struct iovec){buf, 1}, 1, &rights, sizeof rights};
    S(sendmsg(c, &m, 0));
    dup2(l, p[0]);
    S(write(p[1], "one", 3));
    S(write(p[1], "two", 3));
    S(recvmsg(s, &m, 0));
    R(read(S(rights.fd), buf, 2));
    R(read(rights.fd, buf, 9));
    CHILD(write(c, big, sizeof big));
    close(c);
    S(drain(s));
    S(events(s, 0));
    S(send(s, "x", 1, MSG_NOSIGNAL));
}

// A stream keeps the bytes that did not fit into a bad buffer. A datagram is lost.
static void buffers(void) {
    int pairs[4][2], l = bound(SOCK_STREAM);
    listen(l, 1);
    pairs[0][1] = dial(SOCK_STREAM);
    pairs[0][0] = accept(l, NULL, NULL);
    pipe(pairs[1]);
    socketpair(AF_UNIX, SOCK_STREAM, 0, pairs[2]);
    socketpair(AF_UNIX, SOCK_DGRAM, 0, pairs[3]);
    for (int i = 0; i < 4; i++) {
        int in = pairs[i][0], out = pairs[i][1];
        fcntl(in, F_SETFL, O_NONBLOCK);
        S(write(out, "abc", 3));
        events(in, POLLIN);
        S(read(in, (void *)8, 3));
        R(read(in, buf, 9));
    }
    S(write(pairs[0][1], "abc", 3));
    S(recv(pairs[0][0], NULL, 2, MSG_TRUNC));
    R(read(pairs[0][0], buf, 9));

    // A transfer that faults after some progress returns the count.
    char *area = mmap(NULL, 2 << 20, PROT_READ, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
    munmap(area + (1 << 20), 1 << 20);
    pid_t child = CHILD(close(pairs[1][1]), fcntl(pairs[1][0], F_SETFL, 0), drain(pairs[1][0]));
    S(write(pairs[1][1], area, 2 << 20) > 0);
    close(pairs[1][1]);
    reap(child, 0);

    int ep = epoll_create1(0), dir = open(".", O_DIRECTORY);
    struct epoll_event event = {EPOLLOUT | EPOLLET | EPOLLONESHOT};
    epoll_ctl(ep, EPOLL_CTL_ADD, pairs[2][1], &event);
    S(epoll_wait(ep, (void *)8, 1, 0));
    S(epoll_wait(ep, &event, 1, 0));
    S(getdents64(dir, (void *)8, sizeof buf));
    S(getdents64(dir, buf, sizeof buf));
    struct msghdr m = {NULL, 0, &(struct iovec){buf, 1}, 1};
    write(pairs[2][1], "x", 1);
    S((recvmsg(pairs[2][0], &m, MSG_CMSG_CLOEXEC), m.msg_flags));
}

static long blocked(void) {
    sigset_t set;
    sigprocmask(SIG_BLOCK, NULL, &set);
    return *(long *)&set;
}

static sigset_t *block(int signal) {
    static sigset_t set;
    sigemptyset(&set);
    sigaddset(&set, signal);
    sigprocmask(SIG_BLOCK, &set, NULL);
    return &set;
}

static sigjmp_buf escape;

static void report(int signal, siginfo_t *i, void *context) {
    char *frame = __builtin_frame_address(0);
    printf("signal %d code %d mask %lx altstack %d\n", signal, i->si_code, blocked(), frame - big + 0UL < sizeof big);
    if (signal == SIGSEGV) siglongjmp(escape, (long)i->si_addr);
    S(i->si_pid == getpid());
}

static void handle(int signal, void (*handler)(int, siginfo_t *, void *), int flags) {
    sigaction(signal, &(struct sigaction){.sa_sigaction = handler, .sa_flags = SA_SIGINFO | flags}, NULL);
}

static void signals(void) {
    sigset_t none = {0};
    sigaltstack(&(stack_t){big, 0, sizeof big}, NULL);
    handle(SIGUSR1, report, 0);
    handle(SIGUSR2, report, SA_ONSTACK | SA_NODEFER | SA_RESETHAND);
    handle(SIGSEGV, report, SA_ONSTACK);
    S(raise(SIGUSR1));
    S(kill(getpid(), SIGUSR2));
    S(reap(CHILD(raise(SIGUSR2)), 0));
    for (int i = 0; i < 2; i++)
        if (!S(sigsetjmp(escape, 1))) *(volatile int *)24 = 1;
    S(reap(CHILD(block(SIGSEGV), *(volatile int *)24 = 1), 0));
    sigset_t *set = block(SIGUSR1);
    raise(SIGUSR1);
    raise(SIGUSR1);
    S(ppoll(NULL, 0, &ms, NULL));
    S(ppoll(NULL, 0, NULL, &none));
    S(blocked());
    S(sigtimedwait(set, NULL, &ms));
    raise(SIGUSR1);
    S(sigsuspend(&none));
    raise(SIGUSR1);
    S(ppoll(&(struct pollfd){1, POLLOUT}, 1, NULL, &none));
    S(sigprocmask(SIG_UNBLOCK, set, NULL));
    int fd = signalfd(-1, block(SIGRTMIN), SFD_NONBLOCK);
    S(read(fd, buf, 128));
    for (int i = 1; i <= 3; i++) sigqueue(getpid(), SIGRTMIN, (union sigval){i});
    siginfo_t i;
    S((sigwaitinfo(set, &i), i.si_int));
    S(events(fd, 0));
    S(read(fd, buf, sizeof buf));
    S(((struct signalfd_siginfo *)buf)[1].ssi_int);
    S(signal(SIGKILL, SIG_IGN));
    S(reap(CHILD(block(SIGTSTP), raise(SIGTSTP), S(sigtimedwait(set, NULL, &ms))), WUNTRACED));
    pid_t child = CHILD(setpgid(0, 0), block(SIGTSTP), raise(SIGTSTP), puts("pending"),
                        sigprocmask(SIG_UNBLOCK, set, NULL), puts("continued"));
    S(reap(child, WUNTRACED));
    kill(child, SIGCONT);
    S(reap(child, 0));
}

static int ticks, wakeup = -1;

static void tick(int signal, siginfo_t *i, void *context) {
    if (wakeup >= 0 && ++ticks == 3) eventfd_write(wakeup, 1);
}

static void timers(void) {
    S(alarm(1000));
    S(alarm(0) > 900);
    handle(SIGALRM, tick, 0);
    S(setitimer(ITIMER_REAL, &(struct itimerval){{0, 2000}, {0, 2000}}, NULL));
    S(read(eventfd(0, 0), buf, 8));
    handle(SIGALRM, tick, SA_RESTART);
    S(read(wakeup = eventfd(0, 0), buf, 8));
    S(sleep(1000) > 900);
    S(pause());
    alarm(0);
    S(nanosleep(&(struct timespec){0, -1}, NULL));
    timer_t timer;
    siginfo_t i;
    sigset_t *set = block(SIGUSR1);
    S(timer_create(CLOCK_MONOTONIC, &(struct sigevent){{42}, SIGUSR1, SIGEV_SIGNAL}, &timer));
    S(timer_settime(timer, 0, &(struct itimerspec){{0}, ms}, NULL));
    S((sigwaitinfo(set, &i), i.si_int));
    S(timer_delete(timer));
    int fd = timerfd_create(CLOCK_REALTIME, 0);
    struct itimerspec setting = {ms};
    clock_gettime(CLOCK_REALTIME, &setting.it_value);
    S(events(fd, 0));
    S(timerfd_settime(fd, TFD_TIMER_ABSTIME, &setting, NULL));
    clock_t before = clock();
    usleep(200000);
    S(clock() - before < 190000);
    S((read(fd, buf, 8), *(long *)buf >= 5));
}

static void processes(void) {
    S(wait(NULL));
    pid_t parent = getpid(), child = CHILD(pause());
    S(reap(CHILD(_exit(7 + (getppid() == parent))), 0));
    S(reap(CHILD(abort()), 0));
    S(waitpid(child, NULL, WNOHANG));
    S(kill(child, SIGSTOP));
    S(reap(child, WUNTRACED));
    S(kill(child, SIGCONT));
    S(reap(child, WCONTINUED));
    S(setpgid(child, child));
    S(kill(-child, SIGTERM));
    siginfo_t i;
    S((waitid(P_PID, child, &i, WEXITED | WNOWAIT), i.si_status));
    S(reap(child, 0));
    S(posix_spawn(&child, "missing", NULL, NULL, (char *[]){"x", NULL}, NULL));
    int f = create("script");
    dprintf(f, "#!/bin/sh -e\necho $0 $1 $X | tr a-z A-Z\nkill -USR1 $$\ntest -e /dev/fd/8\n! test -e /dev/fd/9\n");
    close(f);
    S(execl("script", "x", NULL));
    chmod("script", 0755);
    S(system("cp /bin/echo . && ./echo copied; exit 3"));
    dup2(1, 8);
    dup3(1, 9, O_CLOEXEC);
    signal(SIGUSR1, SIG_IGN);
    S(execle("script", "x", "argument", NULL, (char *[]){"X=variable", NULL}));
}

// copyCat writes a program that runs until its input ends.
static int copyCat(int fd) {
    sendfile(fd, open("/bin/cat", O_RDONLY), NULL, sizeof big);
    return fd;
}

// startCat returns once the program runs, and stores the pipe that keeps it running.
static pid_t startCat(const char *name, int *input) {
    int in[2], out[2];
    pipe2(in, O_CLOEXEC);
    pipe2(out, O_CLOEXEC);
    pid_t child = CHILD(dup2(in[0], 0), dup2(out[1], 1), execl(name, "cat", NULL));
    close(out[1]);
    write(*input = in[1], "x", 1);
    R(read(out[0], buf, 1));
    return child;
}

static void running(void) {
    int input, f = copyCat(open("cat", O_CREAT | O_WRONLY, 0755));
    S(reap(CHILD(close(0), S(execl("cat", "cat", "/dev/null", NULL))), 0));
    close(f);
    pid_t child = startCat("cat", &input);
    f = S(open("cat", O_RDWR));
    S(pwrite(f, "\177", 1, 0));
    S(open("cat", O_RDONLY | O_TRUNC));
    S(truncate("cat", 0));
    close(input);
    S(reap(child, 0));
    S(pwrite(open("cat", O_WRONLY), "\177", 1, 0));

    // The descriptor from memfd_create does not count as a writer.
    f = copyCat(memfd_create("cat", 0));
    char name[32];
    sprintf(name, "/proc/self/fd/%d", f);
    child = startCat(name, &input);
    S(pwrite(f, "\177", 1, 0));
    S(*(char *)mmap(NULL, 1, PROT_READ | PROT_WRITE, MAP_PRIVATE, f, 0));
    close(input);
    S(reap(child, 0));
}

static pthread_mutex_t mutex;
static int counter, words[2];

static void *count(void *unused) {
    for (int i = 0; i < 20; i++) {
        pthread_mutex_lock(&mutex);
        int seen = counter;
        usleep(10);
        counter = seen + 1;
        pthread_mutex_unlock(&mutex);
    }
    return NULL;
}

static void *abandon(void *unused) { return (void *)(long)pthread_mutex_lock(&mutex); }
static void *park(void *unused) { return (void *)syscall(SYS_futex, words, FUTEX_WAIT, 0, NULL); }
static void *idle(void *unused) { return (void *)(long)pause(); }
static void *outlive(void *first) { return (void *)S(pthread_join((pthread_t)first, NULL)); }

static void threads(void) {
    pthread_t t[3];
    pthread_mutexattr_t attributes;
    pthread_mutexattr_init(&attributes);
    pthread_mutexattr_setrobust(&attributes, PTHREAD_MUTEX_ROBUST);
    for (int protocol = PTHREAD_PRIO_NONE; protocol <= PTHREAD_PRIO_INHERIT; protocol++) {
        pthread_mutexattr_setprotocol(&attributes, protocol);
        S(pthread_mutex_init(&mutex, &attributes));
        for (int i = 0; i < 3; i++) pthread_create(t + i, NULL, count, NULL);
        for (int i = 0; i < 3; i++) pthread_join(t[i], NULL);
        S(counter);
        pthread_create(t, NULL, abandon, NULL);
        pthread_join(*t, NULL);
        S(pthread_mutex_lock(&mutex));
        pthread_mutex_unlock(&mutex);
    }
    S(syscall(SYS_futex, words, FUTEX_WAIT, 1, NULL));
    S(syscall(SYS_futex, words, FUTEX_WAIT, 0, &ms));
    pthread_create(t, NULL, park, NULL);
    while (syscall(SYS_futex, words, FUTEX_CMP_REQUEUE, 0, 1, words + 1, 0) == 0) usleep(100);
    S(syscall(SYS_futex, words, FUTEX_WAKE, 1));
    S(syscall(SYS_futex, words, FUTEX_WAKE_OP, 1, 1, words + 1, FUTEX_OP(FUTEX_OP_ADD, 5, FUTEX_OP_CMP_EQ, 0)));
    S(words[1]);
    pthread_join(*t, NULL);
    pthread_create(t, NULL, idle, NULL);
    usleep(1000);
    S(pthread_cancel(*t));
    S(pthread_join(*t, NULL));
    sem_t *shared = mmap(NULL, 4096, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    sem_init(shared, 1, 0);
    CHILD(usleep(1000), sem_post(shared));
    S(sem_wait(shared));
    pthread_create(t, NULL, outlive, (void *)pthread_self());
    pthread_exit(NULL);
}

#define GROUP(name) if (argc < 2) puts(#name); else if (!strcmp(argv[1], #name)) name()

int main(int argc, char **argv) {
    setlinebuf(stdout);
    umask(022);
    setrlimit(RLIMIT_CORE, &(struct rlimit){0, 0});
    signal(SIGPIPE, SIG_DFL);
    for (int fd = 3; fd < 64; fd++) close(fd);
    GROUP(files);
    GROUP(names);
    GROUP(slashes);
    GROUP(mappings);
    GROUP(locks);
    GROUP(pipes);
    GROUP(polling);
    GROUP(tcp);
    GROUP(udp);
    GROUP(local);
    GROUP(buffers);
    GROUP(signals);
    GROUP(timers);
    GROUP(processes);
    GROUP(running);
    GROUP(threads);
}
