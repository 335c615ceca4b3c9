package trace

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/wire"
	"raftsim/internal/wire/record"
	"raftsim/sim"
)

// handTrace writes a trace by hand.
type handTrace struct{ *Trace }

func newHandTrace() handTrace { return handTrace{New(sim.New(sim.Config{}))} }

func (s handTrace) send(m *wire.Message) *wire.Message {
	s.Add(m, false)
	return m
}

func (s handTrace) deliver(m *wire.Message) *wire.Message {
	s.Add(m, true)
	return m
}

// replicate has n1 replicate the entries after one index up to another to n2, one at a time.
func (s handTrace) replicate(term, after, last int64) {
	for index := after; index < last; index++ {
		request := s.deliver(s.send(&wire.Message{
			Kind: wire.Append, From: 1, To: 2, Term: term, Index: index, Has: wire.HasTerm | wire.HasIndex,
			Entries: []wire.Entry{{Index: index + 1, Term: term}},
		}))
		s.deliver(s.send(&wire.Message{
			Kind: wire.AppendReply, From: 2, To: 1, Term: term, Index: index + 1, OK: true, Request: request,
			Has: wire.HasTerm | wire.HasIndex | wire.HasOK,
		}))
	}
}

func TestTraceThinsOldReplication(t *testing.T) {
	const half = 2 * recentEvents
	s := newHandTrace()
	s.Thins = true
	s.replicate(1, 0, half)
	between := s.Mark()
	vote := s.send(&wire.Message{Kind: wire.Vote, From: 3, To: 2, Term: 2, Has: wire.HasTerm})
	s.replicate(1, half, 2*half)

	require.Less(t, s.Count(0, func(e *Event) bool { return e.Kind != 0 }), 2*recentEvents+200)
	require.Same(t, vote, s.First(0, func(e *Event) bool { return e.Campaigns(3) }).Message)
	require.Same(t, vote, s.events[between].Message, "marks stay valid")
	acknowledges := func(e *Event) bool { return e.Follows(2) }
	require.EqualValues(t, 1, s.First(0, acknowledges).Index)
	require.EqualValues(t, half, s.Last(between, acknowledges).Index)
	require.EqualValues(t, half+1, s.First(between, acknowledges).Index)
	require.Equal(t, recentEvents/4, s.Count(s.Mark()-recentEvents, acknowledges), "recent events are complete")
}

func TestTraceOfRuleKeepsEveryEvent(t *testing.T) {
	s := newHandTrace()
	s.replicate(1, 0, recentEvents)
	require.Equal(t, recentEvents, s.Count(0, func(e *Event) bool { return e.Follows(2) }))
}

func TestTraceReleasesCommands(t *testing.T) {
	s := newHandTrace()
	send := func() *wire.Message {
		return s.send(&wire.Message{Kind: wire.Append, From: 1, To: 2, Term: 1, Entries: []wire.Entry{
			{Command: new(record.String("value"))},
			{Command: new(record.String("voters")), Configuration: true},
		}})
	}
	earlier := send()
	require.NotNil(t, earlier.Entries[0].Command, "the checker reads a message after the trace")
	send()
	require.Nil(t, earlier.Entries[0].Command)
	require.NotNil(t, earlier.Entries[1].Command)
}
