package observe

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/raft/raftdef"
)

// A message is judged unless all that is judged of it was said before.
func TestWhatIsSaidAgain(t *testing.T) {
	entries := func(at raftdef.Index, terms ...raftdef.Term) (es []raftdef.Entry) {
		for k, term := range terms {
			es = append(es, raftdef.Entry{Index: at + raftdef.Index(k), Term: term})
		}
		return es
	}
	appends := func(change func(*raftdef.AppendEntries)) *raftdef.Message {
		m := &raftdef.Message{Kind: raftdef.MsgAppendEntries, Term: 4, Incarnation: 9}
		m.Append = raftdef.AppendEntries{PrevIndex: 7, PrevTerm: 3, Commit: 5, Round: 2, Entries: entries(8, 3, 4)}
		change(&m.Append)
		return m
	}
	same := func(*raftdef.AppendEntries) {}
	var s said
	require.False(t, s.again(2, appends(same)))
	s.take(2, appends(same), 9)
	require.True(t, s.again(2, appends(same)))
	require.True(t, s.again(3, appends(same)), "to whom it goes is not judged")
	for what, change := range map[string]func(*raftdef.AppendEntries){
		"PrevIndex": func(a *raftdef.AppendEntries) { a.PrevIndex, a.Entries = 6, entries(7, 3, 4) },
		"PrevTerm":  func(a *raftdef.AppendEntries) { a.PrevTerm = 2 },
		"Commit":    func(a *raftdef.AppendEntries) { a.Commit = 6 },
		"Round":     func(a *raftdef.AppendEntries) { a.Round = 3 },
		"its term":  func(a *raftdef.AppendEntries) { a.Entries = entries(8, 3, 3) },
		"its index": func(a *raftdef.AppendEntries) { a.Entries = entries(9, 3, 4) },
		"fewer":     func(a *raftdef.AppendEntries) { a.Entries = entries(8, 4) },
		"none":      func(a *raftdef.AppendEntries) { a.Entries = nil },
	} {
		require.False(t, s.again(2, appends(change)), what)
	}
	for what, change := range map[string]func(*raftdef.Message){
		"Kind":        func(m *raftdef.Message) { m.Kind = raftdef.MsgInstallSnapshot },
		"Term":        func(m *raftdef.Message) { m.Term = 5 },
		"Incarnation": func(m *raftdef.Message) { m.Incarnation = 8 },
	} {
		m := appends(same)
		change(m)
		require.False(t, s.again(2, m), what)
	}
	heartbeat := appends(func(a *raftdef.AppendEntries) { a.Entries = nil })
	s.take(2, heartbeat, 9)
	require.False(t, s.again(2, heartbeat), "it does not stand at the end of the log")
	s.take(2, heartbeat, 7)
	require.True(t, s.again(2, heartbeat))
	require.False(t, s.again(2, appends(same)))
}
