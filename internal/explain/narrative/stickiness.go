package narrative

import (
	"fmt"
	"slices"
	"time"

	"raftsim/internal/explain/recording"
	"raftsim/internal/explain/words"
	"raftsim/internal/model/script"
	"raftsim/raft/raftdef"
	"raftsim/scenarios/subject"
)

// This file finds the vote requests that a node ignores while it has a leader (Raft dissertation §4.2.3).

// whyIgnored says why a node ignored the vote request that an event delivered, or returns "" if the run does not show
// that it did: it must have stayed in an earlier term, and have had a leader within an election timeout.
func whyIgnored(q query, i int) string {
	e := &q.Events[i]
	if e.Kind != recording.AskVote || e.RPC != raftdef.MsgRequestVote || q.Scenario == nil {
		return ""
	}
	voter, timeout := q.Nodes[e.Node-1].At(i), q.Scenario.Cluster.ElectionTimeout
	if !voter.Runs() || voter.Term >= e.Term || !slices.Contains(slices.Concat(q.VotersOf(e.Node, i)...), e.From) {
		return ""
	}
	// A node that does not report each step may react later, so its next change must be slow, or its own campaign.
	t := &q.Nodes[e.Node-1]
	for _, s := range t.States[t.Index(i)+1:] {
		if voter.Shows == subject.ShowsAll || q.Events[s.Event].At-e.At > timeout.Min || s.Role == raftdef.Candidate {
			break
		}
		if !s.Runs() || s.Term >= e.Term {
			return ""
		}
	}
	if voter.Shows != subject.ShowsAll && (!voter.Decoded || q.Events[len(q.Events)-1].At-e.At < timeout.Min/2) {
		return ""
	}
	if voter.Role == raftdef.Leader {
		return "it still led term " + fmt.Sprint(voter.Term)
	}
	return heardLeader(q, i, timeout.Max)
}

// checkQuorumLabel names the feature only if the cluster is known to have it.
func checkQuorumLabel(q query) string {
	if q.Scenario.Anywhere(script.HasCheckQuorum) {
		return " (CheckQuorum)"
	}
	return ""
}

// heardLeader says how long before an event its node had heard from its leader, or returns "" if that exceeds a limit.
func heardLeader(q query, i int, limit time.Duration) string {
	e := &q.Events[i]
	leader := q.Nodes[e.Node-1].At(i).Leader
	heard := q.lastEvent(-1, i, func(a *event) bool { return a.Node == e.Node && a.From == leader && isAppend(a) })
	if heard < 0 || e.At-q.Events[heard].At > limit {
		return ""
	}
	return fmt.Sprintf("it had heard from its leader %v %s earlier", leader, words.Duration(e.At-q.Events[heard].At))
}

// ignoredRequests returns the ignored requests of the first candidate that lost an election for lack of those votes.
func ignoredRequests(q query, e *election, at int) []int {
	for _, c := range e.candidates {
		var ignored []int
		votes := q.supporters(&c, at)
		for i := c.Event + 1; !e.won && i <= at && q.Nodes[c.ID-1].At(i).Term == c.Term; i++ {
			r := &q.Events[i]
			if r.From == c.ID && r.Term == c.Term && !slices.Contains(votes, r.Node) && whyIgnored(q, i) != "" &&
				!q.outdated(i) {
				ignored, votes = append(ignored, i), append(votes, r.Node)
			}
		}
		if len(ignored) > 0 && q.majority(c.ID, votes, c.Event) && q.minority(c.ID, q.supporters(&c, at), c.Event) {
			return ignored
		}
	}
	return nil
}

// stickyVoters diagnoses the elections after an event that failed because voters ignored a candidate.
func stickyVoters(f *finder, since, at int) Diagnosis {
	var last []int
	for _, e := range f.elections(since, at) {
		if ignored := ignoredRequests(f.query, &e, at); ignored != nil {
			last = ignored
		}
	}
	if last == nil {
		return Diagnosis{}
	}
	first := &f.Events[last[0]]
	f.follow(f.stood(first.From, first.Term, last[0]), cause)
	for _, i := range last {
		voter := f.Events[i].Node
		f.claim(none{kinds: voteReplies, from: voter, to: first.From, term: first.Term, says: saysYes, until: at})
	}
	voters, reason := citeVoters(f, last, whyIgnored)
	why := fmt.Sprintf("%s ignored %v's vote request for term %d: %s%s",
		voters, first.From, first.Term, reason, checkQuorumLabel(f.query))
	d := Diagnosis{Name: "vote-request-ignored", Class: IgnoredRequest, Text: why}
	if checkQuorumLabel(f.query) != "" {
		d.Rule = words.Sticky
	}
	return d
}

// citeVoters adds the requests that voters did not grant, and returns those voters and their reason.
func citeVoters(f *finder, requests []int, why func(query, int) string) (voters, reason string) {
	var ids []raftdef.NodeID
	for _, i := range requests {
		f.add(i, itself)
		ids = append(ids, f.Events[i].Node)
	}
	slices.Sort(ids)
	if len(ids) > 1 {
		return words.List(ids), "they had recently heard from their leader"
	}
	return words.List(ids), why(f.query, requests[0])
}
