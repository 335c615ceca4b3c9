package timeline

import (
	"regexp"
	"slices"

	"raftsim/internal/model/assertion"
	"raftsim/internal/model/operator"
	"raftsim/internal/model/script"
	"raftsim/internal/util/glob"
	"raftsim/raft/raftdef"
)

func awaitsInside(e script.Entry) bool {
	a, ok := e.Action.(script.Await)
	return ok && a.Event.Inside()
}

// matcher returns the test of whether an occurrence is the event of an await.
func matcher(a script.Await) func(operator.Occurrence) bool {
	matches := func(string) bool { return true }
	if a.Match != "" && a.Event.OnFiles() {
		matches = func(path string) bool { return glob.Match(a.Match, path) }
	} else if a.Match != "" {
		// Only a scenario that was not read from a file can have an invalid expression.
		matches = regexp.MustCompile(a.Match).MatchString
	}
	return func(o operator.Occurrence) bool {
		return (o.Event == a.Event || a.Event == script.EventFile && o.Event.OnFiles()) &&
			(matches(o.Text) || o.OldPath != "" && matches(o.OldPath))
	}
}

// listenToAssertions starts to report the evaluations of assertions. One on a host that is no node, such as the
// workload's, counts for a random node.
func (t *timeline) listenToAssertions() {
	ledger := t.p.Assertions()
	if ledger == nil || t.awaits.listening {
		return
	}
	t.awaits.listening = true
	ledger.Listen(func(e *assertion.Event) {
		o := operator.Occurrence{Event: script.EventAssertion, Text: e.Message}
		if e.Node != raftdef.None {
			t.observeInside(o, e.Node)
			return
		}
		for _, await := range slices.Clone(t.awaits.armed) {
			if await.awaited(o) && await.counts(raftdef.None) {
				t.reach(await, o, t.randomNode(await))
			}
		}
	})
}

// observeInside completes the awaits that match an event inside a server. The entries that follow them without a delay
// take effect before the server's next system call.
func (t *timeline) observeInside(o operator.Occurrence, id raftdef.NodeID) {
	if !t.observeOccurrence(o, id) {
		return
	}
	if server := t.p.server(id); server != nil {
		server.Yield()
	}
}
