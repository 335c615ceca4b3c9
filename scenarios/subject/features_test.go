package subject_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/generate"
	"raftsim/internal/selftest/scenariotest"
	"raftsim/raft/raftdef"
	"raftsim/scenarios/subject"
	"raftsim/scenarios/subjects/small"
)

// changeRecorder records the requested changes, and makes none.
type changeRecorder struct {
	*small.Raft
	asked map[subject.MemberChange]bool
}

func (changeRecorder) Match(uint64) raftdef.Index { return 0 }

func (c changeRecorder) ChangeMembers(changes []subject.MemberChange) error {
	c.asked[changes[0]] = true
	return nil
}

func TestCoreWithoutDemotionIsNotAskedToDemote(t *testing.T) {
	f := scenariotest.Parse(t, "duration: 1s\ntimeline: [{at: 0s, timeout: n1}, "+
		"{at: 500ms, join: {nodes: n2, as: learner}}, {at: 500ms, join: {nodes: n4, as: learner}}]")
	for _, lacks := range [][]string{nil, {subject.Demotion}} {
		asked := map[subject.MemberChange]bool{}
		opts := wrapped(smallStepped{Lacks: lacks}, func(r *small.Raft, _ *subject.Host) smallCore {
			return changeRecorder{r, asked}
		})
		f.Run(1, opts)
		demotion := subject.MemberChange{ID: 2, To: subject.Learner}
		require.Equal(t, lacks == nil, asked[demotion])
		delete(asked, demotion)
		require.Len(t, asked, 1, "new learners are still added")
		require.Equal(t, lacks == nil, load(t, "learner-becomes-voter-again").Skip(opts.Subject) == "")
	}
}

func TestCoreWithoutMixedOptionsGetsEqualOptions(t *testing.T) {
	f := scenariotest.Parse(t, "duration: 1s\ntimeline: [{at: 0s, configure: {pre_vote: true}, on: n1}, "+
		"{at: 100ms, configure: {pre_vote: true}, on: n2}, {during: 200ms..300ms, crash: n2}]")
	for _, lacks := range [][]string{nil, {subject.MixedOptions}} {
		mixed := false
		opts := wrapped(smallStepped{Lacks: lacks}, func(r *small.Raft, h *subject.Host) smallCore {
			mixed = mixed || h.PreVote
			return r
		})
		f.Run(1, opts)
		require.Equal(t, lacks == nil, mixed)
		require.Equal(t, lacks == nil, load(t, "rolling-reconfiguration").Skip(opts.Subject) == "")
		fitted := generate.Fit(f.Scenario, 1, opts.Subject, generate.Selection{})
		require.Equal(t, lacks == nil, len(fitted.Timeline) == len(f.Scenario.Timeline))
	}
}
