package library

import (
	"slices"

	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
)

// configuration is the latest set of voters that a node has sent or acknowledged. It comes from the messages, so a
// store that loses a configuration does not change it.
type configuration struct {
	// position is the term and index of its entry or snapshot.
	position [2]int64
	voters   []raftdef.NodeID
}

func (c configuration) before(other configuration) bool {
	return slices.Compare(c.position[:], other.position[:]) < 0
}

func (c configuration) has(id raftdef.NodeID) bool { return slices.Contains(c.voters, id) }

// adopt takes over the latest configuration in a leader's message.
func (c *configuration) adopt(m *wire.Message) {
	consider := func(term, index int64, members *wire.Members) {
		if next := (configuration{position: [2]int64{term, index}}); members != nil && c.before(next) {
			c.position, c.voters = next.position, members.Voters
		}
	}
	consider(m.LogTerm, m.Index, m.Members)
	for _, e := range m.Entries {
		consider(e.Term, e.Index, e.Members)
	}
}

// vetoes counts the candidates that a node has rejected because of a membership change that only one of the two has.
type vetoes struct {
	// unknown counts those whose promotion it lacks, and leaving those that lack its removal.
	unknown, leaving int
}

// noteVeto records a reply to a request for a vote or a pre-vote.
func (w *Witness) noteVeto(m *wire.Message) {
	n := w.node(m.From)
	switch own, other := n.configuration, w.node(m.To).configuration; {
	case m.OK:
		n.vetoes = vetoes{}
	case m.Term > m.Request.Term || own.voters == nil || !other.has(m.From) || !other.has(m.To):
	case own.before(other) && !own.has(m.To):
		n.vetoes.unknown++
	case other.before(own) && !own.has(m.From) && !n.candidate:
		n.vetoes.leaving++
	}
}
