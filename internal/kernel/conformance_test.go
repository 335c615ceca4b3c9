//go:build linux && amd64

package kernel_test

import (
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/kernel"
)

func compile(t *testing.T, name string) string {
	program := filepath.Join(t.TempDir(), name)
	build(t, "gcc", "-w", "-pthread", "-o", program, "testdata/"+name+".c")
	return program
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
