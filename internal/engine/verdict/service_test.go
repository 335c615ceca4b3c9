package verdict_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/scenariotest"
	"raftsim/internal/model/noeffect"
	"raftsim/internal/model/obligation"
	"raftsim/scenarios"
)

func TestSymptomsOfAClusterThatDoesNotWork(t *testing.T) {
	const (
		clients = "clients: {count: 2, rate: 10/s}\n"
		early   = "timeline: [{at: 2s, crash: [n1, n2]}]\n"
		late    = "timeline: [{at: 8s, crash: [n1, n2]}]\n"
	)
	for _, c := range []struct{ text, symptom string }{
		{clients + "timeline: [{at: 1s, apply: 1s}]" + askProgress, "most requests"},
		{clients + "timeline: [{at: 1s, apply: 20ms}]", ""},
		{clients + "timeline: [{during: 1s..10s, crash: [n1, n2]}]", ""},
		{early + askProgress, "whole second half"},
		{early + "expect: {during: 3s..12s, leader: none}", ""},
		{early + "expect: {during: 3s..4s, leader: none}", "whole second half"},
		{clients + late, "long outage"},
		{clients + late + askProgress, ""},
		{clients + "timeline: [{at: 11s, crash: all}]", ""},
		{"network: {loss: 100%, messages: [AppendEntries]}", "leaders kept changing"},
		{"network: {loss: 10%, messages: [AppendEntries]}", ""},
	} {
		r := scenariotest.Play(t, "duration: 12s\n"+c.text, scenarios.Options{})
		require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
		gap := r.Obligations.Find(obligation.Effect, noeffect.WorkingCluster)
		require.Equal(t, c.symptom != "", gap != nil, c.text)
		if gap != nil {
			require.Contains(t, gap.Reason, c.symptom, c.text)
		}
	}
}
