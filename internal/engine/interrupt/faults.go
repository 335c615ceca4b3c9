package interrupt

import (
	"slices"

	"raftsim/internal/engine/nodeset"
	"raftsim/internal/engine/observe"
	"raftsim/internal/engine/trace"
	"raftsim/internal/linux/fileop"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/interruption"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
	"raftsim/scenarios/subject"
)

// sweepFault is a row of the table of faults. No fault changes a clock, so leases stay valid.
type sweepFault struct {
	name string
	// kind must be allowed, and the subject must have needs.
	kind  subject.Fault
	needs capability.Capability
	// fits reports whether the fault can be injected at a step, and differs there from the same fault at another.
	fits func(*sweepTrial, *step) bool
	// outcome is the result of a step that is a file operation.
	outcome fileop.Outcome
	// isolatesOnlyTarget is set if all other nodes stay connected.
	isolatesOnlyTarget bool
	// inject runs at the instant of the step, and must not wait.
	inject func(*sweepTrial, *step)
	// follow, if set, lets the fault take its course before the probes. done reports whether the activity is completed.
	follow func(x *sweepTrial, done func() bool)
}

func sweepFaults() []sweepFault {
	leader := func(x *sweepTrial) []raftdef.NodeID { return nodeset.Just(x.leader) }
	target := func(x *sweepTrial) []raftdef.NodeID { return nodeset.Just(x.target) }
	both := func(x *sweepTrial) []raftdef.NodeID { return []raftdef.NodeID{x.leader, x.target} }
	targetIsolation := func(name string) sweepFault {
		f := isolation(name, target)
		f.isolatesOnlyTarget = true
		return f
	}
	return []sweepFault{
		isolation(interruption.IsolateLeader, leader),
		targetIsolation(interruption.IsolateTarget),
		isolation(interruption.IsolateBoth, both),
		powerCut(interruption.CrashLeader, leader),
		powerCut(interruption.CrashTarget, target),
		powerCut(interruption.CrashAll, (*sweepTrial).nodes),
		{
			name: interruption.Delay, kind: subject.FaultDelay, inject: delayMessage, follow: deliverAfterElection,
			fits: func(_ *sweepTrial, s *step) bool { return s.message != nil },
		},
		{
			name: interruption.Overtake, kind: subject.FaultDelay, inject: delayRelay, follow: overtakeReply,
			fits: func(_ *sweepTrial, s *step) bool { return s.name == interruption.RelayedReply },
		},
		{
			name: interruption.OvertakeRestart, kind: subject.FaultCrash, inject: delayRelay, follow: restartBeforeReply,
			fits: func(_ *sweepTrial, s *step) bool { return s.relayTo != raftdef.None },
		},
		fileError(interruption.FileError, fileop.Fail, 0),
		fileError(interruption.ShortWrite, fileop.Short, 0),
		// Only a server sees which error it has got.
		fileError(interruption.NoSpace, fileop.NoSpace, capability.Operated),
		fileError(interruption.ReadOnly, fileop.ReadOnly, capability.Operated),
		{
			name: interruption.TransientError, kind: subject.FaultDiskError, outcome: fileop.Fail,
			fits: canWorkAgain, inject: noteDiskError, follow: workAgain,
		},
		{
			name: interruption.Stall, kind: subject.FaultPause, needs: capability.ThreadStalls, outcome: fileop.Stall,
			fits: canStall, inject: deposeDuringStall, follow: outlastStall,
		},
		{name: interruption.Lose, kind: subject.FaultLoss, fits: canLose, inject: interceptMessages, follow: loseMessages},
		prolonged(isolation(interruption.OutageLeader, leader)),
		prolonged(targetIsolation(interruption.OutageTarget)),
	}
}

// faultNamed returns the fault with a name, or nil.
func faultNamed(name string) *sweepFault {
	for _, f := range sweepFaults() {
		if f.name == name {
			return &f
		}
	}
	return nil
}

func (f *sweepFault) usable(caps capability.Set, allows func(subject.Fault) bool) bool {
	// A node may refuse to work after a disk error, until it is restarted.
	restartable := f.kind != subject.FaultDiskError || allows(subject.FaultCrash)
	return allows(f.kind) && caps.Has(f.needs) && restartable
}

// faultsAt returns the names of the faults for a step.
func (x *sweepTrial) faultsAt(s *step) (names []string) {
	for _, f := range sweepFaults() {
		if f.usable(x.d.Subject.Capabilities(), x.d.Allows) && f.fits(x, s) {
			names = append(names, f.name)
		}
	}
	return names
}

// isolation cuts some nodes off from the others, with the step's message in flight between the two sides.
func isolation(name string, choose func(*sweepTrial) []raftdef.NodeID) sweepFault {
	return sweepFault{
		name: name, kind: subject.FaultDelay,
		fits: func(x *sweepTrial, s *step) bool {
			side, m := choose(x), s.message
			crosses := m != nil && slices.Contains(side, m.From) != slices.Contains(side, m.To)
			return !slices.Contains(side, raftdef.None) && (s.actor == raftdef.None || crosses)
		},
		inject: func(x *sweepTrial, _ *step) { x.isolate(choose(x)...) },
	}
}

func (x *sweepTrial) isolate(ids ...raftdef.NodeID) {
	x.victim, x.isolated = ids[0], ids
	x.d.Split(ids, nodeset.Without(x.nodes(), ids...))
}

// changesDisk reports whether an operation changes the files that a crash leaves. If unsynced changes are lost, those
// differ only from one sync to the next.
func (x *sweepTrial) changesDisk(kind fileop.Kind) bool {
	if x.d.Subject.Capabilities().KillsOnly {
		return kind != fileop.Sync && kind != fileop.Close && !kind.Loads()
	}
	return kind == fileop.Sync
}

// powerCut crashes some nodes and restarts them at once, so that they meet the rest of the activity.
func powerCut(name string, choose func(*sweepTrial) []raftdef.NodeID) sweepFault {
	return sweepFault{
		name: name, kind: subject.FaultCrash, outcome: fileop.Yield,
		fits: func(x *sweepTrial, s *step) bool {
			if s.lock != nil || s.relayTo != raftdef.None {
				return false
			}
			ids := choose(x)
			if s.file != nil {
				return len(ids) == 1 && ids[0] == s.actor && x.changesDisk(s.file.Kind)
			}
			receives := s.message != nil && slices.Contains(ids, s.message.To)
			return ids[0] != raftdef.None && (s.name == interruption.End || slices.Contains(ids, s.actor) || receives)
		},
		inject: func(x *sweepTrial, _ *step) {
			if ids := choose(x); len(ids) == 1 {
				x.victim = ids[0]
			}
			x.d.Crash(x.up(choose(x))...)
		},
		follow: func(x *sweepTrial, done func() bool) {
			x.restartAll()
			x.d.EndFaults()
			x.until(x.d.BootTime()+x.d.Heartbeats(3), done)
		},
	}
}

func delayMessage(x *sweepTrial, s *step) {
	x.victim = s.message.To
	x.d.Hold("copies of that message", nodeset.Just(s.actor), nodeset.Just(x.victim), func(m *wire.Message) bool {
		return m == s.message
	})
}

// deliverAfterElection lets the activity go on without the message, and replaces the leader. The probes release the
// message when they heal the cluster.
func deliverAfterElection(x *sweepTrial, done func() bool) {
	x.until(x.d.Heartbeats(3), done)
	if leader, receiver := x.d.Leader(), x.victim; leader != raftdef.None {
		x.isolate(leader)
		x.victim = receiver
	}
}

// fileError gives a file operation an outcome, wherever [fileop.Failures] allows it. Any operation can just fail.
func fileError(name string, outcome fileop.Outcome, needs capability.Capability) sweepFault {
	return sweepFault{
		name: name, kind: subject.FaultDiskError, outcome: outcome, needs: needs, inject: relyOnActor,
		fits: func(_ *sweepTrial, s *step) bool {
			return s.file != nil && (outcome == fileop.Fail || s.file.Can(outcome)) &&
				(outcome != fileop.Short || s.file.Size > 1)
		},
		follow: func(x *sweepTrial, done func() bool) {
			showLoadedState(x)
			carryOn(x, done)
		},
	}
}

// showLoadedState keeps the leader from a node that could not load a file at its restart, until that node exits or
// campaigns. The leader's first message would give it back a term that it has lost.
func showLoadedState(x *sweepTrial) {
	d, id := x.d, x.victim
	if !x.hit.file.Kind.Loads() || !x.hit.booting || !d.ReadsMessages() {
		return
	}
	defer d.Release(d.Hold("messages", nodeset.Without(x.nodes(), id), nodeset.Just(id), nil))
	d.Until(d.Timeouts(1)+d.BootTime(), func() bool { return !d.World().Up(id) || d.Trace().Node(id).TimedOut })
}

func noteDiskError(x *sweepTrial, s *step) {
	x.victim = s.actor
	observe.DiskFailed(x.d.Watch(), s.actor)
}

// relyOnActor keeps entries from as many other followers as a majority can spare, so that the next commit depends on
// the copy of the node whose disk has failed.
func relyOnActor(x *sweepTrial, s *step) {
	d := x.d
	noteDiskError(x, s)
	spare := nodeset.Without(d.Voters(), x.leader, x.target)
	if !d.IsSplit() && x.leader != raftdef.None && d.ReadsMessages() && len(spare) > 0 {
		spare = spare[:min(len(spare), len(d.Voters())-d.Majority())]
		d.Hold("entries", nodeset.Just(x.leader), spare, func(m *wire.Message) bool { return len(m.Entries) > 0 })
	}
}

// carryOn gives a node the time to retry, or to acknowledge what it has not saved. Without a backlog, it ends at that
// acknowledgement, before the node saves anything else.
func carryOn(x *sweepTrial, done func() bool) {
	d, began := x.d, x.d.World().Now()
	guarantees := func(e *trace.Event) bool {
		return !e.Delivered && e.From == x.victim &&
			(e.Grants() || acknowledgesMore(e) || e.Kind == wire.SnapshotReply && e.OK)
	}
	x.until(d.Timeouts(1)+d.BootTime(), func() bool {
		guaranteed := d.Trace().First(x.hitAt, guarantees) != nil
		// The activity may be completed without a follower, whose answer is still to come.
		settled := guaranteed || x.victim == d.Leader() || d.World().Now() >= began+d.Heartbeats(1)
		return !d.World().Up(x.victim) || settled && done() || x.Backlog == 0 && guaranteed
	})
}
