package faultmodel

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/model/script"
)

func TestSplitCounts(t *testing.T) {
	commits := func(op script.CompareOp, n uint64) script.Comparison {
		return script.Comparison{Metric: script.Commits, Op: op, Value: n}
	}
	none, many := commits(script.Equal, 0), commits(script.GreaterEqual, 600)
	rpcs := script.Comparison{Metric: script.RPCs, Op: script.Equal, Value: 60}
	terms := script.Comparison{Metric: script.Terms, Op: script.Equal, Value: 2}
	portable, specific := splitCounts(script.Comparisons{none, many, rpcs, terms}, true, true)
	require.Equal(t, script.Comparisons{none, commits(script.GreaterEqual, 1), terms}, portable)
	require.Equal(t, script.Comparisons{many, rpcs}, specific)
}
