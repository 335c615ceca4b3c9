package recording

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/wire"
)

func TestWireLogAssumesNoLogMatching(t *testing.T) {
	const has = wire.HasTerm | wire.HasIndex | wire.HasLogTerm | wire.HasOK
	appendOne := func(term, prev, prevTerm int64) *wire.Message {
		entries := []wire.Entry{{Term: term}}
		return &wire.Message{Kind: wire.Append, Has: has, Term: term, Index: prev, LogTerm: prevTerm, Entries: entries}
	}
	for _, paired := range []bool{true, false} {
		var l wireLog
		l.sent(appendOne(3, 5, 3), true)
		require.Equal(t, []Span{{5, 6, 3, false}}, l.Spans)

		request, reply := appendOne(5, 6, 4), &wire.Message{Kind: wire.AppendReply, Has: has, Term: 5, Index: 7}
		if paired {
			reply.Request = request
		}
		l.delivered(request)
		l.sent(reply, true)
		require.Equal(t, []Span{{5, 6, 3, true}}, l.Spans, "a rejection adds nothing")
		reply.OK = true
		l.sent(reply, true)
		accepted := []Span{{5, 6, 3, true}, {7, 7, 5, true}}
		require.Equal(t, accepted, l.Spans, "entry 6 was not replaced")

		vote := &wire.Message{Kind: wire.Vote, Has: has, Term: 5, Index: 6, LogTerm: 3}
		l.sent(vote, true)
		l.sent(appendOne(3, 6, 3), true)
		vote.Term++
		l.sent(vote, false)
		require.Equal(t, accepted, l.Spans, "late and inexact messages show nothing")
		l.sent(vote, true)
		require.Equal(t, KnownLog{Spans: []Span{{5, 5, 3, true}, {6, 6, 3, false}}, Complete: true}, l.KnownLog)
	}
}
