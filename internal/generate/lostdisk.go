package generate

import (
	"cmp"

	"raftsim/internal/model/script"
)

// lostDisk generates a chain in which only a failing candidate reaches a wiped node, which is then asked to join. The
// candidate may lose its disk too, so that no member brings its term to the leader. nodes must be 0, or at least 5.
func lostDisk(seed uint64, nodes int) *script.Scenario {
	w := begin(seed, "lost-disk")
	c := w.beginChain(cmp.Or(nodes, 5))
	wiped, candidate := w.pair(c.d)
	c.do(script.Wipe{Nodes: wiped})
	c.wait(c.upTo(c.election / 2))
	if c.d.chance(25) { // the partition interrupts a first attempt
		c.do(script.Join{Nodes: wiped})
		c.wait(c.upTo(6 * c.roundTrip))
	}
	if w.s.Cluster.PreVote { // only a transfer makes a node campaign without a majority
		c.do(script.Transfer{To: candidate})
		c.await(script.EventCampaign, candidate, c.election/2)
	}
	length := c.failoverTime() + c.upTo(2*c.election)
	c.doFor(length, script.Partition{Groups: []script.Selector{list(wiped, candidate), others}})
	c.wait(length - c.roundTrip)
	c.do(one[script.Action](c.d,
		script.Wipe{Nodes: candidate}, script.Wipe{Nodes: candidate}, script.Crash{Nodes: candidate}))
	c.wait(c.upTo(c.election))
	c.do(script.Join{Nodes: wiped, Learner: c.d.chance(20)})
	w.s.Duration = max(c.length+c.election, shortest)
	return finish(w.s)
}
