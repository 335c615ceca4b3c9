package application

import (
	"fmt"
	"slices"

	"raftsim/internal/failure"
	"raftsim/internal/model/statemachine"
	"raftsim/raft/kv"
	"raftsim/raft/raftdef"
)

// replica is one node's machine, for one boot.
type replica struct {
	run     *Run
	node    raftdef.NodeID
	machine statemachine.Machine
	// applied counts the commands that the state reflects.
	applied int
	// steps lists the calls of the machine, so that they can be repeated without Raft.
	steps []statemachine.Step
	// failed is set once a method has returned an error.
	failed bool
	// astray is set once the replica has been reported, or has applied other commands than the reference. The latter is
	// for Raft's invariants to report. Either way, comparing it further would say nothing about the machine.
	astray bool
}

// Boot returns the machine of a node that is booting. It must be called within that node's event.
func (r *Run) Boot(node raftdef.NodeID) kv.Application {
	if r.reference == nil {
		r.reference = new(r.spec.New())
	}
	if old := r.replicas[node]; old != nil && !r.broken {
		r.replicas[node] = nil
		old.machine.Close()
	}
	r.replicas[node] = &replica{run: r, node: node, machine: r.spec.New()}
	return r.replicas[node]
}

func (p *replica) record(op statemachine.Op, command string) {
	p.steps = append(p.steps, statemachine.Step{Op: op, Command: command})
}

func (p *replica) newEntry(index raftdef.Index, command, result string) entry {
	w := p.run.world
	return entry{index: index, command: command, result: result, node: p.node, event: uint64(w.Event()), at: w.Now()}
}

// Apply implements [kv.Application].
func (p *replica) Apply(index raftdef.Index, data []byte) []byte {
	r, command, position := p.run, string(data), p.applied
	if r.failedAtStartup() {
		return nil
	}
	p.applied++
	p.record(statemachine.Apply, command)
	result := r.apply(&p.machine, command)
	if !p.astray && position == len(r.log) {
		r.log = append(r.log, p.newEntry(index, command, r.apply(r.reference, command)))
	}
	p.astray = p.astray || r.log[position].index != index || r.log[position].command != command
	if p.astray {
		return []byte(result)
	}
	return []byte(p.expect(&r.log[position], result))
}

// AnswerRead answers a read of the store whose key stands for a query. It returns "" for any other key.
func (p *replica) AnswerRead(key string) (result string) {
	r := p.run
	c := r.queryOf(key)
	if c == nil || r.failedAtStartup() {
		return ""
	}
	p.record(statemachine.Apply, c.command) // if it fails, the reference must answer it too
	result = r.apply(&p.machine, c.command)
	if p.astray {
		return result
	}
	known := r.answers[p.applied]
	i := slices.IndexFunc(known, func(e entry) bool { return e.command == c.command })
	if i < 0 {
		e := p.newEntry(p.lastIndex(), c.command, result)
		e.query, e.client = true, c.client
		if p.applied == len(r.log) {
			e.result = r.apply(r.reference, c.command)
		}
		i, r.answers[p.applied] = len(known), append(known, e)
	}
	result = p.expect(&r.answers[p.applied][i], result)
	p.steps[len(p.steps)-1].Op = statemachine.Query
	return result
}

// lastIndex returns the index of the replica's latest command, or 0.
func (p *replica) lastIndex() raftdef.Index {
	if p.applied == 0 {
		return 0
	}
	return p.run.log[p.applied-1].index
}

// expect compares a result with the reference's, and returns the one to send. Sessions store it, and are compared
// byte for byte.
func (p *replica) expect(e *entry, result string) string {
	if statemachine.Equivalent(result, e.result) {
		return e.result
	}
	spec := p.run.spec
	p.differs(fmt.Sprintf("applied %s instead of %s",
		spec.Operation(e.command, result), spec.Operation(e.command, e.result)))
	return result
}

func (r *Run) apply(m *statemachine.Machine, command string) string {
	result, err := m.Apply(command)
	if err != nil {
		r.watch.Fault("the result of Apply cannot be sent: " + err.Error())
	}
	return result
}

// compareState compares the replica with the reference, if both have applied the same commands.
func (p *replica) compareState() {
	if r := p.run; !p.astray && p.applied == len(r.log) {
		if text := r.tester.Compare(&p.machine, r.reference); text != "" {
			p.differs(text)
		}
	}
}

// differs reports that the replica disagrees with the reference. It names a cause only if a trial shows one.
func (p *replica) differs(text string) {
	const mostDiagnoses = 8 // a run that continues after a known failure may repeat it at every boot
	r := p.run
	p.astray = true
	r.diagnoses++
	if r.watch.Finding() != nil || r.diagnoses > mostDiagnoses {
		return
	}
	found := finding(failure.MachineDiffers, failure.Fields{
		Text: fmt.Sprintf("%v %s", p.node, text), OtherText: r.recent(r.log[:p.applied]),
	})
	if f := r.reproduce(p); f != nil {
		found = r.tester.Finding(f)
	}
	restores := func(s statemachine.Step) bool { return s.Op == statemachine.Restart || s.Op == statemachine.Install }
	if found.Code == failure.MachineDiffers.Code && slices.ContainsFunc(p.steps, restores) {
		found.Fields = failure.Formerly(found.Fields, failure.RestoredMachineDiffers)
	}
	found.Fields.Node, found.Fields.Index = p.node, p.lastIndex()
	found.Nodes, found.Event = []raftdef.NodeID{p.node}, uint64(r.world.Event())
	r.report(found)
}
