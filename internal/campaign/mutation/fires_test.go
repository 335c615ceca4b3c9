package mutation_test

import (
	"cmp"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/checker"
	"raftsim/internal/campaign/mutation"
	"raftsim/internal/model/script"
	"raftsim/internal/util/testcache"
	"raftsim/internal/util/tier"
	"raftsim/scenarios"
)

// canary is part of every sample. Even one mutant compiles most of raftsim again, so the default tier builds none.
const canary = "quorum-third"

// Every invariant has a core that breaks it, and sees so by itself: nothing else is checked.
func TestEveryInvariantFires(t *testing.T) {
	fires := map[string]string{
		"election-safety":      canary,
		"leader-append-only":   "leader-drops-uncommitted",
		"log-matching":         "prev-term-unchecked",
		"leader-completeness":  "vote-without-log-check",
		"state-machine-safety": "commit-past-verified",
		"committed-entries":    "figure-8",
		"durable-promises":     "ack-before-fsync",
		"durable-state":        "vote-not-restored",
		"monotonic":            "commit-goes-back",
		"client-once":          "session-not-deduplicated",

		"configuration-changes": "change-before-term-entry",
		"incarnations":          "wiped-node-keeps-its-name",
		"refinement":            "candidate-claims-more",
	}
	// Where the standard world cannot show it, this scenario does.
	worlds := map[string]string{
		"configuration-changes": "membership-churn",
		"incarnations":          "wiped-node",
	}
	for _, property := range checker.Properties() {
		t.Run(property, func(t *testing.T) {
			t.Parallel()
			name := fires[property]
			require.NotEmpty(t, name, "a property that has never fired does not count: ship a mutant that it sees")
			requireTier(t, tier.CI)
			c := open(t)
			world, err := scenarios.Load(cmp.Or(worlds[property], scenarios.Chaos))
			require.NoError(t, err)
			alone, err := c.Alone(world, property)
			require.NoError(t, err)
			caught(t, name, property, mutation.Hunter{Checkout: c, Worlds: []scenarios.File{alone}})
		})
	}
}

// A third of the votes and one more is what fuzzers of TLA+ specifications are compared by: a published one takes 259 to
// 1,130 runs to see it. Held to the specification, a core shows it in the first few.
func TestAThirdOfTheVotesIsSeenByRefinementWithinTenRuns(t *testing.T) {
	requireTier(t, tier.CI)
	t.Parallel()
	chaos, err := scenarios.Load(scenarios.Chaos)
	require.NoError(t, err)
	c := open(t)
	alone, err := c.Alone(chaos, "refinement")
	require.NoError(t, err)
	m, err := c.Find(canary)
	require.NoError(t, err)
	h := mutation.Hunter{Checkout: c, Worlds: []scenarios.File{alone}, Property: "refinement", Hunts: 5, Seeds: 50}
	score, err := h.Hunt(t.Context(), m)
	require.NoError(t, err)
	require.Empty(t, score.Alarms, "runs that the shipped core fails")
	require.True(t, score.Caught)
	require.LessOrEqual(t, score.SeedsMedian, uint64(10))
	t.Logf("after %d seeds, from %d to %d: %s", score.SeedsMedian, score.SeedsMin, score.SeedsMax, score.Replay)
}

// Whoever serves a read that it may not serve is seen at once, and not only when the read turns out to be of the past.
func TestReadsAreSeenByRefinementWithinTenRuns(t *testing.T) {
	for name, world := range map[string]string{
		"read-unconfirmed":         "reads-when-cut-off",
		"read-before-term-entry":   "lease-reads", // leaders change more often
		"read-before-applied":      "lease-reads", // followers are told without a heartbeat before
		"read-by-stale-leader":     scenarios.Chaos,
		"lease-kept-over-transfer": "lease-handed-over",
		"lease-promise-forgotten":  "lease-over-restarts",
		"round-of-earlier-life":    "lease-reads",
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := open(t)
			requireTier(t, tier.CI)
			m, err := c.Find(name)
			require.NoError(t, err)
			f, err := scenarios.Load(world)
			require.NoError(t, err)
			alone, err := c.Alone(f, "refinement")
			require.NoError(t, err)
			h := mutation.Hunter{Checkout: c, Worlds: []scenarios.File{alone}, Property: "refinement", Hunts: 3, Seeds: 10}
			score, err := h.Hunt(t.Context(), m)
			require.NoError(t, err)
			require.Empty(t, score.Alarms, "runs that the shipped core fails")
			require.True(t, score.Caught, "%d of 3 hunts missed it", score.Missed)
			t.Logf("after %d seeds, from %d to %d: %s", score.SeedsMedian, score.SeedsMin, score.SeedsMax, score.Replay)
		})
	}
}

// fire is a mutant that some property sees, and a world in which the first seeds show it.
type fire struct {
	mutant, world string
	without       string // a property that would see it before, if there is one
}

// So does everything that is judged over a whole run.
func TestEveryExpectationFires(t *testing.T) {
	fires := map[string]fire{
		script.Linearizability: {mutant: "read-by-stale-leader", world: scenarios.Chaos},
		script.ReplicasAgree:   {mutant: "skipped-entries", world: "testdata/skipped-entries.yaml", without: script.Promises},
		script.LeaderPresent:   {mutant: "vote-kept-over-terms", world: "simultaneous-timeouts"},
		script.MembersAgree:    {mutant: "learner-not-promoted", world: "late-joiner"},
		script.CountsHold:      {mutant: "heartbeat-ignored", world: "basic-election"},
		script.TimingHolds:     {mutant: "testdata/slow-failover.mutant", world: "one-datacenter"},
		script.Progress:        {mutant: "no-noop", world: "mit-3b-leader-failure"},
		script.NoPanic:         {mutant: "gap-unchecked", world: "leader-failure"},
		script.Promises:        {mutant: "window-ignored", world: "flow-control"},
		script.Contradiction:   {mutant: "write-of-the-log-that-was", world: "testdata/write-of-the-log-that-was.yaml"},
	}
	for _, property := range script.Properties() {
		// The built-in Raft has no programs and no API of its own. The tests of package server make those checks fire.
		ofServers := []string{script.Assertion, script.Workload, script.API}
		if slices.Contains(checker.Properties(), property) || slices.Contains(ofServers, property) {
			continue
		}
		t.Run(property, func(t *testing.T) {
			t.Parallel()
			f := fires[property]
			require.NotEmpty(t, f.mutant, "a property that has never fired does not count: ship a mutant that it sees")
			requireTier(t, tier.CI)
			c := open(t)
			world, err := scenarios.Load(f.world)
			require.NoError(t, err)
			if property == script.Linearizability { // refinement sees the same, and sooner
				world, err = c.Alone(world, property)
				require.NoError(t, err)
			}
			caught(t, f.mutant, property, mutation.Hunter{Checkout: c, Worlds: []scenarios.File{world}, Without: f.without})
		})
	}
}

// The scenario has no crash, so only a comparison with the disk can reveal the wrong durable index.
func TestOverstatedDurableIndexIsCaught(t *testing.T) {
	requireTier(t, tier.CI)
	f, err := scenarios.Load("testdata/old-write-after-snapshot-bounded.yaml")
	require.NoError(t, err)
	hunter := mutation.Hunter{Checkout: open(t), Worlds: []scenarios.File{f}}
	caught(t, "old-write-after-snapshot-bounded", "durable-promises", hunter)
}

// mostSeeds is far beyond what any of these mutants has needed.
const mostSeeds = 200

// caught requires that one hunt finds a run of the mutant that violates the property, and that the mutant's file
// says the same.
func caught(t *testing.T, name, property string, h mutation.Hunter) {
	t.Helper()
	m, err := h.Checkout.Find(name)
	require.NoError(t, err)
	require.Equal(t, property, m.Property, "what %s is for", m.Name)
	h.Property, h.Hunts, h.Seeds = property, 1, mostSeeds
	score, err := h.Hunt(t.Context(), m)
	require.NoError(t, err)
	require.Empty(t, score.Alarms, "runs that the shipped core fails")
	require.True(t, score.Caught, "%s was not seen by %s within %d seeds", m.Name, property, mostSeeds)
	require.Equal(t, property, score.Property)
	t.Logf("%s after %d seeds: %s", m.Name, score.SeedsMedian, score.Replay)
}

// open returns the checkout that the test is in. Its own mutants share one build.
func open(t *testing.T) *mutation.Checkout {
	t.Helper()
	require.NoError(t, testcache.DependOnModule())
	c, err := mutation.Open(".")
	require.NoError(t, err)
	c.Freeze()
	c.UsePrebuilt(switchedOn(t, c))
	return c
}
