package narrative

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/explain/recording"
	"raftsim/internal/failure"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
)

// withHeartbeats returns a run in which n2 accepts an append from n1 every second. n1 has nine entries, and n2 five.
func withHeartbeats(a recording.Append) (*finder, *Violation) {
	const seconds = 9
	f := withTraffic(seconds, func(int) []recording.Transmission {
		return []recording.Transmission{
			{Kind: wire.Append, From: 1, To: 2, Append: a, Delivered: true},
			{Kind: wire.AppendReply, From: 2, To: 1, Append: a},
		}
	})
	for i := range f.Events {
		f.Events[i].Kind, f.Events[i].From, f.Events[i].Node = recording.Reply, 2, 1
	}
	f.Nodes[0].States = []state{{Up: true, Status: raftdef.Status{ID: 1, Role: raftdef.Leader, LastIndex: 9}}}
	f.Nodes[1].States = []state{{Up: true, Status: raftdef.Status{ID: 2, LastIndex: 5}}}
	return f, &Violation{kind: failure.ReplicaBehind, leader: 1, behind: 2, at: seconds, Patience: time.Second}
}

func TestEntriesThatAreNotSentAreNamed(t *testing.T) {
	require.Contains(t, unsentEntries(withHeartbeats(recording.Append{Prev: 5, End: 5})).Text, "sent n2 neither entries")
	require.Empty(t, unsentEntries(withHeartbeats(recording.Append{Prev: 5, End: 6})).Text)
}

func TestUnappliedEntryNeedsItsCommitIndex(t *testing.T) {
	for commit, want := range map[raftdef.Index]string{5: "commit index 5, but has not applied entry 3", 2: "^$"} {
		f, v := withHeartbeats(recording.Append{Prev: 5, End: 5, Commit: commit})
		v.Fields = failure.Fields{Applied: 2, Index: 5}
		require.Regexp(t, want, unappliedCommit(f, v).Text)
	}
}
