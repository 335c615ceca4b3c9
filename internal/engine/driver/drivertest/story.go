// Package drivertest writes traces by hand, for the tests of the packages that read them.
package drivertest

import (
	"time"

	"raftsim/internal/engine/driver"
	"raftsim/internal/engine/observe"
	"raftsim/internal/engine/timeline"
	"raftsim/internal/engine/trace"
	"raftsim/internal/failure"
	"raftsim/internal/model/script"
	"raftsim/internal/wire"
	"raftsim/internal/wire/check"
	"raftsim/raft/raftdef"
	"raftsim/sim"
)

// Story writes a trace of up to four nodes whose replies name their requests.
type Story struct {
	*trace.Trace
	Time    time.Duration
	Reboots [5]uint32
	// Checker, if set, gets the messages too.
	Checker *check.Checker
}

func (s *Story) Now() time.Duration { return s.Time }

func (s *Story) Boots(id raftdef.NodeID) uint32 { return s.Reboots[id] + 1 }

// Event returns 0, because a story has no events.
func (s *Story) Event() sim.EventID { return 0 }

func NewStory() *Story {
	s := &Story{}
	timeout := script.DurationRange{Min: time.Second, Max: 2 * time.Second}
	s.Trace = trace.New(s)
	s.Paired, s.Habits = true, trace.Habits{Voters: 3, Timeout: timeout}
	return s
}

func (s *Story) Send(m *wire.Message) *wire.Message {
	s.Add(m, false)
	if s.Checker != nil {
		s.Checker.Sent(0, m)
	}
	return m
}

func (s *Story) Deliver(m *wire.Message) *wire.Message {
	s.Add(m, true)
	if s.Checker != nil {
		s.Checker.Delivered(0, m)
	}
	return m
}

func (s *Story) Vote(from, to raftdef.NodeID, term int64, last trace.Position) *wire.Message {
	return s.Send(&wire.Message{
		Kind: wire.Vote, From: from, To: to, Term: term, Index: last.Index, LogTerm: last.Term,
		Has: wire.HasTerm | wire.HasIndex | wire.HasLogTerm,
	})
}

// Entries sends an append with one entry for each of the terms.
func (s *Story) Entries(from, to raftdef.NodeID, term, prev int64, terms ...int64) *wire.Message {
	m := &wire.Message{
		Kind: wire.Append, From: from, To: to, Term: term, Index: prev, Has: wire.HasTerm | wire.HasIndex | wire.HasCommit,
	}
	for i, t := range terms {
		m.Entries = append(m.Entries, wire.Entry{Index: prev + 1 + int64(i), Term: t})
	}
	return s.Send(m)
}

// Answer delivers a request, and sends the reply.
func (s *Story) Answer(q *wire.Message, ok bool) *wire.Message {
	s.Deliver(q)
	return s.Send(&wire.Message{
		Kind: q.Kind + 1, From: q.To, To: q.From, Term: max(q.Term, s.Node(q.To).Term), OK: ok, Request: q,
		Has: wire.HasTerm | wire.HasOK,
	})
}

func (s *Story) Latest() *trace.Event { return s.Events(0)[len(s.Events(0))-1] }

func (s *Story) PreVote(from, to raftdef.NodeID, term int64, last trace.Position) *wire.Message {
	return s.Send(&wire.Message{
		Kind: wire.PreVote, From: from, To: to, Term: term, Index: last.Index, LogTerm: last.Term,
		Has: wire.HasTerm | wire.HasIndex | wire.HasLogTerm,
	})
}

// Driver returns a driver without a simulation, whose checks are all on.
func (s *Story) Driver() *driver.Driver {
	sc := &script.Scenario{Cluster: script.Cluster{Nodes: 3, Names: 3, Heartbeat: 100 * time.Millisecond}}
	watch, err := observe.New(observe.Config{Scenario: sc})
	if err != nil {
		panic(err) // the scenario is a constant
	}
	env := driver.Env{Play: &timeline.Play{}, DisabledBy: func(*failure.Kind, failure.Origin) string { return "" }}
	env.Play.Scenario, env.Play.Watch, env.Play.World = sc, watch, sim.New(sim.Config{})
	return driver.With(s.Trace, env, nil)
}
