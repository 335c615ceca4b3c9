package membership

import (
	"maps"
	"slices"
	"time"

	"raftsim/internal/engine/driver"
	"raftsim/internal/engine/nodeset"
	"raftsim/internal/engine/situation"
	"raftsim/internal/engine/trace"
	"raftsim/internal/failure"
	"raftsim/internal/model/rule"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
	"raftsim/scenarios/subject"
	"raftsim/sim"
)

var _ = situation.Define(250, outliveLeases, rule.Rule{
	Name: rule.Leases, Title: "old leaders serve no reads", Area: rule.Membership, Section: "dissertation §6.4.1",
	Nodes: 3,
	Needs: rule.Messages | rule.Writes | rule.Reads, Later: true, WrongReads: true,
	About: "Clients read at a leader that was replaced: " +
		"by an election, by a transfer, after late replies, or by a restarted voter.",
	Statements: []string{failure.RuleConfirmRead}, Symptoms: []string{"linearizability"},
}, situation.Requires(situation.StaleRead,
	afterElection, afterTransfer, afterLateTransfer, afterSlowReplies, afterVoterRestart))

const (
	afterElection     = "read(s) just after an election"
	afterTransfer     = "read(s) just after a transfer"
	afterLateTransfer = "read(s) after a transfer that had timed out"
	afterSlowReplies  = "read(s) while old replies kept arriving"
	afterVoterRestart = "read(s) after a candidate asked a restarted follower"
)

// outliveLeases never slows the leader's clock, nor hastens that of a follower with a leader, so leases stay valid.
func outliveLeases(d *situation.Tester) {
	const slow = "no other leader committed a write within the time of a lease"
	if !d.ChecksReads() {
		d.Missed("the client cannot read the leader's state")
		return
	}
	if confirmsEachRead(d) {
		const noLease = "the leader served no read without fresh replies"
		d.Moot(noLease, afterLateTransfer, afterSlowReplies, afterVoterRestart)
		if !supports(d, driver.OpTransfer) {
			d.Moot(noLease, afterTransfer)
		}
	}
	d.Try(readAfterElection, "no other leader committed a write", afterElection)
	if supports(d, driver.OpTransfer, afterTransfer, afterLateTransfer) {
		d.Try(func(d *situation.Tester) { readAfterTransfer(d, 0, afterTransfer) }, slow, afterTransfer)
		d.Try(func(d *situation.Tester) { readAfterTransfer(d, d.Timeouts(3), afterLateTransfer) }, slow, afterLateTransfer)
	}
	d.Try(readAmidSlowReplies, slow, afterSlowReplies)
	if d.MayRestart(afterVoterRestart) {
		d.Try(readAfterVoterRestart, "the follower's restart took longer than a lease", afterVoterRestart)
	}
}

// leaseHolder returns a settled leader that has just written and read the contested key, or raftdef.None.
func leaseHolder(d *situation.Tester) raftdef.NodeID {
	leader := d.Settle()
	if leader == raftdef.None || d.Overwrite(d.Running()) != leader || d.Over() ||
		d.Finish(d.Timeouts(1), d.ReadContested(leader)) == 0 || !d.Followed(leader, d.Running()) {
		return raftdef.None
	}
	return leader
}

// confirmsEachRead reports whether a leader that has just heard from its followers keeps a read waiting until it hears
// from them again.
func confirmsEachRead(d *situation.Tester) bool {
	leader := leaseHolder(d)
	if leader == raftdef.None {
		return false
	}
	d.Wait(d.Moment())
	d.IsolateAll()
	call := d.ReadContested(leader)
	early := d.Finish(d.Heartbeats(1), call) > 0
	d.EndFaults()
	return !early && d.Finish(d.Timeouts(1), call) > 0
}

// readAtReplaced has the other nodes overwrite the key, and reads it at the isolated leader. It returns the time of the
// read, or 0.
func readAtReplaced(d *situation.Tester, old raftdef.NodeID) time.Duration {
	if d.Overwrite(nodeset.Without(d.Voters(), old)) == raftdef.None || d.Over() {
		return 0
	}
	at := d.World().Now()
	d.Finish(d.Heartbeats(1), d.ReadContested(old))
	d.CheckHistory()
	return at
}

// readAfterElection isolates a leader just after a read. Its lease must end before the followers' timers fire.
func readAfterElection(d *situation.Tester) {
	old := leaseHolder(d)
	if old == raftdef.None {
		return
	}
	d.Split(nodeset.Without(d.Voters(), old))
	if readAtReplaced(d, old) > 0 {
		d.Saw(afterElection, 1)
	}
}

// readAfterTransfer lets a successor win after a delay, without the leader's knowledge.
func readAfterTransfer(d *situation.Tester, delay time.Duration, what string) {
	old := leaseHolder(d)
	if old == raftdef.None {
		return
	}
	rest, from, term := d.Others(old), d.Trace().Mark(), d.Trace().Node(old).Term
	if !stallSuccessor(d, old, rest[0], true) {
		return
	}
	if delay > 0 {
		slowSuccessor(d, rest[0], driver.CrawlingClock)
		d.Wait(delay)
		d.Await(d.Trace().Mark(), d.Heartbeats(1), func(e *trace.Event) bool { return e.Delivered && e.To == old })
	}
	isolated := d.World().Now()
	d.Split(rest)
	slowSuccessor(d, rest[0], driver.EvenClock)
	at := readAtReplaced(d, old)
	told := d.Trace().First(from, func(e *trace.Event) bool { return e.Delivered && e.To == old && e.Term > term }) != nil
	if at > 0 && at-isolated < d.Cluster().ElectionTimeout.Min/2 && !told {
		d.Saw(what, 1)
	}
}

// slowSuccessor is like [driver.Driver.Pace], but also applies where leases are declared, because a candidate holds
// none.
func slowSuccessor(d *situation.Tester, id raftdef.NodeID, drift int64) {
	if !d.Over() && d.Allows(subject.FaultClock) && d.Trace().Drift(id) != drift {
		d.SetClock(id, sim.Clock{Drift: drift})
	}
}

// readAmidSlowReplies collects the followers' replies, and delivers them one at a time during the next election. A
// lease that counts from their arrival then lasts until the read.
func readAmidSlowReplies(d *situation.Tester) {
	old := leaseHolder(d)
	if old == raftdef.None {
		return
	}
	rest, from, gap := d.Others(old), d.Trace().Mark(), d.Cluster().ElectionTimeout.Min/2
	// A reply cannot overtake one that is in flight on its connection, and a retransmission may carry both.
	earlier, released := d.Trace().SentSoFar(0, trace.Everything), map[*wire.Message]bool{}
	all := d.Hold("replies", rest, nodeset.Just(old), trace.Everything)
	for range driver.StaleWrites {
		d.Put(old)
		d.Wait(gap / driver.StaleWrites)
	}
	replies := d.Trace().Since(from, func(e *trace.Event) bool { return e.Follows(e.From) && e.To == old })
	needed := d.Confirmations() - 1
	// deliverNext passes the oldest reply of as many followers as the leader needs, and returns a delivery or nil.
	deliverNext := func() (delivery *trace.Event) {
		for delivery == nil && len(replies) > 0 {
			var senders []raftdef.NodeID
			replies = slices.DeleteFunc(replies, func(e *trace.Event) bool {
				if len(senders) < needed && !slices.Contains(senders, e.From) {
					senders, released[e.Message] = append(senders, e.From), true
				}
				return released[e.Message]
			})
			passing, before := maps.Clone(released), d.Trace().Mark()
			d.Only(trace.Within(rest...), earlier, func(m *wire.Message) bool { return passing[m] })
			d.Release(all)
			delivery = d.Await(before, d.Moment(), func(e *trace.Event) bool { return e.Delivered && passing[e.Message] })
		}
		return delivery
	}
	d.Split(rest)
	for len(replies) > needed && !slices.Contains(rest, d.Leader()) && !d.Over() {
		deliverNext()
		d.LeaderAmong(rest, gap)
	}
	// A leader that awaits each reply has only one left. Without replies, it may step down before that one arrives.
	starved := !slices.Contains(rest, d.Leader())
	d.LeaderAmong(rest, d.Timeouts(2))
	last, at := deliverNext(), readAtReplaced(d, old)
	stillLeads := func(e *trace.Event) bool { return e.Leads(old) && e.At >= at }
	if at > 0 && last != nil && at-last.At < gap && (!starved || d.Trace().First(last.Place, stillLeads) != nil) {
		d.Saw(afterSlowReplies, 1)
	}
}

// readAfterVoterRestart has a candidate ask the followers on which a lease rests, just after their restart.
func readAfterVoterRestart(d *situation.Tester) {
	old := leaseHolder(d)
	if old == raftdef.None {
		return
	}
	rest := d.Others(old)
	candidate, voters := rest[0], rest[1:]
	d.Split(nodeset.With(voters, old))
	d.Wait(d.Timeouts(1)) // the candidate's own part in the lease ends
	d.Await(d.Trace().Mark(), d.Heartbeats(1), func(e *trace.Event) bool { return e.Delivered && e.To == old })
	from, expiry := d.Trace().Mark(), d.World().Now()+d.Cluster().ElectionTimeout.Min/2
	d.Crash(voters...)
	d.Split(rest)
	d.Restart(voters...)
	var asked *trace.Event
	for asked == nil && d.World().Now() < expiry && !d.Over() {
		d.JumpClock(candidate, d.Timeouts(1))
		asked = d.Await(from, d.Moment(), func(e *trace.Event) bool {
			return e.DeliveredTo(voters[0], wire.Vote) || e.DeliveredTo(voters[0], wire.PreVote)
		})
	}
	if readAtReplaced(d, old) > 0 && asked != nil && d.Trace().Handled(asked) {
		d.Saw(afterVoterRestart, 1)
	}
}
