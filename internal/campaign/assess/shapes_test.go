package assess

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/engine/verdict"
	"raftsim/internal/generate/faultmodel"
	"raftsim/internal/model/obligation"
	"raftsim/internal/model/rule"
	"raftsim/internal/model/shape"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
)

func runShapes(t *testing.T, faults faultmodel.Selection) *Row {
	file, err := scenarios.Load(shape.Group + faults.Suffix())
	require.NoError(t, err)
	r := &Runner{Assessment: New([]scenarios.File{file}, nil), Observer: unobserved{}}
	r.Effort, r.Faults = Quick, faults
	require.NoError(t, r.Run(t.Context()))
	return r.Rows[0]
}

func TestBuiltInRaftShowsEveryPair(t *testing.T) {
	row := runShapes(t, faultmodel.Selection{})
	require.Equal(t, Passed, row.Line().Outcome, row.Line().Text)
	require.Len(t, row.shapes.pairs, len(shape.Pairs(shape.All)))
	for _, p := range row.shapes.pairs {
		require.ElementsMatch(t, p.Names(), p.shown, p.file.Path)
	}
}

func TestExcludedShapesAreNamed(t *testing.T) {
	row := runShapes(t, faultmodel.Selection{Skip: []subject.Fault{subject.FaultSlowDisk}})
	require.Contains(t, row.Line().Text, "without syncs-slowly, because it needs the fault slow-disk")
	require.False(t, slices.ContainsFunc(row.shapes.pairs, func(p *pairRecord) bool {
		return p.Traits.Has(shape.SyncsSlowly)
	}))
}

func TestPairCountsOnlyIfItTookPlace(t *testing.T) {
	for reason, run := range map[string]scenarios.Result{
		"no leader":  {Missed: &verdict.Unchecked{Reason: "no leader"}},
		"full speed": {Exemptions: []string{verdict.SlowNode}},
		"no sync":    {Obligations: obligation.Plan{{Key: verdict.TraitKey("syncs-slowly"), Reason: "no sync"}}},
	} {
		var row Row
		row.shapes.pairs = []*pairRecord{{Pair: shape.Pair{Shape: shape.Shape{Traits: shape.SyncsSlowly}}}}
		run.Verdict = scenarios.Pass
		row.shapes.add(&run)
		outcome, text := row.shapesOutcome()
		require.Equal(t, rule.Partly, outcome)
		require.Regexp(t, "^0 of 1 pairs.*"+reason, text)
	}
}
