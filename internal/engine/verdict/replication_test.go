package verdict_test

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/scenariotest"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/noeffect"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
	"raftsim/scenarios"
	"raftsim/sim"
)

func TestWritesThatNoAppendCarriesAreReported(t *testing.T) {
	for _, hidden := range []bool{false, true} {
		o, wrapped := onTheWire(func(*raftdef.Message) bool { return false }), false
		o.Subject.Declared.Have |= capability.KeyValue
		o.Each = func(r *scenarios.Run, _ *sim.Event) {
			if observe := r.Watch().OnWire; hidden && !wrapped {
				wrapped, r.Watch().OnWire = true, func(m *wire.Message, delivered bool) {
					empty := *m
					empty.Entries = nil
					observe(&empty, delivered)
				}
			}
		}
		r := scenariotest.Play(t, "duration: 2s\ncluster: {nodes: 3}\nclients: {count: 1, rate: 10/s, mix: {put: 100%}}", o)
		require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
		reported := slices.ContainsFunc(r.Omissions, func(n noeffect.Note) bool { return n.Topic == noeffect.Replication })
		require.Equal(t, hidden, reported, r.NotExercised)
	}
}
