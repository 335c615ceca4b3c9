package main

import (
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// CI also compiles the code again, and compares it.
func TestCodeIsUpToDate(t *testing.T) {
	stamp, err := sourceStamp("..")
	require.NoError(t, err)
	for _, a := range architectures {
		generated, err := os.ReadFile("../" + a.output())
		require.NoError(t, err)
		require.True(t, strings.Contains(string(generated), stamp), "run go generate in internal/linux/tracer/inproc")
	}
}
