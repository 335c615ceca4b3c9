package generate_test

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/generate"
	"raftsim/internal/generate/faultmodel"
	"raftsim/internal/model/script"
	"raftsim/scenarios/subject"
)

var tours = []func(uint64, generate.Setup) *script.Scenario{generate.Expiries, generate.Walk}

// activitiesOf returns the kinds of activity in the first scenarios of a generator.
func activitiesOf(t *testing.T, generator func(uint64, generate.Setup) *script.Scenario, seeds uint64) []string {
	t.Helper()
	var entries []script.Entry
	for seed := range seeds {
		s := generator(seed, generate.Setup{})
		requireRoundTrip(t, s)
		for _, label := range script.Activities(s.Timeline) {
			entries = append(entries, script.Entry{Activity: strings.TrimRight(label, "-0123456789")})
		}
	}
	return script.Activities(entries)
}

func TestExpiriesStartEveryTimedActivity(t *testing.T) {
	want := "silence lost-election late-vote stale-candidate deposed-leader failover restart stall clock-change " +
		"heartbeats quorum-check lease transfer append-retry snapshot-retry join removal slow-request forced-timeouts " +
		"steady-leader failover-series bottleneck slow-timers"
	require.ElementsMatch(t, strings.Fields(want), activitiesOf(t, generate.Expiries, 400))
}

func TestOnlyTheBuiltInRaftGetsDeadlines(t *testing.T) {
	base, err := script.Read("base", []byte("{name: base, duration: 1s}"))
	require.NoError(t, err)
	for name, c := range map[string]struct {
		generate.Setup
		deadlines bool
	}{
		"built-in":       {generate.Setup{}, true},
		"fixed size":     {generate.Setup{Base: base, Fixed: []string{"cluster.nodes"}}, true},
		"fixed latency":  {generate.Setup{Base: base, Fixed: []string{"network.latency"}}, false},
		"another Raft":   {generate.Setup{Subject: &subject.Subject{Name: "plain", Lacks: subject.Features()}}, false},
		"server":         {generate.Setup{Subject: &subject.Subject{Name: "server", Server: true}}, false},
		"a lying disk":   {generate.Setup{Faults: generate.Selection{Only: subject.AllFaults()}}, false},
		"without a kill": {generate.Setup{Faults: generate.Selection{Skip: []subject.Fault{subject.FaultCrash}}}, false},
	} {
		t.Run(name, func(t *testing.T) {
			s := generate.Expiries(generate.Turns, c.Setup)
			requireRoundTrip(t, s)
			want := []string{"bottleneck-1"}
			if c.deadlines {
				want = []string{"slow-timers-1"}
			}
			require.Equal(t, want, script.Activities(s.Timeline))
			require.Equal(t, c.deadlines, hasDeadlines(s))
			clue := generate.Clue{At: time.Second}
			require.False(t, hasDeadlines(generate.FollowUp(s, 1, clue, 0, c.Subject, c.Faults)))
			require.Equal(t, c.deadlines, hasDeadlines(s), "the follow-up has changed its original")
		})
	}
}

func hasDeadlines(s *script.Scenario) bool {
	return slices.ContainsFunc(s.Expect, func(e script.Expectation) bool { return e.Subject != "" })
}

func TestToursFitSubjectsAndSelections(t *testing.T) {
	fixed := subject.Timing{ElectionMin: 700 * time.Millisecond, Startup: time.Second}
	subjects := []*subject.Subject{
		nil, {Name: "plain", Lacks: subject.Features()}, {Name: "server", Server: true},
		{Name: "fixed", Server: true, Timing: fixed, Lacks: []string{subject.Learners, subject.NamedRPCs}},
	}
	for _, generator := range tours {
		for i, skipped := range subject.DefaultFaults() {
			for k, under := range subjects {
				faults := generate.Selection{Skip: []subject.Fault{skipped}}
				s := generator(uint64(i*len(subjects)+k), generate.Setup{Subject: under, Faults: faults})
				requireRoundTrip(t, s)
				require.NotContains(t, faultmodel.Injected(s), skipped)
				for _, feature := range faultmodel.Features(s) {
					require.True(t, under.Has(feature), feature)
				}
			}
		}
	}
}

func TestToursKeepTheUsersCluster(t *testing.T) {
	for _, cluster := range []string{
		"nodes: 1", "nodes: 2, check_quorum: true, reads: lease", "nodes: 99", "election_timeout: 1m..2m",
		"election_timeout: 2ms, heartbeat: 1ms",
	} {
		base, err := script.Read("base", []byte("{name: base, duration: 1s, network: {loss: 1%}, cluster: {"+cluster+"}}"))
		require.NoError(t, err)
		for _, generator := range tours {
			for seed := range uint64(10) {
				s := generator(seed, generate.Setup{Base: base, Fixed: []string{"cluster", "network"}})
				requireRoundTrip(t, s)
				s.Cluster.Names = base.Cluster.Names
				require.Equal(t, base.Cluster, s.Cluster)
				require.Equal(t, base.Network, s.Network)
			}
		}
	}
}

func TestSchedulesSelectTimedActivities(t *testing.T) {
	const mark = "\x00T\x00X"
	s := generate.Timeouts([]byte(mark + "\x00\x00\x00\x01" + "\x07\x01\x00\x00" + "\x00\x00\x00\x00" + "\x08"))
	require.Equal(t, []string{"restart-1", "stall-2"}, script.Activities(s.Timeline))

	random := rand.NewChaCha8([32]byte{2})
	for n := range 100 {
		schedule := append([]byte(mark), make([]byte, n%50)...)
		_, err := random.Read(schedule[len(mark):])
		require.NoError(t, err)
		s := generate.Timeouts(schedule)
		requireRoundTrip(t, s)
		require.Equal(t, s, generate.Timeouts(schedule[:generate.Played(schedule)]))
	}
}

func TestWalksRepeatAFewActivities(t *testing.T) {
	want := "won-election lost-election split-vote deposed-leader repair catch-up snapshot crash disk-error " +
		"late-messages membership transfer slow-request"
	require.Subset(t, activitiesOf(t, generate.Walk, 60), strings.Fields(want))
	for seed := range uint64(20) {
		s := generate.Walk(seed, generate.Setup{})
		kinds := activitiesOf(t, func(uint64, generate.Setup) *script.Scenario { return s }, 1)
		require.LessOrEqual(t, len(kinds), 6)
		require.Greater(t, len(script.Activities(s.Timeline)), len(kinds))
	}
}

func TestSwarmHasWalksThatAimAtDeadlines(t *testing.T) {
	walks, deadlines := 0, 0
	for seed := range uint64(500) {
		timeline := generate.Swarm(seed, 0).Timeline
		if len(script.Activities(timeline)) == 0 {
			continue
		}
		walks++
		for _, e := range timeline {
			if await, ok := e.Action.(script.Await); ok && await.Event == script.EventDeadline {
				deadlines++
			}
		}
	}
	require.Equal(t, 21, walks)
	require.Positive(t, deadlines)
}
