package provoke

import (
	"cmp"
	"fmt"
	"slices"

	"raftsim/internal/engine/workload"
	"raftsim/internal/model/capability"
	"raftsim/raft"
)

// This file makes the nodes lead in turn, because a node's wrong state often shows only then.

// inspection is the outcome of [inspectLeaders].
type inspection struct {
	// Missed says why a node's state was not seen, and Skipped the same for a subject without a client.
	Missed, Skipped string
	// Abandoned is set if the cluster has stopped working, and ShowedMembers if a leader has passed [checkFollowers].
	Abandoned, ShowedMembers bool
}

func (x *inspection) checkFollowers(d *driver, leader raft.NodeID) {
	complete, _ := checkFollowers(d, leader)
	x.ShowedMembers = x.ShowedMembers || complete
}

// inspectLeaders makes some nodes lead in turn, reads every key at each, and sees whom it replicates to.
func inspectLeaders(d *driver, order []raft.NodeID) (x inspection) {
	if d.Clients() == nil {
		x.electInTurn(d, order)
		return x
	}
	r := &replicas{d: d, calls: map[item][]*workload.Call{}}
	for _, number := range d.Clients().UsedKeys() {
		if number <= d.LastKey() {
			r.inherited = append(r.inherited, item{number: number})
		}
	}
	r.marker, r.compared = r.newKeys(1)[0], r.inherited
	var reference *view
	for i, id := range order {
		if d.Over() || x.Abandoned || slices.Contains(order[:i], id) || !slices.Contains(d.running(), id) {
			continue
		}
		v := x.inspect(r, id)
		switch {
		case v.readings == nil, v.own && d.checksReads(): // the history shows a wrong value
		case reference == nil:
			reference = v
		default:
			r.checkAgainst(reference, v)
		}
		if v.own && d.leader() == id {
			x.checkFollowers(d, id)
		}
	}
	d.CheckHistory()
	return x
}

// inspect makes a node the leader if anything shows who leads, and reads the keys there. If that fails, the progress
// check looks for the cause.
func (x *inspection) inspect(r *replicas, id raft.NodeID) *view {
	d, v, from := r.d, &view{node: id}, r.d.Trace().mark()
	reads := d.Watch().Capabilities().Has(capability.Reads) && len(r.compared) > 0
	for range 2 {
		v.own = !d.Watch().Hidden() && (handOver(r, id) || len(d.voters()) < 3 && d.makeLeader(id) || r.lead(id))
		if reads && (d.checksReads() && v.own || r.awaitMarker(id)) {
			v.readings = r.read(id, r.compared)
		}
		if d.Watch().Hidden() && r.converge() != raft.None || v.own && (!reads || v.readings != nil) {
			return v
		}
		d.recover()
		if !v.own {
			break
		}
	}
	if !v.own && d.readsMessages() {
		checkVoterCampaigns(d, from, id)
	}
	x.Missed = cmp.Or(x.Missed, fmt.Sprintf("%v did not lead and serve the reads", id))
	x.Abandoned = r.converge() == raft.None
	return v
}

// handOver is one cheap attempt to make a node the leader of a healed cluster. It reports whether it succeeded.
func handOver(r *replicas, id raft.NodeID) bool {
	d, old := r.d, r.d.leader()
	if old != id && old != raft.None && len(d.voters()) > 2 && d.readsMessages() {
		d.until(d.heartbeats(2), func() bool { return d.Trace().Acknowledged(id, d.Trace().Node(old).led) })
		rest := without(d.voters(), old)
		d.split(rest)
		d.crawl(old)
		d.electFirst(id, rest)
	}
	return r.converge() == id
}

// electInTurn stands in for [inspectLeaders] if there is no client.
func (x *inspection) electInTurn(d *driver, order []raft.NodeID) {
	for i, id := range order {
		if slices.Contains(order[:i], id) || !slices.Contains(d.running(), id) {
			continue
		}
		if d.makeLeader(id) {
			x.checkFollowers(d, id)
		} else {
			x.Skipped = fmt.Sprintf("%v did not become the leader", id)
		}
	}
	d.recover()
}
