package server

import (
	"cmp"
	"errors"
	"time"

	"raftsim/internal/failure"
	"raftsim/internal/fault"
	"raftsim/internal/model/operator"
	"raftsim/raft/raftdef"
)

// Monitor checks the output of all nodes in one run, line by line. A [*failure.Error] is a violation, a [Warning]
// is added to the result, [Checked] and [Applied] are recorded, and any other error aborts the run. faults is the
// run's record.
type Monitor func(node raftdef.NodeID, line string, faults *fault.Record) error

// Warning is a finding of a [Monitor] that does not fail the run. It concerns the code that all nodes share.
type Warning string

func (w Warning) Error() string { return string(w) }

// Checked is the failure code of a check that a [Monitor] has applied without a finding.
type Checked string

func (c Checked) Error() string { return "checked for " + string(c) }

var _ operator.Monitored = (*node)(nil)

// Checked implements [operator.Monitored].
func (n *node) Checked(code string) int { return n.cluster.checked[Checked(code)] }

// Applied is a [Monitor]'s notice that a node has applied the entry or the snapshot with this index.
type Applied raftdef.Index

func (Applied) Error() string { return "applied" }

var _ operator.Applier = (*node)(nil)

// LastApply implements [operator.Applier].
func (n *node) LastApply() (at time.Duration, known bool) {
	return n.cluster.applied[n.id], len(n.cluster.applied) > 0
}

// AppliedIndex implements [operator.Applier].
func (n *node) AppliedIndex() raftdef.Index { return n.appliedIndex }

// generated is the state of a server file that another host has written for a program of its own.
type generated struct {
	newMonitor      func() Monitor
	defersSnapshots bool
	// early is the first failure that a monitor has seen in the start-up check.
	early *failure.Error
}

// Monitored reports whether the server has a [Monitor], and returns the first failure that it has seen in a trial.
func (s *Description) Monitored() (monitored bool, early *failure.Error) {
	if s.generated == nil {
		return false, nil
	}
	return true, s.generated.early
}

// monitorLine passes a line to the run's monitor. The start-up check continues after a failure unless the node is
// blocked, and leaves it to a scenario, which can be replayed.
func (n *node) monitorLine(line string) {
	g := n.server.desc.generated
	if g == nil {
		return
	}
	type key struct{}
	monitor := n.env.Shared(key{}, func() any { return g.newMonitor() }).(Monitor)
	err := monitor(n.id, line, n.env.World().Faults())
	found, isFailure := errors.AsType[*failure.Error](err)
	code, isCheck := errors.AsType[Checked](err)
	index, applied := errors.AsType[Applied](err)
	if applied || isFailure && len(n.cluster.applied) > 0 { // the failure may be a wrong message on the apply channel
		n.cluster.applied[n.id] = n.env.World().Now()
	}
	switch {
	case err == nil:
	case applied:
		n.appliedIndex = raftdef.Index(index)
	case isCheck:
		n.cluster.checked[code]++
	case errors.As(err, new(Warning)):
		n.machine.WarnOfProgram(err.Error())
	case !isFailure:
		n.machine.Abort(err)
	case n.server.checked && failure.AtService(found.Kind) && found.Goroutines == "":
		n.env.World().Report(found.Kind, found.Fields)
	case n.server.checked || found.Kind == failure.CallBlocked:
		n.env.Halt(found)
	default:
		g.early = cmp.Or(g.early, found)
	}
}
