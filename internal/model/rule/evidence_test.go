package rule_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/model/rule"
)

func TestHeldNeedsEveryRequiredSituation(t *testing.T) {
	run := func(seen string, required ...rule.Requirement) *rule.Evidence {
		return &rule.Evidence{Checkable: true, Situations: []rule.Situation{{What: seen, Count: 2}}, Required: required}
	}
	vote, read := rule.Requirement{What: "late vote(s)", Reason: "none came"}, rule.Requirement{What: "read(s)"}
	var sum rule.Evidence
	sum.Add(run(read.What, vote, read))
	require.Equal(t, rule.Partly, sum.Outcome())
	require.Equal(t, "1 of 2 situations; no late vote, because none came", sum.String())
	require.True(t, sum.NeedsMoreSeeds())

	sum.Add(run(read.What, rule.Requirement{What: vote.What, Reason: "it takes five nodes", Futile: true}, read))
	require.Equal(t, "1 of 2 situations; no late vote, because it takes five nodes", sum.String())
	require.False(t, sum.NeedsMoreSeeds())

	sum.Add(run(vote.What, vote, read))
	require.Equal(t, rule.Held, sum.Outcome())
	require.Equal(t, "2 of 2 situations", sum.String())
	require.Equal(t, "4 reads, 2 late votes", sum.Counts())

	vote.Moot, vote.Reason = true, "one vote wins"
	require.Equal(t, "1 of 1 situation; 1 more cannot apply: one vote wins", run(read.What, vote, read).String())
}

func TestManyMissingSituationsShareAName(t *testing.T) {
	var e rule.Evidence
	e.Saw("leader(s)", 1)
	e.Require("leader(s)")
	for _, what := range []string{"vote(s)", "append(s)", "boot(s)"} {
		e.Require(what).Reason = "the run ended"
	}
	require.Equal(t, "1 of 4 situations; no vote (and 2 more), because the run ended", e.String())
}
