package full

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/klauspost/compress/zstd"
	"github.com/stretchr/testify/require"

	"raftsim/internal/cli/console"
)

func TestCheckReadsZstd(t *testing.T) {
	encoder, err := zstd.NewWriter(nil)
	require.NoError(t, err)
	whole := encoder.EncodeAll([]byte("[0 :invoke :write 1] [0 :ok :write 1] [1 :invoke :read] [1 :ok :read 2]"), nil)
	require.NoError(t, encoder.Close())
	dir := t.TempDir()
	for size := 4; size <= len(whole); size++ {
		require.NoError(t, os.WriteFile(filepath.Join(dir, "history.edn.zst"), whole[:size], 0o666))
		got := raftsim(t, "check", dir)
		if size == len(whole) {
			require.Equal(t, console.ExitViolation, got.code, got.err)
		} else {
			require.Equal(t, console.ExitUsage, got.code, "%d bytes", size)
			require.Contains(t, got.err, "the zstd data is truncated or corrupt")
		}
	}
}
