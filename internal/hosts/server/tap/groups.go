package tap

import (
	"cmp"

	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
)

// Leaders holds the latest leader of each secondary group.
type Leaders struct {
	primary string
	latest  map[string]groupLeader
}

type groupLeader struct {
	node raftdef.NodeID
	term raftdef.Term
}

// SetPrimary names the primary group.
func (l *Leaders) SetPrimary(name string) { l.primary = name }

// Of returns the latest leader of a secondary group, and reports whether the group is the primary instead.
func (l *Leaders) Of(name string) (leader raftdef.NodeID, primary bool) {
	return l.latest[name].node, name == l.primary
}

// Leaders returns the leaders that the messages show.
func (d *Decoder) Leaders() *Leaders { return &d.leaders }

// Elected records the leader of a group, unless a later term is known.
func (l *Leaders) Elected(name string, node raftdef.NodeID, term raftdef.Term) {
	if l.latest == nil {
		l.latest = map[string]groupLeader{}
	}
	if term >= l.latest[name].term {
		l.latest[name] = groupLeader{node, term}
	}
}

// sent passes on a message that a node has written.
func (d *Decoder) sent(m *wire.Message) {
	d.config.OnSent(m)
	if !m.Secondary {
		d.leaders.primary = cmp.Or(m.Group, d.leaders.primary)
		d.Observer.Sent(m)
		d.states[m.From].sent(m)
		return
	}
	if o, ok := d.Observer.(wire.GroupObserver); ok {
		o.SentInGroup(m)
	}
	switch term, old := raftdef.Term(max(m.Term, 0)), d.leaders.latest[m.Group]; {
	case m.Kind.FromLeader():
		d.leaders.Elected(m.Group, m.From, term)
	case m.From == old.node && term > old.term && m.Kind != wire.PreVote && m.Kind != wire.PreVoteReply:
		d.leaders.Elected(m.Group, raftdef.None, term)
	}
}

// delivered passes on a message that has reached its receiver.
func (d *Decoder) delivered(m *wire.Message) {
	d.config.OnDelivered(m)
	if !m.Secondary {
		d.Observer.Delivered(m)
		d.states[m.To].received(m)
	} else if o, ok := d.Observer.(wire.GroupObserver); ok {
		o.DeliveredInGroup(m)
	}
}
