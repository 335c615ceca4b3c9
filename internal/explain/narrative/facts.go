package narrative

import (
	"maps"
	"slices"

	"raftsim/internal/explain/recording"
	"raftsim/internal/wire"
	"raftsim/raft"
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
	return len(replies) > 0 && !slices.ContainsFunc(replies, succeeds)
}

// nobodyLeads states that the cluster has had no leader at the end of a stall.
type nobodyLeads struct{}

// refuted looks for a node whose appends of one term a majority has accepted in each of the last timeouts.
func (nobodyLeads) refuted(q query, v *Violation) bool {
	type leadership struct {
		node raft.NodeID
		term raft.Term
	}
	var leaders []leadership
	var followers [silentTimeouts]map[leadership][]raft.NodeID
	for i := range followers {
		followers[i] = map[leadership][]raft.NodeID{}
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
		return !slices.ContainsFunc(followers[:], func(period map[leadership][]raft.NodeID) bool {
			return len(period[l]) == 0 || !q.majority(append(period[l], l.node), v.at)
		})
	})
}

func succeeds(reply recording.Transmission) bool { return !reply.Rejected && reply.Error == "" }

// statements returns the facts of a proposal, with those that its class implies.
func (d Diagnosis) statements(v *Violation) []fact {
	failedElections := []Cause{SplitVote, StaleLog, NoCampaign, NoWinner, IgnoredRequest, WithheldPreVote}
	if v.unled && slices.Contains(failedElections, d.Class) {
		return append(slices.Clip(d.facts), nobodyLeads{})
	}
	return d.facts
}

// propose returns the cause that a row finds, unless the messages refute it. Its steps and notes are then withdrawn.
func (f *finder) propose(row proposer, v *Violation) Diagnosis {
	steps, notes, cited := maps.Clone(f.steps), maps.Clone(f.notes), len(f.cited)
	d := row.find(f, v)
	if slices.ContainsFunc(d.statements(v), func(x fact) bool { return x.refuted(f.query, v) }) {
		f.steps, f.notes, f.cited = steps, notes, f.cited[:cited]
		return Diagnosis{}
	}
	return d
}

// acknowledgedBy returns the highest index of which a majority's acknowledgements have reached a leader in its term,
// or 0, and the reply that completed that majority.
func acknowledgedBy(q query, leader *recording.State, at int) (index raft.Index, reply recording.Transmission) {
	var match [sim.MaxNodes + 1]raft.Index
	for _, t := range acknowledgementsTo(q, leader.ID, -1, at) {
		if t.Append.Term != leader.Term || t.Append.End <= max(match[t.From], index) {
			continue
		}
		match[t.From] = t.Append.End
		for _, end := range match {
			holders := []raft.NodeID{leader.ID}
			for id, has := range match {
				if end > index && has >= end {
					holders = append(holders, raft.NodeID(id))
				}
			}
			if end > index && q.majority(holders, at) {
				index, reply = end, t
			}
		}
	}
	return index, reply
}
