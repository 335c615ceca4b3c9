// Package application runs a user's state machine on the nodes of one run, and checks it.
//
// A reference machine applies each command when the first node does, and is never restored. Every replica must agree
// with the reference, and the reference with the model. Package direct then tests the log without Raft, and reduces
// any failure to a few steps.
package application

import (
	"fmt"
	"strings"
	"time"

	"raftsim/internal/engine/application/direct"
	"raftsim/internal/engine/observe"
	"raftsim/internal/failure"
	"raftsim/internal/model/statemachine"
	"raftsim/raft/raftdef"
	"raftsim/sim"
)

// Run is the state machine's part of a run.
type Run struct {
	tester *direct.Tester
	spec   *statemachine.Spec
	world  *sim.World
	watch  *observe.Watch

	// reference is created with the first replica. log lists the commands that it has applied.
	reference *statemachine.Machine
	log       []entry
	// answers holds the queries by the number of commands that their state reflects.
	answers map[int][]entry
	// replicas holds the machine of each node's latest boot.
	replicas  [sim.MaxNodes + 1]*replica
	snapshots snapshots
	// diagnoses counts the differences between replicas that were examined.
	diagnoses int
	// broken is set after a panic or an error, which may have left a mutex locked. No machine is closed then.
	broken bool
	// reported is set once the failure of a start-up trial has been reported, and replaced if that has ended the run.
	reported, replaced bool

	// calls lists the clients' commands and queries. requests finds them, and queries has the indexes of the latter.
	calls    []call
	requests map[request]int
	queries  []int
	clients  map[sim.ClientID]*client
	serial   int
}

// entry is a command in the log or a query, with the reference's result.
type entry struct {
	// index is that of the latest command, for a query.
	index           raftdef.Index
	command, result string
	query           bool
	client          sim.ClientID
	// node was the first to apply it, in an event and at a time.
	node  raftdef.NodeID
	event uint64
	at    time.Duration
}

// New returns the state machine's part of a run. It calls no code of the user yet.
func New(spec *statemachine.Spec, world *sim.World, watch *observe.Watch) *Run {
	tester := direct.New(spec)
	return &Run{
		tester: tester, spec: tester.Spec, world: world, watch: watch,
		answers: map[int][]entry{}, requests: map[request]int{}, clients: map[sim.ClientID]*client{},
	}
}

// TesterOf returns the tester of a run, which takes its options and holds its evidence.
func TesterOf(r *Run) *direct.Tester { return r.tester }

// Unstable reports whether states were not compared, because the snapshots of one state differ in more than order.
func (r *Run) Unstable() bool { return r.tester.Unstable }

// Check tests the log directly, compares the replicas that are up to date with the reference, and checks the results.
// The model comes late, because it would also reject the results of a machine that is not deterministic.
// The budget is that of [checker.LinearizableModel].
func (r *Run) Check(budget int) {
	r.tester.Budget = budget
	if len(r.calls) > 0 && r.failedAtStartup() {
		return
	}
	for f := range r.tester.Failures(r.steps(), r.draw) {
		r.report(r.tester.Finding(f))
		if r.watch.Finding() != nil {
			return
		}
	}
	for _, p := range r.replicas {
		if p != nil && r.watch.Finding() == nil {
			r.guard(p.compareState)
		}
	}
	if r.watch.Finding() == nil && r.checkLog() {
		r.guard(r.checkClients)
	}
}

// failedAtStartup reports the failure of a start-up trial, if any, and returns whether it has ended the run. It is
// called in place of the first command, so that a machine that reads the real clock cannot make the run vary.
func (r *Run) failedAtStartup() bool {
	if f := r.tester.Profile.Failure; f != nil && !r.reported {
		found := r.tester.Finding(f)
		found.Event = uint64(r.world.Event())
		r.report(found)
		r.reported, r.replaced = true, r.watch.Finding() != nil
	}
	return r.replaced
}

// Close releases the machines. It ignores their panics, which the trials report.
func (r *Run) Close() {
	if r.reference == nil || r.broken {
		return
	}
	r.tester.Guard(r.reference.Close)
	for _, p := range r.replicas {
		if p != nil {
			r.tester.Guard(p.machine.Close)
		}
	}
}

// Explain adds the steps to the failure of a node, if its machine has panicked or returned an error.
func (r *Run) Explain(found *observe.Finding) {
	p := r.replicas[found.Fields.Node]
	if call := r.tester.Interrupted(); p == nil || call.Method == "" && !p.failed {
		return
	}
	r.broken = true
	if f := r.reproduce(p); f != nil && r.tester.Finding(f).Property == found.Property {
		found.Fields.Steps = statemachine.FormatSteps(r.spec, f.Steps)
	}
}

// reproduce returns a failure without Raft, from the steps of a replica or else from the log, or nil.
func (r *Run) reproduce(p *replica) *direct.Failure {
	if f := r.tester.Reproduce(p.steps); f != nil {
		return f
	}
	for f := range r.tester.Failures(r.steps(), r.draw) {
		return f
	}
	return nil
}

// sequence returns the commands and queries in the order in which they took effect.
func (r *Run) sequence() (all []entry) {
	for i, e := range r.log {
		all = append(append(all, r.answers[i]...), e)
	}
	return append(all, r.answers[len(r.log)]...)
}

func (r *Run) steps() (steps []statemachine.Step) {
	for _, e := range r.sequence() {
		op := statemachine.Apply
		if e.query {
			op = statemachine.Query
		}
		steps = append(steps, statemachine.Step{Op: op, Command: e.command})
	}
	return steps
}

func (r *Run) draw(n int) int { return int(r.world.Draw("state machine trial", uint64(n))) }

// guard calls the user's code outside a node's event, where the simulator would blame itself for a panic.
func (r *Run) guard(check func()) {
	if f := r.tester.Guard(check); f != nil {
		r.report(r.tester.Finding(f))
		r.broken = true
	}
}

// report records a failure that belongs to no event.
func (r *Run) report(found observe.Finding) {
	found.At = r.world.Now()
	r.watch.Found(found)
}

func finding(k *failure.Kind, f failure.Fields) observe.Finding {
	return observe.Finding{Property: k.Check, Code: k.Code, Fields: f, Detail: k.Message(f), Nodes: f.Involved(nil)}
}

// recent lists the last of some entries, one per line.
func (r *Run) recent(entries []entry) string {
	const shown = 10
	var lines []string
	for _, e := range entries[max(0, len(entries)-shown):] {
		from := ""
		if e.client != 0 { // it is known only once the client has its answer
			from = fmt.Sprintf(", client %d", e.client)
		}
		lines = append(lines, fmt.Sprintf("entry %d%s: %s", e.index, from, r.spec.Operation(e.command, e.result)))
	}
	return strings.Join(lines, "\n")
}
