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

// In this run a leader sends a snapshot while a removal that no message has shown yet is in effect.
func TestSnapshotDuringUnsentRemoval(t *testing.T) {
	outcome, err := Trial{}.Run(188725)
	require.NoError(t, err)
	require.Empty(t, outcome.Violation)
}

func TestNoFalseAlarmInBuiltInScenarios(t *testing.T) {
	if testing.Short() {
		t.Skip("runs every built-in scenario")
	}
	builtIn, err := BuiltIn()
	require.NoError(t, err)
	summary, err := Trial{Scenarios: builtIn}.Campaign(1, len(builtIn), 5)
	require.NoError(t, err)
	require.Empty(t, summary.Violations)
	require.Equal(t, len(builtIn), summary.Runs)
}

func TestNoFalseAlarmWithClients(t *testing.T) {
	for _, trial := range []Trial{{Clients: true}, {Clients: true, Scenarios: Rules()}} {
		summary, err := trial.Campaign(1, len(Rules()), 5)
		require.NoError(t, err)
		require.Empty(t, summary.Violations)
	}
}

func TestNoFalseAlarmWithHiddenConfigurations(t *testing.T) {
	summary, err := Trial{HideMembers: true}.Campaign(1, 200, 5)
	require.NoError(t, err)
	require.Empty(t, summary.Violations)
	require.Greater(t, 2*summary.Counted, summary.Changes)
}
