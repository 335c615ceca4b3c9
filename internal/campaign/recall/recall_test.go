package recall

import (
	"crypto/rand"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/assess"
	"raftsim/internal/campaign/retest"
	"raftsim/scenarios"
)

func violation(path, code string, seed uint64) scenarios.Result {
	return scenarios.Result{File: path, Seed: seed, Verdict: scenarios.Violation, Property: "no-panic", Code: code}
}

func finding(path, code string, events uint64) *Finding {
	r := violation(path, code, 7)
	r.Events = events
	return &Finding{Runs: []Run{RunOf(&r)}}
}

func TestDamagedFileIsNoResult(t *testing.T) {
	store, saved := Open(t.TempDir(), "kv.yaml"), Result{Findings: []*Finding{finding("a", "panic", 1)}}
	require.Empty(t, store.Load())
	require.True(t, store.Save(saved))
	require.Equal(t, saved, *store.Load())
	data, err := os.ReadFile(store.path)
	require.NoError(t, err)
	for i := range data {
		require.NoError(t, os.WriteFile(store.path, data[:i], 0o600))
		require.Empty(t, store.Load(), i)
	}
	for _, f := range []*Finding{nil, {}} {
		require.True(t, store.Save(Result{Findings: []*Finding{f}}))
		require.Empty(t, store.Load())
	}
	require.False(t, Open(filepath.Join(store.path, "below a file")).Save(saved))
}

func TestConcurrentCommandsSeeWholeResults(t *testing.T) {
	store := Open(t.TempDir())
	var done sync.WaitGroup
	for range 8 {
		done.Go(func() {
			for range 10 {
				assert.True(t, store.Save(Result{Report: Report{Text: rand.Text()}}))
				assert.NotEmpty(t, store.Load().Report.Text)
			}
		})
	}
	done.Wait()
}

func TestCacheIsBounded(t *testing.T) {
	dir := t.TempDir()
	var r Result
	for i := range maxSubjects + 3 {
		r.Add(finding("a", fmt.Sprint(i), 1))
		require.True(t, Open(dir, fmt.Sprint(i)).Save(r))
	}
	files, err := os.ReadDir(dir)
	require.NoError(t, err)
	require.Len(t, files, maxSubjects)
	require.Len(t, r.Findings, maxFindings)

	var noise strings.Builder
	for noise.Len() < 2*maxFileBytes {
		noise.WriteString(rand.Text())
	}
	require.True(t, Open(dir).Save(Result{Report: Report{Text: "text", JSON: noise.String()}}))
	require.Equal(t, Report{Text: "text"}, Open(dir).Load().Report)
}

func TestKeyIsTheSubjectInItsDirectory(t *testing.T) {
	store := Open("cache", "kv.yaml")
	require.Equal(t, store, Open("cache", "./kv.yaml"))
	require.NotEqual(t, store, Open("cache", "other.yaml"))
	t.Chdir(t.TempDir())
	require.NotEqual(t, store, Open("cache", "kv.yaml"))
	t.Setenv(Variable, "off")
	require.False(t, Open(Dir(), "kv.yaml").Enabled())
}

func TestUnreachedFindingsStayOpen(t *testing.T) {
	slow, fast, again := finding("slow", "panic", 9), finding("fast", "halt", 1), finding("fast", "halt", 2)
	again.Runs[0].Seed++
	var r Result
	r.Add(slow, fast)
	require.Equal(t, []assess.RunID{{Path: "fast", Seed: 7}, {Path: "slow", Seed: 7}}, r.Suspects(nil))
	r.Add(again)
	require.Equal(t, []*Finding{again, slow}, r.Open())
	require.Len(t, again.Runs, 2)
	again.Gone = true
	require.Equal(t, []*Finding{slow, again}, r.Open())
	again.Kept = true
	r.Clear([]assess.RunID{slow.Runs[0].RunID})
	require.Empty(t, r.Open())
	require.Equal(t, []*Finding{slow}, r.Findings, "it can still become a regression test")
}

func TestOneCauseInTwoScenariosIsTwoFindings(t *testing.T) {
	var r Result
	r.Add(finding("a", "panic", 1))
	r.Add(finding("b", "panic", 1))
	require.Len(t, r.Findings, 2)
	r.Clear(r.FirstRuns())
	require.Len(t, r.Unverified(), 2, "one passing seed shows no fix")
}

func TestMergeKeepsTheFindingsOfAConcurrentCommand(t *testing.T) {
	old, forgotten, added := finding("old", "panic", 1), finding("forgotten", "panic", 1), finding("added", "halt", 1)
	r := Result{Findings: []*Finding{old, forgotten}}
	loaded := r.FirstRuns()
	r.Findings = r.Findings[:1]
	r.Merge(&Result{Findings: []*Finding{added, old, forgotten}}, loaded)
	require.Equal(t, []*Finding{added, old}, r.Findings)
}

func TestRateIsMeasuredInTheScenarioThatFailed(t *testing.T) {
	for work, want := range map[int64]retest.Rate{1: {Failed: 3, Runs: 5}, measureCalls: {Failed: 2, Runs: 2}} {
		f := finding(scenarios.Fuzz, "panic", 1)
		f.Rate = retest.Rate{Failed: 1, Runs: 1}
		saved, err := f.Failure(nil, scenarios.Load)
		require.NoError(t, err)
		require.Zero(t, saved.Rate)
		require.Equal(t, "fuzz-7", saved.Examples[0].File.With(8).Name)

		var o scenarios.Options
		o.Elsewhere = func(path string, _ []byte, seed uint64, _ scenarios.Options) scenarios.Result {
			require.Equal(t, "seed-7:fuzz", path)
			r := violation(path, []string{"panic", "halt"}[seed%2], seed)
			r.Work = work
			return r
		}
		Measure(t.Context(), []*Finding{f}, o)
		require.Equal(t, want, f.Rate)
	}
}
