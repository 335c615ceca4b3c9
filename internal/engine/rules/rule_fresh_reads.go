package rules

import (
	"slices"

	"raftsim/internal/engine/driver"
	"raftsim/internal/engine/nodeset"
	"raftsim/internal/engine/situation"
	"raftsim/internal/engine/trace"
	"raftsim/internal/failure"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/rule"
	"raftsim/internal/wire"
	"raftsim/internal/wire/check"
	"raftsim/raft/raftdef"
	"raftsim/scenarios/subject"
)

var _ = situation.Define(180, staleReads, rule.Rule{
	Name: rule.FreshReads, Title: "no stale reads", Area: rule.Clients, Section: "§8", Nodes: 3,
	Needs: rule.Writes | rule.Reads, WrongReads: true,
	About: "Clients read at a deposed leader, also after late replies, at an isolated follower, and at a new leader.",
	Statements: []string{
		failure.RuleConfirmRead, failure.RuleCommitBeforeRead, failure.RuleApplyBeforeRead, failure.RuleReadIndex,
	},
	Symptoms: []string{"linearizability"},
}, situation.Requires(situation.StaleRead, atDeposedLeader, atIsolatedFollower, atNewLeader))

const (
	atDeposedLeader    = "read(s) at a deposed leader"
	atIsolatedFollower = "read(s) at an isolated follower"
	atNewLeader        = "read(s) at a new leader"
	afterLateReplies   = "read(s) after late replies"
)

// staleReads reads a key wherever its old value may linger: at a deposed leader, at an isolated follower, and at a new
// leader that has not learned of the latest commit. Clocks keep their pace, so leases stay valid.
func staleReads(d *situation.Tester) {
	if !d.ChecksReads() {
		d.Evidence.Checkable, d.Evidence.Remedy = false, d.Watch().Capabilities().Leader().Remedy
		d.Missed("only the leader's reads are fresh, and nothing shows which node leads")
		return
	}
	const steppedDown = "the old leader stepped down before its successor had committed"
	d.Try(func(d *situation.Tester) { readAtDeposed(d, false) }, steppedDown, atDeposedLeader)
	if d.Allows(subject.FaultPause) && !d.Unsettled() {
		readAtDeposed(d, true)
	}
	if !d.Watch().Capabilities().Has(capability.FollowerReads) {
		d.Moot("reads at followers are declared to be stale", atIsolatedFollower)
	}
	d.Try(readAtFollower, "the other nodes committed nothing", atIsolatedFollower)
	if !d.ReadsMessages() {
		d.Cannot("no message shows when a node begins to lead", atNewLeader)
		return
	}
	d.Try(readAtNewLeader, "each new leader knew of the latest commit", atNewLeader)
	readDuringFirstRepair(d)
	readWithLateReplies(d, true)
	for i := 0; i < driver.Attempts && !d.Unsettled(); i++ {
		readWithLateReplies(d, false)
	}
}

// readAtDeposed reads at an isolated leader after its successor has overwritten the key. If it is paused meanwhile, the
// read races with the timer that makes it step down. The read counts if the node still acts as a leader: a node that
// has stepped down refuses at once and sends no append, whether or not it confirms its reads.
func readAtDeposed(d *situation.Tester, paused bool) {
	d.Settle()
	old := d.Overwrite(d.Running())
	if old == raftdef.None {
		d.Missed("no write was acknowledged")
		return
	}
	rest := d.Others(old)
	d.Split(rest)
	if paused {
		d.Pause(old)
	}
	if d.Overwrite(rest) == raftdef.None || d.Over() {
		d.Missed("no leader took over from the isolated one")
		return
	}
	from, call := d.Trace().Mark(), d.ReadContested(old)
	if paused {
		d.Wait(d.Moment())
		d.Resume(old)
	}
	d.Finish(d.Moment(), call)
	refused := call.Done && !call.OK
	d.Wait(d.Heartbeats(4))
	if !refused || d.Trace().First(from, func(e *trace.Event) bool { return e.Leads(old) }) != nil {
		d.Saw(atDeposedLeader, 1)
	}
}

func readAtFollower(d *situation.Tester) {
	leader := d.Settle()
	if leader == raftdef.None {
		return
	}
	follower := d.Others(leader)[0]
	rest := nodeset.Without(d.Voters(), follower)
	d.Split(rest)
	if d.Overwrite(rest) != raftdef.None && !d.Over() {
		d.Finish(d.Heartbeats(4), d.ReadContested(follower))
		d.Saw(atIsolatedFollower, 1)
	}
}

// readAtNewLeader keeps the latest commit from the followers, and the new leader from committing an entry of its own.
// Its heartbeats pass, so that it can confirm its leadership.
func readAtNewLeader(d *situation.Tester) {
	old := d.Settle()
	if old == raftdef.None {
		return
	}
	rest, base := d.Others(old), d.Trace().Node(old).Led
	d.Hold("later commits", nodeset.Just(old), rest, func(m *wire.Message) bool { return m.Commit > base.Index })
	if d.Finish(d.Timeouts(2), d.PutKey(old, driver.ContestedKey)) == 0 {
		return
	}
	d.Split(rest)
	entries := d.Hold("new entries", rest, rest, func(m *wire.Message) bool {
		return slices.ContainsFunc(m.Entries, func(e wire.Entry) bool { return e.Term > base.Term })
	})
	led := d.Await(d.Trace().Mark(), d.Timeouts(driver.Patience), func(e *trace.Event) bool {
		return e.Leads(e.From) && e.From != old
	})
	if led == nil {
		return
	}
	call := d.ReadContested(led.From)
	d.Finish(d.Heartbeats(1), call)
	d.Release(entries)
	d.Finish(d.Heartbeats(4), call)
	if led.Node.Told <= base.Index {
		d.Saw(atNewLeader, 1)
	}
}

// readDuringFirstRepair reads at a new leader whose followers lack the latest write. Their rejections confirm its
// leadership before its first commit, even if every heartbeat carries its own entry.
func readDuringFirstRepair(d *situation.Tester) {
	if d.Unsettled() {
		return
	}
	old := d.Settle()
	if old == raftdef.None {
		return
	}
	rest, base := d.Others(old), d.Trace().Node(old).Led
	d.Hold("later commits", nodeset.Just(old), rest, func(m *wire.Message) bool { return m.Commit > base.Index })
	d.Split(nodeset.With(rest[:d.Copies()-1], old))
	if d.Finish(d.Timeouts(2), d.PutKey(old, driver.ContestedKey)) == 0 {
		return
	}
	end := d.Trace().Node(old).Led
	d.Split(rest)
	d.Hold("acknowledgements", rest, rest, func(m *wire.Message) bool { return check.Acknowledged(m) > end.Index })
	led := d.Await(d.Trace().Mark(), d.Timeouts(driver.Patience), func(e *trace.Event) bool {
		return e.Leads(e.From) && e.From != old
	})
	d.Wait(d.Moment())
	if led != nil && !d.Over() {
		d.Finish(d.Heartbeats(1), d.ReadContested(led.From))
	}
}

// readWithLateReplies reads at a deposed leader whose followers' last replies were delayed. They arrive during the
// read, which they must not confirm, or else just before the next election, when they must not extend a lease.
func readWithLateReplies(d *situation.Tester, duringRead bool) {
	d.Settle()
	old := d.Overwrite(d.Running())
	if old == raftdef.None {
		return
	}
	term, rest := d.Trace().Node(old).Term, d.Others(old)
	confirms := func(m *wire.Message) bool {
		return m.To == old && (m.Kind == wire.AppendReply || m.Kind == wire.HeartbeatReply) && m.Term <= term
	}
	from := d.Trace().Mark()
	replies := d.Hold("replies", rest, nodeset.Just(old), confirms)
	d.Await(from, d.Heartbeats(1), func(e *trace.Event) bool { return e.Delivered && e.From == old })
	d.Wait(d.Play.Scenario.Network.Latency.Max) // for the other followers to receive theirs
	d.SplitFor(func(m *wire.Message) bool { return !confirms(m) }, rest)
	if !duringRead {
		d.Wait(max(d.Cluster().ElectionTimeout.Min-d.Heartbeats(1), 0))
		d.Release(replies)
	}
	if d.Overwrite(rest) == raftdef.None || d.Over() {
		return
	}
	call := d.ReadContested(old)
	d.Finish(d.Moment(), call)
	d.Release(replies)
	d.Finish(d.Heartbeats(2), call)
	d.Saw(afterLateReplies, min(1, d.Trace().Count(from, func(e *trace.Event) bool {
		return e.Delivered && confirms(e.Message)
	})))
}
