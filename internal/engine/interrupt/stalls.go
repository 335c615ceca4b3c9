package interrupt

import (
	"cmp"
	"fmt"
	"time"

	"raftsim/internal/engine/driver"
	"raftsim/internal/engine/workload"
	"raftsim/internal/fault"
	"raftsim/internal/linux/fileop"
	// determinism: only constants are used
	"raftsim/internal/linux/source"
	"raftsim/internal/model/interruption"
	"raftsim/internal/model/operator"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
	"raftsim/sim"
)

// This file makes a step of each place at which a node locks, unlocks or sends, and stalls the thread there until the
// cluster has moved on to another term. All that the thread has read under a lock is then out of date.

const (
	// stallTimeouts is the length of a stall, in election timeouts. It leaves time for a split vote.
	stallTimeouts = 4
	// burstGap is the time within which a node's next critical section probably continues the work of the last.
	burstGap = 200 * time.Microsecond
)

// lockStep describes such a step.
type lockStep struct {
	// first is set if no node has reached the site before. The message that leads there has then reached no other node,
	// so the next leader can contradict it.
	first bool
	// continues is set if another critical section has just preceded this one.
	continues bool
}

// lockRecorder holds the context of the nodes' locks.
type lockRecorder struct {
	// active is set if the trial needs these steps, which are costly to watch.
	active bool
	sites  map[string]bool
	nodes  [sim.MaxNodes + 1]struct {
		// request is the latest message that the node has received, unless that was a reply.
		request  *wire.Message
		lockedAt time.Duration
	}
}

func (r *stepRecorder) beginLocks() {
	d, stall := r.x.d, faultNamed(interruption.Stall)
	wanted := r.x.fault == nil || r.x.fault.needs == stall.needs
	r.locks.active = wanted && stall.usable(d.Subject.Capabilities(), d.Allows)
	r.locks.sites = map[string]bool{}
	for _, id := range r.x.nodes() {
		r.watchLocks(id)
	}
}

func (r *stepRecorder) endLocks() {
	r.locks.active = false
	for _, id := range r.x.nodes() {
		r.x.d.WatchLocks(id, nil)
	}
}

func (r *stepRecorder) watchLocks(id raftdef.NodeID) {
	if r.locks.active {
		r.x.d.WatchLocks(id, func(lock operator.Lock) time.Duration { return r.onLock(id, lock) })
	}
}

// noteDelivery also starts to watch a node that has booted during the activity.
func (r *stepRecorder) noteDelivery(m *wire.Message) {
	r.watchLocks(m.To)
	r.locks.nodes[m.To].request = nil
	if m.Kind.FromLeader() || m.Kind == wire.Vote {
		r.locks.nodes[m.To].request = m
	}
}

func (r *stepRecorder) onLock(id raftdef.NodeID, lock operator.Lock) time.Duration {
	x, node, now := r.x, &r.locks.nodes[id], r.x.d.World().Now()
	s := &step{name: r.part(id) + verbOf(lock), actor: id, lock: &lockStep{}}
	if lock.Function != "" {
		s.name += "-in-" + fileNoun(lock.Function)
	}
	s.site = fmt.Sprintf("lock at %#x", lock.Address)
	s.lockSite = fmt.Sprintf("%s@%#x", lock.Function, lock.Address)
	if node.request != nil && len(node.request.Entries) > 0 {
		s.site += " for entries"
	}
	// Without inlining, one helper may acquire all locks.
	if lock.Window == "" && now-node.lockedAt < burstGap {
		s.site, s.lock.continues = s.site+" after another", true
	}
	s.lock.first = !r.locks.sites[s.site]
	r.locks.sites[s.site] = true
	if lock.Window == "" {
		node.lockedAt = now
	}
	r.reach(s)
	if x.hit != s {
		return 0
	}
	x.StalledAt = s.lockSite
	return x.beginStall(id, fault.ThreadStall, fault.Stall{Function: lock.Function, Window: string(lock.Window)})
}

func verbOf(lock operator.Lock) string {
	switch lock.Window {
	case source.AfterUnlock:
		return interruption.UnlockVerb
	case source.BeforeSend:
		return interruption.DispatchVerb
	}
	return interruption.LockVerb
}

// beginStall records a stall that starts in the current event, and returns its length.
func (x *sweepTrial) beginStall(id raftdef.NodeID, kind string, s fault.Stall) time.Duration {
	length := x.d.Timeouts(stallTimeouts)
	x.d.BeginStall(id, kind, s, length).Origin = fault.Interruption
	return length
}

func canStall(_ *sweepTrial, s *step) bool {
	return s.lock != nil || s.file != nil && s.file.Kind == fileop.Sync
}

// deposeDuringStall isolates the leader or candidate for which the stalled thread is working.
func deposeDuringStall(x *sweepTrial, s *step) {
	x.steps.endLocks()
	var sender raftdef.NodeID
	if request := x.steps.locks.nodes[s.actor].request; request != nil {
		sender = request.From
	}
	x.isolate(cmp.Or(sender, s.actor))
	x.victim = s.actor
}

// outlastStall has another leader commit a write and reach all nodes, before the thread continues.
func outlastStall(x *sweepTrial, _ func() bool) {
	d, stall := x.d, x.d.World().Faults().LastStall()
	var term raftdef.Term
	for _, node := range d.Watch().Nodes() {
		term = max(term, node.Seen.Term)
	}
	succeeded := func() bool { return d.Leader() != raftdef.None && d.Watch().Node(d.Leader()).Seen.Term > term }
	if d.Until(max(0, stall.End.At-d.World().Now()-d.Heartbeats(3)), succeeded) && d.Clients() != nil {
		calls := []*workload.Call{d.PutKey(d.Leader(), driver.ContestedKey)}
		// A single entry replaces the old one in place. A second may move the log away from a thread that still uses it.
		if stall.Stall.Window == "" {
			calls = append(calls, d.Put(d.Leader()))
		}
		d.Finish(d.Heartbeats(2), calls...)
	}
	d.EndFaults()
	x.isolated = nil
	d.Wait(max(d.Heartbeats(2), stall.Stall.QuietUntil-d.World().Now()))
}
