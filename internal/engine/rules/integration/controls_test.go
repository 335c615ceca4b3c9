package integration_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/model/rule"
	"raftsim/internal/selftest/scenariotest"
	"raftsim/raft/raftdef"
	"raftsim/scenarios"
)

func TestNoSituationCountsWithoutChecks(t *testing.T) {
	for _, r := range rule.All() {
		e := run(t, "rules/"+r.Name, 1, scenarios.Options{Blind: true}).Rules[0]
		met, _ := e.Progress()
		require.Zero(t, met, "%s: %s", r.Name, e.Counts())
	}
}

func TestRuleNamesTheCheckThatIsOff(t *testing.T) {
	o := scenarios.Options{Without: "durable-promises"}
	require.Equal(t, "the check durable-promises is off", run(t, "rules/"+rule.OneVote, 1, o).Rules[0].String())
	require.Equal(t, rule.Held, run(t, "rules/"+rule.PowerFailure, 1, o).Rules[0].Outcome(), "reads show a loss too")
}

func TestSkippedFaultLeavesItsSituationRequired(t *testing.T) {
	e := run(t, "rules/"+rule.IdenticalReplicas+":skip=crash", 1, scenarios.Options{}).Rules[0]
	require.Equal(t, rule.Partly, e.Outcome())
	require.Contains(t, e.String(), "it needs the fault crash")
}

func TestOutdatedAppendIsCheckedWithoutRefinement(t *testing.T) {
	e := run(t, "rules/"+rule.EarlierTerm, 1, scenarios.Options{Without: "refinement"}).Rules[0]
	require.Equal(t, rule.Held, e.Outcome(), e.String())

	o := scenariotest.Breaking(scenariotest.Broken{OnReceive: func(b *scenariotest.Broken, m *raftdef.Message) bool {
		if s := b.Core().Status(); m.Kind == raftdef.MsgAppendEntries && s.Role == raftdef.Follower {
			m.Term = max(m.Term, s.Term)
		}
		return false
	}})
	o.Without = "refinement"
	r := scenariotest.Play(t, "duration: 1s\nclients: {count: 0}\nexpect: {rule: earlier-term}", o)
	require.Equal(t, "monotonic/accepted-from-earlier-term", r.ID, r.Line())
}
