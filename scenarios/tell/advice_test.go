package tell

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/checker"
	"raftsim/raft/kv"
	"raftsim/scenarios/judge"
	"raftsim/scenarios/script"
	"raftsim/scenarios/watch"
)

func TestKilledOnly(t *testing.T) {
	const crash = "{during: 1s..1.5s, crash: all}"
	for timeline, want := range map[string]string{
		"{at: 0.5s, disk: {sync: lies, unsynced: lost}}, " + crash: "does not fail",
		crash + ", {at: 2s, partition: [n1, n2, n3]}":              "still fails leader-elected",
	} {
		sc, err := script.Read("t.yaml", []byte("name: t\nduration: 4s\nclients: {count: 1, rate: 20/s}\n"+
			"cluster: {check_quorum: true}\nexpect: {by: 4s, leader: elected}\ntimeline: ["+timeline+"]"))
		require.NoError(t, err)
		r := judge.Scenario("t.yaml", sc, 1, judge.Options{}, nil)
		require.Equal(t, judge.Violation, r.Verdict, timeline)
		require.Contains(t, Again(sc, judge.Options{}, nil, &r).killedOnly(), want)
	}
}

func TestAnotherCodeDoesNotClearTheLostChanges(t *testing.T) {
	finding := func(code string) *watch.Finding {
		return &watch.Finding{Kind: watch.Violated, Property: "durable-promises", Code: code}
	}
	original := &judge.Result{Verdict: judge.Violation, Property: "durable-promises", Finding: finding("term-forgotten")}
	require.Equal(t, "fails durable-promises in another way: entry-forgotten",
		compareOutcome(original, finding("entry-forgotten")))
}

func TestOnlyReadsFail(t *testing.T) {
	for op, want := range map[kv.Op]bool{kv.Get: true, kv.CAS: false} {
		h := &checker.History{}
		h.Return(h.Call(1, &kv.Request{Op: kv.Put, Key: "k", Value: "a"}, 1), kv.Result{}, 2)
		h.Return(h.Call(2, &kv.Request{Op: op, Key: "k", Value: "b"}, 3), kv.Result{Swapped: true}, 4)
		require.Equal(t, want, (&Replay{result: &judge.Result{History: h}}).onlyReadsFail(), op)
	}
}
