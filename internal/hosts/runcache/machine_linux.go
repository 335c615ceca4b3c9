package runcache

import (
	"bufio"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"strings"
	"syscall"
	"time"
)

// describeFile returns metadata that every change of a file affects, and the time of the last change. Unlike the
// modification time, that time cannot be set back.
func describeFile(info fs.FileInfo) (version string, changed time.Time) {
	s := info.Sys().(*syscall.Stat_t)
	return fmt.Sprint(s.Dev, s.Ino, s.Mode, s.Size, s.Mtim, s.Ctim), time.Unix(s.Ctim.Unix())
}

// describeMachine names the running executable, the user, the kernel, the CPU and the limits that guests inherit.
func describeMachine() ([]string, error) {
	self, err := os.Stat("/proc/self/exe")
	if err != nil {
		return nil, err
	}
	build, _ := describeFile(self)
	kernel, err := os.ReadFile("/proc/version")
	if err != nil {
		return nil, err
	}
	parts := []string{build, fmt.Sprint(os.Geteuid(), os.Getegid()), string(kernel)}
	for _, resource := range []int{syscall.RLIMIT_AS, syscall.RLIMIT_DATA} {
		var limit syscall.Rlimit
		if err := syscall.Getrlimit(resource, &limit); err != nil {
			return nil, err
		}
		parts = append(parts, fmt.Sprint(limit.Cur))
	}
	cpu, err := describeCPU()
	return append(parts, cpu...), err
}

// describeCPU returns the model and the features of the first CPU.
func describeCPU() ([]string, error) {
	file, err := os.Open("/proc/cpuinfo")
	if err != nil {
		return nil, err
	}
	var found []string
	lines := bufio.NewScanner(file)
	for lines.Scan() && lines.Text() != "" {
		if line := lines.Text(); strings.HasPrefix(line, "model") || strings.HasPrefix(line, "flags") {
			found = append(found, line)
		}
	}
	return found, errors.Join(lines.Err(), file.Close())
}
