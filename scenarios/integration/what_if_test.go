package integration_test

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/generate/cases"
	"raftsim/internal/model/script"
	"raftsim/internal/selftest/scenariotest"
	"raftsim/internal/util/tier"
	"raftsim/raft/raftdef"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
	"raftsim/scenarios/subjects/small"
)

// drawing has entries whose random draws would change if an added one came before them in the timeline.
const drawing = `
duration: 2s
cluster: {nodes: 5, reads: index}
clients: {count: 2, rate: 30/s, reads_anywhere: true}
timeline:
  - {when: {commits: ">= 3"}, for: 10ms..200ms, pause: random(2)}
  - {at: 300ms..1900ms, timeout: follower}
  - {at: 1800ms, crash: random(1)}
`

func TestAddedEntryChangesNothingBeforeItsTime(t *testing.T) {
	core := subject.Stepped[*small.Message]{Name: "small", New: small.New}
	slow := core.Subject()
	slow.Timing = subject.Timing{Startup: time.Second} // built-in scenarios are stretched for it
	for _, c := range []struct {
		name  string
		under *subject.Subject
	}{{"", nil}, {"fuzz", nil}, {"fuzz-walks", nil}, {"fuzz", core.Subject()}, {"basic-election", slow}} {
		f := scenariotest.Parse(t, drawing)
		if c.name != "" {
			var err error
			f, err = scenarios.LoadFor(c.under, c.name)
			require.NoError(t, err)
		}
		t.Run(f.Path, func(t *testing.T) {
			for seed := uint64(1); seed <= 2; seed++ {
				scenariotest.CheckWhatIf(t, c.under, f, seed)
			}
		})
	}
}

func TestAddedEntriesSurviveNamesAndTexts(t *testing.T) {
	const added = "@timeline.new={at: 200ms, crash: random(1)}@timeline.new={at: 100ms, pause: random(1), for: 1ms}"
	path := filepath.Join(t.TempDir(), "drawing.yaml")
	require.NoError(t, os.WriteFile(path, []byte(drawing), 0o600))
	for _, name := range []string{path, "basic-election", "fuzz", "seed-5:fuzz", "fuzz-around:" + path} {
		original, err := scenarios.Load(name)
		require.NoError(t, err)
		branch, err := scenarios.Load(name + added)
		require.NoError(t, err)
		require.Len(t, branch.With(3).Timeline, len(original.With(3).Timeline)+2, name)
		want := branch.Run(3, scenarios.Options{}).Fingerprint
		require.NotEqual(t, original.Run(3, scenarios.Options{}).Fingerprint, want, name)

		byName, err := scenarios.Load(branch.Path)
		require.NoError(t, err)
		require.Equal(t, want, byName.Run(3, scenarios.Options{}).Fingerprint, name)
		byText, err := scenarios.Parse("printed.yaml", script.Format(branch.With(3)))
		require.NoError(t, err)
		require.Equal(t, want, byText.Run(3, scenarios.Options{}).Fingerprint, name)
	}
}

func TestMistakeInAnAddedEntryIsNoPass(t *testing.T) {
	_, err := scenarios.Load("basic-election@timeline.new=crash")
	require.ErrorContains(t, err, "want one entry")
	_, err = scenarios.Load("leader-failure@timeline.new={at: 1h, burst: 5}")
	require.ErrorContains(t, err, "start the burst earlier")
	for _, name := range []string{"basic-election", "fuzz", "rules/failover"} {
		f, err := scenarios.Load(name + "@timeline.new={at: 1h, crash: n1}")
		require.NoError(t, err)
		r := f.Run(1, scenarios.Options{})
		require.Equal(t, scenarios.Inconclusive, r.Verdict, name)
		require.Contains(t, r.Detail, "the run ended before it was due")
	}
	f, err := scenarios.Load("fuzz@timeline.new={at: 1ms, crash: n99}")
	require.NoError(t, err)
	r := f.Run(1, scenarios.Options{})
	require.Equal(t, scenarios.Error, r.Verdict)
	require.Contains(t, r.Detail, "n99")
}

func TestCorrectRaftSurvivesBranchesAfterTheDuration(t *testing.T) {
	core := subject.Stepped[*small.Message]{Name: "small", New: small.New}
	others := []string{
		"cases/election", "basic-election", "interrupt/formation", "interrupt/transfer/start/isolate-target",
		"interrupt/write:shape=syncs-slowly",
	}
	branches := 1
	if tier.Includes(t, tier.CI) {
		branches = 4
	}
	for _, name := range slices.Concat(cases.AllRulePaths(), others) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			scenariotest.CheckLateBranches(t, nil, name, 1, branches)
			scenariotest.CheckLateBranches(t, core.Subject(), name, 2, branches)
		})
	}
}

// forgetful is a core that loses its term, vote and log in a restart.
func forgetful(h *subject.Host) (subject.Core[*small.Message], error) {
	empty := *h
	empty.Found = subject.Found{}
	return small.New(&empty)
}

func TestInvariantsOutlastALateEntry(t *testing.T) {
	core := subject.Stepped[*small.Message]{Name: "forgetful", New: forgetful}
	o := scenarios.Options{Subject: core.Subject()}
	f := scenariotest.Parse(t, "duration: 2s\nclients: {count: 1, rate: 20/s}\nexpect: [{rule: heartbeats}]")
	require.Equal(t, scenarios.Pass, f.Run(1, o).Verdict)
	f, err := f.AddEntries(o.Subject, script.Setting{Key: script.NewEntry, Value: "{at: 2100ms, crash: all, for: 1ms}"})
	require.NoError(t, err)
	r := f.Run(1, o)
	require.Equal(t, scenarios.Violation, r.Verdict, r.Line())
}

func TestRuleThatLosesItsNodesIsAbandoned(t *testing.T) {
	f, err := scenarios.Load("rules/members-in-logs")
	require.NoError(t, err)
	abandoned := false
	o := scenarios.Options{Log: func(_ time.Duration, _ raftdef.NodeID, line string) {
		abandoned = abandoned || strings.Contains(line, "the test cannot continue")
	}}
	for seed := uint64(1); seed <= 200 && !abandoned; seed++ {
		at := f.With(seed).Duration + time.Duration(1+seed%20)*10*time.Millisecond
		entry := fmt.Sprintf("{at: %v, remove: follower}", at)
		branch, err := f.AddEntries(nil, script.Setting{Key: script.NewEntry, Value: entry})
		require.NoError(t, err)
		r := branch.Run(seed, o)
		require.Equal(t, scenarios.Inconclusive, r.Verdict, "%s, seed %d: %s", entry, seed, r.Line())
	}
	require.True(t, abandoned, "no branch has taken a node that the test needs")
}

// Only an entry whose own time lies beyond the duration may act there.
func TestDelayedEntryIsStillCanceledAtTheEnd(t *testing.T) {
	f := scenariotest.Parse(t, `
duration: 3s
timeline: [{at: 2900ms, await: {name: late, nodes: leader}}]
expect: [{by: end, leader: elected}]`)
	entry := script.Setting{Key: script.NewEntry, Value: "{after: late, delay: 110ms, timeout: follower}"}
	f, err := f.AddEntries(nil, entry)
	require.NoError(t, err)
	r := f.Run(1, scenarios.Options{})
	require.NotContains(t, r.Detail, "the branch has added one")
	require.Contains(t, r.Checked, script.LeaderPresent)
}
