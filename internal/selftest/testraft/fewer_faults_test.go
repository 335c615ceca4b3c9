package main_test

import (
	"maps"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/mutation/clause"
	"raftsim/internal/generate/cases"
	"raftsim/internal/model/rule"
	"raftsim/internal/util/tier"
	"raftsim/scenarios"
)

// fewerFaults holds the lines of a server file that rule out power failures, crashes, or crashes and pauses.
var fewerFaults = map[string]string{
	"kills": "unsynced: kept\n", "no-crashes": "skip_faults: [crash]\n", "only-links": "skip_faults: [crash, pause]\n",
}

func serverWith(t *testing.T, setting string) string {
	file := buildServer(t)
	text, err := os.ReadFile(file)
	require.NoError(t, err)
	require.NoError(t, os.WriteFile(file, append(text, fewerFaults[setting]...), 0o600))
	return file
}

// plantedBug is a bug with the rule that catches it, and the further switches that it needs.
type plantedBug struct {
	rule  string
	flags []string
}

func plantedBugs() map[string]plantedBug {
	all := map[string]plantedBug{}
	for _, b := range clause.Breaches() {
		for _, s := range slices.Backward(clause.Settings()) {
			if b.Bug != "" && b.Applies(s) && b.BugSurvives&s == 0 {
				all[b.Bug] = plantedBug{b.Rule, flagsFor(s)}
			}
		}
	}
	for bug, row := range revealing {
		all[bug] = plantedBug{rule: row[0]}
	}
	for bug, row := range memberRules {
		all[bug] = plantedBug{rule: row[0]}
	}
	return all
}

// harmlessWithoutRestart lists the bugs that act only when a node restarts. Without crashes, the rules that catch them
// still run, and rightly hold.
var harmlessWithoutRestart = []string{"boot-commits-log", "boot-skips-entries", "boot-forgets-lease"}

// `make fewer-faults` runs every bug with both settings. A rule gets further seeds, as in the default run.
func TestFewerFaultsHideNoBug(t *testing.T) {
	t.Parallel()
	const seeds = 4
	bugs, pairs := plantedBugs(), []string{}
	for _, bug := range slices.Sorted(maps.Keys(bugs)) {
		pairs = append(pairs, "kills/"+bug)
		if !slices.Contains(harmlessWithoutRestart, bug) {
			pairs = append(pairs, "no-crashes/"+bug)
		}
	}
	for _, pair := range sampledFew(t, pairs) {
		t.Run(pair, func(t *testing.T) {
			t.Parallel()
			setting, bug, _ := strings.Cut(pair, "/")
			file, tested := serverWith(t, setting), rule.Named(bugs[bug].rule)
			if memberRules[bug] != nil {
				file = membersFile(t, fewerFaults[setting])
			}
			mayMiss := tested.Name == rule.PowerFailure || setting != "kills" && tested.Needs&rule.Crashes != 0
			under := withFlags(t, file, append([]string{"-bug=" + bug}, bugs[bug].flags...)...).Subject
			for seed := uint64(1); ; seed++ {
				r := runRule(t, under, tested.Name, seed)
				if r.Verdict == scenarios.Violation {
					return
				}
				e := &r.Rules[0]
				require.NotEqual(t, rule.Held, e.Outcome(), "seed %d", seed)
				if mayMiss {
					t.Logf("survived, %s: %s", e.Outcome(), e)
					return
				}
				require.True(t, seed < seeds && e.NeedsMoreSeeds(), "the bug survives seed %d: %s", seed, e)
			}
		})
	}
}

func TestFewerFaultsRaiseNoAlarm(t *testing.T) {
	t.Parallel()
	var pairs []string
	for _, setting := range slices.Sorted(maps.Keys(fewerFaults)) {
		for i, name := range slices.Concat(cases.Paths(), cases.RulePaths()) {
			pairs = append(pairs, setting+" "+name+" ", setting+" "+name+" "+mixtures[i%len(mixtures)])
		}
	}
	opened := map[[2]string]scenarios.Options{}
	for _, pair := range sampledFew(t, pairs) {
		parts := strings.Split(pair, " ")
		key := [2]string{parts[0], parts[2]}
		if opened[key].Subject == nil {
			opened[key] = withFlags(t, serverWith(t, parts[0]), "-quirk="+parts[2])
		}
		t.Run(pair, func(t *testing.T) {
			f, err := scenarios.LoadFor(opened[key].Subject, parts[1])
			require.NoError(t, err)
			for seed := uint64(1); seed <= *matrixSeeds; seed++ {
				r := f.Run(seed, opened[key])
				require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
			}
		})
	}
}

func TestFewerFaultsStillKeepANodeAway(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	for _, setting := range []string{"no-crashes", "only-links"} {
		under := withFlags(t, serverWith(t, setting), "-option=own-copy-uncounted").Subject
		require.Equal(t, "progress", runRule(t, under, "failover", 1).Property, setting)
	}
}

// sampledFew is like sampled, with a third of the cases.
func sampledFew(t *testing.T, all []string) []string {
	chosen := sampled(t, all)
	if *matrix {
		return chosen
	}
	return chosen[:len(chosen)/3]
}

// Calls that wait for a connection survive a follower's crash, and would restart a damaged transfer.
func TestIgnoredChunkOffsetFailsWithEverySeed(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	for _, setting := range []string{"", "kills"} {
		under := withFlags(t, serverWith(t, setting), "-bug=chunk-offset-ignored").Subject
		for seed := uint64(1); seed <= 3; seed++ {
			r := runRule(t, under, rule.SnapshotRecovery, seed)
			require.Equal(t, scenarios.Violation, r.Verdict, "%q, seed %d", setting, seed)
		}
	}
}
