//go:build mutated

package full

import (
	"context"
	"errors"

	"github.com/spf13/cobra"

	"raftsim/internal/cli/commands"
	"raftsim/internal/hosts/maelstrom"
	"raftsim/scenarios/subject"
)

// Mutant builds leave native programs out, because they are linked often and test only the built-in Raft.
var errMutantBuild = errors.New("a build with a mutant cannot run native programs")

func openServer(_ context.Context, s commands.Streams, _ string, _ startupOptions) (commands.Streams, error) {
	return s, errMutantBuild
}

func openLab(_ context.Context, s commands.Streams, _ string, _ startupOptions) (commands.Streams, error) {
	return s, errMutantBuild
}

func openCompose(_ context.Context, s commands.Streams, _ *composeFlags, _ startupOptions) (commands.Streams, error) {
	return s, errMutantBuild
}

func (n *nodeFlags) files(context.Context) []string { return []string{n.path} }

func openNativeNode(commands.Streams, string, maelstrom.Profile) (*subject.Subject, error) {
	return nil, errMutantBuild
}

func nativeRunner(context.Context, commands.Streams, string, []string, bool) (runner, error) {
	return nil, errMutantBuild
}

func serverCommand(commands.Streams) *cobra.Command {
	return &cobra.Command{Use: "server", Hidden: true}
}

func wireCommand(commands.Streams) *cobra.Command {
	return &cobra.Command{Use: "wire", Hidden: true}
}

func containerized([]string, nodeFlags) func(commands.Streams, commands.Invocation) error {
	return nil
}

func serveHost(context.Context, commands.Streams) (code int, served bool) { return 0, false }

func serverBenchmarks() []benchmark { return nil }
