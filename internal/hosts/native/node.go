package native

import (
	"fmt"
	"path/filepath"
	"time"

	"raftsim/internal/hosts/maelstrom"
	"raftsim/internal/linux/abi"
	"raftsim/internal/linux/kernel"
	"raftsim/raft/nodeenv"
	"raftsim/raft/raftdef"
	"raftsim/scenarios/subject"
)

// NodeSubject returns the subject whose nodes run a native program that speaks Maelstrom's protocol.
func NodeSubject(name, path string, profile maelstrom.Profile, args ...string) (*subject.Subject, error) {
	programs, err := NewPrograms(filepath.Dir(path))
	if err != nil {
		return nil, err
	}
	args, err = programs.Resolve(append([]string{"./" + filepath.Base(path)}, args...))
	if err != nil {
		return nil, err
	}
	under := maelstrom.Subject(name, programs.Version(), profile, func(c maelstrom.Config) (maelstrom.Process, error) {
		return startNode(c, programs, args)
	})
	declared := under.Capabilities()
	declared.Architecture = abi.Native().Name
	declared.RealFiles, under.Declared = &programs.Files, &declared
	return under, nil
}

// node connects the standard streams of a program to the protocol.
type node struct {
	*Host
	*maelstrom.Node
	process *kernel.Process
	// spoke is set once the program has written to standard output.
	spoke bool
}

func startNode(c maelstrom.Config, programs *Programs, args []string) (maelstrom.Process, error) {
	host, err := Boot(c.ID, c.Env, programs)
	if err != nil {
		return nil, err
	}
	n := &node{Host: host}
	c.Wake = n.feed
	n.Node = maelstrom.NewNode(c)
	// Some programs seed their random numbers from the clock, so nodes must not start at the same instant.
	host.Kernel.After(time.Duration(c.Env.Draw("program start", uint64(5*time.Millisecond))), func() { n.start(args) })
	return n, nil
}

func (n *node) start(args []string) {
	stderr := &Lines{Each: n.Log}
	process, err := n.Kernel.Start(kernel.Command{
		Path: args[0], Args: args, Stdin: true, Stdout: n.stdout, Stderr: stderr.Add, Observed: true,
		Exited: func(exit kernel.Exit) {
			stderr.Flush()
			n.exited(&ExitError{Program: "the program", Exit: exit, Output: &n.output})
		},
	})
	if err != nil {
		n.Abort(fmt.Errorf("cannot start %s: %w", args[0], err))
		return
	}
	n.process = process
	n.feed()
}

func (n *node) feed() {
	if input := make([]byte, n.Unread()); len(input) > 0 && n.process != nil {
		n.process.WriteStdin(input[:n.ReadStdin(input)])
	}
}

func (n *node) stdout(p []byte) {
	n.spoke = true
	if err := n.Stdout(p); err != nil {
		n.Env.Halt(err)
	}
	n.feed()
}

func (n *node) exited(err *ExitError) {
	if !n.spoke && n.Pristine() {
		n.Abort(n.WithInitAdvice(err))
		return
	}
	n.Crashed(err)
}

// Receive implements [nodeenv.Process]. The host takes packets, and the protocol takes messages.
func (n *node) Receive(from raftdef.NodeID, m nodeenv.Message) {
	n.Host.Receive(from, m)
	n.Node.Receive(from, m)
}

// Timer implements [nodeenv.Process].
func (n *node) Timer(t nodeenv.TimerID) {
	switch t {
	case wakeTimer:
		n.Host.Timer(t)
	case maelstrom.TimerInit:
		if err := n.InitTimer(); err != nil {
			n.Abort(err)
		}
	}
}
