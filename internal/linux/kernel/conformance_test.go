//go:build linux && (amd64 || arm64)

package kernel_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/linux/kernel"
)

// programs caches the compiled C guests, by name.
var programs = map[string][]byte{}

func compile(t *testing.T, name string) string {
	program := filepath.Join(t.TempDir(), name)
	if code := programs[name]; code != nil {
		require.NoError(t, os.WriteFile(program, code, 0o755))
		return program
	}
	build(t, "gcc", "-w", "-pthread", "-o", program, "testdata/"+name+".c")
	code, err := os.ReadFile(program)
	require.NoError(t, err)
	programs[name] = code
	return program
}

// guest returns a command line of testdata/faults.c.
func guest(t *testing.T, args ...string) []string {
	return append([]string{compile(t, "faults")}, args...)
}

func TestCallsMatchTheRealKernel(t *testing.T) {
	program := compile(t, "calls")
	groups, err := exec.Command(program).Output()
	require.NoError(t, err)
	require.NotEmpty(t, groups)
	for group := range strings.FieldsSeq(string(groups)) {
		t.Run(group, func(t *testing.T) {
			t.Parallel()
			native := exec.Command(program, group)
			native.Dir = t.TempDir()
			want, err := native.CombinedOutput()
			require.NoError(t, err, "%s", want)
			require.NotEmpty(t, want)
			for seed := range uint64(3) {
				n := newWorld(t, seed, kernel.Options{}).add(kernel.Config{})
				n.SetStalls(kernel.Stalls{OneIn: 4 * seed, Max: time.Millisecond})
				require.Equal(t, string(want), n.run(program, group), "seed %d", seed)
				require.Empty(t, n.Unsupported())
			}
		})
	}
}
