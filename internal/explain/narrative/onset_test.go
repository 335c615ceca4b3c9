package narrative

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/explain/recording"
	"raftsim/internal/explain/words"
	"raftsim/internal/linux/drive"
	"raftsim/raft/raftdef"
	"raftsim/sim"
)

func silence(int) []recording.Transmission { return nil }

func TestRetriesAreComparedWithTheFirstAttempt(t *testing.T) {
	var s series
	for i, size := range []string{"437 bytes", "204 bytes", "204 bytes"} {
		s = append(s, &recording.Delivery{Event: i + 1, From: 1, To: 2, Name: "InstallSnapshot", Fields: size})
	}
	q := withTraffic(3, silence).query
	require.Equal(t, []string{"  first: 437 bytes", "  the last 2, from 2s: 204 bytes"}, s.describe(q)[1:])
	require.Equal(t, []string{"n1 to n2: InstallSnapshot, 2 times from 2s to 3s, always: 204 bytes"}, s[1:].describe(q))
}

func TestPeriodHasNoGap(t *testing.T) {
	q := withTraffic(9, silence).query
	q.Events[7].Kind = recording.Gap
	p := periodOf(q, &Onset{since: 1, at: 9}, time.Second)
	require.Equal(t, [2]int{1, 6}, [2]int{p.first, p.last})
}

func TestIdleNodeBreaksTheRuleOnlyAfterItsTimeout(t *testing.T) {
	for timeout, want := range map[time.Duration]string{3 * time.Second: words.Stands, 4 * time.Second: ""} {
		q := withTraffic(3, silence).query
		q.Nodes[0].States = []state{{Up: true, Status: raftdef.Status{ID: 1}}}
		_, rule := idleNodes(q, &Violation{at: 3, Patience: timeout}, []raftdef.NodeID{1})
		require.Equal(t, want, rule)
	}
}

func TestLostWritesFitAStallOnlyIfACommittedEntryIsGone(t *testing.T) {
	for prev, want := range map[raftdef.Index]bool{54: true, 55: false} {
		f := withTraffic(9, func(second int) []recording.Transmission {
			return map[int][]recording.Transmission{8: rejectedAppend(prev, 1, 3)}[second]
		})
		had := raftdef.Status{ID: 2, LastIndex: 55, Commit: 54}
		f.Nodes[1].States = []state{{Up: true, Status: had}, {Event: 5, Status: had}, {Event: 6, Up: true, Status: had}}
		f.Events[6].Kind, f.Events[6].Node = recording.Boot, 2
		lost := []drive.Loss{{Kind: drive.Write, Path: "log", At: 3 * time.Second}, {Kind: drive.Write, At: time.Second}}
		f.PowerFailures = []sim.PowerFailure{{Node: 2, At: 5 * time.Second, Lost: lost}}
		text, forgot := describeLoss(f, 2, &Onset{Node: 2, at: 9})
		require.Contains(t, text, "loses 2 unsynced changes; the oldest, made 4s earlier")
		require.Equal(t, want, forgot)
	}
}
