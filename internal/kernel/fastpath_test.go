//go:build linux && amd64

package kernel_test

import (
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"raftsim/internal/kernel"
)

func TestCallsAnsweredInProcessMatchTheRealKernel(t *testing.T) {
	program := compile(t, "hot")
	large, err := os.Executable()
	require.NoError(t, err)
	want, err := exec.Command(program, t.TempDir(), large).CombinedOutput()
	require.NoError(t, err, string(want))
	for seed := range uint64(3) {
		var trace strings.Builder
		n := newWorld(t, seed, kernel.Options{Trace: &trace}).add(kernel.Config{})
		assert.Equal(t, string(want), n.run(program, kernel.DataDir, large))
		// The trace has only the calls that the model has completed.
		made := map[string]int{"gettid": 1600, "rt_sigprocmask": 3200, "pwrite64": 200, "newfstatat": 200, "read": 300}
		for call, count := range made {
			assert.Less(t, strings.Count(trace.String(), " "+call+" = "), count/3, call)
		}
	}
}

func TestThreadsScheduledInProcessAreDeterministic(t *testing.T) {
	program := compile(t, "hot")
	large, err := os.Executable()
	require.NoError(t, err)
	checkDeterminism(t, func(w *world) { w.add(kernel.Config{}).run(program, kernel.DataDir, large) })
}
