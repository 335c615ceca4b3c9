package verdict_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/selftest/scenariotest"
	"raftsim/raft/raftdef"
)

func TestLateReplicaIsComparedWithTheLeader(t *testing.T) {
	stuck := scenariotest.Breaking(scenariotest.Broken{OnReceive: func(b *scenariotest.Broken, m *raftdef.Message) bool {
		return b.ID == 1 && b.Env.Now() > time.Second && (len(m.Append.Entries) > 0 || m.Kind == raftdef.MsgInstallSnapshot)
	}})
	for compacts, code := range map[string]string{"n2": "follower-behind", "n3": "follower-needs-snapshot"} {
		r := scenariotest.Play(t, "duration: 2s\ncluster: {pre_vote: true, snapshot_keep: 0}\n"+
			"timeline: [{at: 0s, timeout: n3}, {during: 1s..1900ms, crash: n1}, {at: 1800ms, snapshot: "+compacts+"}]\n"+
			"expect: {replicas: identical}"+scenariotest.Writers, stuck)
		require.Equal(t, "replicas-identical/"+code, r.Property+"/"+r.Code, r.Line())
		require.Equal(t, raftdef.NodeID(3), r.Fields.Peer, r.Line())
	}
}
