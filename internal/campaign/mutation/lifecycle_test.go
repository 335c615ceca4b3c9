package mutation_test

import (
	"fmt"
	"path/filepath"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/userfile"
	"raftsim/internal/model/script"
	"raftsim/internal/selftest/lifecycle"
	"raftsim/internal/selftest/switched"
	"raftsim/internal/util/tier"
	"raftsim/scenarios"
)

// followMutant treats a mutant as a user's bug, which ten seeds of a scenario find. check may be "".
func followMutant(t *testing.T, name, check, path string, first uint64) {
	program, err := switchedCommand()
	require.NoError(t, err)
	if userfile.IsRegular(path) {
		path, err = filepath.Abs(path)
		require.NoError(t, err)
	}
	bug, edit := switched.Variable+"="+name, switched.EditVariable+"="
	versions := map[lifecycle.Version][]string{
		lifecycle.Buggy:  {bug, edit + switched.Unedited},
		lifecycle.Edited: {bug, edit + switched.Edited},
		lifecycle.Fixed:  {edit + switched.Edited},
	}
	file, err := scenarios.Load(path)
	require.NoError(t, err)
	lifecycle.Follow(t, lifecycle.Bug{
		Expected: check != "" && file.Scenario != nil && file.Scenario.Violates() == check,
		Program:  program, Install: func(v lifecycle.Version) []string { return versions[v] },
		Find: []string{path, "--seeds", fmt.Sprintf("%d..%d", first, first+9)}, Check: check, ShrinkRuns: 300,
		Scripted: check == "", // some stored catches are
	})
}

func TestLifeCycleOfEveryCheck(t *testing.T) {
	// Without a scenario, the mutant's stored catch serves. alone turns off the invariants that would fail first.
	bugs := map[string]struct {
		mutant, scenario string
		alone            bool
	}{
		"election-safety":       {"quorum-third", "", true},
		"leader-append-only":    {"leader-drops-uncommitted", "", true},
		"log-matching":          {"prev-term-unchecked", "testdata/diverged-log.yaml", true},
		"leader-completeness":   {"vote-without-log-check", "", true},
		"state-machine-safety":  {"commit-past-verified", "", true},
		"committed-entries":     {mutant: "joint-by-one-majority"},
		"durable-promises":      {mutant: "vote-before-fsync"},
		"durable-state":         {"vote-not-restored", "", true},
		"monotonic":             {mutant: "commit-goes-back"},
		"client-once":           {mutant: "session-not-deduplicated"},
		"configuration-changes": {mutant: "learner-restored-as-voter"},
		"incarnations":          {"wiped-node-keeps-its-name", "wiped-node", true},
		"refinement":            {mutant: "candidate-claims-more"},
		script.Linearizability:  {"read-unconfirmed", "reads-when-cut-off", true},
		script.ReplicasAgree:    {mutant: "refusal-forgotten"},
		script.LeaderPresent:    {mutant: "vote-kept-over-terms", scenario: "simultaneous-timeouts"},
		script.MembersAgree:     {mutant: "vote-kept-over-terms", scenario: "testdata/join-after-failover.yaml"},
		script.CountsHold:       {mutant: "heartbeat-ignored"},
		script.TimingHolds:      {mutant: "heartbeat-ignored", scenario: "testdata/steady-leader.yaml"},
		script.Progress:         {mutant: "no-noop", scenario: "mit-3b-leader-failure"},
		script.NoPanic:          {mutant: "gap-unchecked"},
		script.Promises:         {mutant: "stands-without-asking"},
		script.Contradiction:    {mutant: "write-of-the-log-that-was"},
	}
	for _, check := range script.Properties() {
		if slices.Contains([]string{script.Assertion, script.Workload, script.API}, check) {
			continue // only programs have these checks, so no mutant fails them
		}
		t.Run(check, func(t *testing.T) {
			t.Parallel()
			b := bugs[check]
			file, seed, ok := storedCatch(t, b.mutant)
			require.True(t, ok, "name a mutant that fails this check")
			requireTier(t, tier.CI)
			c := open(t)
			var err error
			if b.scenario != "" {
				seed = 1
				file, err = scenarios.Load(b.scenario)
				require.NoError(t, err)
			}
			if b.alone {
				file, err = c.Alone(file, check)
				require.NoError(t, err)
			}
			followMutant(t, b.mutant, check, file.Path, seed)
		})
	}
}

// Without -every, one mutant keeps the test itself working.
func TestLifeCycleOfEveryMutant(t *testing.T) {
	requireTier(t, tier.CI)
	all, err := open(t).Shipped()
	require.NoError(t, err)
	for _, m := range all {
		if !*every && m.Name != canary {
			continue
		}
		t.Run(m.Name, func(t *testing.T) {
			t.Parallel()
			file, seed, ok := storedCatch(t, m.Name)
			require.True(t, ok, "%s has no run for this mutant; run make catches", catchesFile)
			if m.Name == "no-noop" { // its catch fails without any fault, so shrink refuses it
				file.Path = "mit-3b-leader-failure"
			}
			followMutant(t, m.Name, "", file.Path, seed)
		})
	}
}

// A correct Raft also misses this latency if the crash hits the leader, or if a client that never writes stays with the
// follower. The shrinker has no correct Raft to consult.
func TestMissedLatencyShrinksToATestThatTheFixPasses(t *testing.T) {
	requireTier(t, tier.CI)
	for _, first := range []uint64{1, 6, 12} {
		followMutant(t, "reads-wait-after-shrink", "", "scenarios/reads-after-removal.yaml", first)
	}
}

// Only with `liveness` is this bug a missed member. A correct Raft misses it too, if the run ends soon after the join.
func TestMissedJoinShrinksToATestThatTheFixPasses(t *testing.T) {
	requireTier(t, tier.CI)
	followMutant(t, "new-disk-unnoticed", script.MembersAgree, "testdata/rejoin-with-liveness.yaml", 1)
}
