package retest

import (
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/triage"
	"raftsim/internal/model/interruption"
	"raftsim/internal/selftest/scenariotest"
	"raftsim/scenarios"
)

// withSteps returns options for a build with some file steps, which fails if the fault is injected at buggy.
func withSteps(t *testing.T, buggy string, steps ...string) Options {
	o := Options{Workers: 1, Keep: true}
	o.Run.Elsewhere = func(path string, source []byte, seed uint64, _ scenarios.Options) scenarios.Result {
		file, err := scenarios.Parse(path, source)
		if source == nil {
			file, err = scenarios.Load(path)
		}
		require.NoError(t, err)
		want, _ := file.With(seed).Interrupt()
		r, in := passed(), &interruption.Report{Trial: want.Trial, Reason: "the step " + want.Step + " did not occur"}
		if want.Step == buggy {
			r = ended(scenarios.Violation, savedID)
		}
		in.Tested = want.Step == "" || slices.Contains(steps, want.Step)
		for _, name := range steps {
			in.Steps = append(in.Steps, interruption.Step{Name: name, Site: name, Faults: interruption.Faults()})
		}
		r.File, r.Seed, r.Interruption = path, seed, in
		return r
	}
	return o
}

func interruptedFailure(t *testing.T, path string) *Finding {
	file, err := scenarios.Load(path)
	require.NoError(t, err)
	f := savedFailure(t, savedID, failover)
	f.Examples[0].File = file
	return f
}

func TestRenamedStepIsFoundAgain(t *testing.T) {
	const old, renamed, other = "leader-writes-wal-tmp", "leader-writes-wal-new", "leader-writes-state"
	f := interruptedFailure(t, "interrupt/write/"+old+"/file-error")
	e := &f.Examples[0]
	written := scenariotest.Parse(t, "duration: 1s\nexpect: [{interrupt: write, step: "+old+", fault: file-error}]")
	for _, e.File = range []scenarios.File{e.File, written} {
		f.Steps = nil
		r := Run(t.Context(), f, withSteps(t, renamed, other, renamed))
		require.Equal(t, StillFails, r.Outcome)
		require.Contains(t, r.Failed.File, renamed)

		fixed := withSteps(t, "none", other, renamed, "leader-syncs-wal-new", "target-writes-wal-new")
		r = Run(t.Context(), f, fixed)
		require.Equal(t, Inconclusive, r.Outcome, "without the old steps, none is known to be new")
		require.Contains(t, r.Reason, old+" did not occur")
		require.Equal(t, "interrupt/write", r.Broader)

		f.Steps = []string{other, old}
		x := New(f, fixed)
		r = x.Finish(t.Context())
		require.Equal(t, Gone, r.Outcome, r.Reason)
		require.Equal(t, []string{renamed}, r.Moved)
		require.Equal(t, 1, x.trials[0].extraRuns, "the other seeds run the new step at once")
		paths, err := x.Keep(t.Context(), t.TempDir())
		require.NoError(t, err)
		kept, err := scenarios.Load(paths[len(paths)-1])
		require.NoError(t, err)
		require.Equal(t, scenarios.Violation, kept.Run(1, withSteps(t, renamed, renamed).Run).Verdict)

		unreached := withSteps(t, "none", other)
		require.Equal(t, Inconclusive, Run(t.Context(), f, unreached).Outcome)
		unreached.Limit = 2
		require.Contains(t, Run(t.Context(), f, unreached).Reason, old+" did not occur")
	}
}

func TestActivityWithoutAFaultShowsOnlyItsOwnFix(t *testing.T) {
	f, o := interruptedFailure(t, "interrupt/write"), withSteps(t, "none")
	require.Equal(t, Gone, Run(t.Context(), f, o).Outcome)
	f.Examples[0].Seeds = nil
	require.Contains(t, Run(t.Context(), f, o).Reason, "no fault was injected")
}

func TestIncidentalSnapshotIsNotRequired(t *testing.T) {
	const step = "leader-writes-wal"
	for trial, want := range map[string]Outcome{
		"compaction/STEP/crash-leader": Gone, "catch-up/STEP/file-error": Gone, "catch-up/STEP/crash-leader": Inconclusive,
	} {
		f := interruptedFailure(t, "interrupt/"+strings.Replace(trial, "STEP", step, 1))
		f.Examples[0].Situations = []string{triage.SnapshotSent}
		r := Run(t.Context(), f, withSteps(t, "none", step))
		require.Equal(t, want, r.Outcome, trial)
		require.Contains(t, r.Reason+strings.Join(r.Caveats, ""), "snapshot")
	}
}

func TestShapesByNameShowNoFix(t *testing.T) {
	f, o := interruptedFailure(t, "shapes"), Options{}
	f.Check, f.Code, f.Examples[0].Seeds = "", "", nil
	r := Run(t.Context(), f, o)
	require.Equal(t, Inconclusive, r.Outcome)
	require.Contains(t, r.Reason, "names no pair")
	require.Equal(t, "shapes", r.Broader)
}

func TestBroaderTestKeepsTheShape(t *testing.T) {
	const name = "interrupt/write:shape=leader,syncs-slowly:skip=pause"
	f := interruptedFailure(t, name)
	f.Examples[0].Seeds = nil
	require.Equal(t, name, Run(t.Context(), f, withSteps(t, "none")).Broader)
}
