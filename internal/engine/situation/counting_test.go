package situation

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/engine/driver"
	"raftsim/internal/engine/driver/drivertest"
	"raftsim/internal/engine/trace"
	"raftsim/internal/model/rule"
	"raftsim/scenarios/subject"
)

func TestSituationCountsOnceItsControlHasFired(t *testing.T) {
	d := New(drivertest.NewStory().Driver())
	d.controls = map[string]control{"a": Tested(driver.LeaderSilent), "b": Tested(driver.LeaderSilent)}
	d.Saw("a", 0)
	d.Saw("optional", 1)
	require.Empty(t, d.Evidence.Required)

	d.SawTested("a", false)
	require.Equal(t, overlooks("progress"), d.blind["a"])
	d.SawTested("a", true)
	d.Saw("b", 1)
	d.SawTested("a", false)
	require.Equal(t, "1 optional, 2 a", d.Evidence.Counts())

	d.Watch().Without = "progress"
	d.SawTested("b", false)
	require.Equal(t, "the check progress is off", d.blind["b"])
}

func TestEitherControlSuffices(t *testing.T) {
	answer := func(blind string) control { return func(*Tester, *trace.Event) string { return blind } }
	for _, c := range [][3]string{{"", "b", ""}, {"a", "", ""}, {"a", "b", "a"}} {
		require.Equal(t, c[2], Either(answer(c[0]), answer(c[1]))(nil, nil))
	}
}

func endRun(d *Tester) {
	d.RunUntil = func(time.Duration) bool { return false }
	d.Wait(0)
}

func TestEndedRunShowsNothing(t *testing.T) {
	d := New(drivertest.NewStory().Driver())
	endRun(d)
	d.Saw("a", 1)
	d.Moot("evidence", "a")
	d.CannotUntil("reason", "remedy", "a")
	require.Zero(t, d.Evidence)
}

func TestSuspectsIncludeASituationOfALaterTrial(t *testing.T) {
	d := New(drivertest.NewStory().Driver())
	d.controls = map[string]control{"early": Armed(driver.LeaderSilent)}
	d.Try(func(d *Tester) { d.Saw("passed", 1) }, "", "passed")
	require.False(t, d.Evidence.EndedInTrial)
	d.Try(func(d *Tester) { endRun(d); d.Saw("early", 1) }, "", "failed")
	d.Try(nil, "", "failed", "early", "later")
	require.ElementsMatch(t, []string{"passed", "failed", "early"}, d.Evidence.Suspects())

	d = New(drivertest.NewStory().Driver())
	endRun(d)
	d.Try(nil, "", "a")
	require.Equal(t, []string{"a"}, d.Evidence.Suspects(), "the run ended outside a trial")
}

func TestMissingSituationKeepsItsFirstReason(t *testing.T) {
	d, trials := New(drivertest.NewStory().Driver()), 0
	d.Saw("seen", 1)
	d.Moot("evidence", "moot")
	d.CannotUntil("habit", "remedy", "seen", "moot", "futile")
	d.Try(func(*Tester) { trials++ }, "race", "seen", "moot", "futile", "rare")
	require.Equal(t, driver.Attempts, trials)
	require.Equal(t, "habit", d.Shortfall().Reason)
	require.Equal(t, []rule.Requirement{
		{What: "moot", Reason: "evidence", Moot: true, Tried: true},
		{What: "seen", Tried: true},
		{What: "futile", Reason: "habit", Remedy: "remedy", Futile: true, Tried: true},
		{What: "rare", Reason: "race", Tried: true},
	}, d.Evidence.Required)
}

func TestOnlyADeclarationExcusesRestarts(t *testing.T) {
	d := New(drivertest.NewStory().Driver())
	d.Subject = &subject.Subject{Excludes: []subject.Fault{subject.FaultCrash}}
	require.False(t, d.MayRestart("restart"))
	d.NeedsWrites("lag")
	require.True(t, d.Evidence.Require("restart").Moot)
	require.True(t, d.Evidence.Require("lag").Futile)
}
