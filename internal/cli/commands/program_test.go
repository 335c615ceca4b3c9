package commands

import (
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/stretchr/testify/require"

	"raftsim/internal/cli/console"
)

// Every command that there is can be renamed.
func TestAllCommandsAreKnownAsSuch(t *testing.T) {
	for _, cmd := range newRoot(console.Streams{}).Commands() {
		if !cmd.Hidden {
			require.Equal(t, "x "+cmd.Name()+" y", console.Program{Typed: "x"}.InProse("raftsim "+cmd.Name()+" y"))
		}
	}
}

// Help shows what the user has to type.
func TestHelpNamesTheProgram(t *testing.T) {
	root := newRoot(console.Streams{Program: console.Program{Name: "mysim", Typed: "go run ./cmd/mysim",
		Recorded: "mysim"}})
	var visit func(*cobra.Command)
	visit = func(cmd *cobra.Command) {
		require.True(t, strings.HasPrefix(cmd.UseLine(), "go run ./cmd/mysim"), cmd.UseLine())
		for line := range strings.Lines(cmd.Example) {
			require.NotRegexp(t, `^ *raftsim `, line)
		}
		for _, sub := range cmd.Commands() {
			visit(sub)
		}
	}
	visit(root)
}

// A program that was started by a path, and is not found by its name, is named by the path.
func TestTypedPath(t *testing.T) {
	t.Chdir(t.TempDir())
	exe, err := os.Executable()
	require.NoError(t, err)
	require.NoError(t, os.Symlink(exe, "raftsim"))
	run := func() string {
		cmd := exec.CommandContext(t.Context(), "./raftsim", "run", "--frobnicate")
		cmd.Env = append(os.Environ(), asCommand+"=1")
		out, _ := cmd.CombinedOutput()
		return string(out)
	}
	require.Equal(t, "raftsim: unknown flag --frobnicate; see ./raftsim run --help\n", run())
	dir, err := os.Getwd()
	require.NoError(t, err)
	t.Setenv("PATH", dir)
	require.Equal(t, "raftsim: unknown flag --frobnicate; see raftsim run --help\n", run())
}
