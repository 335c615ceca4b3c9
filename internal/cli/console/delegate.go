package console

import (
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"time"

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
	// Columns is the width of the terminal.
	Columns int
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
	return Caller{s.Typed, s.Recorded, s.color, s.colorErr, s.Live, ok && term.IsTerminal(int(in.Fd())), s.columns()}
}

// OnBehalfOf returns streams for a user on another machine.
func (s Streams) OnBehalfOf(c Caller, machine Remote) Streams {
	s.Typed, s.Recorded, s.color, s.colorErr, s.Live = c.Typed, c.Recorded, c.Color, c.ColorErr, c.Live
	s.Remote, s.remoteKeys, s.remoteColumns = machine, c.Keys, c.Columns
	return s
}

// TempReport returns the path of a report in the user's temporary directory.
func (s Streams) TempReport(name string) (string, error) {
	if s.Remote != nil {
		return s.Remote.TempReport(name)
	}
	return filepath.Join(os.TempDir(), name), nil
}

// Browse opens a file in the user's browser.
func (s Streams) Browse(path string) error {
	if s.Remote != nil {
		return s.Remote.Browse(path)
	}
	return Browse(path)
}

// RawMode returns the function that switches the user's terminal between single keys and lines, or nil without one.
func (s Streams) RawMode() func(raw bool) error {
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

// Browse shows a file in the browser that the system opens such files with.
func Browse(path string) error {
	path, err := filepath.Abs(path)
	if err != nil {
		return err
	}
	command := []string{"xdg-open", path}
	switch runtime.GOOS {
	case "darwin":
		command = []string{"open", path}
	case "windows":
		command = []string{"rundll32", "url.dll,FileProtocolHandler", path}
	}
	opener := exec.Command(command[0], command[1:]...)
	if err := opener.Start(); err != nil {
		return err
	}
	// It ends soon, or goes on as the browser.
	ended := make(chan error, 1)
	go func() { ended <- opener.Wait() }()
	select {
	case err := <-ended:
		return err
	case <-time.After(openerFails):
		return nil
	}
}

// openerFails is how long what opens a browser may take to say that there is none.
const openerFails = 3 * time.Second
