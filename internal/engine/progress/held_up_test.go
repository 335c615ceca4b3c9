package progress_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/model/capability"
	"raftsim/internal/selftest/scenariotest"
	"raftsim/raft/nodeenv"
	"raftsim/raft/raftdef"
	"raftsim/scenarios"
)

// stalledUntil returns a subject on TCP whose messages do not arrive from 2s until some time.
func stalledUntil(end time.Duration) scenarios.Options {
	var clock nodeenv.Env
	o := scenariotest.OnTheWire(func(*raftdef.Message) bool { return clock.Now() >= 2*time.Second && clock.Now() < end })
	o.Subject.Declared.Have |= capability.Streams
	boot := o.Subject.Boot
	o.Subject.Boot = func(id raftdef.NodeID, env nodeenv.Env, options nodeenv.Options) (nodeenv.Process, error) {
		clock = env
		return boot(id, env, options)
	}
	return o
}

func TestProgressAwaitsTheBackoffOfTCP(t *testing.T) {
	for _, timeline := range []string{
		"[{during: 2s..202s, partition: [n1, n2, n3]}]",
		"[{during: 2s..200s, partition: [n1, n2, n3]}, {during: 201s..202s, partition: [n1, n2, n3]}]",
	} {
		text := "duration: 203s\ncluster: {election_timeout: 500ms..600ms}\ntimeline: " + timeline
		for _, expect := range []string{"", "\nexpect: {liveness: core}"} {
			r := scenariotest.Play(t, text+expect, stalledUntil(320*time.Second))
			require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
			r = scenariotest.Play(t, text+expect, stalledUntil(time.Hour))
			require.Equal(t, "progress", r.Property, r.Line())
		}
	}
}

func TestDriftCausesNoBackoff(t *testing.T) {
	r := scenariotest.Play(t, "duration: 203s\ncluster: {election_timeout: 500ms..600ms}\n"+
		"timeline: [{during: 2s..202s, clock: {drift: 1%}, on: n1}]", stalledUntil(320*time.Second))
	require.Equal(t, "progress", r.Property, r.Line())
}
