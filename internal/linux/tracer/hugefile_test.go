//go:build linux && (amd64 || arm64)

package tracer

import (
	"bytes"
	"debug/elf"
	"io"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestLargeProgramsAreCopiedFromTheirSecondStart(t *testing.T) {
	name := filepath.Join(t.TempDir(), "program")
	open := func(contents []byte) *os.File {
		require.NoError(t, os.WriteFile(name, contents, 0o755))
		file, err := os.Open(name)
		require.NoError(t, err)
		t.Cleanup(func() { assert.NoError(t, file.Close()) })
		return file
	}
	fixed := &elf.File{FileHeader: elf.FileHeader{Type: elf.ET_EXEC}}
	for _, word := range []string{"first", "changed"} {
		contents := bytes.Repeat([]byte(word), HugePageSize/2)
		file := open(contents)
		probe, err := copyToHugePages(file, int64(len(contents)))
		if err != nil || !isPlain(file) {
			t.Skip("this system cannot run programs from huge pages in memory: ", err)
		}
		require.NoError(t, probe.Close())
		assert.Same(t, file, hugeCopy(file, fixed))
		copied := hugeCopy(file, fixed)
		require.NotSame(t, file, copied)
		got, err := io.ReadAll(io.NewSectionReader(copied, 0, int64(len(contents))))
		require.NoError(t, err)
		assert.True(t, bytes.Equal(contents, got), "the copy of the %s file differs", word)
		assert.Same(t, copied, hugeCopy(file, fixed))
		assert.Same(t, file, hugeCopy(file, &elf.File{FileHeader: elf.FileHeader{Type: elf.ET_DYN}}))
	}
}
