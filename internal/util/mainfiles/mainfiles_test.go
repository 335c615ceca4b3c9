package mainfiles

import (
	"os"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestOtherProgramsAreLeftOut(t *testing.T) {
	const program = "package main\nfunc main() {}"
	t.Chdir(t.TempDir())
	for name, text := range map[string]string{
		"main.go": program, "other.go": program, "tool.go": "//go:build ignore\n\n" + program,
		"core.go": "package main", "core_test.go": "package main",
	} {
		require.NoError(t, os.WriteFile(name, []byte(text), 0o600))
	}
	require.Equal(t, []string{"main.go", "core.go"}, Of("main.go"))
	require.Equal(t, []string{"tool.go"}, Of("tool.go"))
}
