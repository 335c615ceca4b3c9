package generate

import (
	"slices"
	"time"

	"raftsim/internal/model/capability"
	"raftsim/internal/model/script"
	"raftsim/raft/raftdef"
	"raftsim/scenarios/subject"
)

// This file has the deadlines of [slowTimers] and [bottleneck]. Raft sets none, so only the built-in Raft gets them.

// keepsDeadlines reports whether the generator knows enough about a run to say when its activities must end.
func (t *tour) keepsDeadlines() bool {
	u := t.setup
	affectsPace := func(key string) bool {
		return !slices.Contains([]string{"cluster.nodes", "cluster.pre_vote", "cluster.check_quorum"}, key)
	}
	return u.Subject.Capabilities().Has(capability.Reference) && !slices.ContainsFunc(u.Fixed, affectsPace) &&
		len(u.Faults.Only) == 0 && t.fitter.supports(script.Crash{}) && t.fitter.supports(script.FireTimeout{})
}

// require adds an expectation of the built-in Raft, whose times count from an await.
func (t *tour) require(await string, want script.Want) {
	e := script.Expectation{Want: script.After{Await: await, Want: want}, Subject: subject.Shipped}
	t.s.Expect = append(t.s.Expect, e)
}

// requireAnswers limits the latency of the requests in a window that starts at the chain's anchor. A limit up to the
// clients' timeout also catches a request that only a retry completes.
func (t *tour) requireAnswers(window, limit time.Duration) {
	limits := []script.TimeLimit{{Quantile: percent(100), Op: script.Less, Value: limit}}
	t.require(t.anchor, script.Timing{Measure: script.Latency, To: window, Limits: limits})
}

func caughtUp(node script.Selector, by time.Duration) script.Lag {
	return script.Lag{By: script.Deadline{At: by}, Lag: script.Comparison{Op: script.LessEqual}, On: &node}
}

// firstNodes returns the IDs from 1 to a count.
func firstNodes(count int) (ids []raftdef.NodeID) {
	for n := range count {
		ids = append(ids, raftdef.NodeID(n+1))
	}
	return ids
}

// dropDeadlines removes the expectations that a change of the timeline would invalidate.
func (t *tour) dropDeadlines() {
	t.s.Expect = slices.DeleteFunc(slices.Clone(t.s.Expect), func(e script.Expectation) bool {
		_, invariants := e.Want.(script.Always)
		return e.Subject != "" && !invariants
	})
}
