package main

import (
	"context"
	"errors"

	"github.com/spf13/cobra"

	"raftsim/internal/util/clihelp"
)

// execute runs one command line and returns the exit code.
func execute(ctx context.Context, args []string, s streams) int {
	out := &clihelp.Output{To: s.out}
	s.out = out
	root := newRoot(s)
	root.SetArgs(args)
	err := root.ExecuteContext(ctx)
	var quiet exit
	if err != nil && !errors.As(err, &quiet) {
		s.sayf("raftd: %v\n", err)
	}
	if out.Err != nil {
		s.sayf("raftd: cannot write results: %v\n", out.Err)
		return exitFailed
	}
	return codeOf(err)
}

func newRoot(s streams) *cobra.Command {
	root := &cobra.Command{
		Use:   "raftd COMMAND",
		Short: "A node of a replicated key-value store, and its client",
		Long: `raftd serve runs one node of a key-value store that is replicated with Raft. Most other commands are
clients: they connect to any node and find the leader from there.

Flags can also be set by environment variables (RAFTD_DATA for --data) or in the YAML file named by
--config or RAFTD_CONFIG ("data: /var/lib/raftd"). Flags override the environment, which overrides
the file.

Exit codes: 0 success, 1 failure, 2 invalid usage or setting, 3 negative result (a cas mismatch, an
unhealthy node), 4 unknown outcome.`,
		Example: `  raftd serve --id n1 --data n1 --listen 127.0.0.1:7101 --peers n1=127.0.0.1:7101
  raftd put color blue --endpoints 127.0.0.1:7101
  raftd get color --endpoints 127.0.0.1:7101
  raftd status --endpoints 127.0.0.1:7101`,
		Version:       clihelp.Version(),
		SilenceErrors: true,
		SilenceUsage:  true,
	}
	root.AddCommand(serveCommand(s), getCommand(s), putCommand(s), appendCommand(s), casCommand(s), deleteCommand(s),
		statusCommand(s), memberCommand(s), transferCommand(s), snapshotCommand(s), healthCommand(s), recoverCommand(s), certsCommand(s))
	root.SetOut(s.out)
	root.SetErr(s.err)
	clihelp.Install(root, exit(exitUsage))
	return root
}
