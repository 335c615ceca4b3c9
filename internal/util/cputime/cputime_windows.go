package cputime

import (
	"syscall"
	"time"
)

// Used is what the process has used of processors, the collector included.
func Used() time.Duration {
	self, err := syscall.GetCurrentProcess()
	if err != nil {
		return 0
	}
	var created, exited, kernel, user syscall.Filetime
	if err := syscall.GetProcessTimes(self, &created, &exited, &kernel, &user); err != nil {
		return 0
	}
	return span(kernel) + span(user)
}

// span is a length of time, which Windows counts in steps of 100 ns. As a moment, which Filetime's own method takes it for, it would
// be one of the year 1601.
func span(f syscall.Filetime) time.Duration {
	return time.Duration(int64(f.HighDateTime)<<32|int64(f.LowDateTime)) * 100
}

// Children returns zero, because Windows does not add up the CPU time of child processes.
func Children() Split { return Split{} }
