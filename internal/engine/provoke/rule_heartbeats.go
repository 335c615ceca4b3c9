package provoke

import (
	"slices"
	"time"

	"raftsim/internal/failure"
	"raftsim/internal/model/rule"
	"raftsim/internal/model/script"
	"raftsim/internal/wire"
	"raftsim/raft"
)

var _ = define(70, idleLeader, rule.Rule{
	Name: rule.Heartbeats, Title: "heartbeats reset the timer", Area: rule.Elections, Section: "§5.2", Nodes: 3,
	Needs: rule.Messages,
	About: "An idle leader sends heartbeats for several election timeouts, also to former candidates.",
	Check: "election-safety", Code: "two-leaders", Statements: []string{failure.RuleResetTimer},
	Situations: []string{quietFollower, quietCandidate},
})

const (
	quietFollower  = "timeout(s) that a follower let pass"
	quietCandidate = "timeout(s) that a former candidate let pass"
)

var timerNotReset = failure.Define(failure.Kind{
	Check: script.Progress, Code: "campaigns-despite-heartbeats", Rule: failure.RuleResetTimer,
	Detail: "{node} started an election {text} after it accepted a heartbeat from {peer}, leader of term {term}; " +
		"nodes did so {count} times without missing a heartbeat",
})

// idleLeader watches a fault-free cluster, in which no follower has a reason to campaign. It then isolates the nodes,
// which shows that their timers work, and watches again.
func idleLeader(d *driver) {
	for range 2 {
		from := d.trace.mark()
		leader := d.leaderAmong(d.voters(), d.timeouts(patience))
		if leader == raft.None {
			d.missed("no leader was elected")
			return
		}
		for range repetitions {
			d.wait(d.timeouts(4))
			if needlessCampaigns(d, from) == 0 {
				break
			}
		}
		d.isolateAll()
		d.listen(without(d.voters(), leader))
		tally(d, from, quietTimeout)
		d.endFaults()
		d.wait(d.timeouts(2))
	}
	d.missed("no follower accepted heartbeats for a whole election timeout, and campaigned without them")
}

// quietTimeout classifies a node's campaign after it had followed a leader for two timeouts without one.
func quietTimeout(t *trace, e *event) string {
	if !e.campaigns(e.From) || e.node.timedOut {
		return ""
	}
	var first *event
	for _, earlier := range slices.Backward(t.events[:e.place]) {
		if earlier.campaigns(e.From) || earlier.leads(e.From) {
			break
		}
		if earlier.follows(e.From) {
			first = earlier
		}
	}
	switch {
	case first == nil || e.node.contact-first.node.clock < 2*t.habits.timeout.Max:
		return ""
	case e.node.ran:
		return quietCandidate
	}
	return quietFollower
}

// needlessCampaigns counts the elections that began less than a heartbeat after the candidate had accepted one, and
// reports them if they repeat. An election that the leader has asked for is a transfer.
func needlessCampaigns(d *driver, from mark) (count int) {
	accepted, asked := map[raft.NodeID]*event{}, map[raft.NodeID]bool{}
	for _, e := range d.trace.events[from:] {
		last := accepted[e.From]
		switch {
		case e.follows(e.From):
			accepted[e.From] = e
		case e.deliveredTo(e.To, wire.TimeoutNow):
			asked[e.To] = true
		case e.campaigns(e.From) && asked[e.From]:
			delete(asked, e.From)
			delete(accepted, e.From)
		case e.campaigns(e.From) && last != nil:
			delete(accepted, e.From)
			silence := e.at - last.at
			if silence > d.cluster.Heartbeat || e.Term <= requestTerm(last.Message) {
				continue
			}
			count++
			if count == repetitions && !d.over {
				d.fail(timerNotReset, failure.Fields{
					Node: e.From, Peer: last.To, Term: raft.Term(requestTerm(last.Message)), Count: repetitions,
					Text: silence.Round(time.Millisecond).String(),
				})
			}
		}
	}
	return count
}
