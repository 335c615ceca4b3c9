package provoke

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/model/rule"
	"raftsim/scenarios/subject"
)

func TestSituationCountsOnceItsControlHasFired(t *testing.T) {
	d := newStory().driver(t)
	d.controls = map[string]control{"a": tested(leaderSilent), "b": tested(leaderSilent)}
	d.saw("a", 0)
	d.saw("optional", 1)
	require.Empty(t, d.evidence.Required)

	sawTested(d, "a", false)
	require.Equal(t, overlooks("progress"), d.blind["a"])
	sawTested(d, "a", true)
	d.saw("b", 1)
	sawTested(d, "a", false)
	require.Equal(t, "1 optional, 2 a", d.evidence.Counts())

	d.watch.Without = "progress"
	sawTested(d, "b", false)
	require.Equal(t, "the check progress is off", d.blind["b"])
}

func TestEitherControlSuffices(t *testing.T) {
	answer := func(blind string) control { return func(*driver, *event) string { return blind } }
	for _, c := range [][3]string{{"", "b", ""}, {"a", "", ""}, {"a", "b", "a"}} {
		require.Equal(t, c[2], either(answer(c[0]), answer(c[1]))(nil, nil))
	}
}

func TestEndedRunShowsNothing(t *testing.T) {
	for _, d := range []*driver{{over: true}, {loop: snapshotLoop{endedWait: true}, unsettled: true}} {
		d.saw("a", 1)
		moot(d, "evidence", "a")
		cannotUntil(d, "reason", "remedy", "a")
		require.Zero(t, d.evidence)
	}
}

func TestSuspectsIncludeASituationOfALaterTrial(t *testing.T) {
	d := newStory().driver(t)
	d.controls = map[string]control{"early": armed(leaderSilent)}
	try(d, func(d *driver) { d.saw("passed", 1) }, "", "passed")
	require.False(t, d.evidence.EndedInTrial)
	try(d, func(d *driver) { d.over = true; d.saw("early", 1) }, "", "failed")
	try(d, nil, "", "failed", "early", "later")
	require.ElementsMatch(t, []string{"passed", "failed", "early"}, d.evidence.Suspects())

	d = &driver{over: true}
	try(d, nil, "", "a")
	require.Equal(t, []string{"a"}, d.evidence.Suspects(), "the run ended outside a trial")
}

func TestMissingSituationKeepsItsFirstReason(t *testing.T) {
	d, trials := newStory().driver(t), 0
	d.saw("seen", 1)
	moot(d, "evidence", "moot")
	cannotUntil(d, "habit", "remedy", "seen", "moot", "futile")
	require.Equal(t, "habit", d.evidence.Reason)

	d.evidence.Reason = ""
	try(d, func(*driver) { trials++ }, "race", "seen", "moot", "futile", "rare")
	require.Equal(t, attempts, trials)
	require.Equal(t, "race", d.evidence.Reason)
	require.Equal(t, []rule.Requirement{
		{What: "moot", Reason: "evidence", Moot: true, Tried: true},
		{What: "seen", Tried: true},
		{What: "futile", Reason: "habit", Remedy: "remedy", Futile: true, Tried: true},
		{What: "rare", Reason: "race", Tried: true},
	}, d.evidence.Required)
}

func TestOnlyADeclarationExcusesRestarts(t *testing.T) {
	d := &driver{Env: Env{Subject: &subject.Subject{Excludes: []subject.Fault{subject.FaultCrash}}}}
	require.False(t, mayRestart(d, "restart"))
	needsWrites(d, "lag")
	require.True(t, d.evidence.Require("restart").Moot)
	require.True(t, d.evidence.Require("lag").Futile)
}
