package assess

import (
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/model/interruption"
	"raftsim/internal/model/shape"
	"raftsim/scenarios"
)

type runLog struct {
	Each
	ids []RunID
}

func (l *runLog) Ran(run, _ *scenarios.Result) { l.ids = append(l.ids, IDOf(run)) }

// scriptedRun makes a default run in which one run fails, and returns the runs that it has counted.
func scriptedRun(t *testing.T, h History, failing RunID, work int64, suspects ...RunID) (*Runner, []RunID) {
	file, err := scenarios.Load("cases/election")
	require.NoError(t, err)
	log := &runLog{}
	r := &Runner{Assessment: New(TestsOf(file), nil), Observer: log, History: h}
	r.Request = Request{Default: true, Effort: Normal, Seeds: seedSet(1, 2), Suspects: suspects, SuspectsFirst: true}
	r.Sweep.Run.Subject = costlyRaft()
	r.Sweep.Run.Elsewhere = func(path string, _ []byte, seed uint64, _ scenarios.Options) scenarios.Result {
		run := scenarios.Result{File: path, Seed: seed, Verdict: scenarios.Pass, Work: work}
		if trial, err := interruption.Parse(path); err == nil {
			steps := []interruption.Step{{Name: interruption.Start, Faults: []string{interruption.CrashAll}}}
			run.Interruption = &interruption.Report{Trial: trial, Tested: true, Steps: steps}
		}
		if IDOf(&run) == failing {
			run.Verdict, run.Property, run.ID = scenarios.Violation, "no-panic", "no-panic"
		}
		return run
	}
	require.NoError(t, r.Run(t.Context()))
	return r, log.ids
}

func TestHistoryChangesOnlyTheOrder(t *testing.T) {
	isTrial := func(id RunID) bool { return strings.HasSuffix(id.Path, interruption.CrashAll) }
	for _, work := range []int64{1, StageCalls / 40} { // the latter reaches the limit among the trials
		_, usual := scriptedRun(t, History{}, RunID{}, work)
		first := slices.IndexFunc(usual, isTrial)
		require.Greater(t, slices.Index(usual, RunID{"interrupt/catch-up/backlog-1100", 1}), first)
		bug := usual[first+5]
		failed, _ := scriptedRun(t, History{}, bug, work)

		again, runs := scriptedRun(t, failed.History, bug, work, RunID{"deleted.yaml", 1}, usual[0], bug)
		require.Equal(t, []RunID{bug}, runs)
		require.Equal(t, failed.History, again.History)

		fixed, runs := scriptedRun(t, again.History, RunID{}, work, bug)
		require.Subset(t, runs, usual)
		require.True(t, work > 1 || len(runs) == len(usual))
		require.Equal(t, "interrupt/formation", runs[0].Path)
		require.Equal(t, bug, runs[slices.IndexFunc(runs, isTrial)])
		require.Less(t, slices.Index(runs, usual[len(usual)-1]), slices.Index(runs, usual[0]))
		require.Contains(t, fixed.Cleared, bug)

		_, runs = scriptedRun(t, fixed.History, RunID{}, work)
		require.Equal(t, usual, runs)
	}
}

func TestSuspectFailsInItsOwnStage(t *testing.T) {
	for path, want := range map[string]string{
		"cases/election": firstStage, "cases/election" + shape.Shape{Nodes: 4}.Suffix(): "unequal nodes",
		"seed-7:fuzz": "generated runs",
	} {
		bug := RunID{path, 1001}
		r, runs := scriptedRun(t, History{}, bug, 1, bug)
		require.Equal(t, []RunID{bug}, runs)
		require.Equal(t, want, r.History.Failed)
	}
}
