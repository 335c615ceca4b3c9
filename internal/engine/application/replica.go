package application

import (
	"encoding/binary"
	"errors"
	"fmt"

	"raftsim/internal/failure"
	"raftsim/internal/model/statemachine"
	"raftsim/raft"
	"raftsim/raft/kv"
)

// replica is one node's machine, for one boot.
type replica struct {
	run     *Run
	node    raft.NodeID
	machine statemachine.Machine
	// applied counts the commands that the state reflects. Snapshots carry it.
	applied int
	// restored is set once the state has come from a snapshot.
	restored bool
	// astray is set once the replica has been reported, or has applied other commands than the reference. The latter is
	// for Raft's invariants to report. Either way, comparing it further would say nothing about the machine.
	astray bool
}

// Boot returns the machine of a node that is booting. It must be called within that node's event.
func (r *Run) Boot(node raft.NodeID) kv.Application {
	if r.reference == nil {
		r.reference = new(r.spec.New())
	}
	r.replicas[node] = &replica{run: r, node: node, machine: r.spec.New()}
	return r.replicas[node]
}

// Apply implements [kv.Application].
func (p *replica) Apply(index raft.Index, data []byte) []byte {
	r, command, position := p.run, string(data), p.applied
	p.applied++
	result := r.apply(&p.machine, command)
	if !p.astray && position == len(r.log) {
		r.log = append(r.log, entry{
			index: index, command: command, result: r.apply(r.reference, command),
			node: p.node, event: uint64(r.world.Event()), at: r.world.Now(),
		})
	}
	p.astray = p.astray || r.log[position].index != index || r.log[position].command != command
	if p.astray {
		return []byte(result)
	}
	want := r.log[position].result
	if !statemachine.Equivalent(result, want) {
		p.differs(fmt.Sprintf("%v applied entry %d as %s instead of %s", p.node, index,
			r.describe(command, result), r.describe(command, want)))
		return []byte(result)
	}
	return []byte(want) // sessions store the result, and are compared byte for byte
}

func (r *Run) apply(m *statemachine.Machine, command string) string {
	result, err := m.Apply(command)
	if err != nil {
		r.watch.Fault("the result of Apply cannot be sent: " + err.Error())
	}
	return result
}

// A snapshot starts with replica.applied, the machine's digest or 0, and replica.astray.
const snapshotHeader = 8 + 8 + 1

// Snapshot implements [kv.Application].
func (p *replica) Snapshot() []byte {
	p.compareState()
	out := make([]byte, snapshotHeader)
	binary.BigEndian.PutUint64(out, uint64(p.applied))
	if p.machine.Digest != nil {
		binary.BigEndian.PutUint64(out[8:], p.machine.Digest())
	}
	if p.astray {
		out[16] = 1
	}
	return append(out, p.snapshot(&p.machine)...)
}

// snapshot calls Snapshot on behalf of the replica. The built-in Raft has no way to continue if that fails.
func (p *replica) snapshot(m *statemachine.Machine) string {
	data, err := m.Snapshot()
	if err != nil {
		p.astray = true
		p.run.watch.Fail(failure.Halt, failure.Fields{Node: p.node, Reason: "Snapshot failed: " + err.Error()})
	}
	return string(data)
}

// Restore implements [kv.Application].
func (p *replica) Restore(data []byte) error {
	if len(data) < snapshotHeader || binary.BigEndian.Uint64(data) > uint64(len(p.run.log)) && data[16] == 0 {
		return errors.New("the snapshot is not from this run's state machine")
	}
	if err := p.machine.Restore(data[snapshotHeader:]); err != nil {
		return fmt.Errorf("the state machine's Restore failed: %w", err)
	}
	p.applied, p.astray, p.restored = int(binary.BigEndian.Uint64(data)), data[16] != 0, true
	want := string(data[snapshotHeader:])
	if p.machine.Digest != nil {
		want = digestText(binary.BigEndian.Uint64(data[8:]))
	}
	p.expectState(want)
	return nil
}
