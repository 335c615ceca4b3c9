package where

import (
	"cmp"
	"slices"

	"raftsim/internal/engine/verdict"
	"raftsim/internal/explain/narrative"
	"raftsim/internal/explain/recording"
	"raftsim/internal/failure"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
)

// This file chooses the steps of a failure. A node often reveals a decision long after it has made it, so the step of
// the wrong action may not be enough.

// ofFailure returns the step of the wrong action, and the earlier ones that it depends on.
func (s *steps) ofFailure(d *narrative.Diagnosis, r *verdict.Result, about *topic) []*step {
	event := s.Place(d.Action.Event)
	if event < 0 || d.Action.Node == raftdef.None || about.restarts && d.Damage.Node != raftdef.None {
		return s.ofStall(d, &r.Fields, about)
	}
	node, trigger := d.Action.Node, s.Place(d.Trigger.Event)
	action := cmp.Or(
		s.latest(node, event, func(o *step) bool { return o.first == trigger && o.reply != nil && o.last == event }),
		s.around(node, event),
	)
	var earlier *step
	if damage := s.Place(d.Damage.Event); damage >= 0 && d.Damage.Node != raftdef.None {
		earlier = s.around(d.Damage.Node, damage)
		earlier.decisive = true
	} else if about.decided != nil {
		earlier = about.decided(s, action, slices.Concat(r.Fields.Events, d.Evidence))
	}
	if about.recovers {
		return s.acrossRestart(action, earlier, r.Fields.Index == 0)
	}
	if earlier == nil && trigger >= 0 && trigger < action.first && s.Events[trigger].Kind == recording.Request {
		if !s.single && s.Events[event].At-s.Events[trigger].At < longestSilentStep {
			return []*step{{kind: kind{activity: serving}, node: node, first: trigger, last: max(event, action.last)}}
		}
		earlier, action.decisive = s.around(node, trigger), true
	}
	if earlier == nil && s.single && trigger >= 0 && s.Events[trigger].Node == node { // the action waited for a sync
		earlier = s.around(node, trigger)
	}
	if earlier == nil || earlier.node == node && earlier.first == action.first && earlier.kind == action.kind {
		return []*step{action}
	}
	earlier.decisive = earlier.decisive || about.revealsLater
	return []*step{action, earlier}
}

// acrossRestart returns the steps in which a node showed that it had lost state, recovered, and should have saved it.
// A term or a vote is saved when it changes, although later messages show it too.
func (s *steps) acrossRestart(action, shown *step, termOrVote bool) []*step {
	boot := s.latest(action.node, action.first, func(o *step) bool { return o.activity == booting })
	if boot != nil && s.firstBoot(boot.node, s.Events[boot.first].ID) { // it has recovered nothing
		boot = nil
	}
	if boot != nil && termOrVote {
		shown = cmp.Or(s.latest(action.node, boot.first, func(o *step) bool {
			return o.message == wire.Vote && (o.activity == sending || o.reply != nil && !o.reply.Rejected)
		}), shown)
	}
	focus := []*step{action}
	if boot != nil && boot != action {
		focus = append(focus, boot)
	}
	if shown != nil && !slices.Contains(focus, shown) {
		shown.decisive, focus = true, append(focus, shown)
	}
	return focus
}

// lastEvidence returns the node's latest earlier step that the proof of the failure mentions.
func lastEvidence(s *steps, action *step, evidence []uint64) *step {
	for _, id := range slices.Backward(slices.Sorted(slices.Values(evidence))) {
		if event := s.Place(id); event >= 0 && event < action.first && s.Events[event].Node == action.node {
			return s.around(action.node, event)
		}
	}
	return nil
}

// lastHandled returns a function that finds the node's latest handling of a kind of message that is no rejection.
func lastHandled(kinds ...wire.Kind) func(*steps, *step, []uint64) *step {
	return func(s *steps, action *step, _ []uint64) *step {
		return s.latest(action.node, action.last, func(o *step) bool {
			return o.activity == handling && slices.Contains(kinds, o.message) && !o.transmission.Rejected
		})
	}
}

// lastAcknowledgement returns the leader's handling of the last acknowledgement in the proof, or else of any. The
// commit index rises there, although only a later message shows it.
func lastAcknowledgement(s *steps, action *step, evidence []uint64) *step {
	reply := kind{handling, wire.AppendReply}
	if cited := lastEvidence(s, action, evidence); cited != nil && cited.kind == reply && action.kind != cited.kind {
		return cited
	}
	return lastHandled(wire.AppendReply)(s, action, nil)
}

// decidedBeforeRequest reports whether the earliest step of a wrong answer precedes the client's request. That step
// cannot have decided about the request.
func (s *steps) decidedBeforeRequest(d *narrative.Diagnosis, focus []*step) bool {
	request := s.Place(d.Trigger.Event)
	return len(focus) > 1 && d.Damage.Event == 0 && request >= 0 && s.Events[request].Kind == recording.Request &&
		focus[len(focus)-1].first < request
}

// highestTerm returns the step in which the node first received the highest term that it had seen by its action.
func highestTerm(s *steps, action *step, _ []uint64) (found *step) {
	for _, o := range s.all {
		binding := o.activity == handling && o.message != wire.PreVote && o.message != wire.PreVoteReply
		if o.node == action.node && o.first <= action.last && binding &&
			(found == nil || o.transmission.Term > found.transmission.Term) {
			found = o
		}
	}
	return found
}

// ignoredTerm returns the step in which the node should have adopted a term. A rule reports that failure after a wait,
// so the run's last event may be any node's.
func ignoredTerm(s *steps, node raftdef.NodeID, end int) []*step {
	if received := highestTerm(s, &step{node: node, last: end}, nil); received != nil {
		return []*step{received}
	}
	return nil
}

// ofStall returns the steps of a failure without a wrong action: the last turn of the exchange that keeps failing.
func (s *steps) ofStall(d *narrative.Diagnosis, f *failure.Fields, about *topic) []*step {
	end, node := s.end(), d.Node
	if s.onset != nil {
		node = cmp.Or(node, s.onset.Node)
	}
	if f.Stall == failure.StallBehind { // the diagnosis may accuse the leader
		node = cmp.Or(f.Node, node)
	}
	if damage := s.Place(d.Damage.Event); damage >= 0 && d.Damage.Node != raftdef.None {
		return []*step{s.around(d.Damage.Node, damage)}
	}
	if about.stalled != nil {
		if found := about.stalled(s, node, end); found != nil {
			return found
		}
	}
	for _, id := range slices.Backward(d.Evidence) {
		event := s.Place(id)
		delivery := s.latest(raftdef.None, event, func(o *step) bool { return o.first == event && o.activity == handling })
		if delivery != nil {
			return s.exchange(delivery)
		}
	}
	end = s.lastUntil(s.Events[end].At - longestSilentStep)
	if last := s.latest(node, end, func(o *step) bool { return o.activity == handling }); last != nil {
		return s.exchange(last)
	}
	return nil
}

// lastWin returns the step in which a node last received a vote.
func lastWin(s *steps, node raftdef.NodeID, end int) []*step {
	if won := lastHandled(wire.VoteReply)(s, &step{node: node, last: end}, nil); won != nil {
		return []*step{won}
	}
	return nil
}

// lastProgress returns the step in which a leader last learned that a follower has new entries.
func lastProgress(s *steps, _ raftdef.NodeID, end int) []*step {
	last := s.latest(raftdef.None, end, func(o *step) bool {
		t := o.transmission
		return o.kind == kind{handling, wire.AppendReply} && !t.Rejected && (s.single || t.Append.End > t.Append.Prev)
	})
	if last == nil {
		return nil
	}
	return []*step{last}
}

// lastCommit returns the latest step in which an append raised a node's commit index, so that it applied entries.
func lastCommit(s *steps, node raftdef.NodeID, end int) []*step {
	var found []*step
	var commit raftdef.Index
	for _, o := range s.all {
		if o.node == node && o.first <= end && o.kind == (kind{handling, wire.Append}) &&
			o.transmission.Append.Commit > commit {
			found, commit = []*step{o}, o.transmission.Append.Commit
		}
	}
	return found
}

// exchange returns the handlings of a request and of its reply, starting with the given one. A reply that says yes
// needs no explaining.
func (s *steps) exchange(one *step) []*step {
	t := one.transmission
	var other *step
	if t.Kind.IsReply() && t.Rejected {
		other = s.latest(t.From, one.first, func(o *step) bool {
			return o.reply != nil && o.reply.Kind == t.Kind && o.reply.To == t.To && o.last <= one.first
		})
	} else if one.reply != nil {
		i := slices.IndexFunc(s.all, func(o *step) bool {
			return o.first > one.last && o.node == t.From && o.kind == kind{handling, t.Kind + 1} &&
				o.transmission.From == t.To && o.transmission.Append == one.reply.Append
		})
		if i >= 0 {
			other = s.all[i]
		}
	}
	if other == nil {
		return []*step{one}
	}
	return []*step{one, other}
}

// lastRefusal returns a function that finds the node's last rejection of a request, and the sender's reaction.
func lastRefusal(message wire.Kind) func(*steps, raftdef.NodeID, int) []*step {
	return func(s *steps, node raftdef.NodeID, end int) []*step {
		// The reaction to the very last one may not be part of the run.
		end = s.lastUntil(s.Events[end].At - longestSilentStep)
		refusal := s.latest(node, end, func(o *step) bool {
			return o.message == message && o.reply != nil && (o.reply.Rejected || o.reply.Error != "")
		})
		if refusal == nil {
			return nil
		}
		return s.exchange(refusal)
	}
}

// lastOutdated returns the node's last handling of a request from a term before the highest that it had seen.
func lastOutdated(s *steps, node raftdef.NodeID, end int) (found []*step) {
	var highest raftdef.Term
	for _, o := range s.all {
		if o.node != node || o.first > end || o.transmission == nil || o.message == wire.PreVote {
			continue
		}
		highest = max(highest, o.transmission.Term)
		if o.activity == handling && !o.message.IsReply() && o.transmission.Term < highest {
			found = []*step{o}
		}
	}
	return found
}

// lastAcceptedAppend returns the step in which a node last accepted an append, and so learned a commit index.
func lastAcceptedAppend(s *steps, node raftdef.NodeID, end int) []*step {
	accepted := s.latest(node, end, func(o *step) bool {
		return o.kind == kind{handling, wire.Append} && o.reply != nil && !o.reply.Rejected
	})
	if accepted == nil {
		return nil
	}
	return []*step{accepted}
}

// campaignAfter returns a function that finds the node's last campaign, and its handling of the message before it that
// should have restarted its timer, if any.
func campaignAfter(kinds ...wire.Kind) func(*steps, raftdef.NodeID, int) []*step {
	return func(s *steps, node raftdef.NodeID, end int) []*step {
		campaign := s.latest(node, end, (*step).isCampaign)
		if campaign == nil {
			return nil
		}
		heard := s.latest(campaign.node, campaign.last, func(o *step) bool {
			refusedVote := o.message == wire.Vote && (o.reply == nil || o.reply.Rejected)
			return o.activity == handling && slices.Contains(kinds, o.message) && !refusedVote
		})
		if heard == nil {
			return []*step{campaign}
		}
		heard.decisive = true
		return []*step{campaign, heard}
	}
}

// missedCampaign returns the last two election timeouts of a node that runs at the end: the named one, or else the
// one that has gone longest without a campaign.
func missedCampaign(s *steps, named raftdef.NodeID, end int) []*step {
	node, campaigned := raftdef.None, map[raftdef.NodeID]int{}
	for _, o := range s.all {
		if o.isCampaign() {
			campaigned[o.node] = o.first
		}
	}
	campaigned[named] = -1
	for i := range s.Nodes {
		if t := &s.Nodes[i]; new(t.At(end)).Runs() && (node == raftdef.None || campaigned[t.ID] < campaigned[node]) {
			node = t.ID
		}
	}
	if node == raftdef.None {
		return nil
	}
	first := s.lastUntil(s.Events[end].At-2*s.Scenario.Cluster.ElectionTimeout.Max) + 1
	first = s.firstAt(node, first, end)
	return []*step{{kind: kind{activity: waiting}, node: node, first: first, last: s.lastAt(node, first, end)}}
}
