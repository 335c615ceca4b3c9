package probe

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/engine/driver"
	"raftsim/internal/engine/trace"
	"raftsim/internal/model/operator"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
	"raftsim/sim"
)

func TestOnlyStateOfTheKeyIsAVersion(t *testing.T) {
	// Each attribute is a function of the key's writes so far, of all writes, of the reads so far and of the value.
	attributes := map[string]func(writes, total, reads int, value string) string{
		"revision":    func(writes, _, _ int, _ string) string { return fmt.Sprint(writes) },
		"node":        func(int, int, int, string) string { return "n1" },
		"log index":   func(_, total, _ int, _ string) string { return fmt.Sprint(total) },
		"date":        func(_, _, reads int, _ string) string { return fmt.Sprint(reads) },
		"message":     func(_, _, _ int, value string) string { return "n1 has " + value },
		"latency":     func(writes, _, _ int, _ string) string { return fmt.Sprint(writes % 2) },
		"age":         func(writes, _, reads int, _ string) string { return fmt.Sprint(writes * reads) },
		"not present": nil,
	}
	for name, attribute := range attributes {
		var rounds [][]reading
		for round := 1; round <= 3; round++ {
			var readings []reading
			for i, writes := range []int{round, 0, round, 0} {
				g := reading{value: fmt.Sprint("c1-", writes)}
				if attribute != nil {
					g.metadata = []operator.Attribute{{Name: name, Value: attribute(writes, round, 4*round+i, g.value)}}
				}
				readings = append(readings, g)
			}
			rounds = append(rounds, readings)
		}
		require.Equal(t, name == "revision", isVersion(name, rounds), name)
	}
}

func TestSnapshotIsInferredFromEntriesThatNoAppendBrought(t *testing.T) {
	toFollower := func(kind wire.Kind, index int64, entries int) *trace.Event {
		m := &wire.Message{Kind: kind, From: 1, To: 2, Has: wire.HasIndex, Index: index}
		m.Entries = make([]wire.Entry, entries)
		return &trace.Event{Message: m, Delivered: true}
	}
	ack := func(index int64) *trace.Event {
		const fields = wire.HasIndex | wire.HasOK
		return &trace.Event{Message: &wire.Message{Kind: wire.AppendReply, From: 2, To: 1, Has: fields, OK: true,
			Index: index}}
	}
	sideFed := ack(90)
	sideFed.SideFed = true
	for _, test := range []struct {
		name   string
		events []*trace.Event
		// index is the end of the installed snapshot, or 0 if there is none.
		index int64
	}{
		{"appends", []*trace.Event{toFollower(wire.Append, 90, 1), toFollower(wire.Append, 10, 81), ack(91)}, 0},
		{"snapshot", []*trace.Event{toFollower(wire.Append, 10, 5), toFollower(wire.Snapshot, 80, 0), ack(80)}, 80},
		{"snapshot without a reply", []*trace.Event{toFollower(wire.Snapshot, 80, 0), ack(10)}, 0},
		{"outdated snapshot", []*trace.Event{toFollower(wire.Append, 10, 81), toFollower(wire.Snapshot, 80, 0), ack(91)}, 0},
		{"unseen snapshot", []*trace.Event{toFollower(wire.Append, 90, 1), toFollower(wire.Append, 80, 11), ack(91)}, 80},
		{"entries on another channel", []*trace.Event{toFollower(wire.Append, 89, 1), sideFed}, 0},
	} {
		c := &catchUp{node: 2, received: 10}
		for _, e := range test.events {
			c.observe(e)
		}
		require.Equal(t, test.index > 0, c.installed, test.name)
		require.Equal(t, test.events[len(test.events)-1].SideFed, c.opaque, test.name)
		if c.installed {
			require.Equal(t, test.index, c.index, test.name)
		}
	}
}

func TestDelayedLogSegmentIsNoDelayedSnapshot(t *testing.T) {
	s := &snapshotSyncs{}
	s.nodes[1].unnamed.stalled = true
	require.True(t, s.overlapsLatest(1), "no name tells the snapshots from other files")
	s.nodes[2].tookSnapshot = true
	require.False(t, s.overlapsLatest(1))
	s.nodes[1].named.stalled = true
	require.True(t, s.overlapsLatest(1))
	s.nodes[1].named.superseded = true
	require.False(t, s.overlapsLatest(1))
}

func TestOnlyTheRestoredSnapshotMustOverlap(t *testing.T) {
	s, syncs := trace.New(sim.New(sim.Config{})), &snapshotSyncs{}
	syncs.nodes[1].named = overlap{stalled: true, began: 20, ended: 26}
	installs := func(from raftdef.NodeID, index int64) bool {
		s.Add(&wire.Message{Kind: wire.Snapshot, From: from, To: 3, Has: wire.HasIndex, Index: index}, true)
		return (&catchUp{node: 3, sent: s.Events(0)[0], sender: from}).restoredOverlap(s, syncs)
	}
	require.True(t, installs(1, 20))
	require.False(t, installs(2, 20), "another node's snapshot")
	require.False(t, installs(1, 21), "a later snapshot")
}

func TestComparisonMustTellAWrongReplica(t *testing.T) {
	present, absent := []item{{number: 1}}, []item{{number: 2}}
	r := &Replicas{d: &driver.Driver{}, compared: []item{present[0], absent[0]}, earlyDigest: "early"}
	require.False(t, r.notices(present, lostValue), "nothing was read")

	r.reference = &view{readings: []reading{{value: "v"}, {}}}
	require.True(t, r.notices(present, lostValue) && r.notices(present, doubledValue) && r.notices(absent, keptValue))
	require.False(t, r.notices(absent, lostValue) || r.notices(absent, doubledValue), "the write had no effect")
	require.False(t, r.notices(present, keptValue), "the deletion had no effect")

	for hash, want := range map[string]bool{"early": false, "later": true, "": false} {
		r.d.CompareDigests = func() (string, bool) { return hash, hash != "" }
		r.compareDigests()
		require.Equal(t, want, r.notices(absent, lostValue), hash)
	}
}

func TestFilesThatShowACompaction(t *testing.T) {
	type files = map[string]fileState
	idle, busy := fileState{size: 500, steady: true}, fileState{size: 500}
	for name, c := range map[string]struct {
		before, after files
		want          bool
	}{
		"shorter log":               {files{"log": busy}, files{"log": {size: 500 - minShrink}}, true},
		"cleared vote":              {files{"term": busy}, files{"term": {size: 490}}, false},
		"new snapshot":              {nil, files{"snapshots/2-40/state": busy}, true},
		"new segment":               {nil, files{"wal/2": busy}, false},
		"replaced snapshot":         {files{"snapshot": idle}, files{"snapshot": busy}, true},
		"untouched snapshot":        {files{"snapshot": idle}, files{"snapshot": idle}, false},
		"saved at every write":      {files{"snapshot": busy}, files{"snapshot": busy}, false},
		"database beside snapshots": {files{"snap/db": idle}, files{"snap/db": busy}, false},
	} {
		require.Equal(t, c.want, showsCompaction(c.before, c.after), name)
	}
}
