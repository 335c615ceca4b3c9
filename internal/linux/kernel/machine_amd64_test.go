//go:build linux

package kernel_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"raftsim/internal/linux/kernel"
)

const virtualInstructions = "1000 ms, rdrand 0, a20f310f\n"

const accessCall = "work is stuck in a loop: it repeated access"

const glibcLoader, muslLoader = "/lib64/ld-linux-x86-64.so.2", "/lib/ld-musl-x86_64.so.1"

func TestUnrecognizedCallsAreReportedOnce(t *testing.T) {
	run := func(guest string) (warnings []string) {
		config := kernel.Config{Unrecognized: func(warning string) { warnings = append(warnings, warning) }}
		newWorld(t, 1, kernel.Options{}).add(config).run(compile(t, "unrecognized_amd64"), guest)
		return warnings
	}
	assert.Empty(t, run("libc"))
	warnings := run("own")
	require.Len(t, warnings, 1)
	assert.Contains(t, warnings[0], "the system calls in unrecognized_amd64 are not recognized for patching")
}
