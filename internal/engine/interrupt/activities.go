package interrupt

import (
	"cmp"
	"slices"

	"raftsim/internal/engine/driver"
	"raftsim/internal/engine/nodeset"
	"raftsim/internal/engine/probe"
	"raftsim/internal/engine/trace"
	"raftsim/internal/engine/workload"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/interruption"
	"raftsim/internal/model/script"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
	"raftsim/scenarios/subject"
)

// sweepActivity is a row of the table of activities.
type sweepActivity struct {
	name string
	// The subject must have needs, allow faults and support operations.
	needs      capability.Capability
	faults     []subject.Fault
	operations []driver.Operation
	// prepare, if set, takes a settled cluster to the start of the activity, and reports whether it got there.
	prepare func(*sweepTrial) bool
	// start sets the activity off, once. done reports whether the nodes' messages, answers or files show it completed.
	start func(*sweepTrial) (done func() bool)
	// heartbeats is set if they are among its steps.
	heartbeats bool
	// startsByItself is set if a timer starts it, so that it has no step before its first message or file operation.
	startsByItself bool
	// movesLeader is set if only a new leader shows it completed.
	movesLeader bool
	// bootstraps is set if it begins with the first boots, before there is a leader.
	bootstraps bool
	// removesLeader is set if its request is about the leader, instead of the target.
	removesLeader bool
	// needsTarget is set if the leader may have no majority without the target.
	needsTarget bool
	// involvesAll is set if the other followers do work of their own. Otherwise they only repeat the target's.
	involvesAll bool
	// reads is set if its requests are reads.
	reads bool
	// again, if set, requires a node to repeat the activity after a failed sync. It applies to the leader if
	// againAtLeader is set, and otherwise to the target.
	again         func(*driver.Driver, raftdef.NodeID)
	againAtLeader bool
}

func sweepActivities() []sweepActivity {
	const writes = capability.Writes
	crash := []subject.Fault{subject.FaultCrash}
	return []sweepActivity{
		{name: interruption.Formation, start: startFormation, startsByItself: true, bootstraps: true, needsTarget: true},
		{
			name: interruption.Election, prepare: prepareElection, start: startElection,
			startsByItself: true, movesLeader: true, involvesAll: true,
		},
		{name: interruption.Write, needs: writes, start: startWrite, again: writeAgain, againAtLeader: true},
		{name: interruption.Read, needs: writes | capability.Reads, start: startRead, heartbeats: true, reads: true},
		{name: interruption.Restart, faults: crash, prepare: prepareRestart, start: startReturn},
		{name: interruption.CatchUp, needs: writes, prepare: prepareCatchUp, start: startReturn},
		{name: interruption.Repair, needs: writes, prepare: prepareRepair, start: startReturn},
		{name: interruption.Compaction, needs: writes, start: startCompaction, again: compactAgain},
		{name: interruption.Snapshot, needs: writes, faults: crash, prepare: prepareSnapshot, start: startSnapshot},
		requested(interruption.Join, prepareJoin, driver.OpJoin),
		requested(interruption.Promotion, preparePromotion, driver.OpPromote, driver.OpLearn),
		requested(interruption.Removal, nil, driver.OpRemove),
		ofLeader(requested(interruption.LeaderRemoval, nil, driver.OpRemove)),
		requested(interruption.Transfer, prepareTransfer, driver.OpTransfer),
	}
}

func activityNamed(name string) sweepActivity {
	all := sweepActivities()
	return all[slices.IndexFunc(all, func(a sweepActivity) bool { return a.name == name })]
}

func (a *sweepActivity) gap(under *subject.Subject, caps capability.Set, want script.Interrupt) capability.Gap {
	for _, op := range a.operations {
		if gap := driver.OperationGap(under, caps, op); gap.Open() {
			return gap
		}
	}
	for _, f := range a.faults {
		if !driver.Allowed(under, want.Without, f) {
			return driver.Excluded(f)
		}
	}
	compacts := want.Load.Writes > 0 || under.Has(subject.Snapshots)
	switch {
	case !caps.Has(a.needs):
		return caps.Need(a.needs)
	case want.Backlog > 0 && !caps.Has(capability.Writes):
		return caps.Need(capability.Writes)
	case interruption.Named(a.name).Snapshots && !compacts:
		return capability.Gap{Reason: "no load has led to a snapshot", Remedy: probe.SnapshotRemedy(caps)}
	case a.bootstraps && (caps.Cluster.Founder != 0 || caps.Commands != nil):
		return capability.Gap{Reason: "the cluster is set up by requests that no node would repeat after a fault"}
	}
	return driver.LoadGap(caps, want.Load)
}

// followedSince returns a condition that holds once a node has accepted the whole log of the current leader. If no
// message shows that, the time for it stands in.
func (x *sweepTrial) followedSince(id raftdef.NodeID) func() bool {
	d, from, enough := x.d, x.d.Trace().Mark(), x.d.World().Now()+x.d.Timeouts(1)+x.d.BootTime()
	caughtUp := false
	return func() bool {
		if !d.ReadsMessages() {
			return d.World().Now() >= enough
		}
		leader := d.Leader()
		if leader == raftdef.None || leader == id {
			return leader == id
		}
		end := d.Trace().Node(leader).Led
		accepted := d.Trace().First(from, func(e *trace.Event) bool {
			// After a snapshot, only the previous index of a heartbeat may show how far the log reaches.
			reaches := end.Index == 0 || d.Trace().Acknowledged(id, end) || e.Request != nil && e.Request.End() >= end.Index
			return e.Follows(id) && e.To == leader && reaches
		})
		from, caughtUp = d.Trace().Mark(), caughtUp || accepted != nil
		return caughtUp
	}
}

func startFormation(x *sweepTrial) func() bool {
	d := x.d
	d.AwaitBoots()
	d.Trace().Observer = x.steps.onMessage
	return x.followedSince(x.target)
}

// prepareElection gives the followers a backlog of entries that they do not know to be committed.
func prepareElection(x *sweepTrial) bool {
	if d := x.d; x.Backlog > 0 {
		d.Hold("replies", d.Voters(), nodeset.Just(x.leader), trace.Kinds(wire.AppendReply))
		d.StartWrites(x.leader, min(x.Backlog, driver.MaxWaitingWrites))
	}
	return true
}

// startElection isolates the leader. The first node to campaign is the target.
func startElection(x *sweepTrial) func() bool {
	d, rest := x.d, nodeset.Without(x.d.Voters(), x.leader)
	x.isolated = nodeset.Just(x.leader)
	d.Split(rest)
	x.steps.candidates = rest
	return func() bool {
		leader := d.Leader()
		if !slices.Contains(rest, leader) {
			return false
		}
		return !d.ReadsMessages() || slices.ContainsFunc(rest, func(id raftdef.NodeID) bool {
			return d.Trace().Node(id).Heard && d.Trace().Node(id).Term == d.Trace().Node(leader).Term
		})
	}
}

func startWrite(x *sweepTrial) func() bool {
	call := x.d.PutKey(x.leader, driver.ContestedKey)
	x.firstWrite = watchWrites(x.d, x.leader, call)
	if x.Backlog > 0 {
		x.relayed = x.d.Put(x.target)
	}
	x.write(x.leader, x.Backlog)
	return func() bool { return call.OK && x.written() }
}

func startRead(x *sweepTrial) func() bool {
	calls := []*workload.Call{x.d.ReadContested(x.leader)}
	if x.d.Watch().Capabilities().Has(capability.FollowerReads) {
		x.relayed = x.d.ReadContested(x.target)
		calls = append(calls, x.relayed)
	}
	x.write(x.leader, x.Backlog)
	return func() bool { return calls[0].OK && driver.Pending(calls) == 0 && x.written() }
}

func prepareRestart(x *sweepTrial) bool {
	if !x.fill(x.Backlog) || !x.d.Followed(x.leader, x.d.Voters()) {
		return false
	}
	x.d.Crash(x.target)
	return true
}

func prepareCatchUp(x *sweepTrial) bool {
	x.d.Stop(x.target)
	return x.fill(max(x.Backlog, 1))
}

// prepareRepair puts a backlog on both sides of the conflict. A leader that backs up by a whole term, or to the
// target's commit index, then resends a full batch that matches, while the stale entries are still behind it.
func prepareRepair(x *sweepTrial) bool {
	d, old, rest := x.d, x.leader, nodeset.Without(x.d.Voters(), x.leader)
	if x.Backlog > 0 && !x.fill(x.Backlog) {
		return false
	}
	d.Split(rest)
	d.StartWrites(old, min(max(x.Backlog, 1), driver.MaxWaitingWrites))
	x.steerSuccessor(rest)
	x.leader, x.target = d.Overwrite(rest), old
	if x.Backlog > 0 && x.leader != raftdef.None && d.Allows(subject.FaultCrash) {
		// The successor knows where the conflict begins. The leader after it has to search.
		d.Crash(x.leader, old)
		d.Restart(x.leader)
		d.Wait(0)
		x.steerSuccessor(rest)
		x.leader = d.Commit(rest, 1)
	}
	return x.leader != raftdef.None && x.fill(x.Backlog/2)
}

// startReturn brings the target back, and is completed once it has the leader's log.
func startReturn(x *sweepTrial) func() bool {
	d := x.d
	if x.hit == nil { // a fault at the start has replaced the partition
		d.EndFaults()
	}
	d.Resume(x.target)
	if !d.Over() && d.World().Restart(x.target) {
		d.Trace().Refresh(x.target)
	}
	return x.followedSince(x.target)
}

func startCompaction(x *sweepTrial) func() bool {
	d := x.d
	watches := []*probe.CompactionWatch{probe.WatchCompaction(d, x.leader), probe.WatchCompaction(d, x.target)}
	x.write(x.leader, d.SnapshotWrites())
	if d.Load.Idle > 0 && x.until(d.Timeouts(driver.Patience), x.written) && x.hit == nil {
		d.PauseAll(d.Load.Idle)
		d.Resume(d.Voters()...)
	}
	if d.Load.Requested && x.until(d.Timeouts(driver.Patience), x.written) && x.hit == nil {
		for _, w := range watches {
			w.Poll() // a file must be seen at its full size, before it shrinks
		}
		d.RequestSnapshots(x.leader, x.target)
	}
	polled, compacted := d.World().Now(), 0
	return func() bool {
		if d.World().Now()-polled >= d.Moment()/4 {
			polled, compacted = d.World().Now(), 0
			for _, w := range watches {
				if w.Poll() {
					compacted++
				}
			}
		}
		// The files need not show it. A shape needs only the compaction, to which the surveyed load is known to lead.
		return (compacted > 0 || d.Play.Odd().Traits != 0 && d.Load.Writes > 0) && x.written()
	}
}

func prepareSnapshot(x *sweepTrial) bool {
	d := x.d
	d.Crash(x.target)
	d.AwaitAbsence()
	if !x.fill(d.SnapshotWrites()) {
		return false
	}
	d.AwaitSnapshotTimer()
	x.leader = d.Commit(d.Running(), 1)
	return x.leader != raftdef.None
}

func startSnapshot(x *sweepTrial) func() bool {
	d, from := x.d, x.d.Trace().Mark()
	caughtUp, installed := startReturn(x), false
	return func() bool {
		if !installed && d.Trace().First(from, func(e *trace.Event) bool {
			return e.DeliveredTo(x.target, wire.Snapshot)
		}) != nil {
			installed = true
			x.write(x.leader, x.Backlog) // the log moves on during the installation
		}
		from = d.Trace().Mark()
		return installed && x.written() && caughtUp()
	}
}

// requested returns an activity that an operator asks the leader for, once. Its preparation may need other operations.
func requested(
	name string, prepare func(*sweepTrial) bool, op driver.Operation, more ...driver.Operation,
) sweepActivity {
	fault := subject.FaultMembership
	if op == driver.OpTransfer {
		fault = subject.FaultTransfer
	}
	return sweepActivity{
		name: name, prepare: prepare, operations: append([]driver.Operation{op}, more...), faults: []subject.Fault{fault},
		movesLeader: op == driver.OpTransfer,
		start: func(x *sweepTrial) func() bool {
			about := x.target
			if x.activity.removesLeader {
				about = x.leader
			}
			term := x.d.Watch().Node(x.leader).Seen.Term
			asked := x.d.Ask(op, x.leader, about)
			x.asked = &operatorRequest{Request: asked, op: op, about: about, at: x.d.World().Now(), term: term}
			x.write(x.leader, x.Backlog) // the change commits in a batch, and snapshots are taken around it
			return func() bool {
				// A leader that has removed itself need not answer, and one that hands over may choose its successor.
				return asked.Confirmed() || x.activity.movesLeader && cmp.Or(x.d.Leader(), x.leader) != x.leader
			}
		},
	}
}

// ofLeader turns the removal of the target into the removal of the leader.
func ofLeader(a sweepActivity) sweepActivity {
	a.removesLeader, a.movesLeader, a.needsTarget = true, true, true
	return a
}

func prepareJoin(x *sweepTrial) bool {
	x.target = x.d.Spare()
	return x.target != raftdef.None && x.fill(x.Backlog)
}

func preparePromotion(x *sweepTrial) bool {
	d := x.d
	if !prepareJoin(x) {
		return false
	}
	limit, caughtUp := d.Timeouts(driver.Patience)+d.BootTime(), x.followedSince(x.target)
	if !d.Until(limit, d.Ask(driver.OpLearn, x.leader, x.target).Confirmed) || !d.Until(limit, caughtUp) {
		d.Missed("no learner was added")
		return false
	}
	return d.Leader() == x.leader
}

// prepareTransfer leaves the target behind if the trial has a backlog. The entries reach it just after the request.
func prepareTransfer(x *sweepTrial) bool {
	d := x.d
	if x.Backlog == 0 || !d.ReadsMessages() {
		return true
	}
	d.Pause(x.target) // so that it handles the entries before its election timer
	filled := x.fill(x.Backlog)
	d.World().At(d.World().Now()+d.Heartbeats(1)+d.Moment(), func() { d.Resume(x.target) })
	return filled
}
