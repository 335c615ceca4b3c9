package rules

import (
	"fmt"
	"slices"
	"time"

	"raftsim/internal/engine/situation"
	"raftsim/internal/engine/timeline"
	"raftsim/internal/engine/trace"
	"raftsim/internal/failure"
	"raftsim/internal/fault"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/script"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
	"raftsim/sim"
)

var votesSplit = failure.Define(failure.Kind{
	Check: script.Progress, Code: "votes-keep-splitting", About: failure.Votes, Rule: failure.RuleRandomTimeouts,
	Detail:  "{node} and {peer} split the vote in {count} terms of one failover, with a latency of {duration}",
	Summary: "{node} and {peer} split the vote in {count} terms, although a message takes only {duration} (paper §5.2)",
})

// splitAttempts allows for failovers that succeed by chance.
const splitAttempts = 3

// repeatSplitVotes repeats the failover in which the start-up check has seen votes split, so that the symptom becomes
// a finding of a run. It must precede any steering of the clocks, which separates timeouts that are seeded by the time.
func repeatSplitVotes(d *situation.Tester) {
	latency := d.Subject.Capabilities().Cluster.SplitLatency
	if latency == 0 {
		return
	}
	for range splitAttempts {
		leader := d.Settle()
		if leader == raftdef.None {
			return
		}
		rounds := failOverSlowly(d, leader, latency)
		if len(rounds) < capability.RepeatedSplits {
			continue
		}
		last := rounds[len(rounds)-1]
		f := failure.Fields{Node: last[0].From, Peer: last[1].From, Count: uint64(len(rounds)), Duration: latency}
		d.Warn(votesSplit, f, fmt.Sprintf("the vote split in %d terms of one failover", len(rounds)))
		return
	}
}

// failOverSlowly isolates the leader, and slows the other links until it has a successor. It returns the split votes.
func failOverSlowly(d *situation.Tester, leader raftdef.NodeID, latency time.Duration) [][2]*trace.Event {
	from, rest := d.Trace().Mark(), d.Others(leader)
	slow := func(l *sim.Link) { l.Latency = sim.Range{Min: latency, Max: latency} }
	for _, a := range rest {
		for _, b := range rest {
			if a == b {
				continue
			}
			f := d.Open(fault.Network, fmt.Sprintf("messages from %v to %v take %v", a, b, latency), a, b)
			f.Effects++
			end := timeline.ChangeLink(d.Play, f, a, b, slow)
			defer end()
		}
	}
	d.Split(rest)
	won := d.Await(from, d.Timeouts(timeoutSamples), func(e *trace.Event) bool {
		return e.Kind.FromLeader() && e.From != leader
	})
	return rivals(d.Trace().Since(from, func(e *trace.Event) bool {
		return e.From != leader && e.SentBy(e.From, wire.Vote) && (won == nil || e.Term < won.Term)
	}))
}

// rivals returns the vote requests of two different candidates, for each term that has them.
func rivals(requests []*trace.Event) (rounds [][2]*trace.Event) {
	term := int64(-1)
	for i, e := range requests {
		k := slices.IndexFunc(requests[:i], func(first *trace.Event) bool {
			return first.Term == e.Term && first.From != e.From
		})
		if k >= 0 && e.Term > term {
			rounds, term = append(rounds, [2]*trace.Event{requests[k], e}), e.Term
		}
	}
	return rounds
}
