package rules

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"raftsim/internal/engine/crashpoints"
	"raftsim/internal/engine/driver"
	"raftsim/internal/engine/nodeset"
	"raftsim/internal/engine/situation"
	"raftsim/internal/engine/trace"
	"raftsim/internal/engine/workload"
	"raftsim/internal/linux/drive"
	"raftsim/internal/model/rule"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
)

// This file repeats an activity of a node, and cuts the node's power at the first disk state that has not been tried.
// Every power failure is real, so the usual checks hold the node to all that it had sent by then.

const (
	// maxDiskStates bounds the states that are tried for one activity, and activityWork their cost in system calls.
	maxDiskStates = 40
	activityWork  = 600_000
)

// crashTest holds the state of the test of crash recovery.
type crashTest struct {
	d        *situation.Tester
	explorer *crashpoints.Explorer
	attempt
	// missedUpTo is the end of the log that a follower has missed. lacksSnapshot is set if that follower has lost its
	// power before it had installed the snapshot.
	missedUpTo    int64
	lacksSnapshot bool
	// obstacle, if set, is the reason why the activity cannot be repeated.
	obstacle string
	// broken is set once the cluster has not recovered. The run may continue after that failure, but the test ends.
	broken bool
	// shown lists the requests in which victims have shown their state after a restart.
	shown []*trace.Event
}

// attempt is one repetition of an activity.
type attempt struct {
	victim raftdef.NodeID
	// armed is set while the victim's power may fail, and disarm ends that.
	armed  bool
	disarm func()
	// hit is the point at which it has failed, or nil.
	hit *crashpoints.Point
	// guaranteed reports whether the victim has sent a message that relies on what the activity saves.
	guaranteed func() bool
	// expose, if set, restarts a victim that had sent such a message in the company that would reveal a loss.
	expose func()
	// snapshotIndex is the last index of the snapshot that the victim is installing, or 0.
	snapshotIndex int64
}

// explore tries the states of an activity, and counts its situation if none is left.
func (x *crashTest) explore(situation string, activity func() bool) {
	x.conclude(situation, x.exhaust(situation, activity))
}

// conclude counts a situation or records its obstacle. The control alters what a restarted node has shown.
func (x *crashTest) conclude(situation string, complete bool) {
	if !complete {
		x.d.Evidence.Require(situation).Reason = x.obstacle
		return
	}
	for _, shown := range slices.Backward(append([]*trace.Event{nil}, x.shown...)) {
		if x.d.Evidence.Count(situation) == 0 {
			x.d.SawAt(shown, situation, 1)
		}
	}
}

// exhaust repeats an activity, and reports whether it has no state left to try. The activity reports whether it took
// place.
func (x *crashTest) exhaust(name string, activity func() bool) bool {
	d, explorer, workLimit := x.d, x.explorer, x.d.Play.Work()+activityWork
	explorer.Activity, x.obstacle = name, ""
	states, sites, complete := explorer.States(), explorer.Sites(), false
	for failures := 0; !complete && x.obstacle == "" && !d.Over() && !x.broken; {
		x.hit = nil
		tookPlace := activity()
		if x.armed {
			x.disarm()
		}
		switch {
		case x.hit != nil:
			failures = 0 // each crash may cost an attempt, as when the next leader has not compacted its log
			x.verify()
		case tookPlace:
			complete = true
		default:
			failures++
			x.rejoin()
		}
		if failures == driver.Attempts {
			x.obstacle = cmp.Or(x.obstacle, "the cluster never reached that activity")
		}
		if tried := explorer.States() - states; !complete && tried >= maxDiskStates {
			x.obstacle = fmt.Sprintf("only the first %d disk states were tried", tried)
		} else if !complete && d.Play.Work() > workLimit {
			x.obstacle = "the test reached its limit of system calls"
		}
	}
	x.lacksSnapshot = false
	if d.Over() {
		x.obstacle = "the run ended first"
	} else if x.broken {
		x.obstacle = "after a restart, the nodes never all acknowledged the end of one leader's log"
	}
	d.Saw(rule.DiskStates, explorer.States()-states)
	d.Saw(rule.CrashSites, explorer.Sites()-sites)
	return complete
}

// arm slows a node's disk, so that a message which does not wait for its sync is answered before the sync ends, and
// offers the last moment of each sync to the explorer.
func (x *crashTest) arm(victim raftdef.NodeID) {
	d := x.d
	disk, undo, active := d.World().Drive(victim), d.SlowDisk(victim), true
	x.attempt = attempt{victim: victim, armed: true, guaranteed: func() bool { return false }}
	x.disarm = func() {
		x.armed, active = false, false
		disk.WatchSyncs(nil)
		undo()
	}
	x.explorer.Begin()
	disk.WatchSyncs(func(f *drive.File) {
		d.World().At(d.World().Now()+d.World().Disk(victim).SyncLatency.Min-1, func() {
			if active {
				x.offer(cmp.Or(disk.Path(f), "its files"))
			}
		})
	})
}

// offer cuts the victim's power if its drive can be left in a state that has not been tried.
func (x *crashTest) offer(syncing string) {
	d := x.d
	if d.Over() || !d.World().Up(x.victim) {
		return
	}
	disk := d.World().Drive(x.victim)
	now := crashpoints.Moment{Pending: disk.Pending(), Syncing: syncing, Guaranteed: x.guaranteed(), POSIX: disk.POSIX}
	point, found := x.explorer.Next(now, func(n uint64) uint64 { return d.World().Draw("crash point", n) })
	if !found {
		return
	}
	x.hit = &point
	if !now.Guaranteed {
		x.expose = nil
	}
	x.disarm()
	cut := d.Open("crash", fmt.Sprintf("the power of %v fails %v", x.victim, point), x.victim)
	d.PrecededByCrash(x.victim, fmt.Sprintf("the power of %v had failed %v", x.victim, point))
	disk.Plan(point.State)
	d.Inject(cut, func() { d.World().Crash(x.victim) })
}

// until is like [driver.Driver.Until], but reports false once the victim's power has failed.
func (x *crashTest) until(limit time.Duration, holds func() bool) bool {
	return x.d.Until(limit, func() bool { return !x.armed || holds() }) && x.armed
}

// await is like [driver.Driver.Await], but returns nil once the victim's power has failed.
func (x *crashTest) await(from trace.Mark, limit time.Duration, match func(*trace.Event) bool) (found *trace.Event) {
	x.until(limit, func() bool {
		if events := x.d.Trace().Since(from, match); len(events) > 0 {
			found = events[0]
		}
		from = x.d.Trace().Mark()
		return found != nil
	})
	return found
}

// idle gives the victim time to finish its writes, and then offers that moment.
func (x *crashTest) idle(after time.Duration) {
	x.until(after, func() bool { return false })
	if x.armed {
		x.offer("")
	}
}

// verify restarts the victim, and makes it show its term and log, rejoin, and serve the written keys.
func (x *crashTest) verify() {
	d, victim, from := x.d, x.victim, x.d.Trace().Mark()
	if x.expose != nil {
		x.expose()
	}
	d.Split(nodeset.Without(d.Voters(), victim))
	d.Favor(victim)
	d.Restart(victim)
	shown := d.Await(from, d.Timeouts(3)+d.BootTime(), func(e *trace.Event) bool { return e.Campaigns(victim) })
	if shown != nil {
		x.shown = append(x.shown, shown)
	}
	if shown != nil && shown.Has.All(wire.HasIndex) && shown.Index < x.snapshotIndex && !x.hit.Torn() {
		x.lacksSnapshot = true // the next attempt lets it rejoin
		return
	}
	leader := x.rejoin()
	if leader != raftdef.None && x.hit.Torn() {
		// A torn record that is not removed hides the records after it, which only the next start shows.
		d.CrashAndListen(victim)
		leader = x.rejoin()
	}
	if leader == raftdef.None {
		return
	}
	if served := x.readAt(victim, leader); !served && shown == nil {
		x.obstacle = "a restarted node showed neither its log nor its data"
	}
	d.CheckHistory()
	if !d.Over() {
		d.Preceded("")
	}
}

// rejoin ends all faults, and returns a leader that all nodes follow. If there is none, the progress check says why.
func (x *crashTest) rejoin() raftdef.NodeID {
	d := x.d
	d.EndFaults()
	d.Wait(d.Heartbeats(1)) // a write would wait in vain at a leader that is about to be deposed
	leader := d.Settle()
	if leader == raftdef.None {
		d.Recover()
		leader = d.Settle()
	}
	x.broken = leader == raftdef.None || len(d.Running()) < len(d.Voters())
	if x.broken {
		return raftdef.None
	}
	return leader
}

// readAt makes a node the leader and reads keys of all ages from it. It reports whether the node served them.
func (x *crashTest) readAt(id, leader raftdef.NodeID) bool {
	d, group := x.d, x.d.Voters()
	if !d.ChecksReads() {
		return false
	}
	if leader != id {
		group = nodeset.Without(group, leader)
		d.Split(group)
		if !d.Elect(id, group) || d.Commit(group, 1) != id {
			return false
		}
	}
	var calls []*workload.Call
	for age := 1; age < d.LastKey(); age *= 4 {
		calls = append(calls, d.Clients().Get(id, d.LastKey()-age, d.Timeouts(2)))
	}
	calls = append(calls, d.Clients().Get(id, 1, d.Timeouts(2)))
	return d.Finish(d.Timeouts(2), calls...) > 0
}
