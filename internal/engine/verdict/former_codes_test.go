package verdict_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/scenariotest"
	"raftsim/internal/campaign/triage"
	"raftsim/internal/wire"
	"raftsim/scenarios"
)

func TestStallMatchesOnlyTheCodesThatItHad(t *testing.T) {
	rejects := func(snapshotsUntil time.Duration) func(time.Duration) []exchange {
		return func(now time.Duration) []exchange {
			if now < snapshotsUntil {
				return []exchange{{wire.Snapshot, 20, false}}
			}
			return []exchange{{wire.Append, 30, false}}
		}
	}
	for was, r := range map[string]scenarios.Result{
		"":                        runExchanges(t, rejects(0)),
		"follower-needs-snapshot": runExchanges(t, rejects(10*time.Millisecond)),
		"not-following":           scenariotest.Play(t, threeNodes, besideSilence(rejects(0))),
	} {
		requireStall(t, r, "follower-rejects")
		for _, code := range []string{"follower-needs-snapshot", "not-following", "follower-behind"} {
			known, err := triage.ParseKnown("known.yaml", []byte("- {check: progress, code: "+code+"}"))
			require.NoError(t, err)
			require.Equal(t, code == was, known.Match(triage.SymptomOf(&r)) != nil, "%s for %q", code, was)
		}
	}
	for code, want := range map[string]scenarios.Verdict{
		"follower-rejects": scenarios.Pass, "not-following": scenarios.Pass, "follower-behind": scenarios.Violation,
	} {
		text := "duration: 100ms\norigin: fuzz\nexpect: {always: [monotonic], violates: progress/" + code + "}"
		r := scenariotest.Play(t, text, besideSilence(rejects(0)))
		require.Equal(t, want, r.Verdict, r.Line())
	}
}
