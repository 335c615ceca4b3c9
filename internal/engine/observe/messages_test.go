package observe

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/raft"
)

// A message is judged unless all that is judged of it was said before.
func TestWhatIsSaidAgain(t *testing.T) {
	entries := func(at raft.Index, terms ...raft.Term) (es []raft.Entry) {
		for k, term := range terms {
			es = append(es, raft.Entry{Index: at + raft.Index(k), Term: term})
		}
		return es
	}
	appends := func(change func(*raft.AppendEntries)) *raft.Message {
		m := &raft.Message{Kind: raft.MsgAppendEntries, Term: 4, Incarnation: 9}
		m.Append = raft.AppendEntries{PrevIndex: 7, PrevTerm: 3, Commit: 5, Round: 2, Entries: entries(8, 3, 4)}
		change(&m.Append)
		return m
	}
	same := func(*raft.AppendEntries) {}
	var s said
	require.False(t, s.again(2, appends(same)))
	s.take(2, appends(same), 9)
	require.True(t, s.again(2, appends(same)))
	require.True(t, s.again(3, appends(same)), "to whom it goes is not judged")
	for what, change := range map[string]func(*raft.AppendEntries){
		"PrevIndex": func(a *raft.AppendEntries) { a.PrevIndex, a.Entries = 6, entries(7, 3, 4) },
		"PrevTerm":  func(a *raft.AppendEntries) { a.PrevTerm = 2 },
		"Commit":    func(a *raft.AppendEntries) { a.Commit = 6 },
		"Round":     func(a *raft.AppendEntries) { a.Round = 3 },
		"its term":  func(a *raft.AppendEntries) { a.Entries = entries(8, 3, 3) },
		"its index": func(a *raft.AppendEntries) { a.Entries = entries(9, 3, 4) },
		"fewer":     func(a *raft.AppendEntries) { a.Entries = entries(8, 4) },
		"none":      func(a *raft.AppendEntries) { a.Entries = nil },
	} {
		require.False(t, s.again(2, appends(change)), what)
	}
	for what, change := range map[string]func(*raft.Message){
		"Kind":        func(m *raft.Message) { m.Kind = raft.MsgInstallSnapshot },
		"Term":        func(m *raft.Message) { m.Term = 5 },
		"Incarnation": func(m *raft.Message) { m.Incarnation = 8 },
	} {
		m := appends(same)
		change(m)
		require.False(t, s.again(2, m), what)
	}
	heartbeat := appends(func(a *raft.AppendEntries) { a.Entries = nil })
	s.take(2, heartbeat, 9)
	require.False(t, s.again(2, heartbeat), "it does not stand at the end of the log")
	s.take(2, heartbeat, 7)
	require.True(t, s.again(2, heartbeat))
	require.False(t, s.again(2, appends(same)))
}
