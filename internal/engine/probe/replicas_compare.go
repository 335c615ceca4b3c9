package probe

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"raftsim/internal/engine/driver"
	"raftsim/internal/engine/workload"
	"raftsim/internal/failure"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/operator"
	"raftsim/raft/kv"
	"raftsim/raft/raftdef"
)

// This file compares replicas through the client. A follower may pass a read on to the leader, so each node leads in
// turn while its keys are read.

// reading is a node's response to the read of an item.
type reading struct {
	key, value string
	metadata   []operator.Attribute
}

func (g reading) attribute(name string) (value string, found bool) {
	i := slices.IndexFunc(g.metadata, func(a operator.Attribute) bool { return a.Name == name })
	if i < 0 {
		return "", false
	}
	return g.metadata[i].Value, true
}

// view holds the readings of some items at one node, in the order of the items.
type view struct {
	node     raftdef.NodeID
	readings []reading
	// own is set if the node was the leader throughout, so that the data is its own.
	own bool
}

// Compare reads every item at every running node, and compares the digests if there are any. A difference fails the
// run. The node last, which may be raftdef.None, is read last. It returns the nodes whose own data was compared.
func (r *Replicas) Compare(last raftdef.NodeID) (compared []raftdef.NodeID) {
	d := r.d
	leader := r.Converge()
	if leader == raftdef.None {
		return nil
	}
	d.Note("the replicas are compared")
	if d.Watch().Capabilities().Has(capability.Reads) {
		compared = r.compareReads(r.order(leader, last))
	}
	r.compareDigests()
	if r.digestsCount {
		compared = d.Running()
	}
	d.Wait(0)
	for _, id := range compared {
		r.unverified[id] = false
	}
	return compared
}

// compareDigests compares the digests. Their agreement counts only if a replica without the writes would differ.
func (r *Replicas) compareDigests() {
	r.digestsCount = false
	if r.d.Over() {
		return
	}
	hash, agreed := r.d.CompareDigests()
	r.digestsCount = agreed && hash != r.earlyDigest
	if agreed && !r.digestsCount {
		r.d.Missed("the digest's hash does not change when keys are written")
	}
}

// damage is a way in which a replica can be wrong.
type damage int

// A replica may lose the keys that were written once, overwritten, or written just before a restart. It may also keep
// deleted keys, or apply an operation twice.
const (
	LostOldKeys damage = iota
	LostChangedKeys
	LostRecentKeys
	KeptDeletedKeys
	AppliedTwice
)

// Notices reports whether the latest comparison would have failed if a replica had some damage.
func (r *Replicas) Notices(wrong damage) bool {
	switch wrong {
	case KeptDeletedKeys:
		return r.notices(r.deleted, keptValue)
	case AppliedTwice:
		return r.notices([]item{r.repeatable[0].item}, doubledValue)
	default:
		return r.notices([...][]item{r.steady, r.changed, r.recent}[wrong], lostValue)
	}
}

// notices is [Replicas.Notices] for wrong values of some items.
func (r *Replicas) notices(items []item, wrong func(value string) string) bool {
	return r.digestsCount || r.reference != nil && slices.ContainsFunc(items, func(it item) bool {
		right := r.reference.readings[slices.Index(r.compared, it)]
		_, _, differs := r.difference(reading{value: wrong(right.value)}, right)
		return differs
	})
}

// The wrong values of a key that a replica has lost, has not deleted, or has updated twice.
func lostValue(string) string          { return "" }
func keptValue(value string) string    { return cmp.Or(value, "its old value") }
func doubledValue(value string) string { return value + value }

// order puts the nodes that have not recovered since the last comparison first, because the first node is the
// reference. Otherwise it starts with the leader, which saves an election.
func (r *Replicas) order(leader, last raftdef.NodeID) []raftdef.NodeID {
	rank := func(id raftdef.NodeID) int {
		switch {
		case id == last:
			return 3
		case r.unverified[id]:
			return 2
		case id != leader:
			return 1
		}
		return 0
	}
	return slices.SortedStableFunc(slices.Values(r.d.Running()), func(a, b raftdef.NodeID) int { return rank(a) - rank(b) })
}

func (r *Replicas) compareReads(ids []raftdef.NodeID) (compared []raftdef.NodeID) {
	var reference *view
	for _, id := range ids {
		v := r.visit(id, r.compared)
		switch {
		case v == nil:
			continue
		case reference == nil:
			reference = v
		default:
			r.checkAgainst(reference, v)
		}
		if v.own {
			compared = append(compared, id)
		}
	}
	if len(compared) < 2 {
		return nil
	}
	r.reference = reference
	return compared
}

// checkAgainst fails the run at the first lasting difference between a view and the reference.
func (r *Replicas) checkAgainst(reference, v *view) {
	d := r.d
	for i, it := range r.compared {
		want := reference.readings[i]
		if _, _, differs := r.difference(v.readings[i], want); !differs || d.Over() {
			continue
		}
		// A read that is merely stale is left to the check of the history. So is a write that takes effect late.
		d.Wait(d.Timeouts(1))
		if r.mayStillChange(it) {
			again := r.visit(reference.node, []item{it})
			if again == nil {
				continue
			}
			reference.readings[i] = again.readings[0]
			if _, _, changed := r.difference(again.readings[0], want); changed {
				continue
			}
		}
		again := r.visit(v.node, []item{it})
		if again == nil {
			continue
		}
		_, _, changed := r.difference(again.readings[0], v.readings[i])
		if got, expected, differs := r.difference(again.readings[0], want); differs && !changed {
			r.report(failure.Fields{Node: v.node, Peer: reference.node, Key: want.key, Text: got, OtherText: expected})
		}
	}
}

// difference describes two readings of one item, and reports whether they differ.
func (r *Replicas) difference(a, b reading) (first, second string, differs bool) {
	first, second = describeValue(a.value), describeValue(b.value)
	if a.value != b.value {
		return first, second, true
	}
	for _, name := range r.versions {
		x, inA := a.attribute(name)
		y, inB := b.attribute(name)
		if inA && inB && x != y && a.value != "" {
			const format = "%s with %s %.60s"
			return fmt.Sprintf(format, first, name, x), fmt.Sprintf(format, second, name, y), true
		}
	}
	return first, second, false
}

// describeValue shortens a long value in the middle, because appends differ at their ends.
func describeValue(value string) string {
	const end = 40
	switch {
	case value == "":
		return "absent"
	case len(value) > 2*end:
		return fmt.Sprintf("%q (%d bytes)", value[:end]+"..."+value[len(value)-end:], len(value))
	}
	return strconv.Quote(value)
}

func (r *Replicas) report(f failure.Fields) {
	var nodeRecovered, peerRecovered bool
	f.Reason, nodeRecovered = r.origin(f.Node)
	f.Name, peerRecovered = r.origin(f.Peer)
	kind := failure.AppliedStateDiffers
	if nodeRecovered || peerRecovered {
		kind = failure.RecoveredStateDiffers
	}
	r.d.Fail(kind, f)
}

// origin says how a node got its state, and reports whether that took a restart or a snapshot.
func (r *Replicas) origin(id raftdef.NodeID) (how string, recovered bool) {
	switch d := r.d; {
	case len(r.recoveries[id]) > 0:
		return strings.Join(r.recoveries[id], " and later "), true
	case d.Watch().Node(id).SnapshotsDelivered > 0:
		return "was sent a snapshot", true
	case d.World().Boots(id) > 1:
		return "has restarted", true
	case !d.ReadsMessages():
		return "has run without interruption", false
	}
	return "has only applied its log", false
}

// visit makes a node the leader if it can, and reads some items there. It returns nil if the node does not serve them.
func (r *Replicas) visit(id raftdef.NodeID, items []item) *view {
	d := r.d
	for try := 0; try < 2 && !d.Over(); try++ {
		v := &view{node: id, own: r.lead(id)}
		term := d.Watch().Node(id).Seen.Term
		if how, recovered := r.origin(id); recovered && !d.Over() { // the checks of clients may see a wrong read first
			d.Preceded(fmt.Sprintf("before that, %v %s", id, how))
		}
		if r.awaitMarker(id) {
			v.readings = r.read(id, items)
		}
		if d.Over() {
			return nil
		}
		d.Preceded("")
		if v.readings != nil && (!v.own || d.Leader() == id && d.Watch().Node(id).Seen.Term == term) {
			return v
		}
	}
	d.Missed(fmt.Sprintf("%v did not serve the reads", id))
	return nil
}

// lead makes a node the leader of the whole cluster, and reports whether it succeeded.
func (r *Replicas) lead(id raftdef.NodeID) bool {
	d := r.d
	if d.Watch().Hidden() {
		d.Advise(d.Watch().Capabilities().Leader().Remedy)
		d.Missed("nothing shows which node leads, and a follower may pass its reads on")
		return false
	}
	leads := d.LeadWith(id, r.Converge)
	if !leads {
		d.Missed(fmt.Sprintf("%v did not become the leader", id))
	}
	return leads
}

// awaitMarker waits until a node returns a new write, and so has applied all earlier ones. It reports whether it did.
func (r *Replicas) awaitMarker(id raftdef.NodeID) bool {
	d := r.d
	leader, value := r.mark(d.Running())
	for try := 0; try < driver.Patience && leader != raftdef.None && !d.Over(); try++ {
		got := r.read(id, []item{r.marker})
		if got == nil {
			return false
		}
		if got[0].value == value {
			return true
		}
		d.Wait(d.Timeouts(1) / 2)
	}
	return false
}

// read reads items at a node. It returns nil unless every read succeeds within a few attempts.
func (r *Replicas) read(id raftdef.NodeID, items []item) (readings []reading) {
	for batch := range slices.Chunk(items, 2*driver.Readers) {
		var got []reading
		for try := 0; try < driver.Attempts && got == nil && !r.d.Over(); try++ {
			r.d.Wait(time.Duration(try) * r.d.Heartbeats(1))
			got = r.readOnce(id, batch)
		}
		if got == nil {
			return nil
		}
		readings = append(readings, got...)
	}
	return readings
}

func (r *Replicas) readOnce(id raftdef.NodeID, items []item) (readings []reading) {
	d := r.d
	var calls []*workload.Call
	for _, it := range items {
		get := d.Clients().Get
		if it.counter {
			get = d.Clients().GetCounter
		}
		calls = append(calls, get(id, it.number, d.Timeouts(2)))
	}
	if d.Finish(d.Timeouts(2), calls...) < len(calls) {
		return nil
	}
	inspector, _ := d.World().Process(id).(operator.ReadInspector)
	for _, call := range calls {
		g := reading{key: call.Key, value: call.Value}
		if inspector != nil {
			g.metadata = inspector.ReadMetadata(call.Key)
		}
		readings = append(readings, g)
	}
	return readings
}

// findVersions returns the names of the headers and fields in a read's response that belong to the key's state, such
// as an ETag or a revision. Others describe the node, the cluster or the request, and may differ between replicas. So a
// version must take a new value whenever its key is written, and keep it while time passes and other keys are written.
func findVersions(r *Replicas) (names []string) {
	const writes, clockStep = 3, 1100 * time.Millisecond // a timestamp may count seconds
	d, items := r.d, []item{r.changed[0], r.steady[0]}
	if !d.Watch().Capabilities().Has(capability.Reads) {
		return nil
	}
	// Each round has the readings of both items just after a write of the first, and again later.
	var rounds [][]reading
	leader, _ := r.mark(d.Running())
	for round := 0; round < writes && leader != raftdef.None; round++ {
		if !r.write(change{item: items[0], op: kv.Put}) || !r.awaitMarker(leader) {
			return nil
		}
		first := r.read(leader, items)
		if first == nil || len(first[0].metadata) == 0 {
			return nil
		}
		d.Wait(clockStep)
		later := r.read(leader, items)
		if later == nil {
			return nil
		}
		rounds = append(rounds, slices.Concat(first, later))
	}
	if len(rounds) < writes {
		return nil
	}
	for _, a := range rounds[0][0].metadata {
		if isVersion(a.Name, rounds) {
			names = append(names, a.Name)
		}
	}
	if names != nil {
		d.Note("besides the value, replicas must agree on: %s", strings.Join(names, ", "))
	}
	return names
}

// isVersion reports whether an attribute follows the writes of its key, and nothing else.
func isVersion(name string, rounds [][]reading) bool {
	unwritten, _ := rounds[0][1].attribute(name)
	var seen []string
	for _, round := range rounds {
		written, _ := round[0].attribute(name)
		for i, want := range []string{written, unwritten, written, unwritten} {
			got, found := round[i].attribute(name)
			if !found || got != want || strings.Contains(got, round[i].value) { // a text that quotes the value
				return false
			}
		}
		if slices.Contains(seen, written) {
			return false
		}
		seen = append(seen, written)
	}
	return true
}
