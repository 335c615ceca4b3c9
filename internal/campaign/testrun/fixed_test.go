package testrun

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/assess"
	"raftsim/internal/selftest/scenariotest"
	"raftsim/scenarios"
)

// The advice is followed: without the lines that it names, the file passes.
func TestFixedMinimalFileGetsItsRemedy(t *testing.T) {
	for _, other := range []string{"", "  - {by: 2s, leader: elected}\n"} {
		const violates = "  - violates: election-safety\n"
		text := "duration: 2s\nexpect:\n" + other + violates
		f := scenariotest.Parse(t, text)
		r := f.Run(1, scenarios.Options{})
		advice := new(Config).howToAccept(t.Context(), &assess.Finding{File: f, Shortest: &r}, scenarios.Options{})
		require.Contains(t, advice, "delete its `violates` line")
		require.NotContains(t, advice, "known")

		text = strings.Replace(text, violates, "", 1)
		if strings.Contains(advice, "`expect:`") {
			text = strings.Replace(text, "expect:\n", "", 1)
		}
		r = scenariotest.Parse(t, text).Run(1, scenarios.Options{})
		require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
	}
}
