package provoke

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/model/rule"
	"raftsim/scenarios/subject"
)

func TestSituationCountsOnceItsControlHasFired(t *testing.T) {
	d := newTester(newStory().driver(t))
	d.controls = map[string]control{"a": tested(leaderSilent), "b": tested(leaderSilent)}
	d.saw("a", 0)
	d.saw("optional", 1)
	require.Empty(t, d.evidence.Required)

	d.sawTested("a", false)
	require.Equal(t, overlooks("progress"), d.blind["a"])
	d.sawTested("a", true)
	d.saw("b", 1)
	d.sawTested("a", false)
	require.Equal(t, "1 optional, 2 a", d.evidence.Counts())

	d.Watch().Without = "progress"
	d.sawTested("b", false)
	require.Equal(t, "the check progress is off", d.blind["b"])
}

func TestEitherControlSuffices(t *testing.T) {
	answer := func(blind string) control { return func(*tester, *event) string { return blind } }
	for _, c := range [][3]string{{"", "b", ""}, {"a", "", ""}, {"a", "b", "a"}} {
		require.Equal(t, c[2], either(answer(c[0]), answer(c[1]))(nil, nil))
	}
}

func endRun(d *tester) {
	d.RunUntil = func(time.Duration) bool { return false }
	d.wait(0)
}

func TestEndedRunShowsNothing(t *testing.T) {
	d := newTester(newStory().driver(t))
	endRun(d)
	d.saw("a", 1)
	d.moot("evidence", "a")
	d.cannotUntil("reason", "remedy", "a")
	require.Zero(t, d.evidence)
}

func TestSuspectsIncludeASituationOfALaterTrial(t *testing.T) {
	d := newTester(newStory().driver(t))
	d.controls = map[string]control{"early": armed(leaderSilent)}
	d.try(func(d *tester) { d.saw("passed", 1) }, "", "passed")
	require.False(t, d.evidence.EndedInTrial)
	d.try(func(d *tester) { endRun(d); d.saw("early", 1) }, "", "failed")
	d.try(nil, "", "failed", "early", "later")
	require.ElementsMatch(t, []string{"passed", "failed", "early"}, d.evidence.Suspects())

	d = newTester(newStory().driver(t))
	endRun(d)
	d.try(nil, "", "a")
	require.Equal(t, []string{"a"}, d.evidence.Suspects(), "the run ended outside a trial")
}

func TestMissingSituationKeepsItsFirstReason(t *testing.T) {
	d, trials := newTester(newStory().driver(t)), 0
	d.saw("seen", 1)
	d.moot("evidence", "moot")
	d.cannotUntil("habit", "remedy", "seen", "moot", "futile")
	d.try(func(*tester) { trials++ }, "race", "seen", "moot", "futile", "rare")
	require.Equal(t, attempts, trials)
	require.Equal(t, "habit", d.Shortfall().Reason)
	require.Equal(t, []rule.Requirement{
		{What: "moot", Reason: "evidence", Moot: true, Tried: true},
		{What: "seen", Tried: true},
		{What: "futile", Reason: "habit", Remedy: "remedy", Futile: true, Tried: true},
		{What: "rare", Reason: "race", Tried: true},
	}, d.evidence.Required)
}

func TestOnlyADeclarationExcusesRestarts(t *testing.T) {
	d := newTester(newStory().driver(t))
	d.Subject = &subject.Subject{Excludes: []subject.Fault{subject.FaultCrash}}
	require.False(t, d.mayRestart("restart"))
	d.needsWrites("lag")
	require.True(t, d.evidence.Require("restart").Moot)
	require.True(t, d.evidence.Require("lag").Futile)
}
