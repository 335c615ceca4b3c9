package assess

import (
	"cmp"
	"context"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/hosts/native/nativetest"
	"raftsim/internal/hosts/server/project"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/obligation"
	"raftsim/internal/model/script"
	"raftsim/internal/util/tier"
	"raftsim/raft/nodeenv"
	"raftsim/raft/raftdef"
	"raftsim/raft/replica"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
)

// costlyRaft returns the built-in Raft as a subject that gets the default run of a server.
func costlyRaft() *subject.Subject {
	boot := func(id raftdef.NodeID, env nodeenv.Env, o nodeenv.Options) (nodeenv.Process, error) {
		return replica.New(o)(id, env)
	}
	under := &subject.Subject{Name: "costly", Boot: boot}
	declared := under.Capabilities()
	declared.Have |= capability.Costly
	under.Declared = &declared
	return under
}

// workload makes each run of a subject once, and then repeats it by sleeping for its work on a virtual clock.
type workload struct {
	under *subject.Subject
	// edit, if set, changes a result.
	edit func(*scenarios.Result)

	mu      sync.Mutex
	results map[RunID]scenarios.Result
	// started counts the runs. running are in progress, and peak is their maximum.
	started, running, peak int
}

func (w *workload) begin(t *testing.T, id RunID) scenarios.Result {
	w.mu.Lock()
	defer w.mu.Unlock()
	if _, found := w.results[id]; !found {
		file, err := scenarios.LoadFor(w.under, id.Path)
		if err != nil {
			t.Error(err)
		}
		w.results[id] = file.Run(id.Seed, scenarios.Options{Subject: w.under})
	}
	w.started, w.running, w.peak = w.started+1, w.running+1, max(w.peak, w.running+1)
	run := w.results[id]
	run.Obligations, run.Rules = slices.Clone(run.Obligations), slices.Clone(run.Rules)
	return run
}

// report is everything that a default run shows its user.
type report struct {
	Runs     []RunID
	Record   *Record
	Summary  scenarios.Summary
	History  History
	Decision obligation.Decision
}

// schedule makes a default run, and returns its virtual duration.
func (w *workload) schedule(t *testing.T, workers int, unshared bool) (got report, wait time.Duration) {
	tests, err := FirstStage(w.under)
	require.NoError(t, err)
	w.started, w.running, w.peak = 0, 0, 0
	o := scenarios.Options{Subject: w.under}
	o.Elsewhere = func(path string, _ []byte, seed uint64, _ scenarios.Options) scenarios.Result {
		run := w.begin(t, RunID{path, seed})
		time.Sleep(time.Duration(cmp.Or(run.Work, int64(run.Events))))
		w.mu.Lock()
		defer w.mu.Unlock()
		w.running--
		if w.edit != nil {
			w.edit(&run)
		}
		return run
	}
	synctest.Test(t, func(t *testing.T) {
		sweep, log, begun := scenarios.SweepOptions{Workers: workers, Turns: true, Run: o}, &runLog{}, time.Now()
		r := NewRunner(Request{Tests: tests, Default: true, Sweep: sweep})
		r.Observer, r.unshared = log, unshared
		require.NoError(t, r.Run(t.Context()))
		got, wait = report{log.ids, r.Record(), r.Summary, r.History, r.Decide()}, time.Since(begun)
	})
	require.Equal(t, workers, w.peak)
	return got, wait
}

func TestStagesShareTheWorkers(t *testing.T) {
	tier.Require(t, tier.CI)
	w := &workload{under: costlyRaft(), results: map[RunID]scenarios.Result{}}
	want, apart := w.schedule(t, 8, true)
	require.Equal(t, obligation.Pass, want.Decision.Outcome)
	runs := w.started
	got, shared := w.schedule(t, 8, false)
	require.Equal(t, want, got)
	require.Equal(t, runs, w.started, "a scout's run is not made again")
	require.Less(t, shared, apart)

	failing := func(ids ...RunID) func(*scenarios.Result) {
		return func(run *scenarios.Result) {
			if slices.Contains(ids, IDOf(run)) {
				run.Verdict, run.Property, run.ID = scenarios.Violation, script.NoPanic, script.NoPanic
			}
		}
	}
	last := len(want.Runs) - 1
	for name, edit := range map[string]func(*scenarios.Result){
		"failure in the first stage":   failing(want.Runs[9], want.Runs[last]),
		"failures in two later stages": failing(want.Runs[last-30], want.Runs[last-19]),
		"limit of system calls":        func(run *scenarios.Result) { run.Work = StageCalls / 15 },
	} {
		t.Run(name, func(t *testing.T) {
			w.edit = edit
			alone, _ := w.schedule(t, 1, false)
			require.Less(t, len(alone.Runs), last)
			for _, workers := range []int{2, 16} {
				got, _ := w.schedule(t, workers, false)
				require.Equal(t, alone, got, "%d workers", workers)
			}
		})
	}
}

func TestScheduleOfAServer(t *testing.T) {
	tier.Require(t, tier.CI)
	nativetest.Require(t)
	const source = "../../selftest/testraft"
	dir := t.TempDir()
	nativetest.Build(t, filepath.Join(dir, "testraft"), source)
	text, err := os.ReadFile(source + "/server.yaml")
	require.NoError(t, err)
	require.NoError(t, os.WriteFile(filepath.Join(dir, "server.yaml"), text, 0o600))
	under, err := project.Open(filepath.Join(dir, "server.yaml"))
	require.NoError(t, err)

	// Real processes cannot run on the virtual clock, so their results are collected first.
	w := &workload{under: under, results: map[RunID]scenarios.Result{}}
	tests, err := FirstStage(under)
	require.NoError(t, err)
	o := scenarios.Options{Subject: under}
	o.Elsewhere = func(path string, _ []byte, seed uint64, _ scenarios.Options) scenarios.Result {
		return w.begin(t, RunID{path, seed})
	}
	r := NewRunner(Request{Tests: tests, Default: true, Sweep: scenarios.SweepOptions{Workers: 2, Run: o}})
	require.NoError(t, r.Run(t.Context()))

	want, apart := w.schedule(t, 8, true)
	got, shared := w.schedule(t, 8, false)
	require.Equal(t, want, got)
	t.Logf("with one queue, eight workers wait %d%% of the time", 100*shared/apart)
	require.LessOrEqual(t, shared, apart*70/100)
}

func TestCanceledRunIsMadeAgain(t *testing.T) {
	q := newQueue(1)
	ctx, cancel := context.WithCancel(t.Context())
	q.once(ctx, RunID{}, func() scenarios.Result {
		cancel()
		return scenarios.Result{Verdict: scenarios.Stopped}
	})
	got := q.once(t.Context(), RunID{}, func() scenarios.Result { return scenarios.Result{Verdict: scenarios.Pass} })
	require.Equal(t, scenarios.Pass, got.Verdict)
}
