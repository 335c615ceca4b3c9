package commands

import (
	"strconv"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestReplayCitesNoLinesOfAGeneratedScenario(t *testing.T) {
	var out string
	for seed := 1; seed <= 10; seed++ {
		out += raftsim(t, "replay", "fuzz", "--seed", strconv.Itoa(seed)).out
	}
	require.Regexp(t, `not tested: \d+ generated actions? without an effect \(`, out)
	require.NotContains(t, out, "not tested: line")
}
