package verdict_test

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/model/capability"
	"raftsim/internal/model/noeffect"
	"raftsim/internal/selftest/scenariotest"
	"raftsim/raft/raftdef"
	"raftsim/scenarios"
)

func TestWritesThatNoAppendCarriesAreReported(t *testing.T) {
	for _, hidden := range []bool{false, true} {
		none := func(*raftdef.Message) bool { return false }
		o := scenariotest.OnTheWire(none)
		if hidden {
			o = scenariotest.Announcing(none, func(time.Duration, int64) int64 { return scenariotest.WithoutEntries })
			o.Blind = true // the replies acknowledge entries that were never seen
		}
		o.Subject.Declared.Have |= capability.KeyValue
		r := scenariotest.Play(t, "duration: 2s\ncluster: {nodes: 3}\nclients: {count: 1, rate: 10/s, mix: {put: 100%}}", o)
		require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
		reported := slices.ContainsFunc(r.Omissions, func(n noeffect.Note) bool { return n.Topic == noeffect.Replication })
		require.Equal(t, hidden, reported, r.NotExercised)
	}
}
