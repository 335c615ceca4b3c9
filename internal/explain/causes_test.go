package explain_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/explain/narrative"
	"raftsim/internal/selftest/scenariotest"
	"raftsim/scenarios"
)

// lostWrites rolls back every disk, which loses acknowledged writes.
const lostWrites = `
duration: 3s
clients: {count: 2, rate: 20/s, keys: 4, mix: {get: 80%, put: 20%}}
expect: {history: linearizable}
timeline:
  - {repeat: 12, every: 30ms, timeline: [{at: 0s, burst: 1}]}
  - {during: 500ms..1600ms, disk: {end: as-begun}}
  - {during: 1500ms..1700ms, crash: all}
`

func TestLostDataIsTracedToItsCrash(t *testing.T) {
	x := scenariotest.Parse(t, lostWrites).Explain(1, scenariotest.Only(scenarios.Options{}))
	require.Regexp(t, `(?s)sets disk \{end: as-begun.* n1 crashes.* n1 has lost entries .*12 repetitions`, x.Text())
}

// A scenario that expects one violation and gets another is explained by the one that it got.
func TestUnexpectedViolationIsExplained(t *testing.T) {
	x := scenariotest.Parse(t, impatient+"  - violates: counts\n").Explain(4, scenarios.Options{})
	require.Equal(t, narrative.SplitVote, x.Cause)
}
