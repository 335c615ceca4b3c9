//go:build linux && (amd64 || arm64)

package tracer

import (
	"errors"
	"os"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"
)

func TestMappingsAreFixedDespiteRandomization(t *testing.T) {
	if start(t, codeSyscall).tracer.addressCap != "" {
		t.Skip("the address space is capped")
	}
	tr, err := New(Limits{Spin: time.Second, Memory: 1 << 30})
	require.NoError(t, err)
	file, err := os.Open("/proc/self/exe")
	require.NoError(t, err)
	defer func() { assert.NoError(t, errors.Join(file.Close(), tr.Close())) }()
	tr.aslr = true
	addresses := func() [2]uint64 {
		thread, err := tr.Start(Program{File: file, Args: []string{"guest"}})
		require.NoError(t, err)
		defer func() { assert.NoError(t, thread.Kill()) }()
		const size = 10 << 20
		heap, last := thread.brk(0), []byte{1}
		for range 2 {
			require.Equal(t, heap+size, thread.brk(heap+size))
			require.True(t, thread.Read(heap+size-1, last))
			assert.Zero(t, last[0])
			require.True(t, thread.Write(heap+size-1, []byte{1}))
			require.Equal(t, heap, thread.brk(heap))
		}
		mapping := thread.Inject(unix.SYS_MMAP, 0, pageSize, pooledProtection, pooledFlags)
		require.Positive(t, mapping)
		return [2]uint64{heap, uint64(mapping)}
	}
	assert.Equal(t, addresses(), addresses())
}
