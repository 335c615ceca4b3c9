package commands

import (
	"os"
	"path/filepath"

	"github.com/spf13/cobra"
	"golang.org/x/term"
)

// This file lets another process run a command line on the user's behalf, as raftsim in a container does.

// Invocation is a parsed command line.
type Invocation struct {
	Command *cobra.Command
	// Positional holds the arguments that are not flags.
	Positional []string
	// Inputs are the paths that the command may read, of which some may not exist. Outputs are those that it writes.
	Inputs, Outputs []string
}

// Caller describes how the user started the program.
type Caller struct {
	// Typed and Recorded start the program in printed commands, on this machine and on others.
	Typed, Recorded string
	// Color and ColorErr allow color on stdout and stderr, and Live a progress line.
	Color, ColorErr, Live bool
	// Keys is set if stdin is a terminal.
	Keys bool
}

// Remote is the user's machine, as a process on another one reaches it.
type Remote interface {
	// Output returns the path at which to write an output that the command line names.
	Output(path string) (string, error)
	// TempReport returns the path at which to write an HTML file into the temporary directory.
	TempReport(name string) (string, error)
	// Browse opens a file at one of those paths in a browser.
	Browse(path string) error
	// Raw switches the terminal between single keys and lines.
	Raw(raw bool) error
}

// Caller describes this process's user.
func (s Streams) Caller() Caller {
	in, ok := s.In.(*os.File)
	return Caller{s.typed, s.recorded, s.color, s.colorErr, s.live, ok && term.IsTerminal(int(in.Fd()))}
}

// OnBehalfOf returns streams for a user on another machine.
func (s Streams) OnBehalfOf(c Caller, machine Remote) Streams {
	s.typed, s.recorded, s.color, s.colorErr, s.live = c.Typed, c.Recorded, c.Color, c.ColorErr, c.Live
	s.Remote, s.remoteKeys = machine, c.Keys
	return s
}

// prepare runs before every command. An error that it returns replaces the command's.
func prepare(s Streams, cmd *cobra.Command, args []string) error {
	if err := checkOutputs(s, cmd, args); err != nil {
		return err
	}
	outputs := pathFlags(cmd, writesFile)
	if s.Remote != nil {
		for _, f := range outputs {
			path, err := s.Remote.Output(f.path)
			if err != nil {
				return err
			}
			cmd.Flag(f.name).Value.(*Optional[string]).Value = path
		}
		return nil
	}
	if s.Delegate == nil {
		return nil
	}
	inv := Invocation{Command: cmd, Positional: args, Inputs: inputsOf(cmd, args)}
	for _, f := range outputs {
		inv.Outputs = append(inv.Outputs, f.path)
	}
	return s.Delegate(s, inv)
}

// tempReport returns the path of a report in the user's temporary directory.
func (s Streams) tempReport(name string) (string, error) {
	if s.Remote != nil {
		return s.Remote.TempReport(name)
	}
	return filepath.Join(os.TempDir(), name), nil
}

// browse opens a file in the user's browser.
func (s Streams) browse(path string) error {
	if s.Remote != nil {
		return s.Remote.Browse(path)
	}
	return Browse(path)
}

// rawMode returns the function that switches the user's terminal between single keys and lines, or nil without one.
func (s Streams) rawMode() func(raw bool) error {
	if s.remoteKeys {
		return s.Remote.Raw
	}
	if !s.Caller().Keys {
		return nil
	}
	fd := int(s.In.(*os.File).Fd())
	var cooked *term.State
	return func(raw bool) (err error) {
		if !raw {
			return term.Restore(fd, cooked)
		}
		cooked, err = term.MakeRaw(fd)
		return err
	}
}
