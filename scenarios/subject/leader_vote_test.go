package subject_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/raft/raftdef"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
	"raftsim/scenarios/subjects/small"
)

// adopting takes the sender of each current message of a kind as its leader and its vote.
type adopting struct {
	*small.Raft
	kind raftdef.MessageKind
	// names makes Ready name any vote as the leader, which must excuse nothing.
	names bool
}

func (a adopting) Ready(out *smallReady) bool {
	more := a.Raft.Ready(out)
	out.Leader = 0
	if a.names && out.Role == raftdef.Follower {
		out.Leader = out.Vote
	}
	return more
}

func (a adopting) Step(m *small.Message) error {
	err := a.Raft.Step(m)
	if m.Kind == a.kind && m.Term == *subject.Field[raftdef.Term](a.Raft, "term") &&
		*subject.Field[raftdef.Role](a.Raft, "role") == raftdef.Follower {
		*subject.Field[uint64](a.Raft, "vote") = m.From
	}
	return err
}

func TestCoreMayStoreLeaderAsVote(t *testing.T) {
	run := func(name string, seed uint64, kind raftdef.MessageKind) scenarios.Result {
		host := smallStepped{Batches: seed%4 < 2, Blocking: seed%2 == 0, ExactTimers: true, Lacks: smallLacks}
		wrap := func(r *small.Raft, _ *subject.Host) smallCore {
			return adopting{r, kind, kind == raftdef.MsgRequestVote && seed >= 4}
		}
		return load(t, name).Run(seed, wrapped(host, wrap))
	}
	for seed := range uint64(8) {
		for _, name := range []string{scenarios.Fuzz, "rules/one-vote-per-term", "rules/durable-votes"} {
			r := run(name, seed, raftdef.MsgAppendEntries)
			require.Equal(t, scenarios.Pass, r.Verdict, "%s, seed %d: %s", name, seed, r.Line())
		}
		require.Equal(t, scenarios.Violation, run("rules/one-vote-per-term", seed, raftdef.MsgRequestVote).Verdict)
	}
}
