package provoke

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"raftsim/internal/failure"
	"raftsim/internal/model/rule"
	"raftsim/internal/model/script"
	"raftsim/internal/wire"
	"raftsim/raft"
	"raftsim/raft/kv"
	"raftsim/scenarios/subject"
)

const (
	restoredOverDeleted = "snapshot(s) without a key that the follower had"
	concurrentSnapshot  = "snapshot(s) taken during writes"
)

var _ = define(200, recoverFromSnapshots, rule.Rule{
	Name: rule.SnapshotRecovery, Title: "snapshots restore the state", Area: rule.StateMachine, Section: "§7",
	Nodes: 3, Needs: rule.Writes | rule.Compaction, Later: true,
	About: "A follower misses writes on slow disks, and gets a snapshot. Then all nodes restart. The replicas are " +
		"compared after each step.",
	Statements: []string{failure.RuleRecoverState},
	Symptoms:   stateMachineSymptoms(),
}, requires(tested(failure.RecoveredStateDiffers),
	rule.RestartFromSnapshot, rule.SnapshotOverState, restoredOverDeleted, concurrentSnapshot))

const (
	// repeatedWrites is the largest load that is repeated, so that restored nodes take snapshots in their turn.
	repeatedWrites = 2000
	// maxBackoff is the longest pause of TCP, and of common RPC libraries, between attempts to reach a node.
	maxBackoff = 2 * time.Minute
)

// snapshotTest is the state of [recoverFromSnapshots].
type snapshotTest struct {
	*replicas
	load    script.SnapshotLoad
	fillers []item
}

func recoverFromSnapshots(d *driver) {
	r := newReplicas(d)
	if r == nil || !r.populate() {
		return
	}
	t := &snapshotTest{replicas: r, load: d.load, fillers: r.newKeys(maxWriters)}
	t.load.Writes = cmp.Or(t.load.Writes, script.DefaultSnapshotWrites)
	t.requireWhatIsPossible()
	nodes := d.others()
	if t.cycle(nodes[0]) && t.load.Writes <= repeatedWrites && t.load.ValueSize == 0 &&
		r.write(changes(kv.Put, r.deleted)...) {
		t.cycle(nodes[1])
	}
}

// requireWhatIsPossible marks the situations that no seed can bring about.
func (t *snapshotTest) requireWhatIsPossible() {
	d := t.d
	mayRestart(d, rule.RestartFromSnapshot)
	if !d.clients.Supports(kv.Delete) {
		t.futile(restoredOverDeleted, "the client has no delete", "add delete to the client, if the store has one")
	}
	switch {
	case len(t.repeatable) == 0:
		t.futile(concurrentSnapshot, "the client has no operation whose result changes if it is applied twice",
			"add append or increment to the client, if the store has one")
	case !d.allows(subject.FaultSlowDisk):
		t.futile(concurrentSnapshot, "it needs the fault slow-disk, which is excluded", "")
	}
}

func (t *snapshotTest) futile(what, reason, remedy string) {
	*t.d.evidence.Require(what) = rule.Requirement{What: what, Reason: reason, Remedy: remedy, Futile: true}
}

// cycle keeps one node away during the load, and then restarts all nodes. It reports whether a snapshot was installed.
func (t *snapshotTest) cycle(absent raft.NodeID) bool {
	d := t.d
	syncs := watchSyncs(d)
	// The node leads last. So it has served reads of the old state, and its successor has no entries in flight to it.
	t.compare(absent)
	if t.converge() == raft.None {
		return false
	}
	back, load, caughtUp := t.missLoad(absent, syncs)
	installed := caughtUp && back.installed
	switch {
	case back.sent != nil && !caughtUp && load.problem == "":
		d.missed("a follower that was sent a snapshot did not catch up")
		t.checkProgress()
		return false
	case !caughtUp:
		d.evidence.Checkable = false
		t.missedSnapshot(t.whyNoSnapshot(back, load, caughtUp))
		return false
	case installed:
		back.overlapped = back.restoredOverlap(d.trace, syncs)
		t.recovered(absent, back.String())
	case !back.opaque:
		t.missedSnapshot(t.whyNoSnapshot(back, load, caughtUp))
		if !syncs.tookSnapshot() {
			return false
		}
	default:
		const hidden = "the messages do not show whether a follower catches up by a snapshot"
		t.futile(rule.SnapshotOverState, hidden, "")
		t.futile(restoredOverDeleted, hidden, "")
		t.missedSnapshot(t.whyNoSnapshot(back, load, caughtUp))
		t.recovered(absent, "caught up after it had missed "+describeWrites(t.load))
	}
	t.checkRecoveries(back, load)
	return installed
}

// missLoad keeps a node away during the load, and then lets it catch up.
func (t *snapshotTest) missLoad(absent raft.NodeID, syncs *snapshotSyncs) (_ *catchUp, _ *bulkLoad, caughtUp bool) {
	d := t.d
	group := without(d.voters(), absent)
	back := &catchUp{node: absent, next: d.trace.mark(), received: logEnd(d), opaque: !d.showsLogs()}
	d.split(group)
	load := newBulkLoad(t.replicas, t.load, t.fillers, syncs)
	load.run(group)
	// A load that has ended early may have reached the threshold, but recovery from it would cost as much again.
	return back, load, load.problem == "" && t.awaitCatchUp(back, load)
}

func (t *snapshotTest) whyNoSnapshot(back *catchUp, load *bulkLoad, caughtUp bool) string {
	switch {
	case !caughtUp:
		return cmp.Or(load.problem, "a follower did not catch up after "+describeWrites(t.load))
	case back.opaque:
		return "no snapshot appeared in the messages or the files after " + describeLoad(t.load)
	}
	return "no snapshot was sent to a follower that had missed " + describeLoad(t.load)
}

func (t *snapshotTest) missedSnapshot(reason string) {
	t.d.missed(reason)
	t.d.evidence.NoSnapshot, t.d.evidence.Remedy = reason, snapshotRemedy()
}

// checkRecoveries compares the replicas after a node has caught up, and after each node has restarted.
func (t *snapshotTest) checkRecoveries(back *catchUp, load *bulkLoad) {
	d, restored, overlapped := t.d, 0, false
	if t.load.ValueSize == 0 && !slices.Contains(t.compared, t.fillers[0]) { // a client may cut large values short
		t.compared = append(t.compared, t.fillers[:load.width]...)
	}
	if back.installed || back.opaque {
		compared := slices.Contains(t.compare(raft.None), back.node)
		if compared && back.installed {
			restored++
			overlapped = back.overlapped
			sawTested(d, rule.SnapshotOverState, t.notices(t.steady, lostValue))
			covered := func(s span) bool { return back.received <= s.after && s.last <= back.index }
			if slices.ContainsFunc(load.deletions, covered) {
				sawTested(d, restoredOverDeleted, t.notices(t.deleted, keptValue))
			}
		}
	}
	if d.allows(subject.FaultCrash) {
		// The sender may have made its snapshot only for the transfer.
		hasSnapshot := func(id raft.NodeID) bool {
			return load.syncs.nodes[id].tookSnapshot || back.installed && id == back.node
		}
		how := func(id raft.NodeID) string {
			if hasSnapshot(id) {
				return "restarted from its snapshot and log"
			}
			return restartedFromFiles(id)
		}
		for _, id := range t.restartAll(d.others(back.node)[0], how) {
			if hasSnapshot(id) {
				restored++
				overlapped = overlapped || load.syncs.overlapsLatest(id)
				sawTested(d, rule.RestartFromSnapshot, t.notices(t.steady, lostValue))
			}
		}
	}
	// If no sync of a snapshot lets writes pass, the most that can be done is to have writes waiting during one.
	blocks := !load.syncs.tookSnapshot() || load.syncs.blocked >= maxBlocked
	amid := back.installed && load.indexes.after < back.index && back.index < load.indexes.last
	if restored > 0 && !d.evidence.Require(concurrentSnapshot).Futile && (overlapped || blocks && amid) {
		sawTested(d, concurrentSnapshot, t.notices([]item{t.repeatable[0].item}, doubledValue))
	}
	if back.installed {
		t.checkProgress()
	}
}

// catchUp follows a node that returns after an absence.
type catchUp struct {
	node raft.NodeID
	next mark
	// received is the highest index that appends can have brought it to.
	received int64
	// sent is the latest snapshot that has reached the node, or nil.
	sent *event
	// installed is set once the node has acknowledged entries that no append brought. That also shows a snapshot that
	// travels outside Raft's messages. index is the end of the snapshot, or a lower bound.
	installed bool
	sender    raft.NodeID
	index     int64
	// opaque is set if the node may have caught up by messages that are not understood.
	opaque bool
	// overlapped is set if writes were applied while the sender saved the snapshot that the node has ended up with.
	overlapped bool
}

func (c *catchUp) observe(e *event) {
	located := e.Has.All(wire.HasIndex)
	switch {
	case c.installed:
	case e.deliveredTo(c.node, wire.Snapshot):
		c.sent = e
	case e.deliveredTo(c.node, wire.Append) && located && e.Index <= c.received:
		c.received = max(c.received, e.End())
		if c.index <= c.received {
			c.index = 0
		}
	case e.deliveredTo(c.node, wire.Append) && located:
		c.index = min(cmp.Or(c.index, e.Index), e.Index)
	case e.delivered || e.From != c.node || e.acknowledges() <= c.received:
	case c.sent == nil && e.SideFed:
		c.opaque = true
	default:
		c.installed, c.sender = true, e.To
		if c.sent != nil && c.sent.Has.All(wire.HasIndex) {
			c.index = min(c.sent.Index, e.acknowledges())
		}
	}
}

// restoredOverlap reports whether the last snapshot that has reached the node was saved during writes. It replaces any
// damage from an earlier one.
func (c *catchUp) restoredOverlap(t *trace, syncs *snapshotSyncs) bool {
	last := t.last(t.mark(), func(e *event) bool { return e.deliveredTo(c.node, wire.Snapshot) })
	if c.sent == nil || !last.Has.All(wire.HasIndex) {
		return syncs.overlapsLatest(c.sender)
	}
	return syncs.overlapsFrom(last.From, last.Index)
}

func (c *catchUp) String() string {
	if c.sent == nil {
		return fmt.Sprintf("installed a snapshot from %v over its older state", c.sender)
	}
	return fmt.Sprintf("installed %v's snapshot of entry %d over its older state", c.sender, c.index)
}

// awaitCatchUp reconnects a node, and waits for as long as it advances. It reports whether the node has caught up, or
// has had time to if the messages do not show that.
func (t *snapshotTest) awaitCatchUp(c *catchUp, load *bulkLoad) bool {
	d := t.d
	d.endFaults()
	if !d.showsLogs() {
		d.wait(d.timeouts(patience / 2))
		return !d.over
	}
	load.renewLimit()
	end := logEnd(d)
	acked := func() int64 { return d.trace.nodes[c.node].acked.index }
	for waited, before := time.Duration(0), acked(); waited < maxBackoff+d.timeouts(patience) && !d.over; {
		t.mark(d.running()) // some leaders send entries only when they have a new one
		d.until(d.timeouts(4), func() bool { return acked() > end || load.exhausted() })
		for ; c.next < d.trace.mark(); c.next++ {
			c.observe(d.trace.events[c.next])
		}
		if acked() > end || load.exhausted() {
			break
		}
		waited += d.timeouts(4)
		if acked() > before {
			waited, before = 0, acked()
		}
	}
	return acked() > end && !d.over
}
