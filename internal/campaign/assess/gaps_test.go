package assess

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/triage"
	"raftsim/internal/linux/source"
	"raftsim/internal/model/obligation"
	"raftsim/internal/model/rule"
)

func TestEveryUnfinishedTestIsAShownGap(t *testing.T) {
	under := costlyRaft()
	under.Declared.Cluster.BootCalls = StageCalls / 8
	q := Request{Default: true, Effort: Normal}
	q.Sweep.Run.Subject = under
	r := NewRunner(q)
	require.NoError(t, r.Run(t.Context()))
	shown, outcomes := r.Gaps().Of(triage.TestGap).In(triage.ShortView), []string{}
	for _, row := range r.Rows {
		line := row.Line()
		unfinished := line.State == obligation.NotShown || row.limited
		listed := slices.ContainsFunc(shown, func(g triage.Gap) bool { return g.Scenario == row.Name })
		if unfinished {
			outcomes = append(outcomes, line.Outcome)
		}
		if line.Outcome != rule.NotCheckable {
			require.Equal(t, unfinished, listed, "%+v", line)
		}
	}
	require.Subset(t, outcomes, []string{NotRun, rule.Partly, Passed})
}

func TestHalfOfTheRulesAreEnough(t *testing.T) {
	require.False(t, RuleCount{Applicable: 26, Tested: 13}.TooFew())
	require.True(t, RuleCount{Applicable: 27, Tested: 13}.TooFew())
	require.False(t, RuleCount{}.TooFew())
}

func TestDiscardedRunCoversNoFunction(t *testing.T) {
	program := source.Program{Table: &source.Table{
		Files:     []string{"raft.go"},
		Functions: []source.Function{{Name: "vote", Line: 1}, {Name: "install", Line: 2}},
		Sites:     []source.Site{{Line: 1}, {Line: 2, Function: 1}},
	}}
	r := NewRunner(Request{})
	r.WatchFunctions()
	for seed, sites := range [][]int{{0, 1}, {0}} {
		r.lines.observe(RunID{Seed: uint64(seed)}, func(observe source.Observer) {
			for _, site := range sites {
				require.True(t, observe(1, program).Wants(site))
				observe(1, program).Hit(site, 0)
			}
		})
	}
	r.lines.count(RunID{Seed: 1})
	require.Equal(t, []string{"install"}, r.Functions().NeverRan)
}
