package server

import (
	"errors"

	"raftsim/internal/model/operator"
	"raftsim/raft/raftdef"
)

var _ operator.Administrator = (*node)(nil)

var errLastVoter = errors.New("the change would leave no voter")

// Change implements [operator.Administrator].
func (n *node) Change(id raftdef.NodeID, to operator.Standing, done func(error)) {
	c := n.cluster
	m, op, pending := c.member(id), addMember, addingVoter
	switch {
	case to == operator.NonMember && len(c.proposed.Voters) == 1 && c.proposed.Voter(id):
		done(errLastVoter)
		return
	case to == operator.NonMember:
		op, pending = removeMember, removing
	case to == operator.Learner:
		pending = addingLearner
	case n.file.Members.Promote != nil:
		op, pending = promoteMember, promoting
	}
	c.propose(m, pending)
	m.askedOnce = true
	proposal := m.proposals
	n.machine.Kernel.After(0, func() {
		n.administer(op, m, func(err error) {
			if err == nil && (m.status == pending || m.proposals == proposal) { // a success outweighs [node.Resolve]
				m.status = pending
				c.confirm(m)
			}
			done(err)
		})
	})
}

// Resolve implements [operator.Administrator].
func (n *node) Resolve(id raftdef.NodeID, as operator.Standing) {
	m := n.cluster.member(id)
	m.status = [...]status{operator.NonMember: absent, operator.Learner: learner, operator.Voter: voter}[as]
	n.cluster.confirm(m)
	n.machine.Kernel.After(0, func() {}) // the engine reads the members after an event of a node
}
