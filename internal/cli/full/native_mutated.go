//go:build mutated

package full

import (
	"context"
	"errors"

	"github.com/spf13/cobra"

	"raftsim/internal/cli/console"
	"raftsim/internal/hosts/maelstrom"
	"raftsim/scenarios/subject"
)

// Mutant builds leave native programs out, because they are linked often and test only the built-in Raft.
var errMutantBuild = errors.New("a build with a mutant cannot run native programs")

func openServer(_ context.Context, s console.Streams, _ string, _ startupOptions) (console.Streams, error) {
	return s, errMutantBuild
}

func openLab(_ context.Context, s console.Streams, _ string, _ startupOptions) (console.Streams, error) {
	return s, errMutantBuild
}

func openCompose(_ context.Context, s console.Streams, _ *composeFlags, _ startupOptions) (console.Streams, error) {
	return s, errMutantBuild
}

func (n *nodeFlags) files(context.Context) []string { return []string{n.path} }

func openNativeNode(console.Streams, string, maelstrom.Profile) (*subject.Subject, error) {
	return nil, errMutantBuild
}

func nativeRunner(context.Context, console.Streams, string, []string, bool) (runner, error) {
	return nil, errMutantBuild
}

func serverCommand(console.Streams) *cobra.Command {
	return &cobra.Command{Use: "server", Hidden: true}
}

func wireCommand(console.Streams) *cobra.Command {
	return &cobra.Command{Use: "wire", Hidden: true}
}

func containerized([]string, nodeFlags) func(console.Streams, console.Invocation) error {
	return nil
}

func serveHost(context.Context, console.Streams) (code int, served bool) { return 0, false }

func serverBenchmarks() []benchmark { return nil }
