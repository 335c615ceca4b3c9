package subject

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"raftsim/raft/nodeenv"
	"raftsim/raft/raftdef"
)

// membership is the host's state for driving membership changes.
type membership struct {
	// ids maps the name of a joining node to its current ID.
	ids map[raftdef.NodeID]uint64
	// retired holds the IDs that this node has seen leave the cluster.
	retired []uint64
	round   round
	// joined holds the index since which this node has listed each member, and unsent the indexes of the snapshots that
	// the core has asked for and not sent yet.
	joined map[uint64]raftdef.Index
	unsent []raftdef.Index
}

// round is one round of a learner's catch-up (Raft dissertation §4.2.1). It ends when the learner has every entry that
// was committed at its start.
type round struct {
	learner uint64
	to      raftdef.Index
	begun   time.Duration
	number  int
}

// mostRounds is the number of rounds after which a learner is promoted however slow they were.
const mostRounds = 10

var (
	errNoChanger = errors.New("the core does not implement ChangeMembers")
	errJoint     = errors.New("the previous membership change is still in progress")
	errLastVoter = errors.New("the change would leave no voter")
)

// Introduce tells the node which incarnation of a name is about to join, as an operator would. 0 means that no
// incarnation is ready.
func (n *node) Introduce(name raftdef.NodeID, incarnation raftdef.Incarnation) {
	if n.membership.ids == nil {
		n.membership.ids = map[raftdef.NodeID]uint64{}
	}
	if incarnation == 0 {
		delete(n.membership.ids, name)
		return
	}
	n.membership.ids[name] = idOf(name, incarnation)
}

// Reconfigure implements [nodeenv.Reconfigurable]. It takes one step towards the change, and the caller repeats the
// request until the whole change is committed.
func (n *node) Reconfigure(c *nodeenv.Change) error {
	switch {
	case n.can.Changer == nil:
		return errNoChanger
	case n.now.Role != raftdef.Leader:
		return raftdef.ErrNotLeader
	case len(n.members.Outgoing) > 0:
		return errJoint
	}
	changes, err := n.nextChanges(c)
	if err != nil || len(changes) == 0 {
		return err
	}
	if n.style.singleChanges {
		changes = changes[:1]
	}
	if !n.leavesVoter(changes) {
		return errLastVoter
	}
	err = n.can.ChangeMembers(changes)
	n.refused(n.id, "the membership change", err)
	n.act()
	return err
}

// nextChanges plans the next step. Replaced incarnations leave first, so no configuration lists a name twice. New nodes
// then join as learners. Promotions, direct voters, demotions and removals come last, together.
func (n *node) nextChanges(c *nodeenv.Change) ([]MemberChange, error) {
	direct := func(id uint64) bool {
		return slices.ContainsFunc(c.Direct, func(m raftdef.Member) bool { return m.ID == nameOf(id) })
	}
	var additions, rest []MemberChange
	for _, name := range slices.Concat(c.Join, c.Learn) {
		id, listed := n.membership.ids[name], n.members.named(name)
		votes, standing := slices.Contains(c.Join, name), n.members.standing(id)
		switch {
		case id == 0:
			return nil, fmt.Errorf("%s has not started yet", name)
		case listed != 0 && listed != id:
			return []MemberChange{{listed, Stranger}}, nil
		case standing == Stranger && !n.style.reusesIDs && slices.Contains(n.membership.retired, id):
			return nil, fmt.Errorf("%s was removed and needs a new ID", name)
		case standing == Stranger && n.style.noLearners:
			additions = append(additions, MemberChange{id, Voter})
		case standing == Stranger && !direct(id):
			additions = append(additions, MemberChange{id, Learner})
		case votes && standing != Voter:
			rest = append(rest, MemberChange{id, Voter})
		case !votes && standing == Voter && n.style.noDemotion:
			return nil, fmt.Errorf("%s stays a voter, because the core lacks the feature %s", name, Demotion)
		case !votes && standing == Voter:
			rest = append(rest, MemberChange{id, Learner})
		}
	}
	if len(additions) > 0 {
		return additions, nil
	}
	for _, change := range rest {
		if change.To == Voter && !direct(change.ID) && !n.caughtUp(change.ID) {
			return nil, fmt.Errorf("%s is still catching up: it has %d of %d committed entries",
				idName(change.ID), n.can.Match(change.ID), n.now.Commit)
		}
	}
	for _, name := range c.Remove {
		if id := n.members.named(name); id != 0 {
			rest = append(rest, MemberChange{id, Stranger})
		}
	}
	return rest, nil
}

// leavesVoter reports whether the cluster still has a voter after the changes.
func (n *node) leavesVoter(changes []MemberChange) bool {
	voters := len(n.members.Voters)
	for _, change := range changes {
		if change.To == Voter {
			voters++
		} else if n.members.standing(change.ID) == Voter {
			voters--
		}
	}
	return voters > 0
}

// caughtUp reports whether a learner is close enough to the leader to be promoted.
func (n *node) caughtUp(id uint64) bool {
	r, now := &n.membership.round, n.env.Now()
	if r.learner != id {
		*r = round{learner: id, to: n.now.Commit, begun: now, number: 1}
	}
	if n.can.Match(id) < r.to {
		return false
	}
	if now-r.begun < n.opts.Timeouts.ElectionMin || r.number == mostRounds {
		return true
	}
	r.to, r.begun = n.now.Commit, now
	r.number++
	return false
}

// configured records the membership that the node has applied at an index. It is in force unless the log decides.
func (n *node) configured(m *Members, at raftdef.Index) {
	if n.style.membersOnAppend != nil {
		return
	}
	n.noteRetired(&n.members, m)
	n.noteJoiners(m, at)
	n.use(m, at)
}

// noteRetired records the members that a change removes.
func (n *node) noteRetired(before, after *Members) {
	for _, list := range before.lists() {
		for _, id := range *list {
			if after.standing(id) == Stranger {
				n.membership.retired = append(n.membership.retired, id)
			}
		}
	}
}

// use puts a membership in force from an index on.
func (n *node) use(m *Members, at raftdef.Index) {
	n.members = m.clone() // the core may update its own lists in place
	n.config = n.members.configuration()
	n.now.ConfigurationIndex = at
	n.fresh(Anything)
}
