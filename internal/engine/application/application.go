// Package application runs a user's state machine on the nodes of one run, and checks it.
//
// A reference machine applies each command when the first node does, and is never restored. Every replica must agree
// with the reference, and the reference with the model. So a failure tells a wrong Apply from a wrong Restore.
package application

import (
	"fmt"
	"runtime/debug"
	"strings"
	"time"

	"raftsim/internal/engine/observe"
	"raftsim/internal/failure"
	"raftsim/internal/model/statemachine"
	"raftsim/raft"
	"raftsim/sim"
)

// Run is the state machine's part of a run.
type Run struct {
	spec  *statemachine.Spec
	world *sim.World
	watch *observe.Watch

	// reference is created with the first replica. log lists the commands that it has applied.
	reference *statemachine.Machine
	log       []entry
	// replicas holds the machine of each node's latest boot.
	replicas [sim.MaxNodes + 1]*replica
	// unstable is set once Snapshot has returned different bytes for one state.
	unstable bool

	// calls lists the clients' commands. requests finds them, and latest finds the last of each client.
	calls    []call
	requests map[request]int
	latest   map[sim.ClientID]int
}

// entry is a command in the log, with the reference's result.
type entry struct {
	index           raft.Index
	command, result string
	client          sim.ClientID
	// node was the first to apply it, in an event and at a time.
	node  raft.NodeID
	event uint64
	at    time.Duration
}

// New returns the state machine's part of a run. It calls no code of the user yet.
func New(spec *statemachine.Spec, world *sim.World, watch *observe.Watch) *Run {
	return &Run{spec: spec, world: world, watch: watch, requests: map[request]int{}, latest: map[sim.ClientID]int{}}
}

// Unstable reports whether states were not compared, because the machine's snapshots change from call to call.
func (r *Run) Unstable() bool { return r.unstable }

// Check compares the replicas that are up to date with the reference, and checks the results against the model. The
// budget is that of [checker.LinearizableModel].
func (r *Run) Check(budget int) {
	for _, p := range r.replicas {
		if p != nil && r.watch.Finding() == nil {
			r.guard(p.node, p.compareState)
		}
	}
	if r.watch.Finding() == nil && r.checkLog(budget) {
		r.checkClients(budget)
	}
}

// guard calls the user's code outside a node's event, where the simulator would blame itself for a panic.
func (r *Run) guard(node raft.NodeID, f func()) {
	defer func() {
		if v := recover(); v != nil {
			found := r.finding(failure.Panic, failure.Fields{Node: node, Reason: fmt.Sprint(v)})
			found.Stack = string(debug.Stack())
			r.watch.Found(found)
		}
	}()
	f()
}

func (r *Run) finding(k *failure.Kind, f failure.Fields) observe.Finding {
	return observe.Finding{
		Property: k.Check, Code: k.Code, Fields: f, Detail: k.Message(f), Nodes: f.Involved(nil),
		Event: uint64(r.world.Event()), At: r.world.Now(),
	}
}

// describe formats a command and a result in the words of the model.
func (r *Run) describe(command, result string) string {
	input, output, err := r.spec.Decode(command, result)
	if err != nil {
		return abridge(fmt.Sprintf("%q -> %q", command, result))
	}
	return abridge(r.spec.Model.DescribeOperation(input, output))
}

// recent lists the last of some positions in the log, one per line.
func (r *Run) recent(positions []int) string {
	const shown = 10
	var lines []string
	for _, i := range positions[max(0, len(positions)-shown):] {
		e := &r.log[i]
		from := ""
		if e.client != 0 { // it is known only once the client has its answer
			from = fmt.Sprintf(", client %d", e.client)
		}
		lines = append(lines, fmt.Sprintf("entry %d%s: %s", e.index, from, r.describe(e.command, e.result)))
	}
	return strings.Join(lines, "\n")
}

// abridge makes the user's text fit into a one-line message.
func abridge(text string) string {
	const most = 300
	if len(text) > most {
		text = strings.ToValidUTF8(text[:most], "") + "…"
	}
	return strings.ReplaceAll(text, "\n", " ")
}
