package generate

import (
	"slices"
	"time"

	"raftsim/internal/model/capability"
	"raftsim/internal/model/script"
	"raftsim/raft/raftdef"
	"raftsim/scenarios/subject"
)

// rareKeys generates a scenario of [WorldOf], and adds a random subset of the keys that the other generators lack. They
// are added here so that the seeds of those generators keep their scenarios.
func rareKeys(seed uint64, nodes int) *script.Scenario {
	w := &world{seed: seed, kind: "rare keys"}
	if nodes == 0 { // a new voter changes the quorum of a small cluster the most
		nodes = one(w.roll("size"), 0, 0, 0, 1, 2)
	}
	w.s = WorldOf(seed, nodes)
	for _, part := range []struct {
		name string
		add  func(dice)
	}{
		{"direct join", w.directJoin}, {"late start", w.lateStart}, {"single requests", w.singleRequests},
		{"network", w.unevenNetwork}, {"topology", w.topology}, {"link fault", w.selectiveLinkFault},
		{"heal", w.healedPartition}, {"limits", w.unequalLimits}, {"offset", w.clockOffset},
		{"heartbeat", w.otherHeartbeat}, {"milestone", w.faultAtCount}, {"deadline", w.recoveryDeadline},
	} {
		if d := w.roll(part.name); d.chance(35) {
			part.add(d)
		}
	}
	return finish(w.s)
}

// directJoin adds a node that votes before it has caught up, or starts after its join, or both.
func (w *world) directJoin(d dice) {
	join, at := script.Join{Nodes: named(names(w.s) + 1), Direct: d.chance(80)}, d.moment(w.s.Duration)
	join.Down = !join.Direct || d.chance(30)
	w.add(at, join)
	if join.Down {
		w.add(d.after(at, w.s.Duration), script.Restart{Nodes: join.Nodes})
	}
}

func (w *world) lateStart(d dice) {
	if c := &w.s.Cluster; c.Nodes > 1 {
		c.Late = 1
		w.add(d.moment(w.s.Duration/2), script.Restart{Nodes: named(c.Nodes)})
	}
}

// singleRequests makes some requests once, at a node that need not lead.
func (w *world) singleRequests(d dice) {
	for i := range w.s.Timeline {
		e, plain := &w.s.Timeline[i], false
		switch a := e.Action.(type) {
		case script.Join:
			plain = a.InsteadOf == nil && !a.Direct && !a.Down
		case script.Remove, script.Transfer:
			plain = true
		}
		if plain && d.chance(60) {
			e.OnceAt = new(one(d, leader, leader, named(d.between(1, w.s.Cluster.Nodes))))
		}
	}
}

func someMessages(d dice) script.Some {
	kind := one(d, raftdef.MsgAppendEntries, raftdef.MsgAppendReply, raftdef.MsgRequestVote, raftdef.MsgInstallSnapshot)
	return one(d, script.Some{Above: one(d, 64, 256)}, script.Some{Messages: kind.String()})
}

// mildTail and ampleBandwidth return settings that last for the whole run, so the cluster must work with them.
func (w *world) mildTail() script.Tail {
	return script.Tail{Share: percent(1), Delay: span(time.Millisecond, w.s.Cluster.Heartbeat)}
}

func ampleBandwidth(d dice) int { return one(d, 64, 4) << 20 }

func (w *world) unevenNetwork(d dice) {
	switch n := &w.s.Network; d.below(3) {
	case 0:
		n.Tail = w.mildTail()
	case 1:
		n.Bandwidth = ampleBandwidth(d)
	default:
		n.Loss, n.Some = max(n.Loss, percent(1)), someMessages(d)
	}
}

// topology divides the nodes into two regions. No link is slower than the base network, which fits the timeouts.
func (w *world) topology(d dice) {
	n := w.s.Cluster.Nodes
	if n < 2 {
		return
	}
	east, west, border := script.Region{Name: "east"}, script.Region{Name: "west"}, d.between(1, n-1)
	for id := range raftdef.NodeID(n) {
		if int(id) < border {
			east.Nodes = append(east.Nodes, id+1)
		} else {
			west.Nodes = append(west.Nodes, id+1)
		}
	}
	t, slowest := &script.Topology{Regions: []script.Region{east, west}}, w.s.Network.Latency.Max
	for range d.between(1, 3) {
		t.Links = append(t.Links, script.LinkRule{From: east, To: west, OneWay: d.chance(50), Change: one(d,
			script.NetworkChange{Latency: new(span(slowest, slowest))},
			script.NetworkChange{Tail: new(w.mildTail()), Bandwidth: new(ampleBandwidth(d))},
			script.NetworkChange{Duplicate: new(percent(20)), Reorder: new(percent(5))},
			script.NetworkChange{Loss: new(percent(1)), Some: someMessages(d)},
		)})
	}
	w.s.Network.Topology = t
}

func (w *world) selectiveLinkFault(d dice) {
	change := script.NetworkChange{Loss: new(percent(one(d, 30, 100))), Some: someMessages(d)}
	if d.chance(40) {
		change = script.NetworkChange{Bandwidth: new(one(d, 256, 16) << 10)}
	}
	w.add(d.window(w.s.Duration, time.Second), script.SetNetwork{Change: change}, w.some(d))
}

// healedPartition ends a partition with heal, which also ends the other partitions and cuts early.
func (w *world) healedPartition(d dice) {
	if w.s.Cluster.Nodes < 2 {
		return
	}
	window := d.window(w.s.Duration, 2*time.Second)
	node := named(d.between(1, w.s.Cluster.Nodes)) // a role might be filled only after the heal
	isolate := script.Partition{Groups: []script.Selector{list(node), others}}
	w.add(script.Trigger{Kind: script.At, From: window.From}, isolate)
	w.add(script.Trigger{Kind: script.At, From: window.To}, script.Heal{})
}

// unequalLimits gives one node other limits. They allow it to catch up with any of the cluster's; see [world.bounds].
func (w *world) unequalLimits(d dice) {
	const noBatching = -1
	w.s.Cluster.BatchDelay = one(d, time.Millisecond, noBatching, 20*time.Millisecond)
	a := script.Configure{Keys: script.NodeOptions(), Values: script.Cluster{
		BatchDelay: one(d, 2*time.Millisecond, noBatching), SnapshotKeep: one(d, 50, 1), SnapshotChunk: 2048,
		SnapshotWrite: 2048, MaxInflight: one(d, 16, 2), MaxInflightBytes: 4096, MaxUncommittedBytes: one(d, 8192, 1),
		MaxAppendBytes: 1000, MaxEntries: 7, MaxApply: one(d, 5, 1), MaxReads: one(d, 8, 1),
		SegmentBytes: one(d, 700, 1),
	}}
	mixed := []string{"pre_vote", "check_quorum", "reads", "snapshot_every"} // see [world.otherOptions]
	for _, key := range script.NodeOptions() {
		if slices.Contains(mixed, key) || len(a.Keys) > 1 && d.chance(40) {
			a = a.Without(key)
		}
	}
	w.add(script.Trigger{Kind: script.At}, a, named(d.between(1, w.s.Cluster.Nodes)))
}

func (w *world) clockOffset(d dice) {
	if w.s.Cluster.Reads == script.ReadsLease { // the clock jumps at both ends of the window
		return
	}
	offset := d.time(time.Millisecond, time.Second) * one[time.Duration](d, 1, -1)
	w.add(d.window(w.s.Duration, 2*time.Second), script.SetClock{Offset: &offset}, w.some(d))
}

func (w *world) otherHeartbeat(d dice) {
	c := &w.s.Cluster
	change := script.SetTimeouts{Heartbeat: one(d, c.Heartbeat/2, c.ElectionTimeout.Min*9/10)}
	w.add(d.window(w.s.Duration, 2*time.Second), change, w.some(d))
}

// faultAtCount crashes or pauses a node when a count reaches a value.
func (w *world) faultAtCount(d dice) {
	count := one(d,
		script.Comparison{Metric: script.Commits, Value: 20}, script.Comparison{Metric: script.LogEntries, Value: 20},
		script.Comparison{Metric: script.Elections, Value: 2}, script.Comparison{Metric: script.Terms, Value: 3},
		script.Comparison{Metric: script.RPCs, Value: 200}, script.Comparison{Metric: script.Bytes, Value: 10_000},
		script.Comparison{Metric: script.SplitVotes, Value: 1})
	count.Op, count.Value = script.GreaterEqual, uint64(d.between(1, int(count.Value)))
	when := script.Trigger{Kind: script.When, Milestone: script.Comparisons{count}}
	when.For = d.time(time.Millisecond, shortest)
	node := w.somebody(d)
	w.add(when, one[script.Action](d, script.Crash{Nodes: node}, script.Pause{Nodes: node}))
}

// recoveryDeadline replaces the derived limit of liveness by one that every correct cluster meets.
func (w *world) recoveryDeadline(dice) {
	setLiveness(w.s, script.Liveness{Within: 200 * w.s.Cluster.ElectionTimeout.Max})
}

func isLiveness(e script.Expectation) bool {
	_, ok := e.Want.(script.Liveness)
	return ok
}

func setLiveness(s *script.Scenario, want script.Liveness) {
	if i := slices.IndexFunc(s.Expect, isLiveness); i >= 0 {
		s.Expect[i].Want = want
	} else if s.Origin == "fuzz" { // see [smallCluster]; Raft itself does not require an idle cluster to converge
		s.Expect = append(s.Expect, script.Expectation{Want: want})
	}
}

// fitRareKeys removes the keys of [rareKeys] that the subject or the selection of faults rules out. A program forms its
// cluster in its own way and has its own traffic, so it keeps only the faults of the timeline.
func (f *fitter) fitRareKeys() {
	caps, n := f.under.Capabilities(), &f.s.Network
	core := caps.Has(capability.StateMachine) && !caps.Has(capability.Streams) && caps.Cluster.Size == 0
	startsLate := core && f.supports(script.Restart{})
	if !startsLate {
		f.s.Cluster.Late = 0
	}
	if !caps.Has(capability.Internals) {
		f.s.Cluster.BatchDelay = 0
		f.s.Cluster.MaxRetainedSnapshot = 0
		setLiveness(f.s, script.Liveness{})
	}
	if !core || f.forbids(subject.FaultDelay) {
		n.Bandwidth, n.Tail = 0, script.Tail{}
	}
	if !core || !f.under.Has(subject.NamedRPCs) {
		n.Some = script.Some{}
	}
	ruledOut := func(l script.LinkRule) bool { return !core || !f.supports(script.SetNetwork{Change: l.Change}) }
	if n.Topology != nil && slices.ContainsFunc(n.Topology.Links, ruledOut) {
		n.Topology = nil
	}
	for i := range f.s.Timeline {
		e := &f.s.Timeline[i]
		if !core {
			e.OnceAt = nil
		}
		if join, ok := e.Action.(script.Join); ok {
			join.Direct, join.Down = join.Direct && core, join.Down && startsLate
			e.Action = join
		}
	}
}
