package application

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"

	"raftsim/internal/failure"
	"raftsim/internal/model/statemachine"
)

// snapshots holds the machines' snapshots. Raft stores and sends only their numbers, so that their size and encoding
// affect neither a scenario's deadlines nor the events of a run.
type snapshots struct {
	taken []snapshot
	// bytes is the size of their data.
	bytes int
	// rebuilt is the deferred snapshot that was last restored, or nil.
	rebuilt *snapshot
}

// eagerBytes bounds the snapshots that a run keeps. Most are never restored, so later ones are deferred until then.
const eagerBytes = 4 << 20

type snapshot struct {
	data             []byte
	applied          int
	astray, deferred bool
}

// Snapshot implements [kv.Application].
func (p *replica) Snapshot() []byte {
	all := &p.run.snapshots
	s := snapshot{applied: p.applied, astray: p.astray, deferred: all.bytes > eagerBytes && !p.astray}
	if !s.deferred {
		p.record(statemachine.Snapshot, "")
		data, err := p.machine.Snapshot()
		if err != nil { // the built-in Raft has no way to continue
			p.astray, p.failed, s.astray = true, true, true
			found := finding(failure.Halt, failure.Fields{Node: p.node, Reason: "Snapshot failed: " + err.Error()})
			found.Event = uint64(p.run.world.Event())
			p.run.Explain(&found)
			p.run.report(found)
		}
		s.data = bytes.Clone(data)
	}
	all.taken, all.bytes = append(all.taken, s), all.bytes+len(s.data)
	return binary.BigEndian.AppendUint64(nil, uint64(len(all.taken)-1))
}

// Restore implements [kv.Application].
func (p *replica) Restore(number []byte) error {
	r := p.run
	if len(number) != 8 || binary.BigEndian.Uint64(number) >= uint64(len(r.snapshots.taken)) {
		return errors.New("the snapshot is not from this run's state machine")
	}
	s := r.snapshots.taken[binary.BigEndian.Uint64(number)]
	for i := p.applied; i < min(s.applied, len(r.log)); i++ {
		p.record(statemachine.Miss, r.log[i].command)
	}
	p.record(statemachine.Install, "")
	data, err := r.dataOf(s)
	if err != nil {
		p.failed = true
		return fmt.Errorf("the state machine's Snapshot failed: %w", err)
	}
	if err := p.machine.Restore(data); err != nil {
		p.failed = true
		return fmt.Errorf("the state machine's Restore failed: %w", err)
	}
	p.applied, p.astray = s.applied, s.astray
	r.tester.Restores++
	return nil
}

// dataOf returns the content of a snapshot. A deferred one comes from a new machine that applies the same commands.
func (r *Run) dataOf(s snapshot) ([]byte, error) {
	if !s.deferred {
		return s.data, nil
	}
	if last := r.snapshots.rebuilt; last != nil && last.applied == s.applied {
		return last.data, nil
	}
	m := r.spec.New()
	for _, e := range r.log[:s.applied] {
		r.apply(&m, e.command)
	}
	data, err := m.Snapshot()
	if err != nil {
		return nil, err
	}
	s.data, r.snapshots.rebuilt = bytes.Clone(data), &s
	m.Close()
	return s.data, nil
}
