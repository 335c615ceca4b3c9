package retest

import (
	"maps"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/triage"
	"raftsim/scenarios"
)

func TestCausesAreComparedWithoutLineNumbers(t *testing.T) {
	f, run := savedFailure(t, "no-panic/panic", failover), ended(scenarios.Violation, "no-panic/panic")
	run.Fields.Reason = "log.go:10: no entry 5"
	f.Runs = []FailedRun{{Symptom: triage.SymptomOf(&run)}}
	run.Fields.Reason = "log.go:12: no entry 6"
	require.Equal(t, StillFails, Run(t.Context(), f, scripted(t, run, passed(), "")).Outcome)
	run.Fields.Reason = "log.go:10: closed file"
	r := Run(t.Context(), f, scripted(t, run, passed(), ""))
	require.Equal(t, Inconclusive, r.Outcome)
	require.Contains(t, r.Reason, "another cause")
}

func TestLateRecurrenceIsNoted(t *testing.T) {
	f, o := savedFailure(t, savedID, failover), scripted(t, ended(scenarios.Violation, savedID), passed(), "")
	require.Empty(t, Run(t.Context(), f, o).Warnings)
	f.Examples[0].Seeds = []uint64{5, 4, 3, 2, 1}
	require.Regexp(t, "partial fix", Run(t.Context(), f, o).Warnings)
}

func TestFailureInAnotherRetestIsNotGone(t *testing.T) {
	f := savedFailure(t, savedID, failover)
	f.Examples[0].Seeds = []uint64{2}
	o := scripted(t, ended(scenarios.Violation, savedID), passed(), "")
	require.Equal(t, Gone, Run(t.Context(), f, o).Outcome)
	o.Others = []Finding{*f, *savedFailure(t, "no-panic/panic", failover)}
	answers := maps.Collect(NewBatch(o.Others, o).Answers(t.Context()))
	require.Equal(t, StillFails, answers[0].Outcome)
	require.Equal(t, Gone, answers[1].Outcome)
}

func TestRepeatedRunCanOnlyRefuteAFix(t *testing.T) {
	f := savedFailure(t, savedID, failover)
	f.Examples = append(f.Examples, f.Examples[0])
	f.Examples[0].Seeds, f.Examples[1].Once = []uint64{2}, true
	require.EqualValues(t, minRuns+1, Run(t.Context(), f, scripted(t, passed(), passed(), "")).Runs)
	o := scripted(t, ended(scenarios.Violation, savedID), passed(), "")
	o.First = true
	x := New(f, o)
	require.True(t, x.probe(t.Context()))
	require.EqualValues(t, 2, x.Finish(t.Context()).Runs)
}

func TestPanicsInOtherFunctionsHaveOtherCauses(t *testing.T) {
	at := func(site string) triage.Cause { return LastingCause(triage.Symptom{Check: "no-panic", Site: site}) }
	require.Equal(t, at("main.apply (raft.go:10)"), at("main.apply (raft.go:12)"))
	require.NotEqual(t, at("main.apply (raft.go:10)"), at("main.vote (raft.go:10)"))
}

func TestRunWithAStoppedNodeShowsNoFix(t *testing.T) {
	const halt = "no-panic/halt"
	run := ended(scenarios.Violation, halt)
	o := scripted(t, run, run, "")
	o.Others = []Finding{*savedFailure(t, halt, failover)}
	r := Run(t.Context(), savedFailure(t, savedID, failover), o)
	require.Equal(t, Inconclusive, r.Outcome)
	require.Contains(t, r.Reason, "a node stopped with another failure")
}
