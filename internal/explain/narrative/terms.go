package narrative

import (
	"fmt"
	"slices"

	"raftsim/internal/explain/recording"
	"raftsim/internal/failure"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
	"raftsim/scenarios/subject"
)

// This file explains the failures in which the term of a message differs from that of its node.

// replyOfOtherTerm names an acknowledgement that has reached a leader, and that the check has ignored for its term.
func replyOfOtherTerm(f *finder, v *Violation) Diagnosis {
	id, term := v.Fields.Node, v.Fields.Term
	i := f.lastEvent(f.lastChange(id, v.at, wins), v.at, func(e *event) bool {
		return e.Kind == recording.Reply && e.Node == id && slices.Contains(v.Fields.Voters, e.From) &&
			!slices.Contains(v.Fields.Group, e.From)
	})
	if i < 0 || f.Events[i].Term == term {
		return Diagnosis{}
	}
	f.claim(occurred{i, recording.Reply})
	f.add(i, itself)
	e := &f.Events[i]
	d := because("the acknowledgement from %v has term %d, so it does not count", e.From, e.Term)
	if e.Term == 0 {
		d.Rule, d.addsRule = "every reply carries its sender's term, which an adapter's Explain must pass on", true
		d.Damage = f.moment(f.CausedBy(i))
	}
	return d
}

// unrecordedVote diagnoses a granted vote that the node does not have in memory either, so that no sync is missing.
func unrecordedVote(f *finder, v *Violation) Diagnosis {
	now := f.Nodes[v.Fields.Node-1].At(v.at)
	recorded := now.Term > v.Fields.Term || now.Term == v.Fields.Term && now.Vote == v.Fields.Peer
	if now.Shows != subject.ShowsAll || recorded {
		return Diagnosis{}
	}
	f.claim(reported{now.ID})
	e := &f.Events[triggerOf(f.query, v.at)]
	if e.RPC == raftdef.MsgRequestVote && e.From == v.Fields.Peer && e.Term < now.Term {
		const format = "%v is in term %d, but grants %v's vote request of term %d (paper §5.1)"
		return Diagnosis{Headline: fmt.Sprintf(format, now.ID, now.Term, e.From, e.Term), Rule: failure.RuleStaleTerm}
	}
	return Diagnosis{Rule: failure.RuleOneVote, Headline: v.Fields.Prose(
		"{node} grants {peer} a vote in term {term}, but has that vote neither in memory nor on disk (paper Figure 2)")}
}

// termNeverShown diagnoses a node that has granted a request of a later term, and has never sent that term itself.
func termNeverShown(f *finder, v *Violation) Diagnosis {
	id, later := v.Fields.Node, v.Fields.OtherTerm
	shows := func(t recording.Transmission) bool {
		return t.From == id && t.Term >= later && t.Kind != wire.PreVote && t.Kind != wire.PreVoteReply
	}
	hasTerm := func(t recording.Transmission) bool { return t.From == id && t.Kind.IsReply() && t.Term > 0 }
	traffic := f.trafficUpTo(v.at)
	if len(v.Fields.Events) == 0 || slices.ContainsFunc(traffic, shows) || !slices.ContainsFunc(traffic, hasTerm) {
		return Diagnosis{}
	}
	f.claim(some{to: id, term: later, delivered: true})
	d := because("none of its own messages has carried term %d", later)
	d.Rule, d.addsRule, d.Damage = failure.RuleAdoptTerm, true, f.moment(f.Place(slices.Min(v.Fields.Events)))
	return d
}
