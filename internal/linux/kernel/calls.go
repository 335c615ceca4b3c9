//go:build linux && (amd64 || arm64)

package kernel

import (
	"fmt"

	"golang.org/x/sys/unix"
)

// handler executes the call at which a thread is stopped. It returns the result, or a negated error number.
type handler func(*thread) int64

func returns(result int64) handler { return func(*thread) int64 { return result } }

// fills stores a constant through pointer arguments.
func fills[T any](value T, args ...int) handler {
	return func(t *thread) int64 {
		for _, i := range args {
			store(t, t.args[i], value)
		}
		return 0
	}
}

// legacy adapts an older call with count arguments to the handler of its successor. It inserts AT_FDCWD at the given
// positions, and passes zero for the remaining arguments.
func legacy(successor handler, count int, directories ...int) handler {
	return func(t *thread) int64 {
		clear(t.args[count:])
		for _, i := range directories {
			copy(t.args[i+1:], t.args[i:])
			t.args[i] = atCWD
		}
		return successor(t)
	}
}

func callName(number uint64) string {
	if number < uint64(len(calls)) && calls[number].name != "" {
		return calls[number].name
	}
	return fmt.Sprint("system call ", number)
}

// systemCall without a handler fails with ENOSYS and never reaches the real kernel.
type systemCall struct {
	name   string
	handle handler
}

// calls is indexed by system call number.
var calls = func() []systemCall {
	all := commonCalls[:]
	for number, call := range olderCalls {
		if call.name != "" {
			all[number] = call
		}
	}
	return all
}()

// commonCalls exist on every architecture.
var commonCalls = [...]systemCall{
	// Processes and threads.
	unix.SYS_CLONE:           {"clone", sysClone},
	unix.SYS_EXECVE:          {"execve", legacy(sysExecveat, 3, 0)},
	unix.SYS_EXECVEAT:        {"execveat", sysExecveat},
	unix.SYS_EXIT:            {"exit", sysExit},
	unix.SYS_EXIT_GROUP:      {"exit_group", sysExitGroup},
	unix.SYS_WAIT4:           {"wait4", sysWait4},
	unix.SYS_WAITID:          {"waitid", sysWaitid},
	unix.SYS_SET_TID_ADDRESS: {"set_tid_address", sysSetTIDAddress},
	unix.SYS_SET_ROBUST_LIST: {"set_robust_list", sysSetRobustList},
	unix.SYS_FUTEX:           {"futex", sysFutex},
	unix.SYS_GETPID:          {"getpid", func(t *thread) int64 { return int64(t.pid) }},
	unix.SYS_GETTID:          {"gettid", func(t *thread) int64 { return int64(t.tid) }},
	unix.SYS_GETPPID:         {"getppid", sysGetppid},
	unix.SYS_GETPGID:         {"getpgid", func(t *thread) int64 { return int64(t.processAt(0).pgid) }},
	unix.SYS_GETSID:          {"getsid", func(t *thread) int64 { return int64(t.processAt(0).sid) }},
	unix.SYS_SETPGID:         {"setpgid", sysSetpgid},
	unix.SYS_SETSID:          {"setsid", sysSetsid},
	unix.SYS_PRCTL:           {"prctl", sysPrctl},

	// Scheduling. Priorities have no effect.
	unix.SYS_SCHED_YIELD:            {"sched_yield", sysYield},
	unix.SYS_SCHED_GETAFFINITY:      {"sched_getaffinity", sysGetaffinity},
	unix.SYS_SCHED_SETAFFINITY:      {"sched_setaffinity", sysSetaffinity},
	unix.SYS_SCHED_GETSCHEDULER:     {"sched_getscheduler", sysGetscheduler},
	unix.SYS_SCHED_SETSCHEDULER:     {"sched_setscheduler", sysSetscheduler},
	unix.SYS_SCHED_GETPARAM:         {"sched_getparam", sysGetparam},
	unix.SYS_SCHED_SETPARAM:         {"sched_setparam", sysSetparam},
	unix.SYS_SCHED_GET_PRIORITY_MIN: {"sched_get_priority_min", sysPriorityMin},
	unix.SYS_SCHED_GET_PRIORITY_MAX: {"sched_get_priority_max", sysPriorityMax},
	unix.SYS_SCHED_RR_GET_INTERVAL:  {"sched_rr_get_interval", sysTimeSlice},
	unix.SYS_GETPRIORITY:            {"getpriority", sysGetpriority},
	unix.SYS_SETPRIORITY:            {"setpriority", sysSetpriority},
	unix.SYS_IOPRIO_SET:             {"ioprio_set", returns(0)},
	unix.SYS_GETCPU:                 {"getcpu", fills(int32(0), 0, 1)},

	// Signals.
	unix.SYS_RT_SIGACTION:      {"rt_sigaction", sysSigaction},
	unix.SYS_RT_SIGPROCMASK:    {"rt_sigprocmask", sysSigprocmask},
	unix.SYS_RT_SIGRETURN:      {"rt_sigreturn", sysSigreturn},
	unix.SYS_RT_SIGPENDING:     {"rt_sigpending", sysSigpending},
	unix.SYS_RT_SIGSUSPEND:     {"rt_sigsuspend", sysSigsuspend},
	unix.SYS_RT_SIGTIMEDWAIT:   {"rt_sigtimedwait", sysSigtimedwait},
	unix.SYS_RT_SIGQUEUEINFO:   {"rt_sigqueueinfo", sysSigqueue},
	unix.SYS_RT_TGSIGQUEUEINFO: {"rt_tgsigqueueinfo", sysTgsigqueue},
	unix.SYS_KILL:              {"kill", sysKill},
	unix.SYS_TKILL:             {"tkill", sysTkill},
	unix.SYS_TGKILL:            {"tgkill", sysTgkill},
	unix.SYS_SIGNALFD4:         {"signalfd4", sysSignalfd},

	// Time.
	unix.SYS_CLOCK_GETTIME:    {"clock_gettime", sysClockGettime},
	unix.SYS_CLOCK_GETRES:     {"clock_getres", fills(timeValue{fraction: 1}, 1)},
	unix.SYS_CLOCK_SETTIME:    {"clock_settime", returns(errno(unix.EPERM))},
	unix.SYS_GETTIMEOFDAY:     {"gettimeofday", sysGettimeofday},
	unix.SYS_TIMES:            {"times", sysTimes},
	unix.SYS_NANOSLEEP:        {"nanosleep", sysNanosleep},
	unix.SYS_CLOCK_NANOSLEEP:  {"clock_nanosleep", sysClockNanosleep},
	unix.SYS_SETITIMER:        {"setitimer", sysSetitimer},
	unix.SYS_GETITIMER:        {"getitimer", sysGetitimer},
	unix.SYS_TIMER_CREATE:     {"timer_create", sysTimerCreate},
	unix.SYS_TIMER_SETTIME:    {"timer_settime", sysTimerSettime},
	unix.SYS_TIMER_GETTIME:    {"timer_gettime", sysTimerGettime},
	unix.SYS_TIMER_GETOVERRUN: {"timer_getoverrun", sysTimerGetoverrun},
	unix.SYS_TIMER_DELETE:     {"timer_delete", sysTimerDelete},
	unix.SYS_TIMERFD_CREATE:   {"timerfd_create", sysTimerfdCreate},
	unix.SYS_TIMERFD_SETTIME:  {"timerfd_settime", sysTimerfdSettime},
	unix.SYS_TIMERFD_GETTIME:  {"timerfd_gettime", sysTimerfdGettime},

	// The user and the machine.
	unix.SYS_GETUID:    {"getuid", sysGetID},
	unix.SYS_GETEUID:   {"geteuid", sysGetEffectiveID},
	unix.SYS_GETGID:    {"getgid", sysGetID},
	unix.SYS_GETEGID:   {"getegid", sysGetEffectiveID},
	unix.SYS_GETRESUID: {"getresuid", sysGetAllIDs},
	unix.SYS_GETRESGID: {"getresgid", sysGetAllIDs},
	unix.SYS_GETGROUPS: {"getgroups", sysGetgroups},
	unix.SYS_SETUID:    {"setuid", sysSetID},
	unix.SYS_SETGID:    {"setgid", sysSetID},
	unix.SYS_SETREUID:  {"setreuid", sysSetTwoIDs},
	unix.SYS_SETREGID:  {"setregid", sysSetTwoIDs},
	unix.SYS_SETRESUID: {"setresuid", sysSetAllIDs},
	unix.SYS_SETRESGID: {"setresgid", sysSetAllIDs},
	unix.SYS_SETGROUPS: {"setgroups", sysSetgroups},
	unix.SYS_CAPGET:    {"capget", sysCapget},
	unix.SYS_CAPSET:    {"capset", sysCapset},
	unix.SYS_CHROOT:    {"chroot", legacy(sysChroot, 1, 0)},
	unix.SYS_GETRLIMIT: {"getrlimit", sysGetrlimit},
	unix.SYS_SETRLIMIT: {"setrlimit", sysSetrlimit},
	unix.SYS_PRLIMIT64: {"prlimit64", sysPrlimit},
	unix.SYS_GETRUSAGE: {"getrusage", fills(unix.Rusage{}, 1)},
	unix.SYS_GETRANDOM: {"getrandom", sysGetrandom},
	unix.SYS_UNAME:     {"uname", sysUname},
	unix.SYS_SYSINFO:   {"sysinfo", sysSysinfo},

	// Memory.
	unix.SYS_MMAP:         {"mmap", sysMmap},
	unix.SYS_MPROTECT:     {"mprotect", sysMprotect},
	unix.SYS_MREMAP:       {"mremap", sysMremap},
	unix.SYS_MINCORE:      {"mincore", sysMincore},
	unix.SYS_MSYNC:        {"msync", sysMsync},
	unix.SYS_MLOCK:        {"mlock", returns(0)},
	unix.SYS_MLOCK2:       {"mlock2", returns(0)},
	unix.SYS_MUNLOCK:      {"munlock", returns(0)},
	unix.SYS_MLOCKALL:     {"mlockall", returns(0)},
	unix.SYS_MUNLOCKALL:   {"munlockall", returns(0)},
	unix.SYS_MEMFD_CREATE: {"memfd_create", sysMemfdCreate},
	unix.SYS_SHMGET:       {"shmget", sysShmget},
	unix.SYS_SHMAT:        {"shmat", sysShmat},
	unix.SYS_SHMDT:        {"shmdt", sysShmdt},
	unix.SYS_SHMCTL:       {"shmctl", sysShmctl},

	// Descriptors.
	unix.SYS_READ:          {"read", sysRead},
	unix.SYS_READV:         {"readv", sysRead},
	unix.SYS_PREAD64:       {"pread64", sysRead},
	unix.SYS_PREADV:        {"preadv", sysRead},
	unix.SYS_PREADV2:       {"preadv2", sysRead},
	unix.SYS_WRITE:         {"write", sysWrite},
	unix.SYS_WRITEV:        {"writev", sysWrite},
	unix.SYS_PWRITE64:      {"pwrite64", sysWrite},
	unix.SYS_PWRITEV:       {"pwritev", sysWrite},
	unix.SYS_PWRITEV2:      {"pwritev2", sysWrite},
	unix.SYS_SENDFILE:      {"sendfile", sysSendfile},
	unix.SYS_CLOSE:         {"close", sysCloseLingering},
	unix.SYS_CLOSE_RANGE:   {"close_range", sysCloseRange},
	unix.SYS_DUP:           {"dup", sysDup},
	unix.SYS_DUP3:          {"dup3", sysDup3},
	unix.SYS_FCNTL:         {"fcntl", sysFcntl},
	unix.SYS_IOCTL:         {"ioctl", sysIoctl},
	unix.SYS_PIPE2:         {"pipe2", sysPipe2},
	unix.SYS_EVENTFD2:      {"eventfd2", sysEventfd},
	unix.SYS_PPOLL:         {"ppoll", sysPoll},
	unix.SYS_PSELECT6:      {"pselect6", sysSelect},
	unix.SYS_EPOLL_CREATE1: {"epoll_create1", sysEpollCreate},
	unix.SYS_EPOLL_CTL:     {"epoll_ctl", sysEpollCtl},
	unix.SYS_EPOLL_PWAIT:   {"epoll_pwait", sysEpollWait},
	unix.SYS_EPOLL_PWAIT2:  {"epoll_pwait2", sysEpollWait},

	// Sockets.
	unix.SYS_SOCKET:      {"socket", sysSocket},
	unix.SYS_SOCKETPAIR:  {"socketpair", sysSocketpair},
	unix.SYS_BIND:        {"bind", sysBind},
	unix.SYS_LISTEN:      {"listen", sysListen},
	unix.SYS_ACCEPT:      {"accept", legacy(sysAccept, 3)},
	unix.SYS_ACCEPT4:     {"accept4", sysAccept},
	unix.SYS_CONNECT:     {"connect", sysConnect},
	unix.SYS_SHUTDOWN:    {"shutdown", sysShutdown},
	unix.SYS_GETSOCKNAME: {"getsockname", sysGetsockname},
	unix.SYS_GETPEERNAME: {"getpeername", sysGetpeername},
	unix.SYS_GETSOCKOPT:  {"getsockopt", sysGetsockopt},
	unix.SYS_SETSOCKOPT:  {"setsockopt", sysSetsockopt},
	unix.SYS_SENDTO:      {"sendto", sysSendto},
	unix.SYS_RECVFROM:    {"recvfrom", sysRecvfrom},
	unix.SYS_SENDMSG:     {"sendmsg", sysSendmsg},
	unix.SYS_RECVMSG:     {"recvmsg", sysRecvmsg},
	unix.SYS_SENDMMSG:    {"sendmmsg", batched(unix.POLLOUT, (*thread).sendmsg)},
	unix.SYS_RECVMMSG:    {"recvmmsg", batched(unix.POLLIN, (*thread).recvmsg)},

	// File contents.
	unix.SYS_OPENAT:          {"openat", sysOpenat},
	unix.SYS_LSEEK:           {"lseek", sysLseek},
	unix.SYS_TRUNCATE:        {"truncate", legacy(sysTruncate, 2, 0)},
	unix.SYS_FTRUNCATE:       {"ftruncate", sysFtruncate},
	unix.SYS_FALLOCATE:       {"fallocate", sysFallocate},
	unix.SYS_FSYNC:           {"fsync", sysFsync},
	unix.SYS_FDATASYNC:       {"fdatasync", sysFsync},
	unix.SYS_SYNC:            {"sync", sysSync},
	unix.SYS_SYNCFS:          {"syncfs", sysSync},
	unix.SYS_SYNC_FILE_RANGE: {"sync_file_range", sysSyncFileRange},
	unix.SYS_FADVISE64:       {"fadvise64", sysFadvise},
	unix.SYS_READAHEAD:       {"readahead", sysReadahead},
	unix.SYS_FLOCK:           {"flock", sysFlock},

	// Names and metadata.
	unix.SYS_GETDENTS64: {"getdents64", sysGetdents},
	unix.SYS_GETCWD:     {"getcwd", sysGetcwd},
	unix.SYS_CHDIR:      {"chdir", legacy(sysChdir, 1, 0)},
	unix.SYS_FCHDIR:     {"fchdir", sysFchdir},
	unix.SYS_UMASK:      {"umask", sysUmask},
	unix.SYS_FSTAT:      {"fstat", sysFstat},
	unix.SYS_NEWFSTATAT: {"newfstatat", sysFstatat},
	unix.SYS_STATX:      {"statx", sysStatx},
	unix.SYS_STATFS:     {"statfs", legacy(sysStatfs, 2, 0)},
	unix.SYS_FSTATFS:    {"fstatfs", sysFstatfs},
	unix.SYS_FACCESSAT:  {"faccessat", legacy(sysFaccessat, 3)},
	unix.SYS_FACCESSAT2: {"faccessat2", sysFaccessat},
	unix.SYS_READLINKAT: {"readlinkat", sysReadlinkat},
	unix.SYS_MKDIRAT:    {"mkdirat", sysMkdirat},
	unix.SYS_MKNODAT:    {"mknodat", sysMknodat},
	unix.SYS_UNLINKAT:   {"unlinkat", sysUnlinkat},
	unix.SYS_RENAMEAT:   {"renameat", legacy(sysRenameat, 4)},
	unix.SYS_RENAMEAT2:  {"renameat2", sysRenameat},
	unix.SYS_LINKAT:     {"linkat", sysLinkat},
	unix.SYS_SYMLINKAT:  {"symlinkat", sysSymlinkat},
	unix.SYS_FCHMOD:     {"fchmod", sysFchmod},
	unix.SYS_FCHMODAT:   {"fchmodat", sysFchmodat},
	unix.SYS_FCHOWN:     {"fchown", sysFchown},
	unix.SYS_FCHOWNAT:   {"fchownat", sysFchownat},
	unix.SYS_UTIMENSAT:  {"utimensat", sysUtimensat},

	// Asynchronous I/O and change notification.
	unix.SYS_IO_SETUP:          {"io_setup", sysIOSetup},
	unix.SYS_IO_DESTROY:        {"io_destroy", sysIODestroy},
	unix.SYS_IO_SUBMIT:         {"io_submit", sysIOSubmit},
	unix.SYS_IO_CANCEL:         {"io_cancel", sysIOCancel},
	unix.SYS_IO_GETEVENTS:      {"io_getevents", sysIOGetevents},
	unix.SYS_INOTIFY_INIT1:     {"inotify_init1", sysInotifyInit},
	unix.SYS_INOTIFY_ADD_WATCH: {"inotify_add_watch", sysInotifyAddWatch},
	unix.SYS_INOTIFY_RM_WATCH:  {"inotify_rm_watch", sysInotifyRmWatch},

	// Features that a real file system may lack too, so programs have a fallback.
	unix.SYS_SPLICE:          {"splice", returns(errno(unix.EINVAL))},
	unix.SYS_COPY_FILE_RANGE: {"copy_file_range", returns(errno(unix.ENOSYS))},
	unix.SYS_GETXATTR:        {"getxattr", returns(errno(unix.EOPNOTSUPP))},
	unix.SYS_LGETXATTR:       {"lgetxattr", returns(errno(unix.EOPNOTSUPP))},
	unix.SYS_FGETXATTR:       {"fgetxattr", returns(errno(unix.EOPNOTSUPP))},
	unix.SYS_SETXATTR:        {"setxattr", returns(errno(unix.EOPNOTSUPP))},
	unix.SYS_LSETXATTR:       {"lsetxattr", returns(errno(unix.EOPNOTSUPP))},
	unix.SYS_FSETXATTR:       {"fsetxattr", returns(errno(unix.EOPNOTSUPP))},
	unix.SYS_REMOVEXATTR:     {"removexattr", returns(errno(unix.EOPNOTSUPP))},
	unix.SYS_LREMOVEXATTR:    {"lremovexattr", returns(errno(unix.EOPNOTSUPP))},
	unix.SYS_FREMOVEXATTR:    {"fremovexattr", returns(errno(unix.EOPNOTSUPP))},
	unix.SYS_LISTXATTR:       {"listxattr", returns(errno(unix.EOPNOTSUPP))},
	unix.SYS_LLISTXATTR:      {"llistxattr", returns(errno(unix.EOPNOTSUPP))},
	unix.SYS_FLISTXATTR:      {"flistxattr", returns(errno(unix.EOPNOTSUPP))},

	// Docker refuses these too, so programs do without them.
	unix.SYS_KEYCTL:      {"keyctl", returns(errno(unix.EPERM))},
	unix.SYS_ADD_KEY:     {"add_key", returns(errno(unix.EPERM))},
	unix.SYS_REQUEST_KEY: {"request_key", returns(errno(unix.EPERM))},
	unix.SYS_SETHOSTNAME: {"sethostname", returns(errno(unix.EPERM))},

	// Not implemented, but named in reports.
	unix.SYS_SEMGET:        {"semget", nil},
	unix.SYS_MSGGET:        {"msgget", nil},
	unix.SYS_MQ_OPEN:       {"mq_open", nil},
	unix.SYS_PTRACE:        {"ptrace", nil},
	unix.SYS_SECCOMP:       {"seccomp", nil},
	unix.SYS_UNSHARE:       {"unshare", nil},
	unix.SYS_MOUNT:         {"mount", nil},
	unix.SYS_ADJTIMEX:      {"adjtimex", nil},
	unix.SYS_CLOCK_ADJTIME: {"clock_adjtime", nil},
}
