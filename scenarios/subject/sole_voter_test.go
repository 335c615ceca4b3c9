package subject_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/selftest/scenariotest"
	"raftsim/raft/raftdef"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
	"raftsim/scenarios/subjects/small"
)

// announcer is a sole voter that commits a command as it appends it, and reports that to the nodes that join.
type announcer struct {
	changeRecorder
	send func(*smallReady, uint64, *small.Message)
	// excess is added to the announced commit index.
	excess raftdef.Index
}

func (a announcer) Propose(command []byte) error {
	err := a.Raft.Propose(command)
	a.Persisted(raftdef.Index(len(*subject.Field[[]raftdef.Entry](a.Raft, "log"))))
	return err
}

func (a announcer) Ready(out *smallReady) bool {
	ready := a.Raft.Ready(out)
	if ready && len(out.Entries) > 0 && len(out.Committed) > 0 {
		rpc := subject.RPC{Kind: raftdef.MsgAppendEntries, Term: out.Term, Commit: out.Commit + a.excess}
		for joiner := range a.asked {
			a.send(out, joiner.ID, &small.Message{RPC: rpc, From: 1, To: joiner.ID})
		}
	}
	return ready
}

func TestSoleVoterAnnouncesOnlySyncedCommits(t *testing.T) {
	f := scenariotest.Parse(t, "duration: 1s\ncluster: {nodes: 1}\ntimeline: [{at: 0s, join: n2}]"+
		scenariotest.Writers)
	for code, core := range map[string]announcer{
		"":                          {send: (*smallReady).Send},
		"unsynced-commit-announced": {send: (*smallReady).SendNow},
		"uncommitted-announced":     {send: (*smallReady).SendNow, excess: 1},
	} {
		r := f.Run(1, wrapped(smallStepped{Blocking: true}, func(r *small.Raft, _ *subject.Host) smallCore {
			return announcer{changeRecorder{r, map[subject.MemberChange]bool{}}, core.send, core.excess}
		}))
		require.Equal(t, code != "", r.Verdict == scenarios.Violation, r.Line())
		if code != "" {
			require.Equal(t, code, r.Code)
		}
	}
}
