package generate

import (
	"time"

	"raftsim/internal/model/script"
	"raftsim/raft/raftdef"
)

// A meeting is a fault that comes while something is under way, which chance alone would seldom bring about.

// situation is something that can be under way. Begin sees to it that it comes to be, as far as the clients do not.
type situation struct {
	metric script.Metric
	begin  func(*world, dice)
}

var situations = []situation{
	{script.Candidacies, func(w *world, d dice) { w.timeout(d) }},
	{script.Transfers, func(w *world, d dice) { w.transfer(d) }},
	{script.Configurations, (*world).someJoin},
	{script.SnapshotParts, (*world).someoneBehind},
	{script.Overwrites, (*world).oldLeader},
	{script.Restarts, func(w *world, d dice) { w.crash(d) }},
	{script.Gets, func(*world, dice) {}},
}

// meetingFaults are the faults that meet them, each with how it is undone: by itself after a while, or not at all.
var meetingFaults = []func(*world, dice) script.Action{
	func(w *world, d dice) script.Action { return script.Crash{Nodes: w.role(d)} },
	func(w *world, d dice) script.Action { return script.Pause{Nodes: w.role(d)} },
	func(w *world, d dice) script.Action {
		return script.Partition{Groups: []script.Selector{list(w.role(d)), {Kind: script.SelRest}}}
	},
	func(w *world, d dice) script.Action {
		if d.chance(50) {
			return script.Hold{From: w.role(d), To: all}
		}
		return script.Hold{From: all, To: w.role(d)}
	},
	func(w *world, d dice) script.Action {
		sync := one(d, span(20*time.Millisecond, 60*time.Millisecond), span(0, 300*time.Millisecond))
		return script.SetDisk{Sync: &sync}
	},
	func(w *world, d dice) script.Action {
		if w.s.Cluster.Reads == script.ReadsLease {
			drift := int64(w.s.Cluster.ClockDrift)
			return script.SetClock{Drift: &drift}
		}
		return script.SetClock{Jump: one(d, time.Second, -time.Second, -farBack)}
	},
	func(w *world, d dice) script.Action { return script.FireTimeout{Nodes: w.role(d)} },
	func(w *world, d dice) script.Action {
		return script.Transfer{To: script.Selector{Kind: script.SelFollower}}
	},
	func(w *world, d dice) script.Action { return script.Snapshot{Nodes: all} },
}

// MeetingFaults lists the faults that the generator aims at protocol activities; see [Situations].
func MeetingFaults() []string {
	return []string{"crash", "pause", "partition", "hold", "disk", "clock", "timeout", "transfer", "snapshot"}
}

// Situations lists the protocol activities at which the generator aims faults; see [MeetingFaults].
func Situations() []script.Metric {
	var all []script.Metric
	for _, s := range situations {
		all = append(all, s.metric)
	}
	return all
}

// meet has faults meet what is under way. Every pair of them has its turn as seeds go on; a second fault soon after makes a
// triple.
func (w *world) meet() {
	// These take their time.
	if d := w.roll("earlier life"); w.s.Cluster.Nodes >= 3 && d.chance(10) {
		w.s.Duration = max(w.s.Duration, 2*time.Second)
		w.earlierLife(d)
	}
	if d := w.roll("too late"); w.s.Cluster.Nodes >= 3 && (d.chance(3) || w.s.Cluster.Reads == script.ReadsLease && d.chance(15)) {
		w.s.Duration = max(w.s.Duration, 3*time.Second)
		w.tooLate(d)
	}
	if d := w.roll("no room"); w.s.Cluster.Nodes >= 3 && d.chance(8) {
		w.s.Duration = max(w.s.Duration, 3*time.Second)
		w.noRoom(d)
	}
	if d := w.roll("crashes in recovery"); w.s.Cluster.Nodes >= 3 && d.chance(13) {
		w.s.Duration = max(w.s.Duration, 4*time.Second)
		w.crashesInRecovery(d)
	}
	d := w.roll("meeting")
	if w.s.Cluster.Nodes < 3 || !d.chance(40) {
		return
	}
	w.meeting(d, int(w.seed%pairs()))
	for range d.below(3) {
		w.meetAny(d)
	}
}

// pairs is how many pairs of a situation and a fault there are.
func pairs() uint64 { return uint64(len(situations) * len(meetingFaults)) }

// meetAny has any fault meet anything.
func (w *world) meetAny(d dice) {
	if w.s.Cluster.Nodes >= 3 {
		w.meeting(d, d.below(int(pairs())))
	}
}

// meeting brings a situation about, and has a fault meet it.
func (w *world) meeting(d dice, pair int) {
	s, fault := situations[pair/len(meetingFaults)], pair%len(meetingFaults)
	s.begin(w, d)
	t := script.Trigger{Kind: script.When, Milestone: script.Comparisons{
		{Metric: s.metric, Op: script.GreaterEqual, Value: uint64(one(d, 1, 2, 3, 5, 9))},
	}}
	w.upon(d, t, meetingFaults[fault](w, d))
	if d.chance(40) { // a triple
		w.upon(d, t, meetingFaults[d.below(len(meetingFaults))](w, d))
	}
}

// upon adds a fault that comes with a milestone, for a while if it can be undone.
func (w *world) upon(d dice, t script.Trigger, a script.Action) {
	clock, jumps := a.(script.SetClock)
	switch a.(type) {
	case script.FireTimeout, script.Transfer, script.Snapshot:
	default:
		if !jumps || clock.Drift != nil {
			t.For = d.time(time.Millisecond, one(d, 50*time.Millisecond, 300*time.Millisecond, 1500*time.Millisecond))
		}
	}
	if script.GoesWithOn(a) {
		w.add(t, a, w.role(d))
	} else {
		w.add(t, a)
	}
}

// role draws a node by what it does.
func (w *world) role(d dice) script.Selector {
	return script.Selector{Kind: one(d, script.SelLeader, script.SelFollower, script.SelFollower, script.SelFollowers)}
}

// someJoin has a new node join, unless one does already.
func (w *world) someJoin(d dice) {
	if !w.joins() {
		w.join(d)
	}
}

// someoneBehind has a follower miss so much that it is sent a snapshot, in small parts.
func (w *world) someoneBehind(d dice) {
	c := &w.s.Cluster
	if c.SnapshotEvery == 0 || c.SnapshotEvery > 20 {
		c.SnapshotEvery, c.SnapshotKeep = one(d, 20, 5, 3), one(d, 0, 1)
	}
	if c.SnapshotChunk == 0 || c.SnapshotChunk > 1024 {
		c.SnapshotChunk = 1024
	}
	t := w.early(d)
	w.add(t, one[script.Action](d, script.Crash{Nodes: script.Selector{Kind: script.SelFollower}},
		script.Partition{Groups: []script.Selector{list(script.Selector{Kind: script.SelFollower}), {Kind: script.SelRest}}}))
	w.busy(d, t)
}

// oldLeader cuts off a leader that has just taken requests, for about as long as the others need to elect another, on a disk that is slower than that:
// when it hears of the new leader, it is still writing what it has to drop. The others may have taken a snapshot meanwhile.
func (w *world) oldLeader(d dice) {
	leader, election := script.Selector{Kind: script.SelLeader}, w.s.Cluster.ElectionTimeout.Max
	from := d.time(w.s.Duration/10, w.s.Duration/2)
	length := min(d.time(election, 4*election), w.s.Duration/4)
	cut := script.Trigger{Kind: script.During, From: from, To: from + length}
	slow := script.Trigger{Kind: script.During, From: from, To: from + 2*length}
	sync := span(length, 2*length)
	c, disk := &w.s.Cluster, script.SetDisk{Sync: &sync}
	if d.chance(60) { // it writes of later terms, too, when a snapshot takes the place of what it has to drop
		disk = script.SetDisk{Sync: w.uneven(d), AnyOrder: true}
		c.SnapshotEvery, c.SnapshotKeep = one(d, 4, 3, 10), 0
		for t := range d.between(3, 8) {
			w.add(script.Trigger{Kind: script.At, From: cut.To + time.Duration(t+1)*d.time(10*time.Millisecond, 30*time.Millisecond)}, script.FireTimeout{Nodes: script.Selector{Kind: script.SelFollower}})
		}
	}
	w.add(slow, disk, leader)
	w.add(cut, script.Partition{Groups: []script.Selector{list(leader), {Kind: script.SelRest}}})
	w.busy(d, script.Trigger{Kind: script.During, From: from, To: from + min(length, election/2)})
	if d.chance(60) && (c.SnapshotEvery == 0 || c.SnapshotEvery > 20) {
		c.SnapshotEvery, c.SnapshotKeep = one(d, 5, 3), 0
	}
}

// earlierLife has answers to a node wait, of one kind alone, while it crashes and comes back: they reach another life than has asked.
func (w *world) earlierLife(d dice) {
	who, kinds := named(d.between(1, w.s.Cluster.Nodes)), []raftdef.MessageKind{raftdef.MsgAppendReply, raftdef.MsgVoteReply, raftdef.MsgPreVoteReply, raftdef.MsgInstallReply}
	if w.s.Cluster.Reads != script.ReadsLog && d.chance(70) {
		kinds = []raftdef.MessageKind{raftdef.MsgReadIndexReply}
	}
	at := d.time(w.s.Duration/10, w.s.Duration/2)
	for range d.between(1, 3) {
		asks, down, back := d.time(50*time.Millisecond, 400*time.Millisecond), d.time(time.Millisecond, 20*time.Millisecond), d.time(50*time.Millisecond, 400*time.Millisecond)
		end := at + asks + down + back
		if end > w.s.Duration {
			return
		}
		w.add(script.Trigger{Kind: script.During, From: at, To: end}, script.Hold{From: all, To: who, Messages: []string{one(d, kinds...).String()}})
		w.add(script.Trigger{Kind: script.During, From: at + asks, To: at + asks + down}, script.Crash{Nodes: who})
		at = end
	}
}

// early is a window that leaves time for what is to come of it.
func (w *world) early(d dice) script.Trigger {
	from := d.time(w.s.Duration/10, w.s.Duration/2)
	return script.Trigger{Kind: script.During, From: from, To: from + d.time(400*time.Millisecond, w.s.Duration/3)}
}

// busy has clients ask for much within a window.
func (w *world) busy(d dice, t script.Trigger) {
	for range d.between(1, 3) {
		w.add(script.Trigger{Kind: script.At, From: d.time(t.From, t.To)}, script.Burst{Requests: one(d, 10, 5, 20)})
	}
}
