package server

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestLogReserveIsAtMost64MiB(t *testing.T) {
	dir := t.TempDir()
	_, size, ok := roomOf(dir)
	require.True(t, ok)
	reserve := min(float64(size/16)/(1<<20), 64)
	require.ErrorContains(t, leaveRoom(dir, size), fmt.Sprintf(" %.1f MiB reserved", reserve))
}
