package wiretrial

import (
	"fmt"
	"slices"
	"time"

	"raftsim/internal/model/capability"
	"raftsim/internal/wire"
	"raftsim/sim"
)

// style is the way in which one run's messages are presented.
type style struct {
	dialect  wire.Dialect
	maxDelay time.Duration
	// removed lists the fields that each kind loses, and removedFromEntries those that entries lose.
	removed            [wire.Kinds]wire.Fields
	removedFromEntries wire.Fields
	// rejectsAtOnce is set if a rejection leaves in the event that delivers its request.
	rejectsAtOnce bool
}

func drawStyle(world *sim.World, t Trial) style {
	draw := func(what string, n uint64) uint64 { return world.Draw("wire trial: "+what, n) }
	delays := [...]time.Duration{0, time.Millisecond, 30 * time.Millisecond, time.Second}
	known := t.Subject.Capabilities().Has(capability.Internals)
	s := style{maxDelay: delays[draw("delay", uint64(len(delays)))], rejectsAtOnce: known}
	d := &s.dialect
	d.Paired, d.ShowsMembers = draw("paired", 2) == 1, known && !t.HideMembers
	if draw("first index", 2) == 1 {
		d.Shift = wire.Shifts{Prev: 1, Last: 1, Commit: 1, Match: 1, Entry: 1}
	}
	if !t.Complete && draw("poor", 2) == 1 {
		remove := func(from *wire.Fields, fields ...wire.Fields) {
			for _, f := range fields {
				if draw("field", 4) == 1 {
					*from |= f
				}
			}
		}
		remove(&s.removed[wire.Vote], wire.HasIndex, wire.HasLogTerm)
		remove(&s.removed[wire.VoteReply], wire.HasTerm, wire.HasOK)
		remove(&s.removed[wire.Append], wire.HasIndex, wire.HasLogTerm, wire.HasCommit)
		remove(&s.removed[wire.AppendReply], wire.HasTerm, wire.HasOK, wire.HasIndex, wire.HasLastIndex)
		remove(&s.removed[wire.Snapshot], wire.HasIndex, wire.HasLogTerm)
		remove(&s.removedFromEntries, wire.HasIndex, wire.HasTerm, wire.HasDigest)
		d.ShowsMembers = d.ShowsMembers && draw("members", 2) == 1
	}
	for kind := range d.Fields {
		d.Fields[kind] = ^s.removed[kind]
	}
	d.EntryFields = ^s.removedFromEntries
	return s
}

func (s *style) String() string {
	return fmt.Sprintf("delay up to %v, paired %t, first index %d, removed %b, from entries %b",
		s.maxDelay, s.dialect.Paired, s.dialect.FirstIndex(), s.removed, s.removedFromEntries)
}

// present writes a message as the style's dialect would, and normalizes it as a tap does.
func (s *style) present(m wire.Message, request *wire.Message) *wire.Message {
	shift := s.dialect.Shift.Prev
	m.Has &^= s.removed[m.Kind]
	m.Index, m.Commit, m.LastIndex = m.Index-shift, m.Commit-shift, m.LastIndex-shift
	m.OK = m.OK && m.Has.All(wire.HasOK)
	m.Entries = slices.Clone(m.Entries)
	for i := range m.Entries {
		m.Entries[i].Has &^= s.removedFromEntries
		m.Entries[i].Index -= shift
	}
	m.Request = request
	s.dialect.Normalize(&m)
	return &m
}
