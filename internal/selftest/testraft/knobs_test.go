package main_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/shrink"
	"raftsim/internal/engine/verdict"
	"raftsim/internal/hosts/server"
	"raftsim/internal/hosts/server/survey"
	"raftsim/internal/model/script"
	"raftsim/internal/selftest/scenariotest"
	"raftsim/internal/util/tier"
	"raftsim/scenarios"
)

// withKnobs has a knob that reaches new code, and one that the server ignores.
const withKnobs = `
args: ["-append-limit={limit}"]
files: [{path: /etc/unread, text: "{unread}"}]
knobs: {limit: [0, 1], unread: {values: [a, b], same: true}}
`

func openWithKnobs(t *testing.T, more string, flags ...string) (scenarios.Options, []string, error) {
	d, err := server.Load(t.Context(), extendedServer(t, "server.yaml", more), flags)
	require.NoError(t, err)
	under, notes, err := survey.Open(t.Context(), d)
	return scenarios.Options{Subject: under}, notes, err
}

func TestKnobsRevealTheirBug(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	o, notes, err := openWithKnobs(t, withKnobs, "-option=limit-keeps-newest")
	require.NoError(t, err)
	require.Contains(t, notes, "knobs that reach new code: limit=1")
	require.Regexp(t, `the knob unread=b \(line \d+\) had no effect`, notes)

	load := func(name string) scenarios.File {
		f, err := scenarios.LoadFor(o.Subject, name)
		require.NoError(t, err)
		return f
	}
	const name = "cases/leader-failure"
	seed := uint64(1)
	for load(name).For(o.Subject, seed).Knobs.String() != "limit=1,unread=b" {
		seed++
		require.Less(t, seed, uint64(200))
	}
	r := load(name).Run(seed, o)
	require.Equal(t, scenarios.Violation, r.Verdict)
	require.Contains(t, r.Detail, "; knobs: limit=1,unread=b")
	require.Equal(t, scenarios.Pass, load(name+":knobs=default").Run(seed, o).Verdict)

	printed := load(verdict.ReplayCommand(&r).Scenario)
	again := printed.Run(seed, o)
	require.Equal(t, r.Fingerprint, again.Fingerprint)
	require.Equal(t, r.Replay(), again.Replay())
	require.Equal(t, r.Knobs, printed.For(o.Subject, seed+1).Knobs.String(), "a retest uses other seeds")

	m, err := shrink.Shrink(printed, seed, shrink.Options{Run: o})
	require.NoError(t, err)
	require.Equal(t, script.Knobs{{Name: "limit", Value: "1"}}, m.Scenario.Knobs)

	for knobs, want := range map[string]string{
		"{limt: 1}": "has no knob limt", "{limit: 7}": `"7" is not a value of limit`, "{unread: {n2: b}}": "has same: true",
	} {
		r := scenariotest.Play(t, "duration: 1s\nknobs: "+knobs, o)
		require.Equal(t, scenarios.Error, r.Verdict)
		require.Contains(t, r.Detail, want)
	}
	r = scenariotest.Play(t, "duration: 2s\ncluster: {late: 1}\nknobs: {limit: {n2: 1, n3: 1}}", o)
	require.Len(t, r.NotExercised, 1)
	require.Contains(t, r.NotExercised[0], "n3.limit=1: no node was started with this value")
}

func TestUnusableKnobsAreErrors(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	for more, want := range map[string]string{
		"knobs: {limit: [0, 1]}":                                   `the knob limit \(line \d+\) has no effect`,
		"knobs: {limit: [0, x]}\nargs: [-append-limit, '{limit}']": `does not start with the knobs limit=x; remove that`,
		"knobs: {path: [a, b]}\nargs: [-paths, 'append=/{path}']":  `with the knobs n3.path=b; .*, same: true}`,
	} {
		_, _, err := openWithKnobs(t, more)
		require.Error(t, err, more)
		require.Regexp(t, want, err.Error())
	}
}
