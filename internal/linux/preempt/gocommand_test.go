//go:build unix

package preempt

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestEveryPatchedPackageIsListed(t *testing.T) {
	all, err := exec.CommandContext(t.Context(), "go", "list", "std").Output()
	require.NoError(t, err)
	require.ElementsMatch(t, patchedPackages, slices.DeleteFunc(strings.Fields(string(all)), func(path string) bool {
		return !slices.ContainsFunc(targets, func(target string) bool { return patchFor(path, filepath.Dir(target)) != nil })
	}))
}

func TestOnlyUnchangedInputsBypassTheWrapper(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "a $b")
	require.NoError(t, os.Mkdir(dir, 0o700))
	for _, name := range []string{"self", "asm", "compile", "link"} {
		script := "#!/bin/sh\nprintf %s, " + name + ` "$@"`
		require.NoError(t, os.WriteFile(filepath.Join(dir, name), []byte(script), 0o700))
	}
	quoted := strings.Split(ToolexecFlag("'"+dir+"/self'", time.Second), "'")
	require.Len(t, quoted, 5)
	for line, wrapped := range map[string]bool{
		"asm,-p,runtime,-std,a.s":            false,
		"compile,-p,fmt,-std,a b.go":         false,
		"compile,-p,runtime/debug,-std,a.go": false,
		"compile,-p,runtime,-std,a.go":       true,
		"compile,-std,-p,sync/atomic,a.go":   true,
		"compile,-p,raft,my -std files/a.go": true,
		"compile,-V=full":                    true,
		"link,-o,a":                          true,
	} {
		args := append([]string{"-c", quoted[1], quoted[3]}, strings.Split(dir+"/"+line, ",")...)
		out, err := exec.CommandContext(t.Context(), shell, args...).Output()
		require.NoError(t, err, line)
		if wrapped {
			line = "self,go,toolexec,1s," + dir + "/" + line
		}
		require.Equal(t, line+",", string(out))
	}
}
