package driver

import (
	"slices"
	"time"

	"raftsim/internal/engine/nodeset"
	"raftsim/internal/engine/trace"
	"raftsim/internal/engine/workload"
	"raftsim/internal/model/capability"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
	"raftsim/scenarios/subject"
)

// This file has the steps that several tests share.

const (
	// maxKeys bounds the keys that are read at the end, and Readers the reads in flight.
	maxKeys, Readers = 64, 4
	// MaxWaitingWrites bounds the writes that wait at a leader together.
	MaxWaitingWrites = 256
	// FillBatch is the number of writes that [Driver.Fill] has in flight.
	FillBatch = 4
)

// Settle ends all faults, waits for a leader that all running nodes follow, and has it commit a write if there are
// clients. It returns the leader, or raftdef.None.
func (d *Driver) Settle() raftdef.NodeID {
	gaveUp := d.unsettled
	leader := d.settle()
	if d.Failures == nil {
		return leader
	}
	if d.unsettled && !gaveUp && d.Failures.Any() && !d.CutShort() && d.Allows(subject.FaultCrash) {
		d.Note("the cluster has not recovered from the failure, so its nodes are restarted")
		d.Failures.Stalled()
		d.unsettled = false
		d.Crash(d.Running()...)
		d.Restart(d.Voters()...)
		leader = d.settle()
	}
	if leader != raftdef.None {
		d.Failures.NewTrial()
	}
	return leader
}

func (d *Driver) settle() raftdef.NodeID {
	d.EndFaults()
	from := d.trace.Mark()
	d.Wait(0) // for restarted nodes to boot, because one of them may win the next election
	for range 3 {
		leader := d.Commit(d.Running(), 1)
		if leader == raftdef.None {
			break
		}
		followed := d.Followed(leader, d.Running())
		d.Wait(d.Play.Scenario.Network.Latency.Max) // for the replies, without which a leader may send nothing more
		// a removal that the timeline requested has committed
		if len(d.Voters()) < 3 && len(d.members.changes) == 0 {
			d.Missed(TooSmall)
			return raftdef.None
		}
		if followed && d.Leader() == leader {
			d.Play.NoteReplicated(d.Running())
			return leader
		}
	}
	d.unsettled = true
	d.UpdateHabits()
	d.CheckHeartbeats(d.trace.Since(from, d.trace.Wins))
	d.Missed("no leader lasted long enough")
	return raftdef.None
}

// Followed waits until a group's nodes have accepted a leader's messages, and have its log.
func (d *Driver) Followed(leader raftdef.NodeID, group []raftdef.NodeID) bool {
	if !d.ReadsMessages() {
		d.Wait(d.Heartbeats(2))
		return !d.over
	}
	from, behind, end := d.trace.Mark(), nodeset.Without(group, leader), d.trace.Node(leader).Led
	deposed := func(e *trace.Event) bool { return e.Kind.FromLeader() && e.Term > d.trace.Node(leader).Term }
	d.Await(from, d.Timeouts(Patience/2)+d.BootTime(), func(e *trace.Event) bool {
		acked, led := d.trace.Node(e.From).Acked, d.trace.Node(leader).Led
		caughtUp := !d.CanWrite() || !d.ShowsLogs() || acked == led || d.ownWrites != nil && trace.Later(acked, end) == acked
		if e.Follows(e.From) && e.To == leader && caughtUp {
			behind = nodeset.Without(behind, e.From)
		}
		return len(behind) == 0 || deposed(e)
	})
	return len(behind) == 0
}

// ShowsLogs reports whether messages show how far the logs reach.
func (d *Driver) ShowsLogs() bool {
	return d.watch.Capabilities().HasAny(capability.WireLogs | capability.RPCs)
}

// LeaderAmong waits until the cluster's latest leader is in a group, and returns it or raftdef.None.
func (d *Driver) LeaderAmong(group []raftdef.NodeID, limit time.Duration) raftdef.NodeID {
	if d.Until(limit, func() bool { return slices.Contains(group, d.Leader()) }) {
		return d.Leader()
	}
	return raftdef.None
}

// Put starts a write of a new key at a node.
func (d *Driver) Put(id raftdef.NodeID) *workload.Call {
	d.nextKey++
	if g := d.group; g != nil && len(g.keys) > 0 {
		return d.PutKey(id, g.keys[d.nextKey%len(g.keys)])
	}
	return d.PutKey(id, d.nextKey)
}

func (d *Driver) PutKey(id raftdef.NodeID, key int) *workload.Call {
	if !d.over && d.ownWrites != nil {
		return d.ownWrites.expect(d.trace, id)
	}
	if d.over || d.clients == nil {
		return &workload.Call{Done: true}
	}
	return d.clients.Put(id, key, d.Timeouts(Patience))
}

// Finish waits for calls, and returns how many have succeeded.
func (d *Driver) Finish(limit time.Duration, calls ...*workload.Call) (succeeded int) {
	d.Until(limit+d.ownWrites.delay(len(calls)), func() bool {
		d.ownWrites.update(d.trace)
		return Pending(calls) == 0
	})
	for _, c := range calls {
		if c.OK {
			succeeded++
		}
	}
	return succeeded
}

func Pending(calls []*workload.Call) (count int) {
	for _, c := range calls {
		if !c.Done {
			count++
		}
	}
	return count
}

// Commit has a connected group commit some writes, and returns the node that acknowledged the last one, or raftdef.None.
// Without clients, it only waits for a leader.
func (d *Driver) Commit(group []raftdef.NodeID, writes int) raftdef.NodeID {
	return d.CommitWith(group, writes, d.Put)
}

func (d *Driver) CommitWith(group []raftdef.NodeID, writes int, put func(raftdef.NodeID) *workload.Call) raftdef.NodeID {
	end := d.world.Now() + d.Timeouts(Patience) + d.BootTime() + d.ownWrites.delay(writes)
	if d.clients == nil && d.ownWrites == nil {
		return d.LeaderAmong(group, end-d.world.Now())
	}
	for try := 0; d.world.Now() < end && !d.over && !d.loop.endedWait && len(group) > 0; try++ {
		target := group[try%len(group)] // if roles are hidden, only a write shows who leads
		if !d.watch.Hidden() {
			target = d.LeaderAmong(group, end-d.world.Now())
		}
		if target == raftdef.None {
			break
		}
		if d.Finish(d.Timeouts(2), put(target)) == 0 {
			d.Wait(d.Heartbeats(1))
			continue
		}
		writes--
		if writes == 0 {
			return target
		}
		try--
	}
	return raftdef.None
}

// StartWrites starts writes at a leader, and waits until it has sent the first of them or a heartbeat was due. It
// returns the calls, and the end of the leader's log before them.
func (d *Driver) StartWrites(leader raftdef.NodeID, writes int) (calls []*workload.Call, base trace.Position) {
	base = d.trace.Node(leader).Led
	for range writes {
		calls = append(calls, d.Put(leader))
	}
	d.Until(d.Heartbeats(1)+d.ownWrites.delay(1), func() bool { return d.trace.Node(leader).Led.Index > base.Index })
	return calls, base
}

// Stop takes nodes out by the strongest fault that is allowed, and returns a function that brings them back.
func (d *Driver) Stop(ids ...raftdef.NodeID) (undo func()) {
	switch {
	case d.Allows(subject.FaultCrash):
		d.Crash(ids...)
		return func() { d.Restart(ids...) }
	case d.Allows(subject.FaultPause):
		for _, id := range ids {
			d.Pause(id)
		}
		return func() { d.Resume(ids...) }
	}
	d.Split(nodeset.Without(d.Voters(), ids...))
	return d.EndFaults
}

// RequireProgress ends the faults of a majority, checks its progress, and reports whether the run continues. The other
// voters stay away, whichever fault [Driver.Stop] has used for them.
func (d *Driver) RequireProgress(group []raftdef.NodeID) bool {
	away, split := nodeset.Without(d.Running(), group...), (*Hold)(nil)
	if len(away) > 0 && !d.Allows(subject.FaultPause) {
		d.Split(group)
		split = d.partition
	}
	d.endFaults(nodeset.Without(d.Participants(), away...), split)
	if split == nil {
		return d.CheckProgress()
	}
	return d.check(func() bool { return d.CheckProgressOf(group) })
}

// Listen waits until isolated nodes have campaigned, which shows their terms and logs. It returns how many did. A node
// whose log is visible anyway counts at once, and one that never campaigns costs a few timeouts.
func (d *Driver) Listen(ids []raftdef.NodeID) int { return len(d.ShowLogs(ids, d.Timeouts(3))) }

func (d *Driver) ListenAfterBoot(ids []raftdef.NodeID) int {
	return len(d.ShowLogs(ids, d.Timeouts(3)+d.BootTime()))
}

// ShowLogs waits for the nodes to campaign, and returns those whose logs have become visible.
func (d *Driver) ShowLogs(ids []raftdef.NodeID, limit time.Duration) (shown []raftdef.NodeID) {
	from, silent := d.trace.Mark(), slices.Clone(ids)
	if len(silent) > 0 {
		d.Await(from, limit, func(e *trace.Event) bool {
			if e.Campaigns(e.From) {
				silent = nodeset.Without(silent, e.From)
			}
			return len(silent) == 0
		})
	}
	for _, id := range ids {
		request := d.trace.LogShown(from, id)
		if request != nil && request.Kind == wire.PreVote && !d.over && d.group == nil {
			request = checkPreVote(d, request)
		}
		if request != nil || d.watch.Node(id).Up && d.watch.Node(id).Shows() == subject.ShowsAll {
			shown = append(shown, id)
		}
	}
	return shown
}

// checkPreVote checks the log end in the pre-votes of an isolated node, from one on. A request may have waited for its
// connection since before the node's latest acknowledgement, so a loss counts only if the later rounds show it too. It
// returns the pre-vote that shows the log, or nil.
func checkPreVote(d *Driver, first *trace.Event) *trace.Event {
	const laterRounds = 3
	shown := first
	if next := d.Await(first.Place, d.Timeouts(laterRounds),
		trace.SettlesLog(first, d.watch.PreVoteFitsLog)); next != nil {
		shown = next
	}
	if shown.Kind != wire.PreVote || d.over {
		return nil
	}
	d.watch.CheckFreshPreVote(shown.Message)
	d.Wait(0)
	return shown
}

// Recover ends all faults, requires the cluster to work again, and reads every key at the leader.
func (d *Driver) Recover() {
	d.EndFaults()
	if d.over || !d.Heal() {
		return
	}
	if len(d.members.changes) > 0 {
		d.ResolveMembers()
	}
	d.CheckProgress()
	d.readBack()
	d.checkVisibility()
}

// Reading is the outcome of the reads with which a test ends.
type Reading int

const (
	// NoLeaderToRead means that no leader of a majority was there to ask.
	NoLeaderToRead Reading = iota
	KeysUnread
	KeysRead
)

// readRounds bounds the consecutive rounds in which no further key is read. A lossy network fails a few.
const readRounds = 8

// readBack reads the keys and counters, and reports the outcome. The progress check has a key of its own, so it passes
// a cluster that can no longer read its older ones. It may also have been excused, and not waited for a leader.
func (d *Driver) readBack() {
	if d.over || d.clients == nil || !d.ChecksReads() {
		return
	}
	keys, counters := firstKeys(d.clients.UsedKeys()), firstKeys(d.clients.UsedCounters())
	led := func() bool { return d.watch.Leader() != raftdef.None }
	outcome, width := KeysUnread, Readers
	for idle := 0; idle < readRounds && len(keys)+len(counters) > 0; idle++ {
		if len(d.Running()) < d.Majority() || !led() && (d.watch.Hidden() || !d.Until(d.Timeouts(Patience), led)) {
			outcome = NoLeaderToRead
			break
		}
		before := len(keys) + len(counters)
		keys, _ = readEach(d, keys, width, d.clients.Get)
		counters, _ = readEach(d, counters, width, d.clients.GetCounter)
		if len(keys)+len(counters) < before {
			idle = -1
		} else {
			d.Wait(d.Timeouts(1))
		}
		width = 1 // concurrent readers may evict each other's sessions
	}
	switch {
	case len(keys)+len(counters) == 0:
		d.ReadBack(KeysRead)
	case d.over || d.CutShort():
	case d.watch.Hidden():
		d.ReadBack(NoLeaderToRead)
	default:
		d.ReadBack(outcome)
	}
}

func firstKeys(keys []int) []int { return keys[:min(len(keys), maxKeys)] }

// ReadKeys reads the keys and counters at the leader, and reports whether the leader answered.
func (d *Driver) ReadKeys() bool {
	if d.over || d.clients == nil || !d.ChecksReads() {
		return false
	}
	if _, answered := readEach(d, firstKeys(d.clients.UsedKeys()), Readers, d.clients.Get); !answered {
		return false
	}
	_, answered := readEach(d, firstKeys(d.clients.UsedCounters()), Readers, d.clients.GetCounter)
	return answered
}

// readEach reads keys in batches, and returns those that it could not read. It gives up, and reports that, once a
// whole batch has gone unanswered.
func readEach(
	d *Driver, keys []int, width int, get func(raftdef.NodeID, int, time.Duration) *workload.Call,
) (unread []int, answered bool) {
	for len(keys) > 0 {
		leader, batch := d.watch.Leader(), keys[:min(len(keys), width)]
		if leader == raftdef.None || d.over {
			return append(unread, keys...), false
		}
		var calls []*workload.Call
		for _, key := range batch {
			calls = append(calls, get(leader, key, d.Timeouts(2)))
		}
		if d.Finish(d.Timeouts(2), calls...) == 0 {
			return append(unread, keys...), false
		}
		for i, call := range calls {
			if !call.OK {
				unread = append(unread, batch[i])
			}
		}
		keys = keys[len(batch):]
	}
	return unread, true
}

// Fill makes some writes, and reports whether the leader kept serving them.
func (d *Driver) Fill(leader raftdef.NodeID, writes int) bool {
	for ; writes > 0; writes -= FillBatch {
		var calls []*workload.Call
		for range min(FillBatch, writes) {
			calls = append(calls, d.Put(leader))
		}
		if d.Finish(d.Timeouts(2), calls...) == 0 {
			return false
		}
	}
	return true
}

// CrashAndListen cuts the power of nodes, restarts them in isolation, and returns how many show their state.
func (d *Driver) CrashAndListen(ids ...raftdef.NodeID) int {
	d.Crash(ids...)
	d.Split(nodeset.Without(d.Voters(), ids...))
	d.Restart(ids...)
	return d.ListenAfterBoot(ids)
}

// Attempts is how often a trial is run if its situation depends on a race between timers.
const Attempts = 3

// ContestedKey is the key that is overwritten and read.
const ContestedKey = 0

// Overwrite has a connected group write the contested key, and returns the node that acknowledged it, or raftdef.None.
func (d *Driver) Overwrite(group []raftdef.NodeID) raftdef.NodeID {
	return d.CommitWith(group, 1, func(id raftdef.NodeID) *workload.Call { return d.PutKey(id, ContestedKey) })
}

func (d *Driver) ReadContested(id raftdef.NodeID) *workload.Call {
	d.readUnchecked = !d.clients.RequiresFreshRead(id) && !d.world.Paused(id) // a paused leader leads when it resumes
	return d.clients.Get(id, ContestedKey, d.Timeouts(2))
}

// Sticky reports whether a node may ignore candidates while it has a leader (Raft dissertation §4.2.3). Every server
// with leases does, and few server files declare it.
func (d *Driver) Sticky() bool {
	return d.PreVotes() || d.cluster.CheckQuorum || d.trace.IgnoredCandidate(d.Moment())
}

// LastKey returns the key of the latest [Driver.Put].
func (d *Driver) LastKey() int { return d.nextKey }

// ReadUnchecked reports whether the latest [Driver.ReadContested] was allowed to be stale.
func (d *Driver) ReadUnchecked() bool { return d.readUnchecked }

// StaleWrites is the number of writes that an isolated leader receives. Its log must stay longer than that of its
// successor, which may append an entry of its own before the write that it gets.
const StaleWrites = 4
