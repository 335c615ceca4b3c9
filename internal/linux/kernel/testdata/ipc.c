// Prints results that must be the same on the real kernel and on the model.
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <errno.h>
#include <netinet/tcp.h>
#include <sched.h>
#include <semaphore.h>
#include <stdio.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/shm.h>
#include <sys/wait.h>
#include <unistd.h>

static long show(const char *text, long result) {
    printf("%s = %ld %s\n", text, result, result == -1 ? strerror(errno) : "");
    return result;
}

#define S(call) show(#call, (long)(call))

static long attached(int id) {
    struct shmid_ds status;
    return shmctl(id, IPC_STAT, &status) ? -1 : status.shm_nattch;
}

static void memory(void) {
    S(shmget(IPC_PRIVATE, 0, 0600));
    int id = shmget(IPC_PRIVATE, 5000, 0600);
    sem_t *first = shmat(id, NULL, 0), *second = shmat(id, NULL, 0);
    S(shmctl(id, IPC_RMID, NULL));
    S(attached(id));
    S(shmat(id, first, 0));
    sem_init(first, 1, 0);
    if (!fork()) usleep(1000), S(attached(id)), sem_post(second), _exit(0);
    S(sem_wait(first));
    wait(NULL);
    S(shmdt((char *)first + 4096));
    S(shmdt(first));
    S(shmdt(first));
    S(attached(id));
    S(shmdt(second));
    S(attached(id));
}

static int option(int fd, int level, int name) {
    int value = 0;
    getsockopt(fd, level, name, &value, &(socklen_t){name == TCP_INFO ? 1 : 4});
    return value;
}

static void sockets(void) {
    struct sockaddr_in at = {AF_INET, 0, {htonl(INADDR_LOOPBACK)}}, from;
    int l = socket(AF_INET, SOCK_STREAM, 0), c = socket(AF_INET, SOCK_STREAM, 0);
    setsockopt(c, SOL_SOCKET, SO_SNDBUF, &(int){5000}, 4);
    S(option(c, SOL_SOCKET, SO_SNDBUF));
    bind(l, &at, sizeof at);
    listen(l, 1);
    getsockname(l, &at, &(socklen_t){sizeof at});
    connect(c, &at, sizeof at);
    S(option(c, IPPROTO_TCP, TCP_INFO));
    close(accept(l, &from, &(socklen_t){sizeof from}));
    S(read(c, &(char){0}, 1));
    S(option(c, IPPROTO_TCP, TCP_INFO));
    close(c);
    close(l);
    usleep(100000);
    S(bind(socket(AF_INET, SOCK_STREAM, 0), &at, sizeof at)); // the end that closed first is in TIME_WAIT
}

static void credentials(void) {
    int pair[2];
    socketpair(AF_UNIX, SOCK_STREAM, 0, pair);
    struct { struct cmsghdr header; struct ucred user; } control = {
        {CMSG_LEN(sizeof(struct ucred)), SOL_SOCKET, SCM_CREDENTIALS}, {getpid(), getuid(), getgid()}};
    struct msghdr m = {NULL, 0, &(struct iovec){"x", 1}, 1, &control, sizeof control};
    S(sendmsg(pair[0], &m, 0));
    control.user.pid = -1;
    S(sendmsg(pair[0], &m, 0) < 0);
}

static void status(void) {
    char line[4096];
    for (FILE *f = fopen("/proc/self/status", "r"); fgets(line, sizeof line, f);)
        if (!strncmp(line, "Threads:", 8) || !strncmp(line, "State:", 6)) fputs(line, stdout);
}

static void priorities(void) {
    S(setpriority(PRIO_PROCESS, 0, 30));
    S(sched_setscheduler(0, SCHED_BATCH, &(struct sched_param){0}));
    S(sched_setparam(0, &(struct sched_param){1}));
    S(sched_get_priority_max(SCHED_FIFO));
    S(sched_setaffinity(0, sizeof(cpu_set_t), &(cpu_set_t){0}));
    if (!fork()) S(getpriority(PRIO_PROCESS, 0)), S(sched_getscheduler(0)), _exit(0);
    wait(NULL);
}

int main(void) {
    setlinebuf(stdout);
    memory();
    sockets();
    credentials();
    status();
    priorities();
}
