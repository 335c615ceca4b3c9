package narrative_test

import (
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/checker"
	"raftsim/internal/explain/narrative"
	"raftsim/internal/explain/recording"
	"raftsim/internal/linux/drive"
	"raftsim/raft/kv"
	"raftsim/raft/raftdef"
	"raftsim/sim"
)

func TestRepeatedLossesShareALine(t *testing.T) {
	r := recorded(happens{kind: recording.Crash, node: 1}, happens{kind: recording.Boot, node: 1})
	lost := []drive.Loss{
		{Kind: drive.Create, Path: "/a", At: 3 * time.Millisecond}, {Kind: drive.Create, Path: "/a", At: time.Millisecond},
	}
	r.PowerFailures = []sim.PowerFailure{{Node: 1, Event: 1, At: time.Second, Lost: lost}}
	x := narrative.Explain(r, &narrative.Violation{Property: "no-panic", Code: "halt", Event: 2})
	require.Equal(t, []string{"at 1s, n1 lost the creation of /a, made 2 times from 1ms to 3ms"}, x.Lost)
}

func TestLostChangesBeforeTheFailureAreListed(t *testing.T) {
	r := recorded(
		happens{kind: recording.Crash, node: 1, text: "n1 crashes"},
		happens{kind: recording.Boot, node: 1, text: "n1 starts"},
		happens{kind: recording.Crash, node: 2, text: "n2 crashes"})
	lost := []drive.Loss{{Kind: drive.Rename, From: "/a.tmp", Path: "/a", At: time.Millisecond}}
	r.PowerFailures = []sim.PowerFailure{
		{Node: 1, Event: 1, At: time.Second, Lost: lost}, {Node: 2, Event: 3, At: 2 * time.Second, Lost: lost},
	}
	x := narrative.Explain(r, &narrative.Violation{Property: "no-panic", Code: "halt", Event: 2})
	require.Equal(t, []string{"at 1s, n1 lost the rename of /a.tmp to /a, made at 1ms"}, x.Lost)
	require.Equal(t, "n1 crashes", x.Steps[0].Text)
}

func TestLossesOfTheFailedNodeAreNotCrowdedOut(t *testing.T) {
	r := recorded(
		happens{kind: recording.Crash, node: 1}, happens{kind: recording.Crash, node: 2},
		happens{kind: recording.Boot, node: 1})
	var many []drive.Loss
	for i := range 25 {
		many = append(many, drive.Loss{Kind: drive.Create, Path: "/" + strconv.Itoa(i), At: time.Millisecond})
	}
	r.PowerFailures = []sim.PowerFailure{
		{Node: 1, Event: 1, At: time.Second, Lost: many[:1]}, {Node: 2, Event: 2, At: 2 * time.Second, Lost: many},
	}
	x := narrative.Explain(r, &narrative.Violation{Property: "no-panic", Code: "halt", Event: 3, Nodes: []raftdef.NodeID{1}})
	require.Len(t, x.Lost, 21)
	require.Equal(t, []string{"not shown: 6 changes", "at 1s, n1 lost the creation of /0, made at 1ms"}, x.Lost[:2])
	require.Equal(t, "at 2s, n2 lost the creation of /0, made at 1ms", x.Lost[20])
}

func TestSyncIsNamedOnlyIfAnAcknowledgedChangeWasLost(t *testing.T) {
	const ms = time.Millisecond
	for made, want := range map[time.Duration]bool{0: false, ms: true, 3 * ms: false} {
		up := []raftdef.Status{{ID: 1}, {ID: 2}, {ID: 3}}
		r := recorded(
			happens{kind: recording.Timer, node: 1, now: up},
			happens{kind: recording.Answer, from: 1},
			happens{kind: recording.Crash, node: 1},
			happens{kind: recording.Boot, node: 1},
			happens{kind: recording.Boot, node: 2},
			happens{kind: recording.Answer, from: 1})
		r.Events[1].Client, r.Events[5].Client = 1, 1
		if made != 0 {
			r.PowerFailures = []sim.PowerFailure{{Node: 1, Event: 3, Lost: []drive.Loss{{Kind: drive.Write, At: made}}}}
		}
		x := narrative.Explain(r, &narrative.Violation{Property: "linearizability", Contradicting: []checker.Operation{
			{Client: 1, Call: ms, Return: 2 * ms, Op: kv.Put, Key: "k", Value: "a"},
			{Client: 1, Call: 5 * ms, Return: 6 * ms, Op: kv.Get, Key: "k"},
		}})
		require.Contains(t, x.Rule, "A majority restarted")
		require.Equal(t, want, strings.Contains(x.Rule, "synced"), x.Rule)
		require.Equal(t, want, x.LossesFit)
	}
}
