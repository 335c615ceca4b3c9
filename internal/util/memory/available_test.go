package memory

import (
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/require"
)

func TestTightestLimitCounts(t *testing.T) {
	root := fstest.MapFS{}
	for _, c := range []struct {
		file, text string
		want       uint64
	}{
		{"proc/self/cgroup", "0::/a/b\n", unlimited},
		{"sys/fs/cgroup/a/b/memory.max", "max\n", unlimited},
		{"proc/meminfo", "MemTotal: 99 kB\nMemAvailable:   10 kB\n", 10240},
		{"sys/fs/cgroup/a/memory.max", "9000\n", 9000},
		{"sys/fs/cgroup/a/memory.stat", "anon 1000\nfile 7000\n", 8000},
		{"proc/self/limits", "Max data size  unlimited  unlimited  bytes\nMax address space  5024  6000  bytes\n", 5024},
		{"proc/self/status", "VmSize:\t 1 kB\n", 4000},
	} {
		root[c.file] = &fstest.MapFile{Data: []byte(c.text)}
		require.Equal(t, c.want, available(root), c.file)
	}
}
