package server

import (
	"regexp"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/raft"
)

func TestOnlyTruncationsAreLogged(t *testing.T) {
	at := addresses(t, 2)
	cfg := config(t.TempDir(), 1, at)
	cfg.Join, cfg.Peers = true, map[raft.NodeID]string{2: at[1]}
	cfg.Timeouts.ElectionMin, cfg.Timeouts.ElectionMax = time.Hour, time.Hour
	n := run(t, cfg)
	<-n.booted
	// send delivers entries of the given terms, and returns all truncations so far.
	send := func(term raft.Term, prev raft.Index, prevTerm raft.Term, terms ...raft.Term) []string {
		m := raft.Message{
			Kind: raft.MsgAppendEntries, From: 2, To: 1, Term: term, Cluster: ClusterNumber(cfg.Cluster), Incarnation: 1,
			Append: raft.AppendEntries{PrevIndex: prev, PrevTerm: prevTerm},
		}
		for i, entryTerm := range terms {
			m.Append.Entries = append(m.Append.Entries, raft.Entry{Index: prev + 1 + raft.Index(i), Term: entryTerm})
		}
		n.inbox.put(event{messages: []raft.Message{m}})
		require.NoError(t, n.onLoop(within(t), func() {}))
		return regexp.MustCompile(`truncates.*`).FindAllString(n.said.String(), -1)
	}
	require.Empty(t, send(3, 0, 0, 1, 3, 3, 3), "new entries")
	require.Empty(t, send(3, 0, 0, 1, 3), "a repeated prefix")
	require.Empty(t, send(2, 1, 1, 2), "a stale leader")
	require.Empty(t, send(4, 2, 2, 4), "a mismatch of the previous entry")
	require.Equal(t, []string{"truncates its log: entries 3 to 4 conflict with the log of Node n2"},
		send(5, 1, 1, 3, 5, 5, 5))
}
