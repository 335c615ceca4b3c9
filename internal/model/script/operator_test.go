package script_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/model/script"
)

func TestOperatorActionsRoundTrip(t *testing.T) {
	n2, all := script.Selector{Kind: script.SelNode, Node: 2}, script.Selector{Kind: script.SelAll}
	for text, want := range map[string]script.Action{
		"run: defrag, on: leader":            script.Run{Name: "defrag"},
		`run: "true"`:                        script.Run{Name: "true"},
		"stop: n2":                           script.Stop{Nodes: n2},
		"for: 1s, upgrade: n2":               script.Upgrade{Nodes: n2},
		"stop: {nodes: n2, grace: 50ms}":     script.Stop{Nodes: n2, Grace: 50 * time.Millisecond},
		"upgrade: {nodes: all, grace: 1m}":   script.Upgrade{Nodes: all, Grace: time.Minute},
		`disk: {rot: "**/snap/[0-9]*.snap"}`: script.RotDisk{Files: "**/snap/[0-9]*.snap"},
		`await: {name: a, event: log, match: 'term \d+, "ü"', count: 3}`: script.Await{
			Name: "a", Event: script.EventLog, Match: `term \d+, "ü"`, Count: 3, Nodes: all,
		},
	} {
		sc := read(t, "timeline: [{at: 1s, "+text+"}]\n")
		require.Equal(t, want, sc.Timeline[0].Action, text)
		again, err := script.Read("again.yaml", script.Format(sc))
		require.NoError(t, err, text)
		require.Equal(t, want, again.Timeline[0].Action, text)
		require.Equal(t, sc.Timeline[0].On, again.Timeline[0].On, text)
	}
}
