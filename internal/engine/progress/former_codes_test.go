package progress_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/triage"
	"raftsim/internal/failure"
	"raftsim/internal/selftest/scenariotest"
	"raftsim/internal/wire"
	"raftsim/internal/wire/check"
	"raftsim/scenarios"
	"raftsim/sim"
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
		text := "duration: 100ms\norigin: fuzz\nexpect: {violates: progress/" + code + "}"
		r := scenariotest.Play(t, text, besideSilence(rejects(0)))
		require.Equal(t, want, r.Verdict, r.Line())
	}
}

func TestFormerCodeSelectsItsOwnOccurrence(t *testing.T) {
	const forgotten = "durable-promises/two-votes-across-restart"
	o := scenarios.Options{Failure: forgotten, Start: func(w *sim.World) {
		for i, was := range []string{"durable-promises/two-votes", forgotten} {
			f := failure.Fields{Node: 1, Peer: 2, Term: 3, OtherTerm: 4, CodesWas: []string{was}}
			w.At(time.Duration(i+1)*time.Millisecond, func() { w.Report(check.GrantedEarlierTerm, f) })
		}
	}}
	r := scenariotest.Play(t, "duration: 1s", o)
	require.Equal(t, []string{"monotonic/vote-for-earlier-term#2", "monotonic/vote-for-earlier-term"},
		scenariotest.FailureIDs(r))
	for _, entry := range []string{"code: two-votes", "message: n1 voted for n3 and for n2 in term 3"} {
		known, err := triage.ParseKnown("known.yaml", []byte("- {check: durable-promises, "+entry+"}"))
		require.NoError(t, err)
		require.Nil(t, known.Match(triage.SymptomOf(&r.Split()[0])), entry)
		require.NotNil(t, known.Match(triage.SymptomOf(&r.Split()[1])), entry)
	}
}
