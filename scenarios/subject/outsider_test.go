package subject_test

import (
	"errors"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/model/obligation"
	"raftsim/internal/selftest/scenariotest"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
	"raftsim/scenarios/subjects/small"
)

// A core without ChangeMembers never meets a node that is to join, or that has lost its disk: it could only take itself for a cluster of its own.
func TestACoreWhoseMembersCannotChangeIsNotStartedOutside(t *testing.T) {
	under := subject.Stepped[*small.Message]{Name: "small", New: func(h *subject.Host) (subject.Core[*small.Message], error) {
		if !slices.Contains(h.Voters, h.ID) {
			return nil, errors.New("this node is no voter")
		}
		return small.New(h)
	}}.Subject()
	f := scenariotest.Parse(t, `
duration: 4s
timeline:
  - at: 1s
    join: n4
  - at: 1s
    wipe: n3
  - at: 2s
    timeout: [n3, n4]
  - during: 2.5s..3s
    crash: [n3, n4]
expect:
  - always: safety
  - history: linearizable
  - during: 3s..4s
    commits: ">= 10"`+scenariotest.Writers)
	for seed := range uint64(3) {
		r := f.Run(seed, scenarios.Options{Subject: under})
		require.Equal(t, scenarios.Pass, r.Verdict, "seed %d: %s", seed, r.Line())
		require.NotContains(t, r.NotJudged, "counts: its core has no ChangeMembers", "two of three go on")
		require.Subset(t, r.NotExercised,
			[]string{"line 4: join: its core has no ChangeMembers", "line 6: wipe: its core has no ChangeMembers"})
		require.True(t, r.Obligations.Find(obligation.Effect, "join").LacksMethod)
	}
}
