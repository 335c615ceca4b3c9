package generate

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/model/capability"
	"raftsim/internal/model/script"
	"raftsim/scenarios/subject"
)

func TestActivitiesVaryAndGetTheirLag(t *testing.T) {
	under := serverSubject()
	under.Declared.Activities = []capability.Activity{
		{Name: "watches", Percent: 50}, {Name: "backlog", Percent: 50, NeedsLag: true},
	}
	lists := map[string]bool{}
	for _, s := range fitted(t, under, Selection{Only: []subject.Fault{subject.FaultPause}}) {
		if lists[s.Clients.API] = true; slices.Contains(s.Clients.Activities(), "backlog") {
			require.NotZero(t, s.Cluster.SnapshotEvery)
			require.True(t, slices.ContainsFunc(s.Timeline, func(e script.Entry) bool {
				_, pauses := e.Action.(script.Pause)
				return pauses && e.Trigger.To-e.Trigger.From > s.Cluster.ElectionTimeout.Max+lagLength
			}))
		}
	}
	require.Len(t, lists, 4)
	require.Contains(t, lists, script.NoAPI)

	for _, s := range fitted(t, under, Selection{Only: []subject.Fault{subject.FaultLoss}}) {
		require.NotContains(t, s.Clients.API, "backlog", "no selected fault takes a node away")
	}
}
