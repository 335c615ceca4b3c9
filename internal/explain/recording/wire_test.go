package recording

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/linux/drive"
	"raftsim/internal/wire"
	"raftsim/internal/wire/record"
	"raftsim/raft/raftdef"
)

func TestWireMessagesReadLikeRaftMessages(t *testing.T) {
	r := NewRecorder(Keep{})
	event := func(node raftdef.NodeID) {
		r.current, r.main, r.open = r.current+1, len(r.Events), true
		r.Events = append(r.Events, Event{ID: r.current, Kind: Message, Node: node})
	}
	request := &wire.Message{
		Kind: wire.Append, Has: wire.HasIndex, From: 1, To: 2, Term: 3, Entries: []wire.Entry{{Term: 2}, {Term: 3}},
	}
	reply := &wire.Message{Kind: wire.AppendReply, From: 2, To: 1, OK: true, Request: request}
	event(1)
	r.wire(request, false)
	event(2)
	r.wire(request, true)
	event(2)
	r.Events[2].Kind = Sync // the reply waits for the disk
	r.wire(reply, false)
	event(1)
	r.wire(reply, true)

	require.Len(t, r.Events, 4)
	require.Equal(t, []string{"n1 sends entries 1 to 2", "n2 sends an acknowledgement to n1"}, r.parts)
	require.Equal(t, 1, r.CausedBy(2), "the reply is written because of the request")
	require.Equal(t, "n2 receives entries 1 to 2 from n1, leader of term 3", r.Texts.Text(r.Events[1].Text))
	require.Equal(t, "n1 receives an acknowledgement from n2 up to index 2", r.Texts.Text(r.Events[3].Text))
	require.Equal(t, []int{0, 1}, []int{r.CausedBy(1), r.CausedBy(3)})
}

func TestEachCommandIsRecordedOnce(t *testing.T) {
	r := NewRecorder(Keep{})
	entry := func(term int64) wire.Entry { return wire.Entry{Term: term, Command: &record.Value{}} }
	send := func(from raftdef.NodeID, term int64, entries ...wire.Entry) {
		m := &wire.Message{Kind: wire.Append, From: from, Has: wire.HasIndex, Term: term, Index: 4, Entries: entries}
		r.transmitted(m, false)
	}
	send(1, 1, entry(1), entry(1), entry(1))
	send(2, 2, entry(1), entry(2))
	var log []string
	for _, c := range r.SurvivingCommands(0) {
		log = append(log, fmt.Sprintf("%d of term %d from %v", c.Index, c.Term, c.From))
	}
	require.Equal(t, []string{"5 of term 1 from n1", "6 of term 2 from n2"}, log)
}

func TestRepliesWithoutAnEquivalentAreSpelledOut(t *testing.T) {
	r := NewRecorder(Keep{})
	r.current, r.open, r.Events = 1, true, []Event{{ID: 1, Kind: Message, Node: 1, Name: "DATA", Segment: true}}
	r.wire(&wire.Message{Kind: wire.AppendReply, From: 2, To: 1, Term: 3, Has: wire.HasTerm | wire.HasOK}, true)
	require.Equal(t, "n1 receives AppendEntriesReply (term 3 rejected) from n2", r.Texts.Text(r.Events[0].Text))
	require.Equal(t, Refusal, r.Events[0].Kind)
}

func TestEntriesThatNoMessageShowedHaveNoTerm(t *testing.T) {
	track := newTrack(1)
	track.replace(1, withUnknownTerms(0, []Terms{{1, 1}}), 0)
	track.replace(3, withUnknownTerms(2, []Terms{{4, 2}}), 1)
	require.Equal(t, []raftdef.Term{1, 0, 2}, []raftdef.Term{track.Term(2, 1), track.Term(3, 1), track.Term(4, 1)})
}

func TestLossesOfTemporaryFilesAreOmitted(t *testing.T) {
	lost := []drive.Loss{
		{Kind: drive.Remove, Path: "/a", At: 1}, {Kind: drive.Create, Path: "/a", At: 2},
		{Kind: drive.Create, Path: "/tmp", At: 3}, {Kind: drive.Remove, Path: "/tmp", At: 4},
	}
	require.Equal(t, []drive.Loss{lost[1], lost[0]}, significant(lost))
}
