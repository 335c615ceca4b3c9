package provoke

import (
	"slices"

	"raftsim/internal/wire"
	"raftsim/raft"
)

// selector selects messages. It must depend on the message alone.
type selector func(*wire.Message) bool

func everything(*wire.Message) bool { return true }

func fromLeader(m *wire.Message) bool { return m.Kind.FromLeader() }

func kinds(wanted ...wire.Kind) selector {
	return func(m *wire.Message) bool { return slices.Contains(wanted, m.Kind) }
}

// exceptPreVotes lets an isolated node with PreVote start real elections.
func exceptPreVotes(m *wire.Message) bool {
	return m.Kind != wire.PreVote && m.Kind != wire.PreVoteReply
}

// within selects the messages between the nodes of a group.
func within(group ...raft.NodeID) selector {
	return func(m *wire.Message) bool { return slices.Contains(group, m.From) && slices.Contains(group, m.To) }
}

func carriesConfiguration(m *wire.Message) bool {
	return slices.ContainsFunc(m.Entries, func(e wire.Entry) bool { return e.Configuration })
}
