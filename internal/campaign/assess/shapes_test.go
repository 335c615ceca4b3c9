package assess

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/engine/progress"
	"raftsim/internal/engine/verdict"
	"raftsim/internal/generate/faultmodel"
	"raftsim/internal/model/obligation"
	"raftsim/internal/model/rule"
	"raftsim/internal/model/shape"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
)

func runByName(t *testing.T, names ...string) []*Row {
	var files []scenarios.File
	for _, name := range names {
		file, err := scenarios.Load(name)
		require.NoError(t, err)
		files = append(files, file)
	}
	r := &Runner{Assessment: New(TestsOf(files...), nil), Observer: Each(nil)}
	r.Effort, r.Seeds = Quick, seedSet(1, 1)
	require.NoError(t, r.Run(t.Context()))
	return r.Rows
}

func runShapes(t *testing.T, faults faultmodel.Selection) *Row {
	return runByName(t, shape.Group+faults.Suffix())[0]
}

func TestEachShapeOfAnActivityIsInterrupted(t *testing.T) {
	for _, row := range runByName(t, "interrupt/write:shape=leader,syncs-slowly",
		"interrupt/write:shape=target,compacts-early", "seed-3:interrupt/write") {
		require.Positive(t, row.activity.Tested, row.File.Path)
	}
}

func TestRuleWithAFixedSeedKeepsItsLine(t *testing.T) {
	row := runByName(t, "seed-3:rules/durable-votes:skip=crash")[0]
	require.True(t, row.IsRule())
	require.True(t, row.Line().Incomplete(), row.Line().Outcome)
}

func TestTraitWithoutAnEffectIsAGap(t *testing.T) {
	rows := runByName(t, "rules/durable-entries:shape=times-out-early", "rules/durable-entries:shape=syncs-slowly")
	require.Equal(t, rule.Partly, rows[0].Line().Outcome)
	require.Contains(t, rows[0].Line().Text, "times-out-early")
	require.Equal(t, rule.Held, rows[1].Line().Outcome)
}

func TestOptionsThatCannotApplyAreRefused(t *testing.T) {
	for name, want := range map[string]string{
		"cases/election:shape=syncs-slowly:skip=slow-disk": "no node can have the trait syncs-slowly",
		"cases/election:shap=syncs-slowly":                 `unknown suffix ":shap=syncs-slowly"`,
		"cases/election:skips=crash:shape=syncs-slowly":    `unknown suffix ":skips=crash"`,
	} {
		_, err := scenarios.Load(name)
		require.ErrorContains(t, err, want)
	}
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
		"no leader": {Obligations: obligation.Plan{{Key: obligation.Key{Kind: obligation.Rule}, Reason: "no leader"}}},
		"full speed": {Obligations: obligation.Plan{
			{Key: obligation.Key{Kind: obligation.Exemption, Name: string(progress.SlowNode)}},
		}},
		"not overtaken": {Rules: []rule.Evidence{{
			Checkable: true, Required: []rule.Requirement{{What: "late", Reason: "not overtaken", NeedsShape: true}},
		}}},
		"no sync": {Obligations: obligation.Plan{{Key: verdict.TraitKey("syncs-slowly"), Reason: "no sync"}}},
	} {
		var row Row
		row.shapes.pairs = []*pairRecord{{Pair: shape.Pair{Shape: shape.Shape{Traits: shape.SyncsSlowly}}}}
		run.Verdict = scenarios.Pass
		row.shapes.add(&run)
		outcome, text := row.shapesOutcome()
		require.Equal(t, standing{label: rule.Partly, absent: true}, outcome)
		require.Regexp(t, "^0 of 1 pairs.*"+reason, text)
	}
}

func TestThresholdOfANodeThatIsDownIsNotShown(t *testing.T) {
	file, err := scenarios.Parse("down.yaml", []byte(`
name: down
duration: 2s
cluster: {snapshot_every: 1000}
clients: {count: 2, rate: 20/s}
shape: {node: n3, traits: [compacts-early]}
timeline: [{at: 1ms, crash: n3}]
expect: [{always: safety}]`))
	require.NoError(t, err)
	require.Contains(t, file.Run(1, scenarios.Options{}).NotExercised,
		"shape: compacts-early: the log of n3 was too short for a snapshot")
}
