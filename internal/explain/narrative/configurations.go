package narrative

import (
	"fmt"
	"slices"
	"time"

	"raftsim/internal/explain/recording"
	"raftsim/internal/explain/words"
	"raftsim/internal/failure"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
)

// This file finds the causes that lie in a node's configuration. That is not visible, so each cause states whom the
// node has addressed or heard from, and the configuration that this fits.

// countsVoters reports whether a wrong configuration can lead to a failure.
func countsVoters(v *Violation) bool {
	return v.Fields.Node != raftdef.None && slices.Contains([]string{
		failure.RuleKnowMembers, failure.RuleOnlyVotersCount, failure.RuleMajorityVotes, failure.RuleMajorityCopies,
		failure.RuleAnswerCommitted,
	}, v.kind.Rule)
}

var configurationCauses = []proposer{
	{"non-voter-counted", countsVoters, countedNonVoter},
	{"overwritten-configuration", countsVoters, keptReplacedChange},
	{"outdated-configuration", countsVoters, missedChange},
}

// completedByNonVoters returns the latest replies of non-voters, if a leader and the senders of some replies are as
// many as a majority only with them.
func completedByNonVoters(q query, leader raftdef.NodeID, replies []recording.Transmission, at int) (
	outside []recording.Transmission,
) {
	sets := q.VotersOf(leader, at)
	senders := []raftdef.NodeID{leader}
	if len(sets) != 1 {
		return nil
	}
	for _, t := range slices.Backward(replies) {
		if slices.Contains(senders, t.From) {
			continue
		}
		senders = append(senders, t.From)
		if !slices.Contains(sets[0], t.From) {
			outside = append(outside, t)
		}
	}
	if q.majority(leader, senders, at) || 2*len(senders) <= len(sets[0]) {
		return nil
	}
	return outside
}

// citeNonVoters adds replies to the steps and the facts, and names their senders.
func citeNonVoters(f *finder, replies []recording.Transmission) string {
	var ids []raftdef.NodeID
	for _, t := range replies {
		f.add(t.Event, itself)
		f.claim(some{kinds: []wire.Kind{t.Kind}, from: t.From, to: t.To, says: saysYes, delivered: true})
		ids = append(ids, t.From)
	}
	slices.Sort(ids)
	if len(ids) > 1 {
		return "the non-voters " + words.List(ids)
	}
	return "the non-voter " + words.List(ids)
}

// countedNonVoter explains a commit that has followed the acknowledgement of a learner or a removed node.
func countedNonVoter(f *finder, v *Violation) Diagnosis {
	id, index := v.Fields.Node, v.Fields.Index
	term := f.Nodes[id-1].At(v.at).Term
	replies := slices.DeleteFunc(acknowledgementsTo(f.query, id, -1, v.at), func(t recording.Transmission) bool {
		return index == 0 || t.Append.Term != term || t.Append.End < index
	})
	outside := completedByNonVoters(f.query, id, replies, v.at)
	if len(outside) == 0 {
		return Diagnosis{}
	}
	d := because("the acknowledgements make a majority only with %s", citeNonVoters(f, outside))
	d.Rule, d.Damage = failure.RuleOnlyVotersCount, f.moment(outside[0].Event)
	return d
}

// unaddressed returns the running voters to which a node has sent no request in its present term. No request is sent
// without a connection, so it leaves out those that were down, and all if a scenario's action may have cut a link.
func unaddressed(f *finder, v *Violation) (ids []raftdef.NodeID) {
	id := v.Fields.Node
	requests := messages{kinds: slices.Concat(voteRequests, leading), from: id, term: f.Nodes[id-1].At(v.at).Term}
	sent := requests.find(f.query, v, true)
	// The holds of a test delay requests, but let them be sent.
	mayCut := func(a recording.Action) bool { return a.Fault == nil || !a.Fault.Origin.Test() }
	if len(sent) == 0 || len(f.Voters(v.at)) != 1 || slices.ContainsFunc(f.actionsUpTo(v.at), mayCut) {
		return nil
	}
	for _, peer := range f.Voters(v.at)[0] {
		requests.to = peer
		s := f.Nodes[peer-1].At(v.at)
		if peer != id && s.Runs() && f.lastBoot(peer, sent[0].Event, v.at) < 0 && len(requests.find(f.query, v, true)) == 0 {
			f.claim(none(requests))
			ids = append(ids, peer)
		}
	}
	return ids
}

// keptReplacedChange explains a node that leaves out a voter, after the change that it had appended was replaced.
func keptReplacedChange(f *finder, v *Violation) Diagnosis {
	id, ignored := v.Fields.Node, unaddressed(f, v)
	h := historyOfChanges(f.query, id, v.at)
	if len(ignored) == 0 || h.replaced < 0 {
		return Diagnosis{}
	}
	change := h.changes[len(h.changes)-1]
	f.claim(some{kinds: appendReplies, from: id, says: saysYes, since: h.replaced})
	for _, peer := range ignored { // it knew them before the change
		f.claim(some{kinds: leading, from: id, to: peer, term: change.Term, until: change.Event})
	}
	d := because("it has sent no request to %s in this term, although a later leader had replaced its membership "+
		"change at index %d", words.List(ignored), change.Change.Index)
	d.Rule, d.Damage = failure.RuleLatestConfig, f.moment(h.replaced)
	if f.lastBoot(id, h.replaced, v.at) >= 0 { // the change has outlived its entry in some file
		d.Text, d.Rule = d.Text+", and it has restarted since", failure.RuleKnowMembers
	}
	return d
}

// missedChange explains a node that leaves out exactly the voters that have joined since some configuration.
func missedChange(f *finder, v *Violation) Diagnosis {
	id, ignored, starts := v.Fields.Node, unaddressed(f, v), f.MembershipChanges()
	for i := len(starts) - 1; i > 0 && len(ignored) > 0; i-- {
		changed, earlier := starts[i], f.Voters(starts[i-1])
		if changed > v.at || len(earlier) != 1 || !slices.Equal(failure.Without(f.Voters(v.at)[0], earlier[0]), ignored) {
			continue
		}
		d := because("it has sent no request to %s in this term, which fits the earlier voters %s",
			words.List(ignored), words.List(earlier[0]))
		d.Rule = failure.RuleKnowMembers
		boot := f.lastBoot(id, changed, v.at)
		installs := messages{kinds: snapshots, to: id, delivered: true, since: max(changed, boot)}.find(f.query, v, false)
		if len(installs) > 0 {
			last := installs[len(installs)-1]
			f.add(last.Event, cause)
			d.Text += fmt.Sprintf("; since that change, it has received a snapshot from %v", last.From)
			d.Damage = f.moment(last.Event)
		} else if f.restarted(id, changed, v.at) {
			d.Text += "; since that change, it has restarted"
		}
		return d
	}
	return Diagnosis{}
}

// readAtDeposed returns a proposer of the clause that says what had preceded a stale read at a deposed leader.
func readAtDeposed(clause func(f *finder, id raftdef.NodeID, term raftdef.Term, at int) Diagnosis) proposer {
	return proposer{find: func(f *finder, v *Violation) Diagnosis {
		read, _, answer := missedWrite(f.query, v)
		if read == nil || f.Events[answer].Answerer() == raftdef.None {
			return Diagnosis{}
		}
		reader := f.Nodes[f.Events[answer].Answerer()-1].At(max(f.CausedBy(answer), 0))
		return clause(f, reader.ID, reader.Term, answer)
	}}
}

// nonVoterClause names the non-voters that have kept answering a leader after a majority of the voters had stopped.
func nonVoterClause(f *finder, id raftdef.NodeID, term raftdef.Term, at int) Diagnosis {
	replies := slices.DeleteFunc(slices.Clone(f.trafficUpTo(at)), func(t recording.Transmission) bool {
		follows := t.Kind == wire.AppendReply || t.Kind == wire.HeartbeatReply
		return !follows || !t.Delivered || t.To != id || t.Term != term || !succeeds(t)
	})
	senders := []raftdef.NodeID{id}
	for i, t := range slices.Backward(replies) {
		senders = append(senders, t.From)
		if !f.majority(id, senders, at) {
			continue
		}
		// The first half of the silence may have the replies to the last round that reached the voters.
		middle := (t.At + f.Events[at].At) / 2
		recent := slices.DeleteFunc(replies[i+1:], func(r recording.Transmission) bool { return r.At < middle })
		if outside := completedByNonVoters(f.query, id, recent, at); len(outside) > 0 {
			return because(", and its latest replies make a majority only with %s", citeNonVoters(f, outside))
		}
		break
	}
	return Diagnosis{}
}

// restartedVoterClause names a follower that has restarted between its last reply to a leader and a later vote.
func restartedVoterClause(f *finder, id raftdef.NodeID, term raftdef.Term, at int) Diagnosis {
	answered, successor := map[raftdef.NodeID]recording.Transmission{}, f.leader(at)
	for _, t := range f.trafficUpTo(at) {
		last, followed := answered[t.From]
		switch {
		case t.Delivered || !succeeds(t):
		case t.To == id && t.Term == term && (t.Kind == wire.AppendReply || t.Kind == wire.HeartbeatReply):
			answered[t.From] = t
		case t.Kind == wire.VoteReply && t.To == successor && followed && f.restarted(t.From, last.Event, t.Event):
			f.add(t.Event, cause)
			f.claim(rebooted{t.From, last.Event, t.Event})
			return because(", after %v had restarted and voted for %v, %v after its last reply to %v",
				t.From, t.To, (t.At - last.At).Round(time.Millisecond), id)
		}
	}
	return Diagnosis{}
}
