package triage

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/failure"
	"raftsim/scenarios"
)

func TestPanicsAreGroupedBySite(t *testing.T) {
	panicAt := func(site, reason string) Symptom {
		return Symptom{
			Verdict: scenarios.Violation, Check: "no-panic", Code: "panic", Site: site, Fields: failure.Fields{Reason: reason},
		}
	}
	first, second := panicAt("f (raft.go:1)", "log [put]"), panicAt("f (raft.go:1)", "log [put get]")
	require.Equal(t, first.Cause(), second.Cause())
	require.NotEqual(t, first.Cause(), panicAt("f (raft.go:2)", "log [put]").Cause())
	require.NotEqual(t, panicAt("", "a").Cause(), panicAt("", "b").Cause())

	known := func(c Cause) *Known { return &Known{Entries: []*Entry{{Cause: c}}} }
	require.NotNil(t, known(first.Cause()).Match(second))
	require.NotNil(t, known(first.ExactCause()).Match(first))
	require.Nil(t, known(first.ExactCause()).Match(second))
	require.NotNil(t, known(panicAt("", "a").Cause()).Match(panicAt("Raft.run (Raft.java:3)", "a")), "a released entry")
}

func TestEffectsStandUnderTheirCause(t *testing.T) {
	finding := func(code string, runs uint64, effectOf string) *Finding {
		return &Finding{Cause: Cause{Verdict: scenarios.Violation, Check: "c", Code: code}, Runs: runs, EffectOf: effectOf}
	}
	rare, effect, cause := finding("rare", 1, "c/absent"), finding("effect", 2, "c/cause"), finding("cause", 3, "")
	bugs := Bugs([]*Finding{rare, effect, cause})
	require.Len(t, bugs, 2)
	require.Equal(t, []*Finding{cause, effect}, bugs[0].Findings)
	require.Equal(t, []*Finding{cause}, bugs[0].Causes())

	cause.EffectOf = "c/effect"
	require.Len(t, Bugs([]*Finding{effect, cause}), 1)
	cause.Entry = 1
	require.Equal(t, []*Finding{effect}, Bugs([]*Finding{effect, cause})[0].Findings, "a known cause accepts no effect")
}
