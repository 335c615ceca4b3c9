// Package memory finds out how much memory the process may use, and keeps long runs within it.
package memory

import (
	"io/fs"
	"math"
	"os"
	"path"
	"runtime/debug"
	"runtime/metrics"
	"strconv"
	"strings"
)

const unlimited = math.MaxInt64

// Limit returns the number of bytes that the Go runtime may use in total, or 0 if that is unknown. It is the least of
// GOMEMLIMIT and, on Linux, of what the machine, the control groups and ulimit allow.
func Limit() uint64 {
	limit := available(os.DirFS("/"))
	if limit < unlimited {
		limit += metric("/memory/classes/total:bytes") - metric("/memory/classes/heap/released:bytes")
	}
	if os.Getenv("GOMEMLIMIT") != "" {
		limit = min(limit, uint64(debug.SetMemoryLimit(-1)))
	}
	if limit >= unlimited {
		return 0
	}
	return limit
}

// available returns the number of bytes that the process can allocate beyond those that it has.
func available(root fs.FS) uint64 {
	free := uint64(unlimited)
	if kib, ok := number(root, "proc/meminfo", "MemAvailable:"); ok {
		free = kib << 10
	}
	// determinism: the minimum does not depend on the order
	for name, usage := range map[string]string{"Max address space": "VmSize:", "Max data size": "VmData:"} {
		if limit, ok := number(root, "proc/self/limits", name); ok {
			kib, _ := number(root, "proc/self/status", usage)
			free = min(free, limit-min(kib<<10, limit))
		}
	}
	for group := path.Join("/", field(root, "proc/self/cgroup", "0::")); ; group = path.Dir(group) {
		dir := path.Join("sys/fs/cgroup", group)
		if limit, ok := number(root, dir+"/memory.max", ""); ok {
			used, _ := number(root, dir+"/memory.stat", "anon ") // the page cache can be reclaimed
			free = min(free, limit-min(used, limit))
		}
		if group == "/" {
			return free
		}
	}
}

// field returns the word that follows a prefix at the start of a line of a file, or "".
func field(root fs.FS, name, prefix string) string {
	text, err := fs.ReadFile(root, name)
	if err != nil {
		return ""
	}
	for line := range strings.Lines(string(text)) {
		if rest, ok := strings.CutPrefix(line, prefix); ok {
			word, _, _ := strings.Cut(strings.TrimSpace(rest), " ")
			return word
		}
	}
	return ""
}

func number(root fs.FS, name, prefix string) (uint64, bool) {
	n, err := strconv.ParseUint(field(root, name, prefix), 10, 64)
	return n, err == nil
}

func metric(name string) uint64 {
	sample := []metrics.Sample{{Name: name}}
	metrics.Read(sample)
	return sample[0].Value.Uint64()
}
