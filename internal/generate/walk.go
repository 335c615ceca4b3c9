package generate

import (
	"cmp"
	"slices"
	"time"

	"raftsim/internal/model/capability"
	"raftsim/internal/model/script"
	"raftsim/raft/raftdef"
	"raftsim/scenarios/subject"
)

// The activities that only walks have.
var (
	wonElection = activity{"won-election", (*tour).winElection, (*tour).hasPeers}
	splitVote   = activity{"split-vote", (*tour).splitVote, (*tour).hasPeers}
	repair      = activity{"repair", (*tour).repairLog, (*tour).survivesLoss}
	catchUp     = activity{"catch-up", (*tour).catchUp, (*tour).survivesLoss}
	snapshot    = activity{"snapshot", (*tour).installSnapshot, (*tour).survivesLoss}
	crash       = activity{"crash", (*tour).crashAtEvent, nil}
	diskError   = activity{"disk-error", (*tour).failDisk, (*tour).canFailDisk}
	lateMessage = activity{"late-messages", (*tour).delayMessages, (*tour).hasPeers}
	membership  = activity{"membership", (*tour).changeMembers, (*tour).canChangeMembers}
)

var (
	// leaderChanges are part of every walk, because a node's wrong state often shows only once it leads.
	leaderChanges  = []activity{wonElection, wonElection, repair, failover}
	walkActivities = []activity{
		wonElection, lostElection, splitVote, deposedLeader, repair, catchUp, snapshot, snapshot, crash, crash, diskError,
		lateMessage, membership, membership, transfer, slowRequest,
	}
)

// Walk generates a scenario that takes one busy cluster through many activities, to find the bugs that need the state
// which an earlier activity has left behind. It repeats a few kinds of activity, favors the same nodes, and often
// starts an activity before the last one has ended.
func Walk(seed uint64, u Setup) *script.Scenario {
	t := newTour(seed, "fuzz-walks", u)
	t.keepBusy()
	for range t.d.between(1, 2) {
		t.favorites = append(t.favorites, named(t.d.between(1, t.s.Cluster.Nodes)))
	}
	kinds := []activity{t.oneOf(leaderChanges)}
	for range t.d.between(2, 4) {
		kinds = append(kinds, t.oneOf(one(t.d, walkActivities, walkActivities, walkActivities, timedActivities)))
	}
	t.start()
	overlap, next := one(t.d, 25, 50, 75), t.oneOf(kinds)
	for limit := t.length + one[time.Duration](t.d, 20, 30, 45)*t.election; t.length < limit; {
		t.aim = one(t.d, aimNear, aimBefore, aimAt, aimAfter, aimBeyond)
		t.perform(next)
		if t.d.chance(overlap) && t.activities < mostOverlapping {
			t.overlap()
		} else {
			t.settle()
		}
		if t.d.chance(65) || !t.allows(next) {
			next = t.oneOf(kinds)
		}
	}
	t.settle()
	return t.end()
}

// mostOverlapping bounds the timeline of a walk whose activities take hardly any time.
const mostOverlapping = 60

// keepBusy has requests in flight during most activities. Appends reveal a write that is applied twice.
func (t *tour) keepBusy() {
	u, c := t.setup, &t.s.Clients
	choose(u, "clients.count", &c.Count, t.d.between(2, 4))
	choose(u, "clients.rate", &c.Every, asRate(t.election*time.Duration(c.Count)/one[time.Duration](t.d, 6, 10, 16)))
	choose(u, "clients.mix", &c.Mix, one(t.d,
		script.Mix{Get: percent(40), Put: percent(15), Append: percent(40), Delete: percent(5)},
		script.Mix{Get: percent(40), Put: percent(40), Append: percent(5), CAS: percent(10), Delete: percent(5)}))
	choose(u, "clients.keys", &c.Keys, one(t.d, 2, 3, 5))
	choose(u, "cluster.snapshot_every", &t.s.Cluster.SnapshotEvery, one(t.d, 10, 6, 16, 30, 0))
}

// overlap continues at once. Lingering faults may last into the next activity, but end by themselves, because they can
// keep it from starting.
func (t *tour) overlap() {
	if len(t.lingering) > 0 && t.d.chance(50) {
		anchor, delay, length := t.anchor, t.delay, t.length
		t.wait(t.upTo(2 * t.election))
		t.release()
		t.anchor, t.delay, t.length = anchor, delay, (length+t.length)/2
	}
	t.release()
	t.wait(t.upTo(3 * t.roundTrip))
}

// settle waits for a write, longer than the walk lasts, so that no later activity repairs a cluster that is stuck.
func (t *tour) settle() {
	t.release()
	t.wait(t.upTo(t.shortest))
	writes := t.s.Clients.Every > 0 && t.s.Clients.Mix.Get < percent(100)
	if writes && t.setup.Subject.Capabilities().Has(capability.Writes) {
		length := t.length
		t.await(script.EventWriteAck, all, min(100*t.election, longestTime))
		t.length = length + t.shortest
	}
}

// winElection tries to make a node the leader: by a transfer, or by silencing the leader and advancing the
// node's clock.
func (t *tour) winElection() {
	old, node := t.choose(leader), t.choose(follower)
	if t.canTransfer() && t.d.chance(50) {
		t.do(script.Transfer{To: node})
		t.expect(script.EventElected, node, 3*t.roundTrip)
		return
	}
	t.block(old, others, raftdef.MsgAppendEntries)
	t.wait(t.roundTrip)
	if t.clocksAreFree() && t.d.chance(75) {
		t.wait(one(t.d, 0, t.shortest-t.heartbeat)) // followers may ignore candidates for that long
		t.doFor(0, script.SetClock{Jump: t.election}, node)
	}
	t.expect(script.EventElected, all, t.shortest)
	t.release()
}

// splitVote delivers the requests of several candidates together.
func (t *tour) splitVote() {
	t.block(t.choose(leader), others, raftdef.MsgAppendEntries)
	t.keep(script.Hold{From: all, To: all, Messages: []string{raftdef.MsgRequestVote.String()}})
	t.expect(script.EventCampaign, all, t.shortest)
	t.expect(script.EventCampaign, all, t.shortest/2)
	t.wait(t.upTo(t.roundTrip))
	t.release()
}

// repairLog lets an isolated leader collect entries that its successor has to replace.
func (t *tour) repairLog() {
	old := t.expect(one(t.d, script.EventWrite, script.EventRead, script.EventWriteAck), leader, t.shortest/3)
	t.isolate(old)
	t.requests(one(t.d, 2, 4, 8), 0)
	t.expect(script.EventElected, all, t.election)
	if t.d.chance(65) {
		t.expect(script.EventWriteAck, t.target(), t.shortest)
	}
	if t.d.chance(75) {
		t.release()
		t.expect(one(t.d, script.EventStepDown, script.EventTruncate), old, t.heartbeat)
	}
}

// miss keeps a node away while the others serve some requests, and returns it.
func (t *tour) miss(requests int) script.Selector {
	node := t.choose(follower)
	if t.d.chance(20) {
		t.keep(script.Pause{Nodes: node})
	} else {
		t.remove(node)
	}
	t.requests(requests, t.shortest/2)
	t.wait(t.shortest/2 + 2*t.roundTrip + t.upTo(t.election))
	return node
}

func (t *tour) catchUp() {
	node := t.miss(one(t.d, 2, 6, 12))
	t.release()
	t.expect(script.EventCommit, node, t.heartbeat)
}

// installSnapshot ends when a node receives a snapshot. Further copies or the reply may arrive much later.
func (t *tour) installSnapshot() {
	choose(t.setup, "cluster.snapshot_every", &t.s.Cluster.SnapshotEvery, cmp.Or(t.s.Cluster.SnapshotEvery, 10))
	node := t.miss(min(2*t.s.Cluster.SnapshotEvery+6, 50))
	if t.d.chance(50) {
		t.do(script.Snapshot{Nodes: leader})
	}
	t.release()
	t.expect(script.EventSnapshotReceived, node, t.shortest/2)
	if t.d.chance(30) {
		kind := one(t.d, raftdef.MsgInstallSnapshot, raftdef.MsgInstallReply)
		t.keep(script.Hold{From: all, To: all, Messages: []string{kind.String()}})
	}
}

func (t *tour) crashAtEvent() {
	node := t.choose(one(t.d, t.anyFollower(), t.anyFollower(), leader))
	events := []script.Event{script.EventCommit, script.EventCompact, script.EventFileSync, script.EventFileRename}
	events = slices.DeleteFunc(events, func(e script.Event) bool { return t.setup.Subject.Capabilities().Event(e).Open() })
	if len(events) > 0 && t.d.chance(40) {
		t.expect(one(t.d, events...), node, t.shortest/3)
	}
	t.powerOff(one(t.d, node, node, node, node, all), t.anyTime())
	t.wait(t.startup() + t.upTo(t.shortest))
}

func (t *tour) canFailDisk() bool { return t.fitter.supports(script.SetDisk{Full: true}) }

func (t *tour) failDisk() {
	node := t.choose(one(t.d, t.anyFollower(), leader))
	t.keep(one(t.d, script.SetDisk{Full: true}, script.SetDisk{FailSyncs: true}), node)
	t.requests(3, 0)
	t.wait(t.roundTrip + t.upTo(t.election))
}

// delayMessages delivers a node's appends or replies during a later activity.
func (t *tour) delayMessages() {
	hold := script.Hold{From: t.choose(follower), To: others, Messages: []string{one(t.d, replication...).String()}}
	if t.d.chance(50) {
		hold.From, hold.To = hold.To, hold.From
	}
	t.doFor(t.shortest+t.upTo(3*t.election), hold)
	t.wait(t.upTo(t.shortest))
}

func (t *tour) canChangeMembers() bool { return len(t.memberChanges()) > 0 }

func (t *tour) memberChanges() (changes []func(*chain)) {
	if t.canJoin() {
		changes = append(changes, (*chain).addVoter)
	}
	if t.canJoin() && t.setup.Subject.Has(subject.Learners) {
		changes = append(changes, (*chain).addLearner)
	}
	if len(t.learners) > 0 {
		changes = append(changes, (*chain).promoteLearner)
	}
	if t.canRemove() {
		changes = append(changes, (*chain).removeTarget)
	}
	return changes
}

func (t *tour) changeMembers() {
	t.choose(one(t.d, follower, leader))
	one(t.d, t.memberChanges()...)(t.chain)
	t.expect(script.EventReconfigure, all, 3*t.roundTrip)
}
