package triage

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/selftest/scenariotest"
)

type rewordedExit struct{}

func (rewordedExit) Error() string         { return "java exited with code 1: IOException: no snapshot" }
func (rewordedExit) ReleasedError() string { return "java exited with code 1: Exiting" }

func TestKnownMessageMatchesTheReleasedCauseOfAnExit(t *testing.T) {
	r := scenariotest.Play(t, "duration: 2s", scenariotest.Breaking(scenariotest.Broken{OnTimer: func(b *scenariotest.Broken) { b.Env.Halt(rewordedExit{}) }}))
	for cause, matches := range map[string]bool{"Exiting": true, "IOException: no snapshot": true, "Stopping": false} {
		known := parse(t, "- {check: no-panic, message: '<node> halted: java exited with code 1: "+cause+"'}")
		require.Equal(t, matches, known.Match(SymptomOf(&r)) != nil, cause)
	}
}
