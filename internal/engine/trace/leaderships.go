package trace

import (
	"time"

	"raftsim/internal/failure"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
)

// This file finds the leaderships that have ended because their leaders sent nothing.

// Wins reports whether an event is the vote that gives a candidate its majority.
func (t *Trace) Wins(e *Event) bool {
	return t.CompletesMajority(e, func(e *Event) bool { return e.Grants() && RequestTerm(e.Message) == e.Node.Term })
}

// SilentEnd describes a leadership that ended because its leader had sent nothing to any node, or returns nil. won is
// the winning vote. A leader that has restarted, campaigned or heard of a higher term is right to be silent.
func (t *Trace) SilentEnd(won *Event) *failure.Fields {
	id, term, last := won.To, won.Node.Term, won.At
	for _, e := range t.events[won.Place:] {
		switch silence := e.At - last; {
		case e.Actor() == id && e.Term > term:
			return nil
		case e.Leads(id):
			last = e.At
		case e.Campaigns(e.From) && e.From != id && silence > max(2*t.Habits.Heartbeat, t.Habits.Timeout.Min/2):
			if t.world.Boots(id) != won.Node.boot || e.Kind == wire.Vote && e.Term <= term {
				continue
			}
			return &failure.Fields{Node: id, Peer: e.From, Term: raftdef.Term(term), Duration: silence.Round(time.Millisecond)}
		}
	}
	return nil
}

// SilentLeaders returns the last of several leaderships in a row that ended in silence, or nil. One that
// was cut short before its first message is no evidence either way, so it neither counts nor ends the row.
func (t *Trace) SilentLeaders(wins []*Event) (last *failure.Fields) {
	silent := 0
	for _, won := range wins {
		f := t.SilentEnd(won)
		if f == nil {
			if t.First(won.Place, func(e *Event) bool { return e.Leads(won.To) && e.Term == won.Node.Term }) != nil {
				silent = 0
			}
			continue
		}
		silent++
		if silent >= Repetitions {
			last, f.Count = f, uint64(silent)
		}
	}
	return last
}

// Repetitions is how often a node must ignore something before that is reported.
const Repetitions = 3
