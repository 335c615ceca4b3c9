package triage

import (
	"encoding/json"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/engine/verdict"
	"raftsim/scenarios"
)

func TestWarningsSurviveAResultsFile(t *testing.T) {
	var merged Account
	for seed := range uint64(2) {
		var shard, read Account
		run := scenarios.Result{File: "my.yaml", Seed: seed + 1, Deviations: []verdict.Failure{{ID: "a/b", Selector: "a/b"}}}
		shard.AddWarnings(&run, nil, verdict.ReplayCommand)
		text, err := json.Marshal(shard)
		require.NoError(t, err)
		require.NoError(t, json.Unmarshal(text, &read))
		merged.Merge(&read)
	}
	all := merged.NewWarnings()
	require.Len(t, all, 1)
	require.Equal(t, uint64(2), all[0].Runs)
	require.Equal(t, "raftsim replay my.yaml --seed 1 --failure a/b", all[0].Replay.String())
}
