package server

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	"raftsim/internal/failure"
	"raftsim/internal/fault"
	"raftsim/internal/hosts/serverfile"
	"raftsim/raft"
	"raftsim/scenarios/subject"
)

// Monitor checks the output of all nodes in one run, line by line. A failure halts the node. faults is the run's
// record.
type Monitor func(node raft.NodeID, line string, faults *fault.Record) *failure.Error

// Generated is a server file that another host has written for a program of its own.
type Generated struct {
	// Name appears in errors.
	Name string
	Text []byte
	// Dir is where the file's relative paths start.
	Dir        string
	NewMonitor func() Monitor

	// early is the first failure that a monitor has seen in the start-up check.
	early *failure.Error
}

// Open is like [OpenContext].
func (g Generated) Open(ctx context.Context) (*subject.Subject, []string, error) {
	file, err := serverfile.Parse(g.Name, g.Text)
	if err != nil {
		return nil, nil, err
	}
	d, err := prepare(ctx, g.Name, file, g.Text, g.Dir, nil)
	if err != nil {
		return nil, nil, err
	}
	d.generated = &g
	under, notes, err := d.open(ctx)
	if err != nil && g.early != nil {
		err = fmt.Errorf("%w\nbefore that, %s", err, strings.TrimSpace(g.early.Error()+"\n"+g.early.Stack()))
	}
	return under, notes, err
}

// monitorLine passes a line to the run's monitor. The start-up check continues after a failure, and so leaves it
// to a scenario, which can be replayed.
func (n *node) monitorLine(line string) {
	g := n.server.desc.generated
	if g == nil {
		return
	}
	type key struct{}
	monitor := n.env.Shared(key{}, func() any { return g.NewMonitor() }).(Monitor)
	err := monitor(n.id, line, n.env.World().Faults())
	if !n.server.checked {
		g.early = cmp.Or(g.early, err)
	} else if err != nil {
		n.env.Halt(err)
	}
}
