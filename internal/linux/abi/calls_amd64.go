//go:build linux

package abi

import "syscall"

// The older system calls that portable code refers to. Only amd64 has them.
const (
	SysAccess    = syscall.SYS_ACCESS
	SysDup2      = syscall.SYS_DUP2
	SysEpollWait = syscall.SYS_EPOLL_WAIT
	SysLchown    = syscall.SYS_LCHOWN
	SysLstat     = syscall.SYS_LSTAT
	SysMkdir     = syscall.SYS_MKDIR
	SysOpen      = syscall.SYS_OPEN
	SysPoll      = syscall.SYS_POLL
	SysReadlink  = syscall.SYS_READLINK
	SysRmdir     = syscall.SYS_RMDIR
	SysSelect    = syscall.SYS_SELECT
	SysStat      = syscall.SYS_STAT
	SysTime      = syscall.SYS_TIME
)
