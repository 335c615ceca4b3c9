package generate

import (
	"cmp"
	"slices"

	"raftsim/internal/model/script"
)

// reshuffle generates a chain that demotes and promotes subsets of the voters, so that the two majorities of a joint
// configuration can differ widely. A demoted node is not lost, so any number may change at once. nodes must not be 1.
func reshuffle(seed uint64, nodes int) *script.Scenario {
	w := begin(seed, "reshuffle")
	c := w.beginChain(cmp.Or(nodes, one(w.roll("size"), 5, 5, 5, 4, 3)))
	var movable, moved []script.Selector
	for id := 2; id <= w.s.Cluster.Nodes; id++ { // n1 stays a voter, whichever changes take effect
		movable = append(movable, named(id))
	}
	c.pick(follower)
	straggler, rounds := c.target(), one(c.d, 2, 2, 3, 4, 4, 5, 6)
	if rounds > 3 && len(movable) > 1 && c.d.chance(70) { // it misses two rounds of changes, and gets them at once
		c.linger(script.Crash{Nodes: straggler})
	}
	for round := range rounds {
		change := script.Join{Learner: round%2 == 0}
		if !change.Learner && w.s.Cluster.CheckQuorum && w.loss > 0 && c.d.chance(20) {
			w.loss--
			change.InsteadOf, movable = &movable[0], movable[1:]
		}
		if change.Learner || change.InsteadOf != nil || c.d.chance(30) {
			moved = c.subset(movable)
		}
		change.Nodes = list(moved...)
		c.pick(leader)
		c.do(change)
		for range one(c.d, 0, 1, 2, 2) {
			c.await(script.EventReconfigure, leader, c.election/2)
		}
		side := list(one(c.d, moved, moved, c.subset(movable))...)
		split := one[script.Action](c.d,
			script.Partition{Groups: []script.Selector{side, others}}, script.Cut{From: all, To: side})
		switch {
		case round == rounds-1 && c.d.chance(70): // one quorum must recover, although some nodes missed this step
			c.doFor(c.election, split)
			c.wait(c.upTo(2 * c.roundTrip))
			c.freeze()
		case len(c.lingering) > 0 && round == 2: // the straggler returns, and this change may be rolled back
			c.endLingering()
			c.interrupt(script.Partition{Groups: []script.Selector{list(c.target(), straggler), others}})
		case len(c.lingering) == 0 && c.d.chance(60):
			c.interrupt(split)
		default:
			c.wait(4*c.roundTrip + c.upTo(c.election/2))
		}
	}
	w.s.Duration = max(c.length+c.election, shortest)
	return finish(w.s)
}

// interrupt splits the network, and adds a second fault meanwhile. The next change may begin before the split ends.
func (c *chain) interrupt(split script.Action) {
	length := one(c.d, c.anyTime(), c.failoverTime(), c.failoverTime())
	c.doFor(length, split)
	c.wait(c.upTo(length))
	if c.d.chance(40) { // a snapshot or a restart has to choose among the configurations in the log
		c.do(script.Snapshot{Nodes: all})
		c.wait(c.roundTrip)
	}
	c.pickAny()
	one(c.d, (*chain).sendRequests, (*chain).crashTarget, (*chain).crashAll, (*chain).depose, (*chain).stallDisk,
		(*chain).stallApply)(c)
	c.wait(c.upTo(length))
}

// subset returns at least one of the nodes.
func (c *chain) subset(nodes []script.Selector) (some []script.Selector) {
	for len(some) == 0 {
		some = slices.DeleteFunc(slices.Clone(nodes), func(script.Selector) bool { return c.d.chance(50) })
	}
	return some
}
