package commands

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestPassSaysWhatItLeftOut(t *testing.T) {
	inFolder(t, nil)
	got := mysim(t, correctSubject(), "run", "--effort", "quick", "--skip-faults", "pause", "--json")
	require.Regexp(t, `(?m)^not tested: .*upgrades.*; pauses \(do not skip these faults\)`, got.err)
	require.NotRegexp(t, `(?m)^not tested: .*crashes`, got.err)
	require.Regexp(t, `"not_tested":.*"what":\["pauses"\].*\n$`, got.out)
}
