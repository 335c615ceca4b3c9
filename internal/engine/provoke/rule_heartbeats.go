package provoke

import (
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
	About: "An idle leader sends heartbeats for several election timeouts.",
	Check: "election-safety", Code: "two-leaders", Statements: []string{failure.RuleResetTimer},
})

// idleLeader watches a fault-free cluster. A follower that has missed no heartbeat has no reason to campaign.
func idleLeader(d *driver) {
	const timeouts = 4
	from := d.trace.mark()
	if d.leaderAmong(d.voters(), d.timeouts(patience)) == raft.None {
		d.missed("no leader was elected")
		return
	}
	for range repetitions {
		d.wait(d.timeouts(timeouts))
		if needlessCampaigns(d, from) == 0 {
			break
		}
	}
	for _, id := range d.voters() {
		accepted := d.trace.since(from, func(e *event) bool { return e.follows(id) })
		if len(accepted) > 0 && d.trace.count(from, func(e *event) bool { return e.campaigns(id) }) == 0 {
			d.saw("timeout(s) that passed with heartbeats", int((accepted[len(accepted)-1].at-accepted[0].at)/d.timeouts(1)))
		}
	}
	d.missed("no follower accepted heartbeats for a whole election timeout")
}

var timerNotReset = failure.Define(failure.Kind{
	Check: script.Progress, Code: "campaigns-despite-heartbeats", Rule: failure.RuleResetTimer,
	Detail: "{node} started an election {text} after it accepted a heartbeat from {peer}, leader of term {term}; " +
		"nodes did so {count} times without missing a heartbeat",
})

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
