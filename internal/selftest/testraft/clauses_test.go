package main_test

import (
	"maps"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/assess"
	"raftsim/internal/campaign/mutation/clause"
	"raftsim/internal/model/rule"
	"raftsim/internal/util/tier"
	"raftsim/scenarios"
	"raftsim/scenarios/subject/server"
)

// flagsFor returns the switches of a setting. The server file declares none of them.
func flagsFor(s clause.Setting) []string {
	quirks, options := "-quirk=", "-option="
	if s&clause.PreVote != 0 {
		quirks += "prevote,"
	}
	if s&clause.Loyal != 0 {
		quirks, options = quirks+"sticky-leader,checkquorum", options+"leader-ignores-votes"
	}
	return []string{quirks, options}
}

// sampledCells runs all cases with -matrix, and otherwise one for each rule in broken, and a few others.
func sampledCells(t *testing.T, cells map[string]func(*testing.T), broken map[string]string) {
	names := slices.Sorted(maps.Keys(cells))
	if !*matrix {
		tier.Require(t, tier.CI)
		names = tier.Cover(t, names, 2, func(name string) string { return broken[name] })
	}
	for _, name := range names {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			cells[name](t)
		})
	}
}

// A run in which the bug survives must not leave the rule held. The default run then tries further seeds, as this does.
func TestClauseBugsBreakTheirRules(t *testing.T) {
	t.Parallel()
	broken := map[string]string{}
	file, cells := buildServer(t), map[string]func(*testing.T){}
	for _, b := range clause.Breaches() {
		for _, s := range clause.Settings() {
			if b.Bug == "" || !b.Applies(s) {
				continue
			}
			if b.BugSurvives&s == 0 {
				broken[b.Bug+"/"+s.String()] = b.Rule
			}
			cells[b.Bug+"/"+s.String()] = func(t *testing.T) {
				under, err := server.Open(file, append(flagsFor(s), "-bug="+b.Bug)...)
				require.NoError(t, err)
				// Some bugs fail fewer than half of the runs, so they get as many seeds as with --effort thorough.
				seeds := uint64(20)
				maySurvive := b.BugSurvives&s != 0
				if maySurvive {
					seeds = 3
				}
				r := runRule(t, under, b.Rule, 1)
				for seed := uint64(2); seed <= seeds && r.Verdict == scenarios.Pass; seed++ {
					require.NotEqual(t, rule.Held, r.Rules[0].Outcome(), "seed %d: %s", r.Seed, &r.Rules[0])
					r = runRule(t, under, b.Rule, seed)
				}
				var broken []string
				for _, one := range r.Split() {
					if named := assess.BrokenRule(&one); named != nil {
						broken = append(broken, named.Name)
					}
				}
				// A bug that its rule misses may still fail the final check of progress, which blames no rule.
				if maySurvive && len(broken) == 0 {
					require.NotEqual(t, rule.Held, r.Rules[0].Outcome())
					return
				}
				require.Equal(t, scenarios.Violation, r.Verdict, "%s: %v", r.Line(), r.Rules)
				require.Contains(t, broken, b.Rule, "%s: %s", r.ID, r.Line())
			}
		}
	}
	sampledCells(t, cells, broken)
}

func TestClauseRulesRaiseNoAlarm(t *testing.T) {
	t.Parallel()
	file, cells := buildServer(t), map[string]func(*testing.T){}
	for _, b := range clause.Breaches() {
		for _, s := range clause.Settings() {
			cells[b.Rule+"/"+s.String()] = func(t *testing.T) {
				flags := flagsFor(s)
				if b.Rule == rule.SnapshotRecovery {
					flags[1] += ",chunks"
				}
				under, err := server.Open(file, flags...)
				require.NoError(t, err)
				for seed := uint64(1); seed <= *matrixSeeds; seed++ {
					r := runRule(t, under, b.Rule, seed)
					require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
					if e := &r.Rules[0]; e.Outcome() != rule.Held {
						t.Logf("seed %d: %s: %s", seed, e.Outcome(), e)
					}
				}
			}
		}
	}
	sampledCells(t, cells, nil)
}

func TestClauseBugsExist(t *testing.T) {
	t.Parallel()
	program, listed := filepath.Join(filepath.Dir(buildServer(t)), "testraft"), "\n"
	for _, flag := range []string{"-bugs", "-clause-bugs"} {
		list, err := exec.CommandContext(t.Context(), program, flag).Output()
		require.NoError(t, err)
		listed += string(list)
	}
	for _, b := range clause.Breaches() {
		if b.Bug != "" {
			require.Contains(t, listed, "\n"+b.Bug+"\t")
		}
	}
}
