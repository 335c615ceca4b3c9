package assess

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/model/rule"
	"raftsim/internal/model/script"
	"raftsim/scenarios"
)

// stopAfter ends a runner after some runs, as a failure in another row does.
type stopAfter struct {
	Each
	runner *Runner
	runs   uint64
}

func (s stopAfter) Ran(_, _ *scenarios.Result) {
	if s.runner.Summary.Runs == s.runs {
		s.runner.stop(FailedEarlier)
	}
}

func TestRowThatWasCutShortIsNoPass(t *testing.T) {
	for path, want := range map[string]string{
		"interrupt/write": `^\d+ of \d+ steps tried, with \d+ of \d+ possible faults.*; the rest was left out: skipped`,
		"cases/election":  `^8 of 9 runs passed; the rest was left out: skipped`,
	} {
		file, err := scenarios.Load(path)
		require.NoError(t, err)
		r := &Runner{Assessment: New(TestsOf(file), nil), Request: Request{Effort: Normal}}
		if !r.Rows[0].IsActivity() {
			r.Seeds = script.Seeds{{First: 1, Last: 9}}
		}
		r.Observer = stopAfter{runner: r, runs: 8}
		require.NoError(t, r.Run(t.Context()))
		line := r.Rows[0].Line()
		require.Equal(t, rule.Partly, line.Outcome, line.Text)
		require.Regexp(t, want, line.Text)
	}
}
