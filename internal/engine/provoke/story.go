package provoke

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/engine/observe"
	"raftsim/internal/engine/timeline"
	"raftsim/internal/failure"
	"raftsim/internal/model/script"
	"raftsim/internal/wire"
	"raftsim/internal/wire/check"
	"raftsim/raft"
	"raftsim/sim"
)

// story writes a trace of up to four nodes whose replies name their requests.
type story struct {
	*trace
	now     time.Duration
	reboots [5]uint32
	// checker, if set, gets the messages too.
	checker *check.Checker
}

func (s *story) Now() time.Duration { return s.now }

func (s *story) Boots(id raft.NodeID) uint32 { return s.reboots[id] + 1 }

func newStory() *story {
	s := &story{}
	timeout := script.DurationRange{Min: time.Second, Max: 2 * time.Second}
	s.trace = newTrace(s)
	s.paired, s.habits = true, habits{voters: 3, timeout: timeout}
	return s
}

func (s *story) send(m *wire.Message) *wire.Message {
	s.add(m, false)
	if s.checker != nil {
		s.checker.Sent(0, m)
	}
	return m
}

func (s *story) deliver(m *wire.Message) *wire.Message {
	s.add(m, true)
	if s.checker != nil {
		s.checker.Delivered(0, m)
	}
	return m
}

func (s *story) vote(from, to raft.NodeID, term int64, last position) *wire.Message {
	return s.send(&wire.Message{
		Kind: wire.Vote, From: from, To: to, Term: term, Index: last.index, LogTerm: last.term,
		Has: wire.HasTerm | wire.HasIndex | wire.HasLogTerm,
	})
}

// entries sends an append with one entry for each of the terms.
func (s *story) entries(from, to raft.NodeID, term, prev int64, terms ...int64) *wire.Message {
	m := &wire.Message{
		Kind: wire.Append, From: from, To: to, Term: term, Index: prev, Has: wire.HasTerm | wire.HasIndex | wire.HasCommit,
	}
	for i, t := range terms {
		m.Entries = append(m.Entries, wire.Entry{Index: prev + 1 + int64(i), Term: t})
	}
	return s.send(m)
}

// answer delivers a request, and sends the reply.
func (s *story) answer(q *wire.Message, ok bool) *wire.Message {
	s.deliver(q)
	return s.send(&wire.Message{
		Kind: q.Kind + 1, From: q.To, To: q.From, Term: max(q.Term, s.Node(q.To).term), OK: ok, Request: q,
		Has: wire.HasTerm | wire.HasOK,
	})
}

func (s *story) latest() *event { return s.Events(0)[len(s.Events(0))-1] }

func (s *story) preVote(from, to raft.NodeID, term int64, last position) *wire.Message {
	return s.send(&wire.Message{
		Kind: wire.PreVote, From: from, To: to, Term: term, Index: last.index, LogTerm: last.term,
		Has: wire.HasTerm | wire.HasIndex | wire.HasLogTerm,
	})
}

// driver returns a driver without a simulation, whose checks are all on.
func (s *story) driver(t *testing.T) *driver {
	sc := &script.Scenario{Cluster: script.Cluster{Nodes: 3, Names: 3, Heartbeat: 100 * time.Millisecond}}
	watch, err := observe.New(observe.Config{Scenario: sc})
	require.NoError(t, err)
	env := Env{Play: &timeline.Play{}, DisabledBy: func(*failure.Kind, failure.Origin) string { return "" }}
	env.Play.Scenario, env.Play.Watch, env.Play.World = sc, watch, sim.New(sim.Config{})
	return driverWith(s.trace, env, nil)
}
