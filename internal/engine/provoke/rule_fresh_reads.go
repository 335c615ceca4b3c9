package provoke

import (
	"slices"

	"raftsim/internal/failure"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/rule"
	"raftsim/internal/wire"
	"raftsim/internal/wire/check"
	"raftsim/raft"
	"raftsim/scenarios/subject"
)

var _ = define(180, staleReads, rule.Rule{
	Name: rule.FreshReads, Title: "no stale reads", Area: rule.Clients, Section: "§8", Nodes: 3,
	Needs: rule.Writes | rule.Reads,
	About: "Clients read at a deposed leader, also after late replies, at an isolated follower, and at a new leader.",
	Statements: []string{
		failure.RuleConfirmRead, failure.RuleCommitBeforeRead, failure.RuleApplyBeforeRead, failure.RuleReadIndex,
	},
	Symptoms: []string{"linearizability"},
}, requires(staleRead, atDeposedLeader, atIsolatedFollower, atNewLeader))

const (
	atDeposedLeader    = "read(s) at a deposed leader"
	atIsolatedFollower = "read(s) at an isolated follower"
	atNewLeader        = "read(s) at a new leader"
	afterLateReplies   = "read(s) after late replies"
)

// staleReads reads a key wherever its old value may linger: at a deposed leader, at an isolated follower, and at a new
// leader that has not learned of the latest commit. Clocks keep their pace, so leases stay valid.
func staleReads(d *tester) {
	if !d.checksReads() {
		d.evidence.Checkable, d.evidence.Remedy = false, d.Watch().Capabilities().Leader().Remedy
		d.missed("only the leader's reads are fresh, and nothing shows which node leads")
		return
	}
	const steppedDown = "the old leader stepped down before its successor had committed"
	d.try(func(d *tester) { readAtDeposed(d, false) }, steppedDown, atDeposedLeader)
	if d.allows(subject.FaultPause) && !d.Unsettled() {
		readAtDeposed(d, true)
	}
	if !d.Watch().Capabilities().Has(capability.FollowerReads) {
		d.moot("reads at followers are declared to be stale", atIsolatedFollower)
	}
	d.try(readAtFollower, "the other nodes committed nothing", atIsolatedFollower)
	if !d.readsMessages() {
		d.cannot("no message shows when a node begins to lead", atNewLeader)
		return
	}
	d.try(readAtNewLeader, "each new leader knew of the latest commit", atNewLeader)
	readDuringFirstRepair(d)
	readWithLateReplies(d, true)
	for i := 0; i < attempts && !d.Unsettled(); i++ {
		readWithLateReplies(d, false)
	}
}

// readAtDeposed reads at an isolated leader after its successor has overwritten the key. If it is paused meanwhile, the
// read races with the timer that makes it step down. The read counts if the node still acts as a leader: a node that
// has stepped down refuses at once and sends no append, whether or not it confirms its reads.
func readAtDeposed(d *tester, paused bool) {
	d.settle()
	old := d.overwrite(d.running())
	if old == raft.None {
		d.missed("no write was acknowledged")
		return
	}
	rest := d.others(old)
	d.split(rest)
	if paused {
		d.pause(old)
	}
	if d.overwrite(rest) == raft.None || d.Over() {
		d.missed("no leader took over from the isolated one")
		return
	}
	from, call := d.Trace().mark(), d.readContested(old)
	if paused {
		d.wait(d.moment())
		d.resume(old)
	}
	d.finish(d.moment(), call)
	refused := call.Done && !call.OK
	d.wait(d.heartbeats(4))
	if !refused || d.Trace().first(from, func(e *event) bool { return e.leads(old) }) != nil {
		d.saw(atDeposedLeader, 1)
	}
}

func readAtFollower(d *tester) {
	leader := d.settle()
	if leader == raft.None {
		return
	}
	follower := d.others(leader)[0]
	rest := without(d.voters(), follower)
	d.split(rest)
	if d.overwrite(rest) != raft.None && !d.Over() {
		d.finish(d.heartbeats(4), d.readContested(follower))
		d.saw(atIsolatedFollower, 1)
	}
}

// readAtNewLeader keeps the latest commit from the followers, and the new leader from committing an entry of its own.
// Its heartbeats pass, so that it can confirm its leadership.
func readAtNewLeader(d *tester) {
	old := d.settle()
	if old == raft.None {
		return
	}
	rest, base := d.others(old), d.Trace().Node(old).led
	d.hold("later commits", just(old), rest, func(m *wire.Message) bool { return m.Commit > base.index })
	if d.finish(d.timeouts(2), d.putKey(old, contestedKey)) == 0 {
		return
	}
	d.split(rest)
	entries := d.hold("new entries", rest, rest, func(m *wire.Message) bool {
		return slices.ContainsFunc(m.Entries, func(e wire.Entry) bool { return e.Term > base.term })
	})
	led := d.await(d.Trace().mark(), d.timeouts(patience), func(e *event) bool { return e.leads(e.From) && e.From != old })
	if led == nil {
		return
	}
	call := d.readContested(led.From)
	d.finish(d.heartbeats(1), call)
	d.release(entries)
	d.finish(d.heartbeats(4), call)
	if led.node.told <= base.index {
		d.saw(atNewLeader, 1)
	}
}

// readDuringFirstRepair reads at a new leader whose followers lack the latest write. Their rejections confirm its
// leadership before its first commit, even if every heartbeat carries its own entry.
func readDuringFirstRepair(d *tester) {
	if d.Unsettled() {
		return
	}
	old := d.settle()
	if old == raft.None {
		return
	}
	rest, base := d.others(old), d.Trace().Node(old).led
	d.hold("later commits", just(old), rest, func(m *wire.Message) bool { return m.Commit > base.index })
	d.split(with(rest[:d.majority()-1], old))
	if d.finish(d.timeouts(2), d.putKey(old, contestedKey)) == 0 {
		return
	}
	end := d.Trace().Node(old).led
	d.split(rest)
	d.hold("acknowledgements", rest, rest, func(m *wire.Message) bool { return check.Acknowledged(m) > end.index })
	led := d.await(d.Trace().mark(), d.timeouts(patience), func(e *event) bool { return e.leads(e.From) && e.From != old })
	d.wait(d.moment())
	if led != nil && !d.Over() {
		d.finish(d.heartbeats(1), d.readContested(led.From))
	}
}

// readWithLateReplies reads at a deposed leader whose followers' last replies were delayed. They arrive during the
// read, which they must not confirm, or else just before the next election, when they must not extend a lease.
func readWithLateReplies(d *tester, duringRead bool) {
	d.settle()
	old := d.overwrite(d.running())
	if old == raft.None {
		return
	}
	term, rest := d.Trace().Node(old).term, d.others(old)
	confirms := func(m *wire.Message) bool {
		return m.To == old && (m.Kind == wire.AppendReply || m.Kind == wire.HeartbeatReply) && m.Term <= term
	}
	from := d.Trace().mark()
	replies := d.hold("replies", rest, just(old), confirms)
	d.await(from, d.heartbeats(1), func(e *event) bool { return e.delivered && e.From == old })
	d.wait(d.Play.Scenario.Network.Latency.Max) // for the other followers to receive theirs
	d.splitFor(func(m *wire.Message) bool { return !confirms(m) }, rest)
	if !duringRead {
		d.wait(max(d.Cluster().ElectionTimeout.Min-d.heartbeats(1), 0))
		d.release(replies)
	}
	if d.overwrite(rest) == raft.None || d.Over() {
		return
	}
	call := d.readContested(old)
	d.finish(d.moment(), call)
	d.release(replies)
	d.finish(d.heartbeats(2), call)
	d.saw(afterLateReplies, min(1, d.Trace().count(from, func(e *event) bool {
		return e.delivered && confirms(e.Message)
	})))
}
