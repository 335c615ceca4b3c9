package trace

import (
	"maps"
	"slices"

	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
)

// recentEvents is the number of latest events that a trace always keeps. Only a bulk load produces more.
const recentEvents = 1 << 14

// limitMemory releases the parts of the history that a new event has made unnecessary.
func (t *Trace) limitMemory(e *Event) {
	if !e.Delivered && len(e.Entries) > 0 {
		releaseCommands(t.latestAppend)
		t.latestAppend = e.Message
	}
	if t.Thins && t.Mark()-t.thinned >= 2*recentEvents {
		t.thin(t.events[t.thinned:][:recentEvents])
		t.thinned += recentEvents
	}
}

// releaseCommands drops the payload of an append, which may be nil. The checker and the recorder read a command when it
// is sent, so they have finished with it once another append is sent. Later, only configurations are inspected.
func releaseCommands(m *wire.Message) {
	if m == nil {
		return
	}
	for i := range m.Entries {
		if e := &m.Entries[i]; !e.Configuration {
			e.Command = nil
		}
	}
}

// stream identifies routine events that differ only in their times and log indexes.
type stream struct {
	kind                  wire.Kind
	from, to              raftdef.NodeID
	group                 string
	term, nodeTerm        int64
	boot                  uint32
	delivered, hasEntries bool
}

// routine reports whether an event is steady replication: an append of ordinary entries, a heartbeat, or an acceptance.
func (e *Event) routine() bool {
	switch e.Kind {
	case wire.Append, wire.Heartbeat:
		return !slices.ContainsFunc(e.Entries, func(x wire.Entry) bool { return x.Configuration })
	case wire.AppendReply:
		return e.OK || !e.Has.All(wire.HasOK)
	}
	return e.Kind == wire.HeartbeatReply
}

// thin forgets routine events. Between two other events, it keeps the first and the last of each stream, which still
// show who led, who followed and how far. A forgotten event is replaced by one without a kind, so marks stay valid.
//
// A rule pairs each request with its reply and measures silences, so the trace of a rule must not be thinned.
func (t *Trace) thin(events []*Event) {
	placeholder := &Event{Message: &wire.Message{}, At: events[0].At, Place: events[0].Place}
	forgotten := map[*wire.Message]bool{}
	// last holds the position of each stream's latest event, or isFirst if that event is also its first.
	const isFirst = -1
	last := map[stream]int{}
	for i, e := range events {
		if !e.routine() {
			clear(last)
			continue
		}
		s := stream{e.Kind, e.From, e.To, e.Group, e.Term, e.Node.Term, e.Node.boot, e.Delivered, len(e.Entries) > 0}
		previous, started := last[s]
		if !started {
			last[s] = isFirst
			continue
		}
		if previous != isFirst {
			forgotten[events[previous].Message] = true
			events[previous] = placeholder
		}
		last[s] = i
	}
	// determinism: the same keys are deleted in any order
	maps.DeleteFunc(t.converted, func(_ PacketKey, messages []*wire.Message) bool {
		return len(messages) == 1 && forgotten[messages[0]]
	})
}
