package narrative

import (
	"fmt"
	"slices"

	"raftsim/internal/explain/recording"
	"raftsim/internal/explain/words"
	"raftsim/raft/raftdef"
)

// This file finds the pre-votes that a node withholds while it has a leader (Raft dissertation §9.6).

func isPreVoteRequest(e *event) bool {
	return e.Kind == recording.AskVote && e.RPC == raftdef.MsgRequestPreVote
}

// preVoteReply returns the event that delivered the reply to a pre-vote request, or -1 if none arrived in its round.
func preVoteReply(q query, request int) int {
	r := &q.Events[request]
	for i := request + 1; i < len(q.Events) && q.Events[i].At-r.At < q.Scenario.Cluster.ElectionTimeout.Min/2; i++ {
		if e := &q.Events[i]; e.RPC == raftdef.MsgPreVoteReply && e.Node == r.From && e.From == r.Node {
			return i
		}
	}
	return -1
}

// whyWithheld says why a node withheld the pre-vote that an event requested, or returns "" unless its leader is the
// only reason. It must have refused or, with CheckQuorum, not have answered.
func whyWithheld(q query, i int) string {
	e := &q.Events[i]
	if !isPreVoteRequest(e) || e.Grants || q.Scenario == nil || q.outdated(i) {
		return ""
	}
	voter, cluster := q.Nodes[e.Node-1].At(i), &q.Scenario.Cluster
	if !voter.Runs() || voter.Term > q.Nodes[e.From-1].At(i).Term {
		return ""
	}
	reply := preVoteReply(q, i)
	if reply < 0 && !e.Refuses && q.Events[len(q.Events)-1].At-e.At < cluster.Heartbeat {
		return "" // the run has ended before a grant could show
	}
	if reply < 0 && !cluster.CheckQuorum || reply >= 0 && q.Events[reply].Kind != recording.NoVote {
		return ""
	}
	return heardLeader(q, i, cluster.ElectionTimeout.Min)
}

// withheldPreVotes returns the withheld requests of the round that begins with an event, if it failed for lack of those
// pre-votes. A voter whose leader was heard again was right to refuse, and does not count.
func withheldPreVotes(q query, first, at int) (withheld []int) {
	candidate := q.Events[first].From
	granted, sticky := []raftdef.NodeID{candidate}, []raftdef.NodeID(nil)
	for i := first; i <= at && q.Events[i].At-q.Events[first].At < q.Scenario.Cluster.ElectionTimeout.Min/2; i++ {
		e := &q.Events[i]
		if !isPreVoteRequest(e) || e.From != candidate || slices.Contains(sticky, e.Node) {
			continue
		}
		leader := q.Nodes[e.Node-1].At(i).Leader
		heardAgain := func(a *event) bool { return a.Node == e.Node && a.From == leader && isAppend(a) }
		if reply := preVoteReply(q, i); reply >= 0 && q.Events[reply].Kind != recording.NoVote {
			granted = append(granted, e.Node)
		} else if whyWithheld(q, i) != "" && q.lastEvent(i, at, heardAgain) < 0 {
			withheld, sticky = append(withheld, i), append(sticky, e.Node)
		}
	}
	if !q.minority(candidate, granted, first) || !q.majority(candidate, slices.Concat(granted, sticky), first) {
		return nil
	}
	return withheld
}

// stickyPreVoters diagnoses a stall by a pre-vote round that failed because voters still counted on a lost leader.
// Such a round costs at most one timeout, so an earlier one explains nothing.
func stickyPreVoters(f *finder, since, at int) Diagnosis {
	if f.Scenario == nil {
		return Diagnosis{}
	}
	earliest := f.Events[min(at+1, len(f.Events)-1)].At - f.Scenario.Cluster.ElectionTimeout.Max*2
	for first := since + 1; first <= at; first++ {
		if e := &f.Events[first]; !isPreVoteRequest(e) || e.At < earliest || wonPreVote(f.query, first) {
			continue
		}
		withheld := withheldPreVotes(f.query, first, at)
		if withheld == nil {
			continue
		}
		f.follow(f.CausedBy(withheld[0]), cause)
		for _, i := range withheld {
			f.claim(some{kinds: leading, to: f.Events[i].Node, delivered: true, until: i})
		}
		voters, reason := citeVoters(f, withheld, whyWithheld)
		why := fmt.Sprintf("%s gave %v no pre-vote: %s", voters, f.Events[first].From, reason)
		return Diagnosis{Name: "pre-vote-withheld", Class: WithheldPreVote, Text: why, Rule: words.StickyPreVote}
	}
	return Diagnosis{}
}

// wonPreVote reports whether the sender of a pre-vote request became a candidate or leader during that round.
func wonPreVote(q query, request int) bool {
	r := &q.Events[request]
	t := &q.Nodes[r.From-1]
	return slices.ContainsFunc(t.States[max(t.Index(request), 0):], func(s recording.State) bool {
		return (s.Role == raftdef.Candidate || s.Role == raftdef.Leader) &&
			q.Events[s.Event].At-r.At < q.Scenario.Cluster.ElectionTimeout.Min/2
	})
}
