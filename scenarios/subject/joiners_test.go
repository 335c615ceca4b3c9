package subject_test

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"raftsim/internal/selftest/scenariotest"
	"raftsim/raft/raftdef"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
	"raftsim/scenarios/subjects/small"
)

func withMembership(wrap func(*changing) smallCore) scenarios.Options {
	boot := func(h *subject.Host) (smallCore, error) {
		core, err := newChanging(h)
		if err != nil {
			return nil, err
		}
		return wrap(core.(*changing)), nil
	}
	host := smallStepped{Name: "changing", New: boot, Batches: true, SingleChanges: true, Lacks: smallLacks}
	return scenarios.Options{Subject: host.Subject()}
}

func TestJoinerWithoutFoundersGetsAdvice(t *testing.T) {
	o := withMembership(func(c *changing) smallCore {
		if !slices.Contains(c.host.Founders, c.host.ID) {
			c.host.Voters = nil
		}
		return c
	})
	x := scenariotest.Parse(t, "duration: 2s\ntimeline: [{at: 1s, join: n4}]").Explain(1, o)
	require.Contains(t, x.Text(), "Host.Founders")
}

// offering sends a snapshot to n4 after every tick, and counts those that arrive by whether they list n4.
type offering struct {
	*changing
	caches, ticked bool
	snapshot       *subject.Snapshot
	arrived        map[bool]int
}

func (o *offering) Tick() {
	o.ticked = true
	o.changing.Tick()
}

func (o *offering) Ready(out *smallReady) bool {
	added := len(o.host.Voters) == 4
	more := o.changing.Ready(out)
	if o.ticked && added && out.Role == raftdef.Leader {
		o.ticked = false
		if o.snapshot == nil || !o.caches {
			o.snapshot = o.host.Snapshot()
		}
		s := o.snapshot
		out.Send(o.host.Voters[3], &small.Message{RPC: subject.RPC{
			Kind: raftdef.MsgInstallSnapshot, Term: out.Term, Index: s.Index, LogTerm: s.Term, Snapshot: s.Encode(),
		}})
	}
	return more
}

func (o *offering) Step(m *small.Message) error {
	if s, err := subject.DecodeSnapshot(m.Snapshot); err == nil {
		o.arrived[slices.Contains(s.Voters, o.host.ID)]++
	}
	return o.changing.Step(m)
}

func TestSnapshotListsItsReceiver(t *testing.T) {
	for _, caches := range []bool{false, true} {
		arrived := map[bool]int{}
		o := withMembership(func(c *changing) smallCore {
			assert.Equal(t, []uint64{1, 2, 3}, c.host.Snapshot().Voters, "a joiner's own snapshot needs members too")
			return &offering{changing: c, caches: caches, arrived: arrived}
		})
		r := scenariotest.Play(t, "duration: 2s\ntimeline: [{at: 0s, apply: 300ms, on: all}, {at: 1s, join: n4}]", o)
		require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
		require.Zero(t, arrived[caches])
		require.Positive(t, arrived[!caches], "a core that has only an old snapshot must get it through")
	}
}
