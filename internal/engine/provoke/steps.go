package provoke

import (
	"cmp"
	"slices"
	"time"

	"raftsim/internal/engine/workload"
	"raftsim/internal/model/capability"
	"raftsim/internal/wire"
	"raftsim/raft"
	"raftsim/scenarios/subject"
)

// This file has the steps that several tests share.

const (
	// maxKeys bounds the keys that are read at the end, and readers the reads in flight.
	maxKeys, readers = 64, 4
	// maxWaitingWrites bounds the writes that wait at a leader together.
	maxWaitingWrites = 256
	// fillBatch is the number of writes that [driver.fill] has in flight.
	fillBatch = 4
)

// settle ends all faults, waits for a leader that all running nodes follow, and has it commit a write if there are
// clients. It returns the leader, or raft.None.
func (d *driver) settle() raft.NodeID {
	d.endFaults()
	from := d.trace.mark()
	d.wait(0) // for restarted nodes to boot, because one of them may win the next election
	for range 3 {
		leader := d.commit(d.running(), 1)
		if leader == raft.None {
			break
		}
		followed := d.followed(leader, d.running())
		d.wait(d.Play.Scenario.Network.Latency.Max) // for the replies, without which a leader may send nothing more
		// a removal that the timeline requested has committed
		if len(d.voters()) < 3 && len(d.members.changes) == 0 {
			d.missed(tooSmall)
			return raft.None
		}
		if followed && d.leader() == leader {
			d.Play.NoteReplicated(d.running())
			return leader
		}
	}
	d.unsettled = true
	d.updateHabits()
	d.checkHeartbeats(d.trace.since(from, d.trace.wins))
	d.missed("no leader lasted long enough")
	return raft.None
}

// followed waits until a group's nodes have accepted a leader's messages, and have its log.
func (d *driver) followed(leader raft.NodeID, group []raft.NodeID) bool {
	if !d.readsMessages() {
		d.wait(d.heartbeats(2))
		return !d.over
	}
	from, behind, end := d.trace.mark(), without(group, leader), d.trace.Node(leader).led
	deposed := func(e *event) bool { return e.Kind.FromLeader() && e.Term > d.trace.Node(leader).term }
	d.await(from, d.timeouts(patience/2)+d.bootTime(), func(e *event) bool {
		acked, led := d.trace.Node(e.From).acked, d.trace.Node(leader).led
		caughtUp := !d.canWrite() || !d.showsLogs() || acked == led || d.ownWrites != nil && later(acked, end) == acked
		if e.follows(e.From) && e.To == leader && caughtUp {
			behind = without(behind, e.From)
		}
		return len(behind) == 0 || deposed(e)
	})
	return len(behind) == 0
}

// showsLogs reports whether messages show how far the logs reach.
func (d *driver) showsLogs() bool {
	return d.watch.Capabilities().HasAny(capability.WireLogs | capability.RPCs)
}

// leaderAmong waits until the cluster's latest leader is in a group, and returns it or raft.None.
func (d *driver) leaderAmong(group []raft.NodeID, limit time.Duration) raft.NodeID {
	if d.until(limit, func() bool { return slices.Contains(group, d.leader()) }) {
		return d.leader()
	}
	return raft.None
}

// elect makes a node the leader of a connected majority in a new term, and reports whether it succeeded.
func (d *driver) elect(id raft.NodeID, group []raft.NodeID) bool {
	term := d.trace.Node(id).term
	led := d.campaignUntil(id, group, func(e *event) bool {
		return e.leads(e.From) && e.Term > term && slices.Contains(group, e.From)
	})
	return led != nil && led.From == id
}

// campaignUntil favors one candidate in a connected majority up to an event, and returns that event or nil.
func (d *driver) campaignUntil(id raft.NodeID, group []raft.NodeID, ends func(*event) bool) *event {
	from := d.trace.mark()
	d.favor(id)
	if !d.paces() {
		defer d.release(d.hold("vote requests", without(group, id), group, kinds(wire.Vote)))
	}
	if d.preVotes() && d.trace.paired { // a follower may refuse pre-votes until its own timer fires, and would win then
		defer d.release(d.hold("pre-votes", without(group, id), group, kinds(wire.PreVote)))
	}
	defer d.favor(raft.None)
	return d.await(from, d.timeouts(patience), ends)
}

// put starts a write of a new key at a node.
func (d *driver) put(id raft.NodeID) *workload.Call {
	d.nextKey++
	if g := d.group; g != nil && len(g.keys) > 0 {
		return d.putKey(id, g.keys[d.nextKey%len(g.keys)])
	}
	return d.putKey(id, d.nextKey)
}

func (d *driver) putKey(id raft.NodeID, key int) *workload.Call {
	if !d.over && d.ownWrites != nil {
		return d.ownWrites.expect(d.trace, id)
	}
	if d.over || d.clients == nil {
		return &workload.Call{Done: true}
	}
	return d.clients.Put(id, key, d.timeouts(patience))
}

// finish waits for calls, and returns how many have succeeded.
func (d *driver) finish(limit time.Duration, calls ...*workload.Call) (succeeded int) {
	d.until(limit+d.ownWrites.delay(len(calls)), func() bool {
		d.ownWrites.update(d.trace)
		return pending(calls) == 0
	})
	for _, c := range calls {
		if c.OK {
			succeeded++
		}
	}
	return succeeded
}

func pending(calls []*workload.Call) (count int) {
	for _, c := range calls {
		if !c.Done {
			count++
		}
	}
	return count
}

// commit has a connected group commit some writes, and returns the node that acknowledged the last one, or raft.None.
// Without clients, it only waits for a leader.
func (d *driver) commit(group []raft.NodeID, writes int) raft.NodeID {
	return d.commitWith(group, writes, d.put)
}

func (d *driver) commitWith(group []raft.NodeID, writes int, put func(raft.NodeID) *workload.Call) raft.NodeID {
	end := d.world.Now() + d.timeouts(patience) + d.bootTime() + d.ownWrites.delay(writes)
	if d.clients == nil && d.ownWrites == nil {
		return d.leaderAmong(group, end-d.world.Now())
	}
	for try := 0; d.world.Now() < end && !d.over && !d.loop.endedWait && len(group) > 0; try++ {
		target := group[try%len(group)] // if roles are hidden, only a write shows who leads
		if !d.watch.Hidden() {
			target = d.leaderAmong(group, end-d.world.Now())
		}
		if target == raft.None {
			break
		}
		if d.finish(d.timeouts(2), put(target)) == 0 {
			d.wait(d.heartbeats(1))
			continue
		}
		writes--
		if writes == 0 {
			return target
		}
		try--
	}
	return raft.None
}

// startWrites starts writes at a leader, and waits until it has sent the first of them or a heartbeat was due. It
// returns the calls, and the end of the leader's log before them.
func (d *driver) startWrites(leader raft.NodeID, writes int) (calls []*workload.Call, base position) {
	base = d.trace.Node(leader).led
	for range writes {
		calls = append(calls, d.put(leader))
	}
	d.until(d.heartbeats(1)+d.ownWrites.delay(1), func() bool { return d.trace.Node(leader).led.index > base.index })
	return calls, base
}

// stop takes a node out by the strongest fault that is allowed, and returns a function that brings it back.
func (d *driver) stop(id raft.NodeID) (undo func()) {
	switch {
	case d.allows(subject.FaultCrash):
		d.crash(id)
		return func() { d.restart(id) }
	case d.allows(subject.FaultPause):
		d.pause(id)
		return func() { d.resume(id) }
	}
	d.split(without(d.voters(), id))
	return d.endFaults
}

// listen waits until isolated nodes have campaigned, which shows their terms and logs. It returns how many did. A node
// whose log is visible anyway counts at once, and one that never campaigns costs a few timeouts.
func (d *driver) listen(ids []raft.NodeID) int { return len(d.showLogs(ids, d.timeouts(3))) }

func (d *driver) listenAfterBoot(ids []raft.NodeID) int {
	return len(d.showLogs(ids, d.timeouts(3)+d.bootTime()))
}

// showLogs waits for the nodes to campaign, and returns those whose logs have become visible.
func (d *driver) showLogs(ids []raft.NodeID, limit time.Duration) (shown []raft.NodeID) {
	from, silent := d.trace.mark(), slices.Clone(ids)
	if len(silent) > 0 {
		d.await(from, limit, func(e *event) bool {
			if e.campaigns(e.From) {
				silent = without(silent, e.From)
			}
			return len(silent) == 0
		})
	}
	for _, id := range ids {
		request := d.trace.logShown(from, id)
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
func checkPreVote(d *driver, first *event) *event {
	const laterRounds = 3
	shown := first
	if next := d.await(first.place, d.timeouts(laterRounds), settlesLog(first, d.watch.PreVoteFitsLog)); next != nil {
		shown = next
	}
	if shown.Kind != wire.PreVote || d.over {
		return nil
	}
	d.watch.CheckFreshPreVote(shown.Message)
	d.wait(0)
	return shown
}

// recover ends all faults, requires the cluster to work again, and reads every key at the leader.
func (d *driver) recover() {
	d.endFaults()
	if d.over || !d.Heal() {
		return
	}
	if len(d.members.changes) > 0 {
		d.resolveMembers()
	}
	d.CheckProgress()
	d.readKeys()
}

// readKeys reads every key and counter at the leader, and reports whether the leader answered.
func (d *driver) readKeys() bool {
	if d.over || d.clients == nil || !d.checksReads() {
		return false
	}
	return readEach(d, d.clients.UsedKeys(), d.clients.Get) && readEach(d, d.clients.UsedCounters(), d.clients.GetCounter)
}

func readEach(d *driver, keys []int, get func(raft.NodeID, int, time.Duration) *workload.Call) bool {
	for batch := range slices.Chunk(keys[:min(len(keys), maxKeys)], readers) {
		leader := d.watch.Leader()
		if leader == raft.None || d.over {
			return false
		}
		var calls []*workload.Call
		for _, key := range batch {
			calls = append(calls, get(leader, key, d.timeouts(2)))
		}
		if d.finish(d.timeouts(2), calls...) == 0 {
			return false
		}
	}
	return true
}

// fill makes some writes, and reports whether the leader kept serving them.
func (d *driver) fill(leader raft.NodeID, writes int) bool {
	for ; writes > 0; writes -= fillBatch {
		var calls []*workload.Call
		for range min(fillBatch, writes) {
			calls = append(calls, d.put(leader))
		}
		if d.finish(d.timeouts(2), calls...) == 0 {
			return false
		}
	}
	return true
}

// crashAndListen cuts the power of nodes, restarts them in isolation, and returns how many show their state.
func (d *driver) crashAndListen(ids ...raft.NodeID) int {
	d.crash(ids...)
	d.split(without(d.voters(), ids...))
	d.restart(ids...)
	return d.listenAfterBoot(ids)
}

// attempts is how often a trial is run if its situation depends on a race between timers.
const attempts = 3

// contestedKey is the key that is overwritten and read.
const contestedKey = 0

// overwrite has a connected group write the contested key, and returns the node that acknowledged it, or raft.None.
func (d *driver) overwrite(group []raft.NodeID) raft.NodeID {
	return d.commitWith(group, 1, func(id raft.NodeID) *workload.Call { return d.putKey(id, contestedKey) })
}

func (d *driver) readContested(id raft.NodeID) *workload.Call {
	d.readUnchecked = !d.clients.RequiresFreshRead(id) && !d.world.Paused(id) // a paused leader leads when it resumes
	return d.clients.Get(id, contestedKey, d.timeouts(2))
}

// sticky reports whether a node may ignore candidates while it has a leader (Raft dissertation §4.2.3). Every server
// with leases does, and few server files declare it.
func (d *driver) sticky() bool {
	return d.preVotes() || d.cluster.CheckQuorum || d.trace.ignoredCandidate(d.moment())
}

// LastKey returns the key of the latest [driver.put].
func (d *driver) LastKey() int { return d.nextKey }

// ReadUnchecked reports whether the latest [driver.readContested] was allowed to be stale.
func (d *driver) ReadUnchecked() bool { return d.readUnchecked }

// electFirst gives a node the first election in a group without a leader. A voter may ignore candidates for the
// shortest election timeout, and campaigns soon after it, so its clock almost stops just then.
func (d *driver) electFirst(id raft.NodeID, group []raft.NodeID) {
	d.pace(fastClock, id)
	silence := func(id raft.NodeID) time.Duration { return d.trace.refresh(id).clock - d.trace.Node(id).contact }
	voters := slices.SortedStableFunc(slices.Values(without(group, id)), func(a, b raft.NodeID) int {
		return cmp.Compare(silence(b), silence(a))
	})
	for _, voter := range voters {
		if d.leaderAmong(group, max(d.cluster.ElectionTimeout.Min+time.Millisecond-silence(voter), 0)) != raft.None {
			return
		}
		d.crawl(voter)
	}
	if d.leaderAmong(group, d.timeouts(1)) == raft.None { // the shortest timeout was an underestimate
		d.favor(id)
		d.leaderAmong(group, d.timeouts(3)+d.bootTime())
	}
}

// staleWrites is the number of writes that an isolated leader receives. Its log must stay longer than that of its
// successor, which may append an entry of its own before the write that it gets.
const staleWrites = 4
