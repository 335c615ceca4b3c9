package narrative

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/engine/observe"
	"raftsim/internal/explain/recording"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
)

func TestStallIsBlamedOnlyForAFailureRightAfterIt(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*finder, *Violation)
		blamed bool
	}{
		"right after it":   {func(*finder, *Violation) {}, true},
		"during the stall": {func(_ *finder, v *Violation) { v.at = 4 }, false},
		"in a later probe": {func(_ *finder, v *Violation) { v.at = 7 }, false},
		"at another node":  {func(_ *finder, v *Violation) { v.Nodes[0] = 2 }, false},
		"after a restart":  {func(f *finder, _ *Violation) { f.Events[4].Kind = recording.Boot }, false},
		"in the same term": {func(f *finder, _ *Violation) { f.Nodes[0].States[0].Term = 2 }, false},
		"term never sent":  {func(f *finder, _ *Violation) { f.Traffic[0].Term = 1 }, false},
	} {
		f := scripted(sent{3: {{Kind: wire.Vote, From: 1, To: 2, Term: 2}}})
		for i := range f.Events {
			f.Events[i].Node, f.Events[i].Kind = 1, recording.Wake
		}
		f.Nodes[0].States = append(f.Nodes[0].States, recording.State{Event: 3, Status: raftdef.Status{Term: 2}})
		f.Stall = &observe.Stall{
			Node: 1, Event: 101, Length: 4 * time.Second, End: 5 * time.Second, QuietUntil: 7 * time.Second,
		}
		v := &Violation{Nodes: []raftdef.NodeID{1}, at: 6}
		c.change(f, v)
		d := addThreadStall(f, v, Diagnosis{Rule: "another rule"})
		require.Equal(t, c.blamed, d.Rule == RuleCheckUnderLock, name)
		require.Equal(t, []string{"a thread of n1 stalls for 4s before a lock"}, f.notes[1], name)
	}
}
