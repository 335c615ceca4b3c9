package lab

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/failure"
	"raftsim/internal/fault"
	"raftsim/internal/hosts/server"
	"raftsim/raft/raftdef"
	"raftsim/sim"
)

// kindOf returns the kind of a monitor's failure, or nil if there is none.
func kindOf(t *testing.T, err error) *failure.Kind {
	t.Helper()
	if err == nil || errors.As(err, new(server.Applied)) {
		return nil
	}
	var found *failure.Error
	require.ErrorAs(t, err, &found)
	return found.Kind
}

func TestMonitor(t *testing.T) {
	for line, want := range map[string]*failure.Kind{
		`[lab] applied 5 after 4: "#1 get a"`:            nil,
		`[lab] applied 6 after 5: ""`:                    nil,
		`applied 9 after 4: "the solution's own line"`:   nil,
		`[lab] applied 5 after 4: "#2 get a"`:            failure.CommandsDiffer,
		`[lab] applied 5 after 4: ""`:                    failure.CommandsDiffer,
		`[lab] applied 5 after 3: "#1 get a"`:            failure.AppliedOutOfOrder,
		`[lab] applied 5 after 5: "#1 get a"`:            failure.AppliedOutOfOrder,
		`[lab] applied -1 after 0: ""`:                   failure.AppliedOutOfOrder,
		"[lab] restored snapshot 5 with index 5 after 5": nil,
		"[lab] restored snapshot 5 with index 5 after 6": failure.SnapshotOutdated,
		"[lab] restored snapshot 5 with index 6 after 0": failure.SnapshotMislabeled,
		"[lab] unreadable snapshot of 0 bytes":           failure.SnapshotUnreadable,
		"[lab] Start returned index 6 for entry 5":       failure.WrongStartIndex,
		"[lab] waiting: sleep in ticker (raft.go:1)":     nil,
		"[lab] blocked in Start for 4000 ms":             failure.CallBlocked,
	} {
		check, faults := newMonitor(), sim.New(sim.Config{}).Faults()
		require.ErrorIs(t, check(1, `[lab] applied 5 after 4: "#1 get a"`, faults), server.Applied(5))
		require.Same(t, want, kindOf(t, check(2, line, faults)), line)
	}
}

func TestEntryAfterASnapshotNamesIt(t *testing.T) {
	for want, lines := range map[string][]string{
		"a snapshot overtook entries: n1 applies entry 7 after the snapshot of index 9": {`applied 7 after 9: ""`},
		"entry 11 directly after the snapshot of index 9":                               {`applied 11 after 9: ""`},

		"out of order, after entry 10": {`applied 10 after 9: ""`, `applied 7 after 10: ""`},
	} {
		check, faults := newMonitor(), sim.New(sim.Config{}).Faults()
		err := check(1, "[lab] restored snapshot 9 with index 9 after 6", faults)
		for _, line := range lines {
			require.ErrorAs(t, err, new(server.Applied))
			err = check(1, "[lab] "+line, faults)
		}
		var found *failure.Error
		require.ErrorAs(t, err, &found)
		require.Contains(t, found.Kind.Headline(found.Fields), want)
	}
}

func TestStalledTimeIsNotBlockedTime(t *testing.T) {
	const s = time.Second
	for name, c := range map[string]struct {
		node         raftdef.NodeID
		now, blocked time.Duration
		fails        bool
	}{
		"during the stall":       {1, 15 * s, 5 * s, false},
		"just short of the rest": {1, 19*s + s/2, 9*s + s/2, false},
		"outlasts the stall":     {1, 20 * s, 10 * s, true},
		"began before the stall": {1, 11 * s, 5 * s, true},
		"began after the stall":  {1, 20 * s, 4 * s, true},
		"another node":           {2, 15 * s, 5 * s, true},
	} {
		w := sim.New(sim.Config{})
		w.RunUntil(10 * s)
		w.Faults().AddStall(&fault.Fault{Nodes: []raftdef.NodeID{1}, Stall: &fault.Stall{}}, 6*s)
		w.RunUntil(c.now)
		line := fmt.Sprintf("[lab] blocked in Start for %d ms", c.blocked.Milliseconds())
		require.Equal(t, c.fails, newMonitor()(c.node, line, w.Faults()) != nil, name)
	}
}

func TestOldReplyIsReportedOnce(t *testing.T) {
	check, faults := newMonitor(), sim.New(sim.Config{}).Faults()
	require.ErrorContains(t, check(1, "[lab] old reply: Raft.AppendEntries Success", faults),
		`Call("Raft.AppendEntries") kept an old value in the reply's field Success`)
	require.NoError(t, check(2, "[lab] old reply: Raft.RequestVote VoteGranted", faults))
}

func TestRestartWithoutTheInstalledSnapshot(t *testing.T) {
	for line, want := range map[string]*failure.Kind{
		`applied 10 after 0: ""`: failure.SnapshotLost,
		`applied 10 after 4: ""`: failure.SnapshotLost, // it has an older one
		`applied 1 after 0: ""`:  nil,                  // it has kept its log
		`applied 3 after 0: ""`:  failure.AppliedOutOfOrder,
		`applied 11 after 9: ""`: failure.AppliedOutOfOrder,
	} {
		check, faults := newMonitor(), sim.New(sim.Config{}).Faults()
		require.ErrorIs(t, check(1, "[lab] restored snapshot 9 with index 9 after 6", faults), server.Applied(9))
		err := check(1, "[lab] "+line, faults)
		require.Same(t, want, kindOf(t, err), line)
		if found, _ := errors.AsType[*failure.Error](err); want == failure.SnapshotLost {
			require.True(t, failure.WasNamed(&found.Fields, "state-machine-safety/applied-out-of-order"))
		}
	}
}
