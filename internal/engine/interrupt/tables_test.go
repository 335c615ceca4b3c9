package interrupt

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/model/interruption"
)

func TestEveryNameOfTheSweepHasItsRow(t *testing.T) {
	var activities, faults []string
	for _, a := range sweepActivities() {
		activities = append(activities, a.name)
	}
	for _, f := range sweepFaults() {
		faults = append(faults, f.name)
	}
	require.Equal(t, interruption.Names(), activities)
	require.Equal(t, interruption.Faults(), faults)
}

func TestStepNamesLeaveOutTheVaryingPartsOfFileNames(t *testing.T) {
	for path, want := range map[string]string{
		"/node/wal/000000000000000a-00000000000003ef.wal": "wal",
		"/node/n2/Raft State_n2.json.tmp1839":             "raft-state-n-json-tmp",
		"/node/snapshots/2-140-1700000000":                "file",
		"/node/日志":                                        "file",
	} {
		require.Equal(t, want, fileNoun(path))
		require.True(t, interruption.ValidStep("target-syncs-"+want+".12"))
	}
}
