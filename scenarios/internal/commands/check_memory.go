package commands

import (
	"math"
	"os"
	"path"
	"runtime/debug"
	"strconv"
	"strings"
)

// freeMemory is how many bytes this process can still take: by GOMEMLIMIT, and by what Linux says of the machine and of its control groups. It is 0
// where nobody says.
func freeMemory() uint64 {
	free := uint64(math.MaxUint64)
	if limit := debug.SetMemoryLimit(-1); limit < math.MaxInt64 {
		free = uint64(limit)
	}
	if text, err := os.ReadFile("/proc/meminfo"); err == nil {
		for line := range strings.Lines(string(text)) {
			if f := strings.Fields(line); len(f) >= 2 && f[0] == "MemAvailable:" {
				if kib, err := strconv.ParseUint(f[1], 10, 64); err == nil {
					free = min(free, kib<<10)
				}
			}
		}
	}
	const groups = "/sys/fs/cgroup"
	own, _ := os.ReadFile("/proc/self/cgroup")
	_, group, _ := strings.Cut(strings.TrimSpace(string(own)), "0::")
	for group = path.Join("/", group); ; group = path.Dir(group) {
		if most, ok := readNumber(groups + group + "/memory.max"); ok {
			used, _ := readNumber(groups + group + "/memory.current")
			free = min(free, max(most-min(used, most), 1))
		}
		if group == "/" {
			break
		}
	}
	if free == math.MaxUint64 {
		return 0
	}
	return free
}

// readNumber reads a file that has nothing but a number.
func readNumber(name string) (uint64, bool) {
	text, err := os.ReadFile(name)
	if err != nil {
		return 0, false
	}
	n, err := strconv.ParseUint(strings.TrimSpace(string(text)), 10, 64)
	return n, err == nil
}
