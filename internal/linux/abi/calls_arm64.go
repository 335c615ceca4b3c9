//go:build linux

package abi

// The older system calls that portable code refers to. arm64 lacks them. Its call numbers have 32 bits, so no call
// matches these.
const (
	SysAccess = 1<<32 + iota
	SysDup2
	SysEpollWait
	SysLchown
	SysLstat
	SysMkdir
	SysOpen
	SysPoll
	SysReadlink
	SysRmdir
	SysSelect
	SysStat
	SysTime
)
