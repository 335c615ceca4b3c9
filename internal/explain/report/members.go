package report

import (
	"slices"

	"raftsim/internal/explain/recording"
	"raftsim/raft/raftdef"
)

// jsStanding is a period in which a node is not simply a voter. To is -1 if it lasts to the end.
type jsStanding struct {
	Node raftdef.NodeID `json:"node"`
	From int            `json:"from"`
	To   int            `json:"to"`
	Text string         `json:"text"`
}

// standings returns these periods for each node, from its first boot on.
func standings(r *recording.Run) (all []jsStanding) {
	for n := range r.Nodes {
		t, was := &r.Nodes[n], ""
		booted := slices.IndexFunc(t.States, func(s recording.State) bool { return s.Up })
		if booted < 0 {
			continue
		}
		for _, event := range r.MembershipChanges() {
			event = max(event, t.States[booted].Event)
			is := standing(r, t.ID, event)
			if is != was && was != "" {
				all[len(all)-1].To = event
			}
			if is != was && is != "" {
				all = append(all, jsStanding{t.ID, event, -1, is})
			}
			was = is
		}
	}
	return all
}

// standing names a node's place in the committed configuration, or returns "" for a voter.
func standing(r *recording.Run, id raftdef.NodeID, event int) string {
	sets := r.Voters(event)
	if len(sets) == 0 {
		return ""
	}
	switch votes, voted := slices.Contains(sets[0], id), slices.Contains(sets[len(sets)-1], id); {
	case votes && voted:
		return ""
	case votes:
		return "incoming"
	case voted:
		return "outgoing"
	case slices.Contains(r.Learners(event), id):
		return "learner"
	}
	return "non-member"
}
