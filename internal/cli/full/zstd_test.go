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

func TestCheckReadsUnusualZstdFrames(t *testing.T) {
	const (
		history   = "[0 :invoke :read] [0 :ok :read 2]"
		magic     = "\x28\xb5\x2f\xfd"
		skippable = "\x2a\x4d\x18\x04\x00\x00\x00size"
		header    = len(history)<<3 | 1 // of the last block, which is raw
	)
	block := string([]byte{byte(header & 0xff), byte(header >> 8), 0}) + history
	for frames, want := range map[string]string{
		"\x50" + skippable + magic + "\x00\x00" + block: "read 2 (line 1)",
		"\x5f" + skippable + magic + "\x00\x00" + block: "read 2 (line 1)",
		magic + "\x00\xa8" + block:                      "above the limit of 512 MiB",
		magic + "\x01\x00\x07" + block:                  "needs a dictionary",
	} {
		file := filepath.Join(t.TempDir(), "history.edn.zst")
		require.NoError(t, os.WriteFile(file, []byte(frames), 0o666))
		got := raftsim(t, "check", file)
		require.Contains(t, got.out+got.err, want)
		require.NotContains(t, got.err, "corrupt")
	}
}
