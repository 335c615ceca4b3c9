package commands

import (
	"slices"

	"github.com/spf13/cobra"

	"raftsim/internal/cli/console"
	"raftsim/internal/util/clihelp"
)

// describeCommands installs the help and usage errors of all commands.
func describeCommands(root *cobra.Command, s console.Streams) {
	if s.Typed != "" {
		root.Annotations = map[string]string{cobra.CommandDisplayNameAnnotation: s.Typed}
	}
	groupCommands(root)
	groupFlags(root, s)
	nameProgram(root, s.Program)
	clihelp.Install(root, console.Exit(console.ExitUsage))
}

// nameProgram rewrites the help of a command and its subcommands to name the program as the user types it.
func nameProgram(cmd *cobra.Command, p console.Program) {
	cmd.Long, cmd.Example = p.InProse(cmd.Long), p.InProse(cmd.Example)
	for _, sub := range cmd.Commands() {
		nameProgram(sub, p)
	}
}

// commandGroups are the sections of the top-level help. A command that is not named here is listed last.
var commandGroups = []struct {
	title string
	names []string
}{
	{"Test a Raft", []string{"run", "list", "replay", "shrink", "retest", "fuzz", "sweep"}},
	{"Other inputs", []string{"merge", "check", "live", "exec", "go", "server", "wire"}},
	{"Reference", []string{"docs", "schema"}},
	{"Work on raftsim", []string{"mutants", "bench", "spec"}},
}

func groupCommands(root *cobra.Command) {
	for _, group := range commandGroups {
		root.AddGroup(&cobra.Group{ID: group.title, Title: group.title})
		for _, cmd := range root.Commands() {
			if slices.Contains(group.names, cmd.Name()) {
				cmd.GroupID = group.title
			}
		}
	}
}

// waysIn lists the ways to test a Raft other than the built-in one.
const waysIn = `  raftsim run --compose compose.yaml       a compose project, in any language (Linux, or Docker)
  raftsim run --server etcd                a server: etcd, nats, raftd or a server file (Linux, or Docker)
  raftsim run --lab DIR                    a solution of MIT's 6.5840 (6.824) lab (Linux, or Docker)
  raftsim run cases rules --node PROGRAM   a Maelstrom node, native or compiled to WASI
  go test -exec 'raftsim exec' ./...       existing tests, in virtual time
  go doc raftsim/scenarios/subject         a Go core without threads or I/O, through an adapter
  go doc raftsim/scenarios/suite           your state machine or Go core, in go test`
