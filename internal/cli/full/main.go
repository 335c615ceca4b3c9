// Package full is the complete raftsim command line. It adds live, exec, mutants, bench and the flags that run
// external programs to the commands of [raftsim/scenarios/cli], and therefore depends on gRPC, Prometheus and a
// WebAssembly runtime.
//
// To test your own Raft, import [raftsim/scenarios/cli] instead: it offers a subject the same commands and compiles
// less than half as many packages.
package full

import (
	"github.com/spf13/cobra"

	"raftsim/internal/cli/commands"
	"raftsim/internal/cli/console"
	"raftsim/scenarios/subject"
)

// Main runs the process's command line and exits with its exit code. The optional subject is the Raft under test.
// Without one, Main tests the built-in Raft and offers the additional commands.
func Main(under ...*subject.Subject) { commands.Main(extension(), under...) }

func extension() console.Extension {
	return console.Extension{
		Commands: func(s console.Streams) []*cobra.Command {
			return []*cobra.Command{
				liveCommand(s), execCommand(s), goCommand(s), serverCommand(s), mutantsCommand(s), benchCommand(s),
				wireCommand(s),
			}
		},
		TakeSubject:     takeNode,
		AddSubjectFlags: addNode,
		BuildMutant:     buildMutant,
		RaftSource:      raftSource,
		CompleteMutants: completeMutants,
		Serve:           serveHost,
		Topics:          Topics,
	}
}
