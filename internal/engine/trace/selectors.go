package trace

import (
	"slices"

	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
)

// Selector selects messages. It must depend on the message alone.
type Selector func(*wire.Message) bool

func Everything(*wire.Message) bool { return true }

func FromLeader(m *wire.Message) bool { return m.Kind.FromLeader() }

func Kinds(wanted ...wire.Kind) Selector {
	return func(m *wire.Message) bool { return slices.Contains(wanted, m.Kind) }
}

// ExceptPreVotes lets an isolated node with PreVote start real elections.
func ExceptPreVotes(m *wire.Message) bool {
	return m.Kind != wire.PreVote && m.Kind != wire.PreVoteReply
}

// Within selects the messages between the nodes of a group.
func Within(group ...raftdef.NodeID) Selector {
	return func(m *wire.Message) bool { return slices.Contains(group, m.From) && slices.Contains(group, m.To) }
}

func CarriesConfiguration(m *wire.Message) bool {
	return slices.ContainsFunc(m.Entries, func(e wire.Entry) bool { return e.Configuration })
}
