package compaction

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	_ "raftsim/internal/builtin" // it declares the counters of the Raft that a subject here wraps
	"raftsim/internal/engine/probe"
	"raftsim/internal/generate/cases"
	"raftsim/internal/generate/faultmodel"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/rule"
	"raftsim/internal/model/script"
	"raftsim/raft/nodeenv"
	"raftsim/raft/raftdef"
	"raftsim/raft/replica"
	"raftsim/scenarios/subject"
)

func TestEscalation(t *testing.T) {
	type sighting = probe.Sighting
	for name, c := range map[string]struct {
		// from is the index of the first load with the outcome then. The loads before it lead to no snapshot.
		from int
		then outcome
		// found and recovery are the writes of the load that is found, and of that for the test of recovery.
		tried, found, recovery int
		reason                 string
	}{
		"sent at once":  {0, outcome{Sighting: sighting{Sent: true}}, 1, 40, 100, ""},
		"sent later":    {3, outcome{Sighting: sighting{Sent: true}}, 4, 1500, 1500, ""},
		"on request":    {7, outcome{Sighting: sighting{Sent: true}}, 7, 40, 100, ""},
		"never":         {99, outcome{}, 7, 0, 100, "none after 11000, or 600"},
		"only in files": {2, outcome{Sighting: sighting{Taken: true, Reason: "unsent"}}, 7, 200, 200, "unsent"},
		"in files, with opaque messages": {
			2, outcome{Sighting: sighting{Taken: true, Opaque: true, Reason: "?"}}, 3, 200, 200, "",
		},
		"overloaded": {
			3, outcome{Sighting: sighting{Taken: true, Overloaded: true, Reason: "slow"}}, 6, 0, 100, "none after 200; slow",
		},
		"opaque":             {0, outcome{Sighting: sighting{Opaque: true, Reason: "?"}}, 7, 0, 100, "?"},
		"failed, but served": {3, outcome{Sighting: sighting{Reason: "?"}, Failed: true}, 6, 0, 1500, "?"},
		"failed":             {3, outcome{Failed: true}, 4, 0, 1500, "none after 200"},
	} {
		loads, tried := cases.SnapshotLoads(), 0
		s := escalate(loads, func(l cases.SnapshotLoad) outcome {
			tried++
			if slices.Index(loads, l) >= c.from {
				return c.then
			}
			return outcome{Sighting: sighting{Reason: fmt.Sprint("none after ", l.Writes)}}
		})
		got := []int{tried, s.Load.Writes, s.LoadOf(rule.SnapshotRecovery).Writes}
		require.Equal(t, []int{c.tried, c.found, c.recovery}, got, name)
		require.Equal(t, c.reason, s.Reason, name)
	}
}

func TestRulesWriteAsMuchAsTheSnapshotTook(t *testing.T) {
	for entries, want := range map[int]int{0: 200, 10: rule.FewWrites, 104: 104, 9000: 400} {
		s := Survey{Load: script.SnapshotLoad{Writes: 200, Idle: time.Minute}, Entries: entries}
		require.Equal(t, script.SnapshotLoad{Writes: want, Idle: time.Minute}, s.LoadOf(rule.Snapshots))
	}
	require.Zero(t, Survey{}.LoadOf(rule.Snapshots))
}

func TestReasonsWithoutNumbersStaySeparate(t *testing.T) {
	require.Equal(t, "slow; stopped", joinReasons([]string{"slow", "stopped"}))
}

func TestAuditWrites(t *testing.T) {
	type load = script.SnapshotLoad
	for want, s := range map[int]Survey{
		rule.FewWrites: {},
		104:            {Load: load{Writes: 200}, Entries: 104},
		200:            {Suspect: load{Writes: 200}},
		310:            {Load: load{Writes: 40, Idle: time.Minute}},
		1500:           {Load: load{Writes: 1500, Idle: time.Minute}},
	} {
		require.Equal(t, want, s.AuditWrites(&script.Cluster{}, 310))
	}
	require.Equal(t, 110, Survey{}.AuditWrites(&script.Cluster{SnapshotEvery: 50, SnapshotKeep: 10}, 310))
}

func TestCanceledSurveyIsRepeated(t *testing.T) {
	var builtIn *subject.Subject
	caps, boots := builtIn.Capabilities(), 0
	caps.Have |= capability.Costly
	under := &subject.Subject{Name: "costly", Declared: &caps}
	under.Boot = func(id raftdef.NodeID, env nodeenv.Env, o nodeenv.Options) (nodeenv.Process, error) {
		boots++
		return replica.New(o)(id, env)
	}
	var faults faultmodel.Selection
	require.Zero(t, Until(func() error { return context.Canceled }, rule.Snapshots, under, faults))
	require.Equal(t, rule.FewWrites, Until(nil, rule.Snapshots, under, faults).Load.Writes)
	boots = 0
	require.Equal(t, rule.FewWrites, Until(nil, rule.SnapshotRecovery, under, faults).Load.Writes)
	require.Zero(t, boots, "a complete survey serves every rule")
	require.Zero(t, Until(nil, rule.Snapshots, builtIn, faults))
}
