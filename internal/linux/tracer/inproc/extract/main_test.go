//go:build linux && amd64

package main

import (
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestCodeIsUpToDate(t *testing.T) {
	stamp, err := sourceStamp("..")
	require.NoError(t, err)
	generated, err := os.ReadFile("../" + output)
	require.NoError(t, err)
	require.True(t, strings.Contains(string(generated), stamp), "run go generate in internal/linux/tracer/inproc")
}
