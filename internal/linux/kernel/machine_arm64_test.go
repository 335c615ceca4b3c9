//go:build linux

package kernel_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"

	"raftsim/internal/linux/kernel"
)

const virtualInstructions = "1000 ms, random 0, identity 0 f0000 0, d53be040\n"

const accessCall = "work is stuck in a loop: it repeated faccessat"

const glibcLoader, muslLoader = "/lib/ld-linux-aarch64.so.1", "/lib/ld-musl-aarch64.so.1"

func TestInterruptsAndKeysDoNotReachTheGuest(t *testing.T) {
	const atHWCAP, genericKey = 16, 1 << 31
	args := []string{compile(t, "chance_arm64")}
	auxv, err := unix.Auxv()
	require.NoError(t, err)
	if slices.ContainsFunc(auxv, func(pair [2]uintptr) bool { return pair[0] == atHWCAP && pair[1]&genericKey != 0 }) {
		args = append(args, "pacga")
	}
	run := func(seed uint64) string {
		var trace strings.Builder
		output := newWorld(t, seed, kernel.Options{Trace: &trace}).add(kernel.Config{}).run(args...)
		assert.NotContains(t, trace.String(), "spins")
		return output
	}
	first := run(1)
	assert.Contains(t, first, "0 failures: 100000 200000 300000 400000 160\n20000000\n103\n1234\n")
	assert.Equal(t, first, run(1))
	assert.NotEqual(t, first, run(2), "random numbers come from the seed")
}
