package console

import (
	"context"

	"github.com/spf13/cobra"

	"raftsim/internal/cli/reference"
	"raftsim/internal/model/capability"
)

// Extension adds the features that have heavy dependencies. Any field may be nil.
type Extension struct {
	// Commands returns the additional commands of a program without a subject of its own.
	Commands func(Streams) []*cobra.Command
	// TakeSubject removes the flags that select a subject, such as --node, from a command line before it is parsed.
	// It returns the streams with Subject, SubjectFlags and SubjectFiles set.
	TakeSubject func(ctx context.Context, s Streams, args []string) (Streams, []string, error)
	// AddSubjectFlags declares those flags on a command, for help and completion.
	AddSubjectFlags func(*cobra.Command)
	// BuildMutant builds raftsim with the mutant that a name or path selects, and returns the executable's path.
	BuildMutant func(ctx context.Context, s Streams, mutant string) (string, error)
	// RaftSource returns the root of raftsim's source, and the files that a mutant changes there. mutant may be "".
	RaftSource func(mutant string) (dir string, edits map[string][]byte, err error)
	// CompleteMutants completes the value of --mutant.
	CompleteMutants cobra.CompletionFunc
	// Serve may run another process's command line instead of this one's. It then returns the exit code and true.
	Serve func(context.Context, Streams) (code int, served bool)
	// Topics returns further parts of the reference, for the docs command.
	Topics func() []reference.Topic
}

// SubjectCommands are the commands that accept the flags that select a subject.
var SubjectCommands = []string{"run", "replay", "shrink", "retest", "fuzz", "sweep"}

// AddSubjectFlags declares the flags that select a subject, unless the program was built with one.
func AddSubjectFlags(cmd *cobra.Command, s Streams) {
	if s.Extension.AddSubjectFlags != nil && !s.HasOwnSubject() {
		s.Extension.AddSubjectFlags(cmd)
	}
}

// MayBeNative reports whether the subject is a native program, or flags can select one.
func (s Streams) MayBeNative() bool {
	return s.Extension.AddSubjectFlags != nil || s.Subject.Capabilities().Has(capability.DataDirectory)
}
