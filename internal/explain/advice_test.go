package explain

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/checker"
	"raftsim/internal/engine/observe"
	"raftsim/internal/engine/verdict"
	"raftsim/internal/failure"
	"raftsim/internal/model/script"
	"raftsim/raft/kv"
)

func TestComparisonConcludesOnlyWhatItShows(t *testing.T) {
	atNode := &observe.Finding{Property: "durable-promises", Origin: failure.FromWire, Fields: failure.Fields{Node: 3}}
	for _, c := range []struct {
		comparison verdict.Comparison
		fit        bool
		want       string
	}{
		{verdict.Comparison{Same: atNode}, true, "^n3 still fails .* are not the cause$"},
		{verdict.Comparison{Same: &observe.Finding{Property: "progress"}}, true, "still fails progress$"},
		{verdict.Comparison{Other: atNode}, true, "are the cause. That run has another failure: durable-promises"},
		{verdict.Comparison{}, false, "the timing differs too"},
		{verdict.Comparison{Confounded: true}, true, "the latest losses are not the cause"},
		{verdict.Comparison{Ended: atNode}, true, "is inconclusive"},
	} {
		require.Regexp(t, c.want, describeComparison(c.comparison, c.fit))
	}
}

func TestOnlyReadsFail(t *testing.T) {
	for op, want := range map[kv.Op]bool{kv.Get: true, kv.CAS: false} {
		h := &checker.History{}
		h.Return(h.Call(1, &kv.Request{Op: kv.Put, Key: "k", Value: "a"}, 1), kv.Result{}, 2)
		h.Return(h.Call(2, &kv.Request{Op: op, Key: "k", Value: "b"}, 3), kv.Result{Swapped: true}, 4)
		require.Equal(t, want, (&Replay{result: &verdict.Result{History: h}}).onlyReadsFail(), op)
	}
}

func TestDeposedLeaderGetsNoAdviceToReadAtTheLeader(t *testing.T) {
	p := &Replay{result: &verdict.Result{WritesAccounted: true}, scenario: &script.Scenario{}}
	require.Contains(t, p.readAdvice(""), "reads: leader")
	require.NotContains(t, p.readAdvice(failure.RuleConfirmRead), "reads: leader")
}
