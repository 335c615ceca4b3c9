package provoke

import (
	"time"

	"raftsim/internal/failure"
	"raftsim/internal/wire"
	"raftsim/raft"
)

// This file finds the leaderships that have ended because their leaders sent nothing.

// wins reports whether an event is the vote that gives a candidate its majority.
func (t *trace) wins(e *event) bool {
	return t.completesMajority(e, func(e *event) bool { return e.grants() && requestTerm(e.Message) == e.node.term })
}

// silentEnd describes a leadership that ended because its leader had sent nothing to any node, or returns nil. won is
// the winning vote. A leader that has restarted, campaigned or heard of a higher term is right to be silent.
func (t *trace) silentEnd(won *event) *failure.Fields {
	id, term, last := won.To, won.node.term, won.at
	for _, e := range t.events[won.place:] {
		switch silence := e.at - last; {
		case e.actor() == id && e.Term > term:
			return nil
		case e.leads(id):
			last = e.at
		case e.campaigns(e.From) && e.From != id && silence > max(2*t.habits.heartbeat, t.habits.timeout.Min/2):
			if t.world.Boots(id) != won.node.boot || e.Kind == wire.Vote && e.Term <= term {
				continue
			}
			return &failure.Fields{Node: id, Peer: e.From, Term: raft.Term(term), Duration: silence.Round(time.Millisecond)}
		}
	}
	return nil
}

// silentLeaders returns the last of several leaderships in a row that ended in silence, or nil. One that
// was cut short before its first message is no evidence either way, so it neither counts nor ends the row.
func (t *trace) silentLeaders(wins []*event) (last *failure.Fields) {
	silent := 0
	for _, won := range wins {
		f := t.silentEnd(won)
		if f == nil {
			if t.first(won.place, func(e *event) bool { return e.leads(won.To) && e.Term == won.node.term }) != nil {
				silent = 0
			}
			continue
		}
		silent++
		if silent >= repetitions {
			last, f.Count = f, uint64(silent)
		}
	}
	return last
}

// repetitions is how often a node must ignore something before that is reported.
const repetitions = 3
