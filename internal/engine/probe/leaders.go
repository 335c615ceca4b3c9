package probe

import (
	"cmp"
	"fmt"
	"slices"

	"raftsim/internal/engine/driver"
	"raftsim/internal/engine/workload"
	"raftsim/internal/model/capability"
	"raftsim/raft/raftdef"
)

// This file makes the nodes lead in turn, because a node's wrong state often shows only then.

// inspection is the outcome of [InspectLeaders].
type inspection struct {
	// Missed says why a node's state was not seen, and Skipped the same for a subject without a client.
	Missed, Skipped string
	// Abandoned is set if the cluster has stopped working, and ShowedMembers if a leader has passed [CheckFollowers].
	Abandoned, ShowedMembers bool
	// Inspected counts the nodes that have shown their state.
	Inspected int
}

func (x *inspection) checkFollowers(d *driver.Driver, leader raftdef.NodeID) {
	complete, _ := CheckFollowers(d, leader)
	x.ShowedMembers = x.ShowedMembers || complete
}

// sampledKeys bounds the keys that are read at a leader against which there is no suspicion.
const sampledKeys = 8

// sample returns the oldest and the newest of some items, and others at even distances between them.
func sample(items []item) (chosen []item) {
	if len(items) <= sampledKeys {
		return items
	}
	for i := range sampledKeys {
		chosen = append(chosen, items[i*(len(items)-1)/(sampledKeys-1)])
	}
	return chosen
}

// InspectLeaders makes some nodes lead in turn, reads keys at each, and sees whom it replicates to. It reads every key
// at the suspect, and a sample at the others. If only a comparison can show a wrong value, all nodes serve every key.
func InspectLeaders(d *driver.Driver, order []raftdef.NodeID, suspect raftdef.NodeID) (x inspection) {
	if d.Clients() == nil {
		x.electInTurn(d, order)
		return x
	}
	r := &Replicas{d: d, calls: map[item][]*workload.Call{}}
	for _, number := range d.Clients().UsedKeys() {
		if number <= d.LastKey() {
			r.inherited = append(r.inherited, item{number: number})
		}
	}
	r.marker = r.newKeys(1)[0]
	var reference *view
	for i, id := range order {
		if d.Over() || x.Abandoned || slices.Contains(order[:i], id) || !slices.Contains(d.Running(), id) {
			continue
		}
		r.compared = r.inherited
		if id != suspect && d.ChecksReads() && !d.Watch().Hidden() {
			r.compared = sample(r.inherited)
		}
		v := x.inspect(r, id)
		switch {
		case v.own && d.ChecksReads(): // the history shows a wrong value
		case v.readings == nil || len(v.readings) < len(r.inherited):
		case reference == nil:
			reference = v
		default:
			r.checkAgainst(reference, v)
		}
		if v.own && d.Leader() == id {
			x.checkFollowers(d, id)
		}
	}
	d.CheckHistory()
	return x
}

// inspect makes a node the leader if anything shows who leads, and reads the keys there. If that fails, the progress
// check looks for the cause.
func (x *inspection) inspect(r *Replicas, id raftdef.NodeID) *view {
	d, v, from := r.d, &view{node: id}, r.d.Trace().Mark()
	reads := d.Watch().Capabilities().Has(capability.Reads) && len(r.compared) > 0
	for range 2 {
		v.own = !d.Watch().Hidden() && r.lead(id)
		if reads && (d.ChecksReads() && v.own || r.awaitMarker(id)) {
			v.readings = r.read(id, r.compared)
		}
		if d.Watch().Hidden() && r.Converge() != raftdef.None || v.own && (!reads || v.readings != nil) {
			x.Inspected++
			return v
		}
		d.Recover()
		if !v.own {
			break
		}
	}
	if !v.own && d.ReadsMessages() {
		CheckVoterCampaigns(d, from, id)
	}
	x.Missed = cmp.Or(x.Missed, fmt.Sprintf("%v did not lead and serve the reads", id))
	x.Abandoned = r.Converge() == raftdef.None
	return v
}

// electInTurn stands in for [InspectLeaders] if there is no client.
func (x *inspection) electInTurn(d *driver.Driver, order []raftdef.NodeID) {
	for i, id := range order {
		if slices.Contains(order[:i], id) || !slices.Contains(d.Running(), id) {
			continue
		}
		if d.Lead(id) {
			x.Inspected++
			x.checkFollowers(d, id)
		} else {
			x.Skipped = fmt.Sprintf("%v did not become the leader", id)
		}
	}
	d.Recover()
}
