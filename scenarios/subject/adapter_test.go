package subject_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/raft/raftdef"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
	"raftsim/scenarios/subjects/small"
)

func adapted(wrap func(*small.Raft, *subject.Host) smallCore) scenarios.Options {
	return wrapped(smallStepped{}, wrap)
}

func restartScenario(t *testing.T) scenarios.File {
	const text = "name: restart\nduration: 2s\nclients: {count: 3, rate: 200/s}\n" +
		"timeline: [{during: 1s..1200ms, crash: all}]"
	f, err := scenarios.Parse("restart.yaml", []byte(text))
	require.NoError(t, err)
	return f
}

// silentCommit sets Commit only once it exceeds a threshold.
type silentCommit struct {
	*small.Raft
	threshold raftdef.Index
}

func (s silentCommit) Ready(out *subject.Ready[*small.Message]) bool {
	before := out.Commit
	more := s.Raft.Ready(out)
	if out.Commit <= s.threshold {
		out.Commit = before
	}
	return more
}

func TestRecoveredCommitIndexNeedNotBeReported(t *testing.T) {
	f := restartScenario(t)
	r := f.Run(1, adapted(func(r *small.Raft, h *subject.Host) smallCore { return silentCommit{r, h.Found.Commit} }))
	require.Equal(t, scenarios.Pass, r.Verdict, r.Line())

	late := adapted(func(r *small.Raft, h *subject.Host) smallCore { return silentCommit{r, h.Found.Commit + 100} })
	r = f.Run(1, late)
	require.Contains(t, r.Detail, "Committed has entry 1, but Commit is 0")
	require.Contains(t, r.Fields.ReasonWas, "after entry 0 came entry 1", "known failures may quote it")
	x := f.Explain(1, late)
	require.Regexp(t, `raftsim stops n\d, because the core broke the contract`, x.Text())
	require.NotContains(t, x.Text(), "Blocking")
}

func TestCoreForBlockingHostGetsAdvice(t *testing.T) {
	o := adapted(func(r *small.Raft, h *subject.Host) smallCore { return &exclusive{Raft: r, host: h} })
	x := restartScenario(t).Explain(1, o)
	require.Contains(t, x.Text(), "other seeds fail too, and none with Blocking")
}
