package wiretrial

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestNoFalseAlarmForTheBuiltInRaft(t *testing.T) {
	summary, err := Trial{}.Campaign(1, 200, 5)
	require.NoError(t, err)
	require.Empty(t, summary.Violations)
	require.Greater(t, summary.Messages, 100*summary.Runs)
}
