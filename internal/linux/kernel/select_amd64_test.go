//go:build linux

package kernel_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/linux/kernel"
)

func TestOnlyAPollingSelectIsPreempted(t *testing.T) {
	out, warned := t.TempDir(), false
	build(t, "go", "build", "-o", out+"/go", "testdata/select.go")
	config := kernel.Config{Mounts: map[string]string{"/out": out}, Busy: func(b kernel.BusyLoop) { warned = b.Select }}
	newWorld(t, 1, kernel.Options{}).add(config).run("/out/go", "work")
	require.False(t, warned)
	newWorld(t, 1, kernel.Options{}).add(config).run("/out/go")
	require.True(t, warned)
	config.Busy = nil
	checkDeterminism(t, func(w *world) { require.Equal(t, "stopped\n", w.add(config).run("/out/go")) })
}
