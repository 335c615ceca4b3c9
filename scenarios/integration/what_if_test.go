package integration_test

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/model/script"
	"raftsim/internal/selftest/scenariotest"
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
	_, err = scenarios.Load("basic-election@timeline.new={at: 1h, crash: n1}")
	require.ErrorContains(t, err, "after the scenario's duration")
	f, err := scenarios.Load("fuzz@timeline.new={at: 1h, crash: n1}")
	require.NoError(t, err)
	r := f.Run(1, scenarios.Options{})
	require.Equal(t, scenarios.Error, r.Verdict)
	require.Contains(t, r.Detail, "after the scenario's duration")
}
