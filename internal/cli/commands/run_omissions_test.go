package commands

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/assess"
)

func TestPassSaysWhatItLeftOut(t *testing.T) {
	inFolder(t, nil)
	got := mysim(t, correctSubject(), "run", "--effort", "quick", "--skip-faults", "pause", "--json")
	require.Regexp(t, `not tested: .*upgrades.*; pauses \(do not skip these faults\)`, got.err)
	require.NotRegexp(t, `not tested: .*crashes`, got.err)
	require.Regexp(t, `"not_tested":.*"what":\["pauses"\].*\n$`, got.out)

	var out strings.Builder
	functions := &assess.Functions{Total: 9, NeverRan: []string{"a", "b", "c", "onTimeoutNow"}}
	printOmissions(Streams{Out: &out}, &assess.Record{Functions: functions})
	require.Contains(t, out.String(), "never ran: 4 of 9 functions, such as onTimeoutNow, a, b (")
}
