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

func TestEvidenceInWords(t *testing.T) {
	type required = []rule.Requirement
	seen, vote := []rule.Situation{{What: "vote(s)", Count: 2}}, rule.Requirement{What: "vote(s)"}
	lacks := func(what, reason string) rule.Requirement { return rule.Requirement{What: what, Reason: reason} }
	for want, e := range map[string]rule.Evidence{
		"held: 2 votes":            {Situations: seen},
		"held: 1 of 1 situation":   {Situations: seen, Required: required{{What: vote.What, Moot: true}}},
		"partly: warning: odd":     {Situations: seen, Warning: "odd"},
		"not checkable: no client": {Reason: "no client", Required: required{vote}},
		"not provoked: no leader":  {Reason: "no leader", Required: required{vote}, Checkable: true},
		"partly: 1 of 4 situations; no read and no write, because it hung; no crash": {
			Situations: seen, Required: required{vote, lacks("read", "it hung"), lacks("crash", ""), lacks("write", "it hung")},
		},
	} {
		require.Equal(t, want, e.Outcome()+": "+e.String())
	}
}

func TestMoreSeedsOnlyWhereTheyCanHelp(t *testing.T) {
	missing, seen := []rule.Requirement{{What: "vote"}}, []rule.Situation{{What: "read", Count: 1}}
	for want, examples := range map[bool][]rule.Evidence{
		true: {{Checkable: true}, {Checkable: true, Situations: seen, Required: missing}},
		false: {
			{}, {Required: missing}, {Checkable: true, Situations: seen},
			{Checkable: true, Required: missing, Warning: "odd"},
		},
	} {
		for _, e := range examples {
			require.Equal(t, want, e.NeedsMoreSeeds(), "%#v", e)
		}
	}
}

func TestAddKeepsTheFirstOfTheStrongestReasons(t *testing.T) {
	ascending := []rule.Requirement{{}, {Futile: true}, {Moot: true}}
	for i, first := range ascending {
		for j, second := range ascending {
			first.Reason, second.Reason = "first", "second"
			want := rule.Evidence{Required: []rule.Requirement{first}, Checkable: true, Reason: "first", Warning: "odd"}
			var sum rule.Evidence
			sum.Add(&want)
			sum.Add(&rule.Evidence{Required: []rule.Requirement{second}, Reason: "second"})
			sum.Saw("vote", 0)
			if j > i {
				want.Required[0] = second
			}
			require.Equal(t, want, sum)
		}
	}
}

func TestExplainNoSnapshotLeavesOtherReasons(t *testing.T) {
	evidence := func(noSnapshot, reason string) rule.Evidence {
		return rule.Evidence{NoSnapshot: noSnapshot, Reason: reason, Required: []rule.Requirement{{Reason: reason}}}
	}
	for _, c := range []struct {
		before, after rule.Evidence
		reason        string
	}{
		{evidence("run", "run"), evidence("survey", "survey"), "survey"},
		{evidence("run", "other"), evidence("survey", "other"), "survey"},
		{evidence("run", "run"), evidence("run", "run"), ""},
		{evidence("", ""), evidence("", ""), "survey"},
	} {
		c.before.ExplainNoSnapshot(c.reason)
		require.Equal(t, c.after, c.before)
	}
}
