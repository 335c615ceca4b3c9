//go:build linux && (amd64 || arm64)

package kernel_test

import (
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/linux/kernel"
)

func TestFatalFaultKeepsAcknowledgedWrites(t *testing.T) {
	w := newWorld(t, 1, kernel.Options{})
	n := w.add(kernel.Config{})
	var exit *kernel.Exit
	n.start(kernel.Command{Args: []string{compile(t, "lastwords")}, Exited: func(e kernel.Exit) { exit = &e }})
	require.True(t, w.runUntil(time.Minute, func() bool { return exit != nil }), n.Err())
	require.Equal(t, int(syscall.SIGILL), exit.Signal)
	require.Equal(t, 300, n.output.Len())
}
