package generate

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/model/script"
	"raftsim/raft/raftdef"
	"raftsim/scenarios/subject"
)

func TestSwarmHasSmallAndIdleClusters(t *testing.T) {
	type class struct {
		voters           int
		idle, newMembers bool
	}
	seen := map[class]bool{}
	for k := range uint64(300) {
		seed := (k + 1) * SmallEvery
		if seed%walkEvery == 0 || seed%rareEvery == 0 {
			continue
		}
		s := Swarm(seed, 0)
		seen[class{s.Cluster.Nodes, s.Clients.Every == 0, names(s) > s.Cluster.Nodes+1}] = true
		alone := Fit(s, seed, nil, Selection{Only: []subject.Fault{subject.FaultPartition, subject.FaultDelay}})
		_, err := script.Read("small.yaml", script.Format(alone))
		require.NoError(t, err, "seed %d without its learner", seed)
		for _, under := range []*subject.Subject{nil, serverSubject(), serverSubject(subject.Membership)} {
			_, err := script.Read("small.yaml", script.Format(Fit(s, seed, under, Selection{})))
			require.NoError(t, err, "seed %d", seed)
		}
	}
	require.Len(t, seen, 8)
}

func heldKinds(s *script.Scenario) (held []string) {
	for _, e := range s.Timeline {
		if h, ok := e.Action.(script.Hold); ok && len(h.Messages) == 1 {
			held = append(held, h.Messages...)
		}
	}
	return held
}

func TestEveryKindOfMessageIsDelayedAlone(t *testing.T) {
	var held []string
	for seed := range uint64(1000) {
		held = append(held, heldKinds(World(seed))...)
	}
	for k := raftdef.MessageKind(1); k.Valid(); k++ {
		require.Contains(t, held, k.String())
	}
}

func TestAddedMessageIsOftenDelayed(t *testing.T) {
	const runs, added = 200, raftdef.MsgReadIndex
	late := 0
	for seed := range uint64(runs) {
		s := withLateMessages(Aimed(seed, 3), seed, []raftdef.MessageKind{added})
		_, err := script.Read("late.yaml", script.Format(s))
		require.NoError(t, err, "seed %d", seed)
		if slices.Contains(heldKinds(s), added.String()) {
			late++
		}
	}
	require.InDelta(t, runs*3/10, late, runs/8)
}
