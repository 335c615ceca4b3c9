package probe

import (
	"slices"

	"raftsim/internal/engine/driver"
	"raftsim/internal/engine/nodeset"
	"raftsim/internal/engine/workload"
	"raftsim/internal/model/capability"
	"raftsim/raft/kv"
	"raftsim/raft/raftdef"
	"raftsim/sim"
)

// This file writes the data by which replicas are compared. Each group of keys shows a different loss.

// item is a key or a counter, by its number.
type item struct {
	number  int
	counter bool
}

// change is a write that is yet to be made.
type change struct {
	item
	op kv.Op
	// size pads the value of a put.
	size int
}

// Replicas holds the data of a test of the state machine, and knows how each node got its copy.
type Replicas struct {
	d *driver.Driver
	// marker is rewritten to find the leader, and to see that a node has applied all earlier writes.
	marker item
	// steady keys are written once. While a node is away, the changed ones are overwritten, the deleted ones removed,
	// and the created ones written for the first time. The recent ones are written just before a restart.
	steady, changed, deleted, created, recent []item
	// fillers has a key for each writer of a bulk load, from the first load on.
	fillers []item
	// repeatable holds operations whose second application shows. It is empty if the client has none.
	repeatable []change
	// compared lists the items that are read at each node.
	compared []item
	// calls holds the writes whose outcome may be unknown, and inherited the items of earlier clients.
	calls     map[item][]*workload.Call
	inherited []item

	// recoveries describes, for each node, the latest ways in which it has rebuilt its state. unverified is set from a
	// recovery until the next comparison.
	recoveries [sim.MaxNodes + 1][]string
	unverified [sim.MaxNodes + 1]bool
	// versions names the parts of a response, besides the value, that belong to the key's state.
	versions []string
	// reference is the view against which the latest comparison checked the others, or nil.
	reference *view
	// earlyDigest is the hash before most keys were written. digestsCount is set if the latest comparison had another.
	earlyDigest  string
	digestsCount bool
}

// NewReplicas chooses the keys. The driver must have clients.
func NewReplicas(d *driver.Driver) *Replicas {
	r := &Replicas{d: d, calls: map[item][]*workload.Call{}}
	for _, number := range d.Clients().UsedKeys() {
		r.inherited = append(r.inherited, item{number: number})
	}
	for _, number := range d.Clients().UsedCounters() {
		r.inherited = append(r.inherited, item{number, true})
	}
	r.marker = r.newKeys(1)[0]
	r.steady, r.changed, r.deleted = r.newKeys(4), r.newKeys(4), r.newKeys(8)
	r.created, r.recent = r.newKeys(2), r.newKeys(4)
	r.compared = slices.Concat(r.steady, r.changed, r.deleted, r.created, r.recent, r.inherited)
	if d.Clients().Supports(kv.Increment) {
		r.repeatable = append(r.repeatable, change{item: item{counter: true}, op: kv.Increment})
	}
	if d.Clients().Supports(kv.Append) {
		r.repeatable = append(r.repeatable, change{item: r.newKeys(1)[0], op: kv.Append})
	}
	for _, c := range r.repeatable {
		if !slices.Contains(r.compared, c.item) {
			r.compared = append(r.compared, c.item)
		}
	}
	return r
}

func (r *Replicas) newKeys(count int) (items []item) {
	first := r.d.Clients().AddKeys(count)
	for i := range count {
		items = append(items, item{number: first + i})
	}
	return items
}

// changes returns one operation for each item.
func changes(op kv.Op, items ...[]item) (all []change) {
	for _, it := range slices.Concat(items...) {
		all = append(all, change{item: it, op: op})
	}
	return all
}

// start sends a write to a node.
func (r *Replicas) start(id raftdef.NodeID, c change) (call *workload.Call) {
	clients, timeout := r.d.Clients(), r.d.Timeouts(driver.Patience)
	switch {
	case r.d.Over():
		return &workload.Call{Done: true}
	case c.op == kv.Delete:
		call = clients.Delete(id, c.number, timeout)
	case c.op == kv.Append:
		call = clients.Append(id, c.number, timeout)
	case c.op == kv.Increment:
		call = clients.Increment(id, c.number, timeout)
	default:
		call = clients.PutPadded(id, c.number, c.size, timeout)
	}
	r.calls[c.item] = append(slices.DeleteFunc(r.calls[c.item], isDefinite), call)
	return call
}

func isDefinite(c *workload.Call) bool { return c.Done && !c.Unknown }

// mayStillChange reports whether an item has a write with an unknown outcome, which may take effect at any time.
func (r *Replicas) mayStillChange(it item) bool {
	unknown := func(c *workload.Call) bool { return !isDefinite(c) }
	return slices.Contains(r.inherited, it) || slices.ContainsFunc(r.calls[it], unknown)
}

// mark has a connected group commit a write of the marker. It returns the node that acknowledged it, or raftdef.None, and
// the value.
func (r *Replicas) mark(group []raftdef.NodeID) (leader raftdef.NodeID, value string) {
	var latest *workload.Call
	leader = r.d.CommitWith(group, 1, func(id raftdef.NodeID) *workload.Call {
		latest = r.start(id, change{item: r.marker, op: kv.Put})
		return latest
	})
	if leader == raftdef.None {
		return raftdef.None, ""
	}
	return leader, latest.Value
}

// write has the running nodes acknowledge each of the changes, and reports whether they did.
func (r *Replicas) write(pending ...change) bool {
	d := r.d
	for range driver.Attempts {
		leader, _ := r.mark(d.Running())
		if leader == raftdef.None {
			break
		}
		var failed []change
		for batch := range slices.Chunk(pending, driver.Readers) {
			var calls []*workload.Call
			for _, c := range batch {
				calls = append(calls, r.start(leader, c))
			}
			d.Finish(d.Timeouts(2), calls...)
			for i, call := range calls {
				if !call.OK {
					failed = append(failed, batch[i])
				}
			}
		}
		if len(failed) == 0 {
			return true
		}
		pending = failed
	}
	d.Missed("the cluster did not acknowledge the writes of the test")
	return false
}

// Populate writes the initial data, and reports whether that succeeded.
func (r *Replicas) Populate() bool {
	if r.d.Watch().Capabilities().Has(capability.Digests) && r.Converge() != raftdef.None {
		r.earlyDigest, _ = r.d.CompareDigests()
	}
	if !r.write(slices.Concat(changes(kv.Put, r.steady, r.changed, r.deleted, r.recent), r.repeatable)...) {
		return false
	}
	r.versions = findVersions(r)
	return true
}

// edits returns the changes that a node misses while it is away. The deletions are spread among them.
func (r *Replicas) edits() (all []change) {
	puts := changes(kv.Put, r.changed, r.created)
	for i, it := range r.deleted {
		if r.d.Clients().Supports(kv.Delete) {
			all = append(all, change{item: it, op: kv.Delete})
		}
		if i < len(puts) {
			all = append(all, puts[i])
		}
	}
	return all
}

// Edit makes all [Replicas.edits] and the repeatable operations, and reports whether that succeeded.
func (r *Replicas) Edit() bool { return r.write(slices.Concat(r.edits(), r.repeatable)...) }

// Undelete writes the deleted keys again, and reports whether that succeeded.
func (r *Replicas) Undelete() bool { return r.write(changes(kv.Put, r.deleted)...) }

// Enlarge adds some keys with values of a size to the compared data, and reports whether that succeeded.
func (r *Replicas) Enlarge(keys, size int) bool {
	var puts []change
	for _, it := range r.newKeys(keys) {
		puts, r.compared = append(puts, change{item: it, op: kv.Put, size: size}), append(r.compared, it)
	}
	return r.write(puts...)
}

// ShowsRepetition reports whether the client has an operation whose result changes if it is applied twice.
func (r *Replicas) ShowsRepetition() bool { return len(r.repeatable) > 0 }

// recovered records how a node has rebuilt its state.
func (r *Replicas) recovered(id raftdef.NodeID, how string) {
	const kept = 2 // a bad snapshot may show only after the restart that follows it
	all := append(r.recoveries[id], how)
	r.recoveries[id], r.unverified[id] = all[max(len(all)-kept, 0):], true
}

// RestartAll restarts every node after some writes, and compares the replicas. One node goes last, so that each node
// is compared with one that has not just restarted. how describes a node's restart. It returns the nodes that were
// restarted and compared.
func (r *Replicas) RestartAll(last raftdef.NodeID, how func(raftdef.NodeID) string) (compared []raftdef.NodeID) {
	d := r.d
	for _, ids := range [][]raftdef.NodeID{nodeset.Without(d.Running(), last), nodeset.Just(last)} {
		if !r.write(slices.Concat(changes(kv.Put, r.recent), r.repeatable)...) || r.Converge() == raftdef.None {
			break
		}
		d.Wait(d.Heartbeats(2)) // for the followers to learn the commit index, which some of them store
		d.Crash(ids...)
		d.Restart(ids...)
		d.Wait(d.Moment()) // a boot is an event of its own
		for _, id := range ids {
			r.recovered(id, how(id))
		}
		seen := r.Compare(raftdef.None)
		for _, id := range ids {
			if slices.Contains(seen, id) {
				compared = append(compared, id)
			}
		}
	}
	return compared
}

// Converge ends all faults, and waits for a leader whose log the running nodes have. It returns that, or raftdef.None.
func (r *Replicas) Converge() raftdef.NodeID {
	d := r.d
	d.EndFaults()
	for range driver.Attempts {
		leader, _ := r.mark(d.Running())
		if leader == raftdef.None {
			break
		}
		if d.Followed(leader, d.Running()) && (d.Watch().Hidden() || d.Leader() == leader) {
			return leader
		}
	}
	d.Missed("no leader had all nodes as followers")
	return raftdef.None
}

// CheckProgress requires the cluster to work.
func (r *Replicas) CheckProgress() {
	d := r.d
	d.EndFaults()
	if !d.Over() && d.Heal() {
		d.CheckProgress()
	}
}
