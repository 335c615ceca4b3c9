package mutation_test

import (
	"bytes"
	"encoding/json"
	"errors"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/assess"
	"raftsim/internal/campaign/mutation"
	"raftsim/internal/campaign/mutation/clause"
	"raftsim/internal/model/rule"
	"raftsim/internal/model/script"
	"raftsim/internal/util/tier"
	"raftsim/scenarios"
)

// clauseMutants returns the breach of each mutant in the table, by the mutant's name.
func clauseMutants() map[string]clause.Breach {
	breaches := map[string]clause.Breach{}
	for _, b := range clause.Breaches() {
		if b.Mutant != "" {
			breaches[mutation.Name(b.Mutant)] = b
		}
	}
	return breaches
}

func findClauseMutant(t *testing.T, c *mutation.Checkout, b clause.Breach) *mutation.Mutant {
	m, err := c.Find(filepath.Join(c.Root, mutation.Folder, b.Mutant+mutation.Extension))
	require.NoError(t, err)
	return m
}

func TestClauseMutantsApply(t *testing.T) {
	c, listed := open(t), clauseMutants()
	for _, b := range listed {
		checkApplies(t, c, findClauseMutant(t, c, b))
	}
	files := mutantsIn(t, c, clausesDir)
	require.Subset(t, slices.Collect(maps.Keys(listed)), namesOf(files), "each file needs a row in the table")
}

// writeRule writes the scenario of a rule in a setting, and returns its path.
func writeRule(t *testing.T, name string, s clause.Setting) string {
	f, err := scenarios.Load("rules/" + name)
	require.NoError(t, err)
	sc := *f.With(1)
	sc.Cluster.PreVote, sc.Cluster.CheckQuorum = s&clause.PreVote != 0, s&clause.Loyal != 0
	path := filepath.Join(t.TempDir(), name+".yaml")
	require.NoError(t, os.WriteFile(path, script.Format(&sc), 0o600))
	return path
}

// ruleRun is a part of a line of `raftsim run --json`.
type ruleRun struct {
	Verdict, Property, Code, Detail string
	Rules                           []assess.RuleRecord
}

func runRule(t *testing.T, raftsim, file, seed string) (run ruleRun) {
	var stderr bytes.Buffer
	cmd := exec.CommandContext(t.Context(), raftsim, "run", "--json", "--seed", seed, file)
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if failed := (*exec.ExitError)(nil); !errors.As(err, &failed) {
		require.NoError(t, err)
	}
	require.NoError(t, json.NewDecoder(bytes.NewReader(out)).Decode(&run), stderr.String())
	return run
}

// A run in which the mutant survives must not leave the rule held. `make clauses` runs every mutant.
func TestClauseMutantsBreakTheirRules(t *testing.T) {
	requireTier(t, tier.CI)
	c, breaches := open(t), clauseMutants()
	names := slices.Sorted(maps.Keys(breaches))
	if !*every {
		names = tier.Sample(t, names, 1)
	}
	for _, name := range names {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			b := breaches[name]
			raftsim, err := c.Build(t.Context(), findClauseMutant(t, c, b))
			require.NoError(t, err)
			for _, s := range slices.DeleteFunc(clause.Settings(), func(s clause.Setting) bool { return !b.Applies(s) }) {
				t.Run(s.String(), func(t *testing.T) { requireBroken(t, raftsim, b.Rule, writeRule(t, b.Rule, s)) })
			}
		})
	}
}

func requireBroken(t *testing.T, raftsim, name, file string) {
	var run ruleRun
	for _, seed := range []string{"1", "2", "3"} {
		run = runRule(t, raftsim, file, seed)
		if run.Verdict == string(scenarios.Violation) {
			break
		}
		require.NotEmpty(t, run.Rules, "%+v", run)
		require.NotEqual(t, rule.Held, run.Rules[0].Outcome, "seed %s: %+v", seed, run)
	}
	broken := func(r assess.RuleRecord) bool { return r.Name == name && r.Outcome == assess.Failed }
	require.True(t, slices.ContainsFunc(run.Rules, broken), "%+v", run)
}
