package recording

import (
	"fmt"
	"slices"
	"time"

	"raftsim/internal/explain/words"
	"raftsim/raft/raftdef"
)

// This file records the periods without a majority. Each lasts from the loss of the majority to its return, however
// many faults start and end in between.

// shortfall says how close a cluster is to a majority, from a time on: no node reaches more than reached of the voters.
type shortfall struct {
	at time.Duration
	// voters is 0 if no single number applies, as in a joint configuration.
	reached, voters int
}

// noteMajority opens, updates or closes the [NoMajority] spell.
func (r *Recorder) noteMajority() {
	now := r.Events[r.main].At
	next, lacks := r.findShortfall()
	s := r.lastOutage()
	// If one fault ends as the next one starts, the majority has not been back.
	isOpen := s != nil && s.To < 0
	endedNow := s != nil && !isOpen && r.Events[s.To].At == now
	resumes := endedNow && r.Events[s.From].At < now
	switch {
	case !lacks && !isOpen:
		return
	case !lacks:
		s.To = r.main
	case isOpen || resumes:
		s.To = -1
	default:
		r.Spells = append(r.Spells, Spell{Kind: NoMajority, From: r.main, To: -1})
		s = &r.Spells[len(r.Spells)-1]
		r.shortfalls = nil
	}
	// Nodes that start together do so in several events, and the states between those do not last.
	last := len(r.shortfalls) - 1
	sameInstant := last >= 0 && r.shortfalls[last].at == now
	if sameInstant && (lacks || last > 0) {
		r.shortfalls = r.shortfalls[:last]
	}
	if lacks {
		next.at = now
		r.shortfalls = append(r.shortfalls, next)
	}
	s.Text = describeShortfalls(r.shortfalls)
}

// lastOutage returns the latest [NoMajority] spell, or nil.
func (r *Recorder) lastOutage() *Spell {
	for i := range slices.Backward(r.Spells) {
		if r.Spells[i].Kind == NoMajority {
			return &r.Spells[i]
		}
	}
	return nil
}

// findShortfall reports whether no node can reach a majority now, and describes the node that comes closest.
func (r *Recorder) findShortfall() (closest shortfall, lacks bool) {
	if sets := r.Voters(r.main); len(sets) == 1 {
		closest.voters = len(sets[0])
	}
	for i := range r.Nodes {
		id := r.Nodes[i].ID
		if !r.Nodes[i].Now.Runs() || !r.MayLead(id, r.main) {
			continue
		}
		peers := r.peersOf(id)
		if Reach(&r.Run, id, peers, r.main) != Minority {
			return shortfall{}, false
		}
		if own := r.shortfallOf(peers); own.reached > closest.reached {
			closest = own
		}
	}
	return closest, true
}

// peersOf returns a node, and the running nodes that are connected to it in both directions now.
func (r *Recorder) peersOf(id raftdef.NodeID) []raftdef.NodeID {
	w := r.run.World()
	peers := []raftdef.NodeID{id}
	for i := range r.Nodes {
		t := &r.Nodes[i]
		connected := t.ID != id && w.Connected(id, t.ID) && w.Connected(t.ID, id)
		if connected && t.Now.Runs() {
			peers = append(peers, t.ID)
		}
	}
	return peers
}

// shortfallOf counts the voters among some nodes, in the configuration of the newest log among them.
func (r *Recorder) shortfallOf(peers []raftdef.NodeID) (s shortfall) {
	configs := r.configurationsOf(r.Newest(peers, r.main), r.main)
	if len(configs) != 1 || configs[0].Joint() {
		return shortfall{reached: len(peers)}
	}
	for _, v := range configs[0].Voters {
		s.voters++
		if r.includes(peers, v, r.main) {
			s.reached++
		}
	}
	return s
}

// describeShortfalls returns the text of a spell. Its count holds for the whole spell, or is left out.
func describeShortfalls(all []shortfall) string {
	most := 0
	voters := all[0].voters
	for _, s := range all {
		if s.voters == 0 || s.voters != voters {
			return words.NoMajority
		}
		most = max(most, s.reached)
	}
	return fmt.Sprintf("%s (at most %d of %d voters)", words.NoMajority, most, voters)
}
