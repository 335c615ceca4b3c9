// Package figure selects the few facts of a run that contradict each other, for the picture at the top of its report.
//
// A figure has only facts from the failure's fields and from the recording. Failures without a contradiction, such as
// most stalls and panics, have no figure.
package figure

import (
	"raftsim/internal/explain/narrative"
	"raftsim/internal/explain/recording"
	"raftsim/internal/failure"
	"raftsim/raft/raftdef"
)

// Figure has a caption and exactly one of the other fields.
type Figure struct {
	Caption string
	Logs    *Logs
	Quorums []Quorum
	Pair    *Pair
	History *History
}

// scene is a failure in its recording. at is the index of the event in which it was detected.
type scene struct {
	*failure.Fields
	run *recording.Run
	at  int
}

// Of returns the figure of a violation, or nil. cause is the class of its diagnosis.
func Of(r *recording.Run, v *narrative.Violation, cause narrative.Cause) *Figure {
	s := scene{Fields: &v.Fields, run: r, at: r.Place(v.Event)}
	if s.at < 0 {
		s.at = len(r.Events) - 1
	}
	for s.at+1 < len(r.Events) && r.Events[s.at+1].ID == v.Event { // one event can have several records
		s.at++
	}
	id := v.Property + "/" + v.Code
	if id == earlyAnswer {
		if f := s.acknowledgements(); f != nil {
			return f
		}
	}
	if pair, ok := pairs[id]; ok {
		return s.pair(pair)
	}
	if c, ok := comparisons[id]; ok {
		return s.logs(c)
	}
	switch {
	case len(v.Contradicting) > 0:
		return s.history(v)
	case failure.Lookup(v.Property, v.Code) == failure.TwoLeaders:
		return s.election("Two leaders of term {term}, and the votes that reached them", s.Term, s.Node, s.Peer)
	case failure.Lookup(v.Property, v.Code) == failure.DisjointChange:
		return s.change()
	case minorities[id].needs != nil:
		return s.minority(minorities[id])
	case cause == narrative.SplitVote:
		return s.splitVote()
	}
	return nil
}

// track returns a node's history, which is empty if the run has no such node.
func (s scene) track(id raftdef.NodeID) *recording.Track {
	if id == raftdef.None || int(id) > len(s.run.Nodes) {
		return &recording.Track{}
	}
	return &s.run.Nodes[id-1]
}

// campaign returns the event in which a node last became a candidate in a term, or -1.
func (s scene) campaign(id raftdef.NodeID, term raftdef.Term) int {
	t := s.track(id)
	campaigns := func(state recording.State) bool { return state.Role == raftdef.Candidate && state.Term == term }
	for k := t.Index(s.at); k >= 0; k-- {
		if campaigns(t.States[k]) && !campaigns(t.Before(k)) {
			return t.States[k].Event
		}
	}
	return -1
}
