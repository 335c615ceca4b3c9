package verdict

import (
	"cmp"
	"slices"
	"time"

	"raftsim/internal/engine/progress"
	"raftsim/internal/engine/timeline"
	"raftsim/internal/failure"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/script"
	"raftsim/raft/raftdef"
)

// members checks the committed voters and learners, and that no joint change is in progress.
func (x *expectations) members(want script.Members) {
	r, config := x.r, x.r.watch.Members.Configuration
	have := script.Members{Nodes: idsOf(config.Voters), Learners: idsOf(config.Learners)}
	text := config.String()
	if lost := r.awaitingReturn(); len(lost) > 0 {
		have.Nodes = failure.Without(have.Nodes, lost)
		have.Learners = failure.Without(have.Learners, lost)
		text += " (with the lost disk of " + failure.List(lost) + ")"
	}
	f := failure.Fields{Text: text, Voters: want.Nodes, Group: have.Learners}
	if asked := r.requestedMembers(); !config.Joint() && asked.String() == have.String() {
		f.OtherText = "; that is what the timeline has asked for, and " + have.String() + " expects it"
	}
	wrongVoters := len(want.Nodes) > 0 && (config.Joint() || !slices.Equal(have.Nodes, want.Nodes))
	wrongLearners := !slices.Equal(have.Learners, want.Learners)
	switch onlyVoters := len(want.Nodes) > 0 && len(want.Learners) == 0; {
	case len(r.play.Doubts()) > 0:
		r.lacksEvidence(script.MembersAgree, "a change with once_at was not confirmed, and may have taken effect")
	case wrongVoters, wrongLearners && onlyVoters:
		f.Added, f.Removed = failure.Without(have.Nodes, want.Nodes), failure.Without(want.Nodes, have.Nodes)
		r.miss(failure.WrongMembers, f)
	case wrongLearners:
		f.Name = want.String()
		r.miss(failure.WrongLearners, f)
	case !r.anyNodeRuns():
		r.lacksEvidence(script.MembersAgree, noNodeRan)
	default:
		x.met()
		if !r.watch.Capabilities().Has(capability.Logs) && r.changedMembers() {
			r.progress.Exempt(exemptMembersAnswered)
		}
	}
}

// awaitingReturn returns the wiped nodes that are asked to join again, while the configuration still has their lost
// disks.
func (r *Run) awaitingReturn() (ids []raftdef.NodeID) {
	joiners := slices.Concat(r.play.Joiners(), r.play.ForgottenJoiners())
	for _, n := range r.watch.Nodes() {
		member := r.watch.Members.Find(n.ID)
		lostDisk := member != nil && n.Wiped && !n.Keeps(*member)
		if lostDisk && slices.Contains(joiners, n.ID) {
			ids = append(ids, n.ID)
		}
	}
	return ids
}

// exemptMembersAnswered marks a check of `members` for which no node has shown its configuration.
const exemptMembersAnswered progress.Exemption = "members-as-answered"

// changedMembers reports whether the timeline has asked for a join or a removal.
func (r *Run) changedMembers() bool { return r.play.TookEffect("join") || r.play.TookEffect("remove") }

// changedMembersSince reports whether a join or a removal has started at a time or later.
func (r *Run) changedMembersSince(t time.Duration) bool {
	return slices.ContainsFunc(r.play.Started(), func(s timeline.Started) bool {
		verb := r.scenario.Timeline[s.Entry].Action.Verb()
		return s.At >= t && (verb == "join" || verb == "remove")
	})
}

func idsOf(members []raftdef.Member) (ids []raftdef.NodeID) {
	for _, m := range members {
		ids = append(ids, m.ID)
	}
	return ids
}

// requestedMembers returns the membership that results from the joins and removals that have started.
func (r *Run) requestedMembers() (m script.Members) {
	for id := range r.scenario.Cluster.Nodes {
		m.Nodes = append(m.Nodes, raftdef.NodeID(id+1))
	}
	remove := func(ids []raftdef.NodeID) {
		m.Nodes, m.Learners = failure.Without(m.Nodes, ids), failure.Without(m.Learners, ids)
	}
	started := r.play.Started()
	slices.SortStableFunc(started, func(a, b timeline.Started) int { return cmp.Compare(a.Event, b.Event) })
	for _, s := range started {
		switch a := r.scenario.Timeline[s.Entry].Action.(type) {
		case script.Remove:
			remove(s.Nodes)
		case script.Join:
			remove(append(slices.Concat(s.Groups...), s.Nodes...))
			if a.Learner {
				m.Learners = append(m.Learners, s.Nodes...)
			} else {
				m.Nodes = append(m.Nodes, s.Nodes...)
			}
		}
	}
	slices.Sort(m.Nodes)
	slices.Sort(m.Learners)
	return m
}
