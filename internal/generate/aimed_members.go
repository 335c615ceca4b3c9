package generate

import "raftsim/internal/model/script"

// duringReconfiguration catches the leader in a membership change, which may remove the target.
func (c *chain) duringReconfiguration() {
	changes := c.possibleChanges()
	if len(changes) == 0 {
		c.duringElection()
		return
	}
	if c.d.chance(35) { // operators mostly change members because a node has failed
		c.straggle()
	}
	one(c.d, changes...)(c)
	c.await(script.EventReconfigure, leader, 2*c.election)
	if c.d.chance(60) { // a join takes several changes
		event := one(c.d, script.EventReconfigure, script.EventReconfigure, script.EventCommit)
		c.await(event, c.target(), c.election/2)
	}
}

func (c *chain) possibleChanges() []func(*chain) {
	var changes []func(*chain)
	// Without CheckQuorum, a removed node disrupts the cluster (dissertation §4.2.3).
	mayRemove := c.s.Cluster.CheckQuorum && c.loss > 0
	mayJoin := names(c.s) < c.s.Cluster.Nodes+mostJoiners
	if mayRemove {
		changes = append(changes, (*chain).removeTarget)
	}
	if mayJoin {
		changes = append(changes, (*chain).addVoter, one(c.d, (*chain).addVoter, (*chain).addLearner))
	}
	if mayRemove && mayJoin {
		changes = append(changes, (*chain).replaceTarget, (*chain).removeTarget)
	}
	if len(c.learners) > 0 {
		changes = append(changes, (*chain).promoteLearner)
	}
	return changes
}

func (c *chain) newcomer() script.Selector { return named(names(c.s) + 1) }

func (c *chain) addVoter() { c.do(script.Join{Nodes: c.newcomer()}) }

func (c *chain) addLearner() {
	learner := c.newcomer()
	c.do(script.Join{Nodes: learner, Learner: true})
	c.learners = append(c.learners, learner)
}

func (c *chain) promoteLearner() {
	c.do(script.Join{Nodes: c.learners[0]})
	c.learners = c.learners[1:]
}

func (c *chain) removeTarget() {
	c.loss--
	c.do(script.Remove{Nodes: c.target()})
}

// replaceTarget needs a joint configuration.
func (c *chain) replaceTarget() {
	c.loss--
	c.do(script.Join{Nodes: c.newcomer(), InsteadOf: new(c.target())})
}
