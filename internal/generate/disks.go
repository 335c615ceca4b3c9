package generate

import (
	"slices"
	"time"

	"raftsim/internal/model/script"
)

// slowDisk has syncs take longer, up to longer than a heartbeat and an election timeout.
func (w *world) slowDisk(d dice) {
	sync := one(d, span(2*time.Millisecond, 30*time.Millisecond), span(time.Millisecond, 5*time.Millisecond),
		span(50*time.Millisecond, 100*time.Millisecond), span(0, 0), span(100*time.Microsecond, 400*time.Millisecond))
	w.add(d.window(w.s.Duration, 2*time.Second), script.SetDisk{Sync: &sync}, w.some(d))
}

// anyOrder has disks finish the syncs of different files in any order, and take times for them that differ much.
func (w *world) anyOrder(d dice) {
	sync := one(d, span(100*time.Microsecond, 10*time.Millisecond), span(0, 60*time.Millisecond), span(100*time.Microsecond, 400*time.Millisecond))
	w.add(d.window(w.s.Duration, 4*time.Second), script.SetDisk{Sync: &sync, AnyOrder: true}, w.some(d))
}

// noRoom has a node that missed much be sent a snapshot when its disk is full. Its log has nothing to write then, so that it goes on, and has
// to write the snapshot later. It may be writing one of its own, and its clock may be set back meanwhile.
func (w *world) noRoom(d dice) {
	c, end, who := &w.s.Cluster, w.s.Duration, named(d.between(1, w.s.Cluster.Nodes))
	c.PreVote = true // who is cut off writes no terms
	c.SnapshotEvery, c.SnapshotKeep = one(d, 5, 3, 20), one(d, 0, 1)
	if c.SnapshotWrite == 0 {
		c.SnapshotWrite = one(d, 64, 1000)
	}
	from := d.time(end/10, end/3)
	missing := script.Trigger{Kind: script.During, From: from, To: from + d.time(400*time.Millisecond, end/4)}
	w.add(missing, script.Partition{Groups: []script.Selector{list(who), {Kind: script.SelRest}}})
	w.busy(d, missing)
	full := script.Trigger{Kind: script.During, From: missing.To + d.time(0, 200*time.Millisecond) - 20*time.Millisecond}
	full.To = full.From + d.time(50*time.Millisecond, 500*time.Millisecond)
	w.add(full, script.SetDisk{Full: true}, who)
	if d.chance(50) {
		sync := span(10*time.Millisecond, 60*time.Millisecond)
		w.add(script.Trigger{Kind: script.During, From: missing.To - 50*time.Millisecond, To: full.To}, script.SetDisk{Sync: &sync}, who)
		w.add(script.Trigger{Kind: script.At, From: missing.To - 40*time.Millisecond}, script.Snapshot{Nodes: who})
	}
	if c.Reads != script.ReadsLease && d.chance(50) {
		w.add(script.Trigger{Kind: script.At, From: full.To + d.time(0, 300*time.Millisecond)}, script.SetClock{Jump: -farBack}, who)
	}
}

// crashingDisk has nodes crash while their disks are at something, come back, and crash again while they recover: each time the disk keeps
// another part of what it was told.
func (w *world) crashingDisk(d dice) {
	disk := script.SetDisk{Crashes: one(d, 8, 4, 2, 20, 1), Unsynced: one(d, script.FateDrawn, script.FateDrawn, script.FateTorn, script.FateLost)}
	if d.chance(50) {
		disk.Sync, disk.AnyOrder = w.uneven(d), d.chance(50)
	}
	w.add(d.window(w.s.Duration, time.Second), disk, w.some(d))
}

// uneven is how long syncs take that overtake each other.
func (w *world) uneven(d dice) *script.DurationRange {
	sync := one(d, span(0, 200*time.Millisecond), span(time.Millisecond, 60*time.Millisecond), span(time.Millisecond, 20*time.Millisecond))
	return &sync
}

// crashesInRecovery has one node crash again and again while it has most to write: its log is in many short files, of which snapshots replace the
// first. Or it has missed so much that it is sent a snapshot, while the others ask for its vote.
func (w *world) crashesInRecovery(d dice) {
	c, end, who := &w.s.Cluster, w.s.Duration, named(d.between(1, w.s.Cluster.Nodes))
	c.SnapshotEvery, c.SnapshotKeep, c.SegmentBytes = one(d, 4, 4, 3, 10), one(d, 0, 0, 0, 1), one(d, 512, 512, 512, 300, 2048)
	if d.chance(40) {
		from := d.time(end/10, end/4)
		w.add(script.Trigger{Kind: script.During, From: from, To: end - end/8}, script.SetDisk{Crashes: one(d, 12, 12, 25, 6)}, who)
		return
	}
	at := d.time(end/10, end/4)
	for range d.between(2, 5) {
		missing := script.Trigger{Kind: script.During, From: at, To: at + d.time(200*time.Millisecond, 400*time.Millisecond)}
		crashing := script.Trigger{Kind: script.During, From: missing.To - 20*time.Millisecond, To: missing.To + d.time(200*time.Millisecond, 400*time.Millisecond)}
		if crashing.To >= end {
			return
		}
		w.add(missing, script.Partition{Groups: []script.Selector{list(who), {Kind: script.SelRest}}})
		w.add(crashing, script.SetDisk{Sync: w.uneven(d), AnyOrder: d.chance(80), Crashes: one(d, 20, 20, 12, 40)}, who)
		for range d.between(3, 6) {
			w.add(script.Trigger{Kind: script.At, From: missing.To + d.time(0, 100*time.Millisecond)}, script.FireTimeout{Nodes: script.Selector{Kind: script.SelFollower}})
		}
		at = crashing.To + d.time(100*time.Millisecond, 300*time.Millisecond)
	}
}

// changesMembers says whether anybody comes, goes, or loses a disk.
func changesMembers(s *script.Scenario) bool {
	return slices.ContainsFunc(s.Timeline, func(e script.Entry) bool {
		switch e.Action.(type) {
		case script.Join, script.Remove, script.Wipe:
			return true
		}
		return false
	})
}

// fullDisk and failingSync end nodes until there is room again, or the disk writes.
func (w *world) fullDisk(d dice) {
	w.add(d.window(w.s.Duration, time.Second), script.SetDisk{Full: true}, w.some(d))
}

func (w *world) failingSync(d dice) {
	fail := script.SetDisk{FailSyncs: true, Unsynced: one(d, script.FateDrawn, script.FateKept, script.FateLost, script.FateTorn)}
	w.add(d.window(w.s.Duration, time.Second), fail, w.some(d))
}

// unsynced says what becomes at crashes of what was not synced, and has one come while that holds, and while the disk is at something if it is slow.
func (w *world) unsynced(d dice) {
	fate := one(d, script.FateLost, script.FateTorn, script.FateKept)
	t := d.window(w.s.Duration, 2*time.Second)
	disk := script.SetDisk{Unsynced: fate}
	if d.chance(50) {
		sync := span(5*time.Millisecond, 50*time.Millisecond)
		disk.Sync = &sync
	}
	w.add(t, disk, script.Selector{Kind: script.SelAll})
	t.From = d.time(t.From, t.To-time.Millisecond)
	t.To = min(t.From+d.time(time.Millisecond, 500*time.Millisecond), w.s.Duration)
	w.add(t, script.Crash{Nodes: w.some(d)})
}
