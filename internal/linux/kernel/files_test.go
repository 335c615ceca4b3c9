//go:build linux && (amd64 || arm64)

package kernel_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"raftsim/internal/linux/kernel"
)

func TestFileCallsMatchTheRealKernel(t *testing.T) {
	program := compile(t, "files")
	groups, err := exec.Command(program).Output()
	require.NoError(t, err)
	require.NotEmpty(t, groups)
	for group := range strings.FieldsSeq(string(groups)) {
		t.Run(group, func(t *testing.T) {
			native := exec.Command(program, group)
			native.Dir = t.TempDir()
			want, err := native.CombinedOutput()
			require.NoError(t, err, "%s", want)
			if strings.Contains(string(want), "Function not implemented") {
				t.Skip("the real kernel lacks these calls")
			}
			n := newNode(t)
			assert.Equal(t, string(want), n.run(program, group))
			assert.Empty(t, n.Unsupported())
		})
	}
}

func TestDirectIOAlignmentAndSearchPermission(t *testing.T) {
	assert.Equal(t, "-1 -1 -1 512 Permission denied\n", newNode(t).run(compile(t, "files"), "direct"))
}

func TestMappedPagesAreWrittenBack(t *testing.T) {
	n := newNode(t)
	n.run(compile(t, "files"), "mapped")
	n.losePower()
	assert.Equal(t, "new", n.run("/bin/cat", "f"))
}

func TestSyncTakesTimeWithoutADisk(t *testing.T) {
	n := newNode(t)
	n.config.Disk = nil
	n.reboot()
	n.run("/bin/dd", "if=/dev/zero", "of=/tmp/f", "count=100", "oflag=dsync")
	assert.Greater(t, n.Now(), 100*time.Millisecond)
}

func TestLeftoverInTmpIsWritable(t *testing.T) {
	dir, err := os.MkdirTemp("/tmp", "leftover")
	require.NoError(t, err)
	t.Cleanup(func() { assert.NoError(t, os.RemoveAll(dir)) })
	file := filepath.Join(dir, "wal")
	require.NoError(t, os.WriteFile(file, []byte("old\n"), 0o644))
	script := `echo new >> $0/wal && cat $0/wal && rm -r $0 && mkdir $0 && ls $0`
	assert.Equal(t, "old\nnew\n", newNode(t).run("/bin/sh", "-c", script, dir))
	text, err := os.ReadFile(file)
	require.NoError(t, err)
	assert.Equal(t, "old\n", string(text))
}

func TestDirectoryOfAGeneratedFileIsOnTheDisk(t *testing.T) {
	files := map[string][]byte{"/node/src/util/config": []byte("c\n")}
	n := newWorld(t, 1, kernel.Options{}).add(kernel.Config{Files: files})
	n.run("/bin/sh", "-c", "test -O src/util && echo s > src/util/state && sync src/util/state src/util")
	n.losePower()
	assert.Equal(t, "s\nc\n", n.run("/bin/cat", "src/util/state", "src/util/config"))
	assert.Empty(t, n.ReadOnlyPaths())
}

func TestDataDirsAreStoredAndExported(t *testing.T) {
	n := newWorld(t, 1, kernel.Options{}).add(kernel.Config{
		Mounts: map[string]string{"/app": t.TempDir()}, DataDirs: []string{"/app/data", "/var/lib/raft/data"},
		Files: map[string][]byte{"/node/config": []byte("c\n")},
	})
	n.run("/bin/sh", "-c", "echo a > /app/data/f; echo b > /var/lib/raft/data/f; sync; ! touch /app/other")
	assert.Equal(t, []string{"/app/other"}, n.ReadOnlyPaths())
	n.losePower()
	assert.Equal(t, "a\nb\nc\n", n.run("/bin/cat", "/app/data/f", "/var/lib/raft/data/f", "config"))
	dir := t.TempDir()
	require.NoError(t, n.Export(dir))
	assert.FileExists(t, filepath.Join(dir, "app/data/f"))
}
