package narrative

import (
	"maps"
	"slices"

	"raftsim/internal/explain/recording"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
	"raftsim/scenarios/subject"
	"raftsim/sim"
)

// This file verifies what a cause states against the recorded messages. The nodes' states are inferred from those by
// Raft's rules, and a subject with several bugs may keep none of them.

// fact is a statement of a cause.
type fact interface {
	// refuted reports whether the messages up to the failure contradict the statement.
	refuted(q query, v *Violation) bool
}

// accepted states that a node has accepted the append which an event delivered.
type accepted struct{ event int }

func (a accepted) refuted(q query, _ *Violation) bool {
	e := &q.Events[a.event]
	replies := slices.DeleteFunc(slices.Clone(q.Traffic), func(t recording.Transmission) bool {
		return t.Event != a.event || t.Delivered || t.Kind != wire.AppendReply || t.From != e.Node || t.To != e.From
	})
	return e.Refuses && !e.Grants || len(replies) > 0 && !slices.ContainsFunc(replies, succeeds)
}

// nobodyLeads states that the cluster has had no leader at the end of a stall.
type nobodyLeads struct{}

// refuted looks for a node whose appends of one term a majority has accepted in each of the last timeouts.
func (nobodyLeads) refuted(q query, v *Violation) bool {
	type leadership struct {
		node raftdef.NodeID
		term raftdef.Term
	}
	var leaders []leadership
	var followers [silentTimeouts]map[leadership][]raftdef.NodeID
	for i := range followers {
		followers[i] = map[leadership][]raftdef.NodeID{}
	}
	for _, t := range slices.Backward(q.trafficUpTo(v.at)) {
		age := q.Events[v.at].At - t.At
		if age >= silentTimeouts*v.Patience {
			break
		}
		if t.Delivered && age >= 0 && (t.Kind == wire.AppendReply || t.Kind == wire.HeartbeatReply) && succeeds(t) {
			l, period := leadership{t.To, t.Term}, followers[age/v.Patience]
			leaders, period[l] = append(leaders, l), append(period[l], t.From)
		}
	}
	return slices.ContainsFunc(slices.Compact(leaders), func(l leadership) bool {
		return !slices.ContainsFunc(followers[:], func(period map[leadership][]raftdef.NodeID) bool {
			return len(period[l]) == 0 || !q.majority(l.node, append(period[l], l.node), v.at)
		})
	})
}

func succeeds(reply recording.Transmission) bool { return !reply.Rejected && reply.Error == "" }

// hasLed states that a node has led a term.
type hasLed struct {
	node raftdef.NodeID
	term raftdef.Term
}

// refuted requires a message of that leader, unless the nodes report their roles.
func (h hasLed) refuted(q query, v *Violation) bool {
	reports := q.anyNode(v.at, func(s state) bool { return s.Up && s.Shows != subject.ShowsNothing })
	return !reports && some{kinds: leading, from: h.node, term: h.term}.refuted(q, v)
}

// hasRole states that a node had a role and a term at an event.
type hasRole struct {
	state
	at int
}

// refuted checks a leader by its messages. Any other role is refuted if the node went on leading the same or an earlier
// term for longer than a message can wait inside it. A higher term in a reply only should have deposed it.
func (h hasRole) refuted(q query, v *Violation) bool {
	if h.Role == raftdef.Leader {
		return hasLed{h.ID, h.Term}.refuted(q, v)
	}
	before := messages{kinds: leading, from: h.ID, until: max(h.at, 1)}.find(q, v, true)
	return len(before) > 0 && v.Patience > 0 && slices.ContainsFunc(q.Traffic, func(t recording.Transmission) bool {
		sameTerm := t.Kind.FromLeader() && !t.Delivered && t.From == h.ID && t.Term == before[len(before)-1].Term
		return sameTerm && t.At > q.Events[h.at].At+v.Patience
	})
}

// disconnected states that no node could reach a majority between two events.
type disconnected struct{ since, until int }

// refuted looks for a node that a majority has answered, once the replies that were in flight have had time to arrive.
func (d disconnected) refuted(q query, v *Violation) bool {
	since := q.until(q.Events[d.since].At+silentTimeouts*v.Patience, d.until) + 1
	return since < d.until && slices.ContainsFunc(q.Nodes, func(t recording.Track) bool {
		recent := max(since, q.until(q.Events[d.until].At-v.Patience, d.until))
		return quorum{false, messages{kinds: appendReplies, to: t.ID, since: recent, until: d.until}}.refuted(q, v)
	})
}

// unreachable states that a leader cannot exchange messages with a node at the end of a stall.
type unreachable struct{ leader, node raftdef.NodeID }

// refuted looks for a reply since the last of the scenario's actions, and after those in flight have arrived.
func (u unreachable) refuted(q query, v *Violation) bool {
	changed := q.lastChange(u.node, v.at, halts)
	for _, a := range q.actionsUpTo(v.at) {
		changed = max(changed, a.From)
	}
	if cut := q.spell(recording.CutOff, u.leader, v.at); cut != nil {
		changed = max(changed, cut.From)
	}
	since := q.until(q.Events[max(changed, 0)].At+silentTimeouts*v.Patience, v.at)
	return none{kinds: appendReplies, from: u.node, to: u.leader, delivered: true, since: since}.refuted(q, v)
}

// rebooted states that a node has started after one event and up to another.
type rebooted struct {
	node         raftdef.NodeID
	after, until int
}

func (r rebooted) refuted(q query, _ *Violation) bool {
	return q.lastBoot(r.node, r.after, r.until) < 0
}

// occurred states the kind of an event that is no decoded message, such as a timer or a client's request.
type occurred struct {
	event int
	kind  recording.Kind
}

func (o occurred) refuted(q query, _ *Violation) bool { return q.Events[o.event].Kind != o.kind }

// reported states something that no message can show, such as an applied index. The node must have reported it.
type reported struct{ node raftdef.NodeID }

func (r reported) refuted(q query, v *Violation) bool {
	return q.Nodes[r.node-1].At(v.at).Shows == subject.ShowsNothing
}

// fromVerdict marks a cause that only words the failure's own fields, which the check has established.
type fromVerdict struct{}

func (fromVerdict) refuted(query, *Violation) bool { return false }

// claim adds facts to the cause that is being proposed.
func (f *finder) claim(facts ...fact) { f.facts = append(f.facts, facts...) }

// propose returns the cause that a row finds. If the run refutes one of its facts, or it has a text and no facts, it is
// withdrawn with its steps and notes.
func (f *finder) propose(row proposer, v *Violation) Diagnosis {
	steps, notes, cited, claimed := maps.Clone(f.steps), maps.Clone(f.notes), len(f.cited), len(f.facts)
	pinned := f.pinned
	d := row.find(f, v)
	if d.Headline+d.Text == "" && d.Class == "" {
		f.facts = f.facts[:claimed]
		return d
	}
	unfounded := d.Headline+d.Text != "" && len(f.facts) == claimed
	failedElections := []Cause{SplitVote, StaleLog, NoCampaign, NoWinner, IgnoredRequest, WithheldPreVote}
	if v.unled && slices.Contains(failedElections, d.Class) {
		f.claim(nobodyLeads{})
	}
	if unfounded || slices.ContainsFunc(f.facts[claimed:], func(x fact) bool { return x.refuted(f.query, v) }) {
		f.steps, f.notes, f.cited, f.facts = steps, notes, f.cited[:cited], f.facts[:claimed]
		f.pinned = pinned
		return Diagnosis{}
	}
	return d
}

// acknowledgedBy returns the highest index of which a majority's acknowledgements have reached a leader in its term,
// or 0, and the reply that completed that majority.
func acknowledgedBy(q query, leader *recording.State, at int) (index raftdef.Index, reply recording.Transmission) {
	var match [sim.MaxNodes + 1]raftdef.Index
	for _, t := range acknowledgementsTo(q, leader.ID, -1, at) {
		if t.Append.Term != leader.Term || t.Append.End <= max(match[t.From], index) {
			continue
		}
		match[t.From] = t.Append.End
		for _, end := range match {
			holders := []raftdef.NodeID{leader.ID}
			for id, has := range match {
				if end > index && has >= end {
					holders = append(holders, raftdef.NodeID(id))
				}
			}
			if end > index && q.majority(leader.ID, holders, at) {
				index, reply = end, t
			}
		}
	}
	return index, reply
}
