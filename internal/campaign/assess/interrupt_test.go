package assess

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/generate/cases"
	"raftsim/internal/model/interruption"
	"raftsim/internal/model/rule"
	"raftsim/internal/model/script"
	"raftsim/internal/util/lists"
	"raftsim/internal/util/tier"
	"raftsim/scenarios"
)

func sweepOf(t *testing.T, plan Request, paths ...string) *Runner {
	var files []scenarios.File
	for _, path := range paths {
		f, err := scenarios.Load(path)
		require.NoError(t, err)
		files = append(files, f)
	}
	r := &Runner{Assessment: New(TestsOf(files...), nil), Observer: Each(nil), Request: plan}
	require.NoError(t, r.Run(t.Context()))
	return r
}

func TestBuiltInRaftSurvivesEveryFaultAtEveryStep(t *testing.T) {
	tier.Require(t, tier.CI)
	plan := Request{Effort: Normal}
	if tier.Includes(t, tier.All) {
		plan.Seeds = script.Seeds{{First: 1, Last: 5}}
	}
	var injected []string
	for _, row := range sweepOf(t, plan, cases.InterruptPaths()...).Rows {
		l := row.Line()
		require.Equal(t, Passed, l.Outcome, "%s: %s", l.Name, l.Text)
		require.ElementsMatch(t, l.Activity.Steps, l.Activity.Tried, l.Name)
		require.Equal(t, l.Activity.Possible, l.Activity.Tested, "%s: %v", l.Name, row.Missed)
		for _, trial := range l.Activity.trials {
			injected = lists.AppendNew(injected, trial.Fault)
		}
	}
	injected = append(injected, interruption.Stall, "no-space", "read-only")
	require.ElementsMatch(t, injected, interruption.Faults(), "a core has no threads, and no file system of Linux")
}

func TestOnlyThoroughStartsASecondActivity(t *testing.T) {
	for effort, want := range map[Effort]bool{Normal: false, Thorough: true} {
		row := sweepOf(t, Request{Effort: effort}, "interrupt/removal").Rows[0]
		require.Equal(t, Passed, row.Line().Outcome)
		require.Equal(t, want, slices.ContainsFunc(row.activity.trials, func(t interruption.Trial) bool {
			return t.Then != ""
		}))
	}
}

func TestExcludedFaultsAreNotInjected(t *testing.T) {
	r := sweepOf(t, Request{Effort: Normal}, "interrupt/write:skip=crash", "interrupt/join:skip=membership")
	require.Equal(t, Passed, r.Rows[0].Line().Outcome)
	require.Equal(t, rule.NotCheckable, r.Rows[1].Line().Outcome)
	for _, f := range r.Summary.Faults {
		require.NotContains(t, []string{"crash", "disk", "join"}, f.Kind)
	}
}

func TestFaultThatWasNotInjectedIsNoPass(t *testing.T) {
	for path, want := range map[string]string{
		"interrupt/write/leader-sends-snapshot-to-target/delay": "the step leader-sends-snapshot-to-target did not occur",
		"interrupt/write/start/file-error":                      "the fault file-error does not apply to the step start",
	} {
		r := sweepOf(t, Request{}, path)
		require.Equal(t, NotTested, r.Rows[0].Line().Outcome)
		require.Equal(t, want, r.Rows[0].Line().Text)
		require.NotEmpty(t, r.Decide().Unmet)
	}
}

func TestActivityLineShowsWhatWasLeftOut(t *testing.T) {
	f, err := scenarios.Load("interrupt/transfer")
	require.NoError(t, err)
	faulted := interruption.Trial{Activity: interruption.Transfer, Step: interruption.End, Fault: interruption.CrashAll}
	assessed := func(reports ...interruption.Report) *Assessment {
		a := New(TestsOf(f), nil)
		for _, report := range reports {
			a.Add(&scenarios.Result{File: f.Path, Verdict: scenarios.Pass, Interruption: &report})
		}
		return a
	}
	complete := interruption.Report{Trial: faulted, Tested: true}
	require.Equal(t, Passed, assessed(complete).Rows[0].Line().Outcome)
	for _, report := range []interruption.Report{
		{Trial: faulted, Tested: true, Skipped: "n2 never led"}, {Trial: faulted, Reason: "n2 never led"},
	} {
		l := assessed(complete, report).Rows[0].Line()
		require.Equal(t, rule.Partly, l.Outcome)
		require.Contains(t, l.Text, "in 1 run, n2 never led")
	}
	require.Contains(t, whyInconclusive(assessed(interruption.Report{Unfinished: true})), "never did")
	require.Empty(t, whyInconclusive(assessed(interruption.Report{Unfinished: true}, interruption.Report{})))
	loaded := interruption.Report{Trial: interruption.Trial{Backlog: 20}, Unfinished: true}
	require.Contains(t, whyInconclusive(assessed(interruption.Report{}, loaded)), "with a backlog of 20 writes, and never")
}

func TestUnfinishedRequestIsInconclusive(t *testing.T) {
	why := func(trial interruption.Trial) string {
		f, err := scenarios.Load("interrupt/" + trial.Activity)
		require.NoError(t, err)
		a := New(TestsOf(f), nil)
		report := &interruption.Report{Trial: trial, Unfinished: true}
		a.Add(&scenarios.Result{File: f.Path, Seed: 7, Verdict: scenarios.Pass, Interruption: report})
		return whyInconclusive(a)
	}
	for _, name := range []string{interruption.Join, interruption.Promotion, interruption.Removal} {
		require.Contains(t, why(interruption.Trial{Activity: name}), name+" without any fault")
		faulted := interruption.Trial{Activity: name, Step: interruption.Start, Fault: interruption.IsolateBoth}
		require.Contains(t, why(faulted), faulted.Path()+" --seed 7")
	}
	require.Empty(t, why(interruption.Trial{Activity: interruption.Compaction}))
}

func TestHaltedNodeExplainsAnUnfinishedRequest(t *testing.T) {
	f, err := scenarios.Load("interrupt/join")
	require.NoError(t, err)
	for _, trial := range []interruption.Trial{
		{Activity: interruption.Join},
		{Activity: interruption.Join, Step: interruption.Start, Fault: interruption.IsolateBoth},
	} {
		blamed := func(properties ...string) bool {
			row := Row{Case: New(TestsOf(f), nil).Rows[0].Case}
			for _, property := range properties {
				report := &interruption.Report{Trial: trial, Unfinished: true}
				row.activity.add(&scenarios.Result{Property: property, Interruption: report})
			}
			return row.unfinishedRequest() != ""
		}
		require.False(t, blamed(script.NoPanic), trial.Path())
		require.True(t, blamed(script.Linearizability), "another failure leaves the cluster able to complete it")
		require.True(t, blamed(script.NoPanic, ""), "a run without a halt still shows it")
	}
}

func TestActivityThatFailsOnlyUnderLoadIsPartlyTested(t *testing.T) {
	f, err := scenarios.Load("interrupt/transfer")
	require.NoError(t, err)
	idle := interruption.Trial{Activity: interruption.Transfer}
	loaded, faulted := idle, idle
	loaded.Backlog, faulted.Step, faulted.Fault = 20, interruption.End, interruption.CrashAll
	line := func(underLoad interruption.Report) Line {
		a := New(TestsOf(f), nil)
		for _, report := range []interruption.Report{{Trial: idle, Tested: true}, underLoad, {Trial: faulted, Tested: true}} {
			a.Add(&scenarios.Result{File: f.Path, Verdict: scenarios.Pass, Interruption: &report})
		}
		return a.Rows[0].Line()
	}
	require.Equal(t, Passed, line(interruption.Report{Trial: loaded, Tested: true}).Outcome)
	l := line(interruption.Report{Trial: loaded, Unfinished: true, Reason: "it was not completed"})
	require.Equal(t, rule.Partly, l.Outcome)
	require.Contains(t, l.Text, "with a backlog of 20, it was not completed")
}

// whyInconclusive returns the reason of the first required obligation that is not shown, or "".
func whyInconclusive(a *Assessment) string {
	if unmet := a.Decide().Unmet; len(unmet) > 0 {
		return unmet[0].Reason
	}
	return ""
}
