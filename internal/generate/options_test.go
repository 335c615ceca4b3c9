package generate_test

import (
	"maps"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/generate"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/script"
	"raftsim/raft/nodeenv"
	"raftsim/raft/raftdef"
	"raftsim/scenarios/subject"
)

func configures(e script.Entry) bool { return e.Action.Verb() == script.Configure{}.Verb() }

func TestMixedOptionsAreSafeAndFitted(t *testing.T) {
	server := &subject.Subject{Name: "server", Declared: &capability.Set{Options: capability.Options{
		"pre_vote": {}, capability.OtherOptions: {Reason: "unused"},
	}}}
	server.Boot = func(raftdef.NodeID, nodeenv.Env, nodeenv.Options) (nodeenv.Process, error) { return nil, nil }
	seen, later := map[string]bool{}, false
	for seed := range uint64(worlds) {
		require.False(t, slices.ContainsFunc(generate.World(seed).Timeline, configures), "saved results need seed %d", seed)
		s := generate.Swarm(seed, 0)
		for _, e := range s.Timeline {
			a, _ := e.Action.(script.Configure)
			for _, key := range a.Keys {
				seen[key], later = true, later || !e.ConfiguresFirstBoot()
			}
			if _, removes := e.Action.(script.Remove); removes || s.Cluster.Reads == script.ReadsLease {
				require.True(t, s.Everywhere(script.HasCheckQuorum), "seed %d", seed)
			}
		}
		if !slices.ContainsFunc(s.Timeline, configures) {
			continue
		}
		read, err := script.Read("mixed", script.Format(s))
		require.NoError(t, err)
		require.Equal(t, s.Timeline, read.Timeline)
		for _, e := range generate.Fit(s, seed, server, generate.Selection{}).Timeline {
			if a, ok := e.Action.(script.Configure); ok {
				require.Equal(t, []string{"pre_vote"}, a.Keys, "seed %d", seed)
			}
		}
	}
	require.ElementsMatch(t, script.NodeOptions(), slices.Collect(maps.Keys(seen)))
	require.True(t, later)
}
