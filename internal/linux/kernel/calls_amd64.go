//go:build linux

package kernel

import (
	"time"

	"golang.org/x/sys/unix"
)

// The positions of clone's last two arguments.
const cloneChildID, cloneTLS = 3, 4

// linkCount is the type of st_nlink.
type linkCount = uint64

// olderCalls are those that newer architectures lack.
var olderCalls = [...]systemCall{
	unix.SYS_FORK:         {"fork", forkWith(0)},
	unix.SYS_VFORK:        {"vfork", forkWith(unix.CLONE_VM | unix.CLONE_VFORK)},
	unix.SYS_GETPGRP:      {"getpgrp", func(t *thread) int64 { return int64(t.pgid) }},
	unix.SYS_PAUSE:        {"pause", sysPause},
	unix.SYS_SIGNALFD:     {"signalfd", legacy(sysSignalfd, 3)},
	unix.SYS_TIME:         {"time", sysTime},
	unix.SYS_ALARM:        {"alarm", sysAlarm},
	unix.SYS_DUP2:         {"dup2", legacy(sysDup3, 2)},
	unix.SYS_PIPE:         {"pipe", legacy(sysPipe2, 1)},
	unix.SYS_EVENTFD:      {"eventfd", legacy(sysEventfd, 1)},
	unix.SYS_POLL:         {"poll", sysPoll},
	unix.SYS_SELECT:       {"select", sysSelect},
	unix.SYS_EPOLL_CREATE: {"epoll_create", legacy(sysEpollCreate, 0)},
	unix.SYS_EPOLL_WAIT:   {"epoll_wait", legacy(sysEpollWait, 4)},
	unix.SYS_OPEN:         {"open", legacy(sysOpenat, 3, 0)},
	unix.SYS_CREAT:        {"creat", sysCreat},
	unix.SYS_STAT:         {"stat", legacy(sysFstatat, 2, 0)},
	unix.SYS_LSTAT:        {"lstat", legacy(sysFstatat, 2, 0)},
	unix.SYS_ACCESS:       {"access", legacy(sysFaccessat, 2, 0)},
	unix.SYS_READLINK:     {"readlink", legacy(sysReadlinkat, 3, 0)},
	unix.SYS_MKDIR:        {"mkdir", legacy(sysMkdirat, 2, 0)},
	unix.SYS_MKNOD:        {"mknod", legacy(sysMknodat, 3, 0)},
	unix.SYS_RMDIR:        {"rmdir", legacy(sysUnlinkat, 1, 0)},
	unix.SYS_UNLINK:       {"unlink", legacy(sysUnlinkat, 1, 0)},
	unix.SYS_RENAME:       {"rename", legacy(sysRenameat, 2, 0, 2)},
	unix.SYS_LINK:         {"link", legacy(sysLinkat, 2, 0, 2)},
	unix.SYS_SYMLINK:      {"symlink", legacy(sysSymlinkat, 2, 1)},
	unix.SYS_CHMOD:        {"chmod", legacy(sysFchmodat, 2, 0)},
	unix.SYS_CHOWN:        {"chown", legacy(sysFchownat, 3, 0)},
	unix.SYS_LCHOWN:       {"lchown", legacy(sysFchownat, 3, 0)},
	unix.SYS_UTIMES:       {"utimes", legacy(sysUtimensat, 2, 0)},
	unix.SYS_FUTIMESAT:    {"futimesat", sysUtimensat},
	unix.SYS_INOTIFY_INIT: {"inotify_init", legacy(sysInotifyInit, 0)},
}

func forkWith(flags uint64) handler {
	return func(t *thread) int64 {
		t.args = [6]uint64{flags}
		return sysClone(t)
	}
}

func sysTime(t *thread) int64 {
	seconds := int64(t.host.wallTime() / time.Second)
	store(t, t.args[0], seconds)
	return seconds
}

func sysAlarm(t *thread) int64 {
	setting := timerSetting{value: timeValue{seconds: int64(uint32(t.args[0]))}}
	left := t.itimers[unix.ITIMER_REAL].set(setting, time.Nanosecond, false).value.duration(time.Nanosecond)
	return int64(max(left.Round(time.Second)/time.Second, min(left, 1)))
}

func sysCreat(t *thread) int64 {
	t.args = [6]uint64{atCWD, t.args[0], unix.O_CREAT | unix.O_WRONLY | unix.O_TRUNC, t.args[1]}
	return sysOpenat(t)
}
