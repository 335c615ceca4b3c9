package generate

import (
	"cmp"
	"slices"
	"time"

	"raftsim/internal/model/script"
)

// smallCluster generates one or two voters with a learner, which are often idle apart from short bursts. In a larger
// or busier cluster, the next write or another voter's heartbeat makes the leader send what it had forgotten to send.
func smallCluster(seed uint64, nodes int) *script.Scenario {
	w := begin(seed, "small cluster")
	d, c := w.roll("timeline"), &w.s.Cluster
	w.cluster()
	c.Nodes = cmp.Or(nodes, one(d, 1, 1, 2))
	c.MaxInflight = one(d, c.MaxInflight, 1, 2) // a short burst fills only a small window
	w.network()
	w.clients()
	if d.chance(75) {
		w.s.Clients.Every = 0
	}
	timeout, learner := c.ElectionTimeout.Max, named(c.Nodes+1)
	at := func(t time.Duration) script.Trigger { return script.Trigger{Kind: script.At, From: t} }
	w.add(at(d.time(0, 2*timeout)), script.Join{Nodes: learner, Learner: true})
	now := 3 * timeout
	for range d.between(1, 3) {
		fault := script.Trigger{Kind: script.During, From: now, To: now + d.time(timeout/4, 2*timeout)}
		// A link fault names the learner or the second voter, so that [Fit] drops it if a single node remains.
		node := one(d, learner, named(2))
		stops, kind := one(d, node, node, named(1)), []string{one(d, messageKinds()...).String()}
		w.add(fault, one[script.Action](d,
			script.Cut{From: others, To: node}, script.Cut{From: node, To: others}, script.Crash{Nodes: stops},
			script.Pause{Nodes: stops}, script.Hold{From: all, To: node, Messages: kind}))
		middle := d.time(fault.From, fault.To)
		w.add(at(d.time(fault.From, middle)), script.Burst{Requests: one(d, 3, 1, 8)})
		if d.chance(60) {
			w.add(at(d.time(middle, fault.To)), script.Snapshot{Nodes: all})
		}
		if d.chance(40) {
			w.add(at(d.time(fault.From, fault.To+timeout)), w.changeBeside(d, learner))
		}
		now = fault.To + d.time(timeout, one(d, 2*timeout, 2*timeout, 20*timeout))
	}
	w.s.Duration = max(now, shortest)
	if d.chance(30) {
		one(d, faults...).add(w, d)
	} else if w.s.Clients.Every == 0 { // the replicas must converge without the write that the check of liveness makes
		w.s.Expect = slices.DeleteFunc(w.s.Expect, isLiveness)
	}
	return finish(w.s)
}

// changeBeside returns a membership change for a cluster that has a learner. Every change leaves a voter.
func (w *world) changeBeside(d dice, learner script.Selector) script.Action {
	newcomer := named(names(w.s) + 1)
	changes := []script.Action{script.Join{Nodes: newcomer, Learner: d.chance(40)}}
	if removes(w.s) {
		return changes[0]
	}
	changes = append(changes, script.Join{Nodes: learner})
	if c := &w.s.Cluster; c.CheckQuorum { // or else a removed node disrupts the others
		changes = append(changes, script.Join{Nodes: newcomer, InsteadOf: new(named(1))},
			script.Remove{Nodes: named(d.between(2, c.Nodes+1))})
	}
	return one(d, changes...)
}
