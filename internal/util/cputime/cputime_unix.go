//go:build unix

// Package cputime says how much of the processors a process has used.
package cputime

import (
	"syscall"
	"time"
)

// Used is what the process has used of processors, the collector included.
func Used() time.Duration {
	var r syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &r); err != nil {
		return 0
	}
	return time.Duration(r.Utime.Nano() + r.Stime.Nano())
}

// Children returns the CPU time of the child processes that have ended and been waited for.
func Children() Split {
	var r syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_CHILDREN, &r); err != nil {
		return Split{}
	}
	return Split{time.Duration(r.Utime.Nano()), time.Duration(r.Stime.Nano())}
}
