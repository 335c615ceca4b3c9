package provoke

import (
	"maps"
	"slices"
	"time"

	"raftsim/internal/failure"
	"raftsim/internal/model/rule"
	"raftsim/internal/wire"
	"raftsim/raft"
	"raftsim/scenarios/subject"
	"raftsim/sim"
)

var _ = define(250, outliveLeases, rule.Rule{
	Name: rule.Leases, Title: "leases end in time", Area: rule.Membership, Section: "dissertation §6.4.1", Nodes: 3,
	Needs: rule.Messages | rule.Writes | rule.Reads, Later: true,
	About: "Clients read at a leader that was replaced: " +
		"by an election, by a transfer, after late replies, or by a restarted voter.",
	Statements: []string{failure.RuleConfirmRead}, Symptoms: []string{"linearizability"},
}, requires(staleRead, afterElection, afterTransfer, afterLateTransfer, afterSlowReplies, afterVoterRestart))

const (
	afterElection     = "read(s) just after an election"
	afterTransfer     = "read(s) just after a transfer"
	afterLateTransfer = "read(s) after a transfer that had timed out"
	afterSlowReplies  = "read(s) while old replies kept arriving"
	afterVoterRestart = "read(s) after a candidate asked a restarted follower"
)

// outliveLeases never slows the leader's clock, nor hastens that of a follower with a leader, so leases stay valid.
func outliveLeases(d *tester) {
	const slow = "no other leader committed a write within the time of a lease"
	if !d.checksReads() {
		d.missed("the client cannot read the leader's state")
		return
	}
	if confirmsEachRead(d) {
		const noLease = "the leader served no read without fresh replies"
		d.moot(noLease, afterLateTransfer, afterSlowReplies, afterVoterRestart)
		if !supports(d, opTransfer) {
			d.moot(noLease, afterTransfer)
		}
	}
	d.try(readAfterElection, "no other leader committed a write", afterElection)
	if supports(d, opTransfer, afterTransfer, afterLateTransfer) {
		d.try(func(d *tester) { readAfterTransfer(d, 0, afterTransfer) }, slow, afterTransfer)
		d.try(func(d *tester) { readAfterTransfer(d, d.timeouts(3), afterLateTransfer) }, slow, afterLateTransfer)
	}
	d.try(readAmidSlowReplies, slow, afterSlowReplies)
	if d.mayRestart(afterVoterRestart) {
		d.try(readAfterVoterRestart, "the follower's restart took longer than a lease", afterVoterRestart)
	}
}

// leaseHolder returns a settled leader that has just written and read the contested key, or raft.None.
func leaseHolder(d *tester) raft.NodeID {
	leader := d.settle()
	if leader == raft.None || d.overwrite(d.running()) != leader || d.Over() ||
		d.finish(d.timeouts(1), d.readContested(leader)) == 0 || !d.followed(leader, d.running()) {
		return raft.None
	}
	return leader
}

// confirmsEachRead reports whether a leader that has just heard from its followers keeps a read waiting until it hears
// from them again.
func confirmsEachRead(d *tester) bool {
	leader := leaseHolder(d)
	if leader == raft.None {
		return false
	}
	d.wait(d.moment())
	d.isolateAll()
	call := d.readContested(leader)
	early := d.finish(d.heartbeats(1), call) > 0
	d.endFaults()
	return !early && d.finish(d.timeouts(1), call) > 0
}

// readAtReplaced has the other nodes overwrite the key, and reads it at the isolated leader. It returns the time of the
// read, or 0.
func readAtReplaced(d *tester, old raft.NodeID) time.Duration {
	if d.overwrite(without(d.voters(), old)) == raft.None || d.Over() {
		return 0
	}
	at := d.World().Now()
	d.finish(d.heartbeats(1), d.readContested(old))
	d.CheckHistory()
	return at
}

// readAfterElection isolates a leader just after a read. Its lease must end before the followers' timers fire.
func readAfterElection(d *tester) {
	old := leaseHolder(d)
	if old == raft.None {
		return
	}
	d.split(without(d.voters(), old))
	if readAtReplaced(d, old) > 0 {
		d.saw(afterElection, 1)
	}
}

// readAfterTransfer lets a successor win after a delay, without the leader's knowledge.
func readAfterTransfer(d *tester, delay time.Duration, what string) {
	old := leaseHolder(d)
	if old == raft.None {
		return
	}
	rest, from, term := d.others(old), d.Trace().mark(), d.Trace().Node(old).term
	if !stallSuccessor(d, old, rest[0], true) {
		return
	}
	if delay > 0 {
		slowSuccessor(d, rest[0], crawlingClock)
		d.wait(delay)
		d.await(d.Trace().mark(), d.heartbeats(1), func(e *event) bool { return e.delivered && e.To == old })
	}
	isolated := d.World().Now()
	d.split(rest)
	slowSuccessor(d, rest[0], evenClock)
	at := readAtReplaced(d, old)
	told := d.Trace().first(from, func(e *event) bool { return e.delivered && e.To == old && e.Term > term }) != nil
	if at > 0 && at-isolated < d.Cluster().ElectionTimeout.Min/2 && !told {
		d.saw(what, 1)
	}
}

// slowSuccessor is like [driver.pace], but also applies where leases are declared, because a candidate holds none.
func slowSuccessor(d *tester, id raft.NodeID, drift int64) {
	if !d.Over() && d.allows(subject.FaultClock) && d.Trace().Drift(id) != drift {
		d.setClock(id, sim.Clock{Drift: drift})
	}
}

// readAmidSlowReplies collects the followers' replies, and delivers them one at a time during the next election. A
// lease that counts from their arrival then lasts until the read.
func readAmidSlowReplies(d *tester) {
	old := leaseHolder(d)
	if old == raft.None {
		return
	}
	rest, from, gap := d.others(old), d.Trace().mark(), d.Cluster().ElectionTimeout.Min/2
	// A reply cannot overtake one that is in flight on its connection, and a retransmission may carry both.
	earlier, released := d.Trace().sentSoFar(0, everything), map[*wire.Message]bool{}
	all := d.hold("replies", rest, just(old), everything)
	for range staleWrites {
		d.put(old)
		d.wait(gap / staleWrites)
	}
	replies := d.Trace().since(from, func(e *event) bool { return e.follows(e.From) && e.To == old })
	needed := d.majority() - 1
	// deliverNext passes the oldest reply of as many followers as the leader needs, and returns a delivery or nil.
	deliverNext := func() (delivery *event) {
		for delivery == nil && len(replies) > 0 {
			var senders []raft.NodeID
			replies = slices.DeleteFunc(replies, func(e *event) bool {
				if len(senders) < needed && !slices.Contains(senders, e.From) {
					senders, released[e.Message] = append(senders, e.From), true
				}
				return released[e.Message]
			})
			passing, before := maps.Clone(released), d.Trace().mark()
			d.only(within(rest...), earlier, func(m *wire.Message) bool { return passing[m] })
			d.release(all)
			delivery = d.await(before, d.moment(), func(e *event) bool { return e.delivered && passing[e.Message] })
		}
		return delivery
	}
	d.split(rest)
	for len(replies) > needed && !slices.Contains(rest, d.leader()) && !d.Over() {
		deliverNext()
		d.leaderAmong(rest, gap)
	}
	// A leader that awaits each reply has only one left. Without replies, it may step down before that one arrives.
	starved := !slices.Contains(rest, d.leader())
	d.leaderAmong(rest, d.timeouts(2))
	last, at := deliverNext(), readAtReplaced(d, old)
	stillLeads := func(e *event) bool { return e.leads(old) && e.at >= at }
	if at > 0 && last != nil && at-last.at < gap && (!starved || d.Trace().first(last.place, stillLeads) != nil) {
		d.saw(afterSlowReplies, 1)
	}
}

// readAfterVoterRestart has a candidate ask the followers on which a lease rests, just after their restart.
func readAfterVoterRestart(d *tester) {
	old := leaseHolder(d)
	if old == raft.None {
		return
	}
	rest := d.others(old)
	candidate, voters := rest[0], rest[1:]
	d.split(with(voters, old))
	d.wait(d.timeouts(1)) // the candidate's own part in the lease ends
	d.await(d.Trace().mark(), d.heartbeats(1), func(e *event) bool { return e.delivered && e.To == old })
	from, expiry := d.Trace().mark(), d.World().Now()+d.Cluster().ElectionTimeout.Min/2
	d.crash(voters...)
	d.split(rest)
	d.restart(voters...)
	var asked *event
	for asked == nil && d.World().Now() < expiry && !d.Over() {
		d.jumpClock(candidate, d.timeouts(1))
		asked = d.await(from, d.moment(), func(e *event) bool {
			return e.deliveredTo(voters[0], wire.Vote) || e.deliveredTo(voters[0], wire.PreVote)
		})
	}
	if readAtReplaced(d, old) > 0 && asked != nil && d.Trace().handled(asked) {
		d.saw(afterVoterRestart, 1)
	}
}
