package provoke

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"raftsim/internal/engine/timeline"
	"raftsim/internal/engine/workload"
	"raftsim/internal/failure"
	"raftsim/internal/linux/fileop"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/interruption"
	"raftsim/internal/model/operator"
	"raftsim/internal/model/script"
	"raftsim/raft"
	"raftsim/scenarios/subject"
)

// This file has the probes that require an activity to be possible: in an idle cluster, and again after a fault.

// operatorPatience is the least time that an operator's request gets. A server may wait some seconds for its members to
// be stable. The value is below the usual deadline of a client, and no multiple of a likely timer.
const operatorPatience = 23 * time.Second

// operatorRequest is the request of a trial's activity.
type operatorRequest struct {
	*request
	op    operation
	about raft.NodeID
	// at is the time of the request, and term that of the leader then.
	at   time.Duration
	term raft.Term
	// closed is set once the request need not be repeated.
	closed bool
}

// keptLeader reports whether the node that got the activity's request still leads the same term.
func (x *sweepTrial) keptLeader() bool {
	return !x.d.Over() && x.d.leader() == x.leader && x.d.Watch().Node(x.leader).Seen.Term == x.asked.term
}

// pursueChange finds out why a membership change has not been completed without a fault. A refusal may be temporary,
// and a request that never works may be misspelled, so only a change that writes are seen to release is a failure.
func pursueChange(x *sweepTrial) {
	d, asked := x.d, x.asked
	latest := asked.request
	confirmed := func() bool { return asked.confirmed() || latest.confirmed() }
	d.until(max(asked.at+operatorPatience-d.World().Now(), 0), confirmed)
	if !confirmed() && !latest.change.InFlight() {
		if x.Activity == interruption.LeaderRemoval { // a server may insist on a transfer first
			x.Unfinished = false
			return
		}
		latest = d.ask(asked.op, d.leader(), asked.about)
		d.until(max(d.timeouts(patience), operatorPatience), confirmed)
	}
	if confirmed() {
		x.Unfinished, x.Reason = false, "the request was completed only late, or when it was repeated"
		return
	}
	if d.Clients() == nil || !x.keptLeader() || !d.fill(x.leader, 1) || !d.fill(x.leader, 1) {
		return
	}
	if d.until(d.heartbeats(3), confirmed) && x.keptLeader() {
		d.failAfterWait(needsTraffic, failure.Fields{Node: x.leader, Term: asked.term, Text: x.Activity})
	}
}

// requestOpen reports whether a fault has kept the operator's request from its goal. The members must be certain.
func (x *sweepTrial) requestOpen() bool {
	switch asked := x.asked; {
	case asked == nil || asked.closed || x.hit == nil || x.Then != "" || x.d.Watch().Hidden():
		return false
	case asked.op == opTransfer: // a transfer ends with its term
		return x.keptLeader() || x.Step == interruption.Start
	default:
		return x.d.Watch().Members.Voter(asked.about) == (asked.op == opRemove)
	}
}

// finishRequest repeats an interrupted request in the healed cluster. It is also the control of a trial whose fault
// came before any effect of the request.
func finishRequest(x *sweepTrial) {
	d, asked := x.d, x.asked
	asked.closed = true
	if asked.op != opTransfer && x.Backlog == 0 && d.leader() != x.leader {
		d.makeLeader(x.leader) // it may remember the first request
	}
	end := d.World().Now() + max(d.timeouts(silenceTimeouts), operatorPatience)
	for try := 0; !d.Over() && (try < repetitions || d.World().Now() < end); try++ {
		leader, about := d.commit(d.participants(), 1), asked.about
		if leader == raft.None {
			d.recover()
			x.missed("no leader could be asked again")
			x.abandoned = true
			return
		}
		if about == leader && asked.op == opTransfer {
			about = x.leader
		} else if about == leader && x.Activity != interruption.LeaderRemoval && d.makeLeader(x.leader) {
			leader = x.leader // a leader need not remove itself
		}
		if x.repeatAt(leader, about) || x.abandoned {
			return
		}
	}
	d.recover()
	x.giveUpRequest()
}

// repeatAt makes the activity's request at a leader, and reports whether it was completed.
func (x *sweepTrial) repeatAt(leader, about raft.NodeID) bool {
	d, op := x.d, x.asked.op
	d.ask(op, leader, about)
	reached := func() bool { return op != opTransfer && d.Watch().Members.Voter(about) != (op == opRemove) }
	moved := func() bool { return cmp.Or(d.leader(), leader) != leader }
	// Resolving the members may replace the leader, and so hide that this one is stuck.
	if !d.until(d.timeouts(patience/2)+d.bootTime(), func() bool { return reached() || moved() }) {
		return false
	}
	if op != opTransfer && (!x.resolveMembers() || !reached()) {
		return false
	}
	if d.commit(d.running(), 1) == raft.None {
		d.recover()
	}
	return true
}

func (x *sweepTrial) giveUpRequest() {
	x.Unfinished, x.abandoned = !x.d.Over() && !x.d.CutShort(), true
	x.missed("the request was not completed after the fault, although it was repeated")
}

// resolveMembers is [driver.resolveMembers], and abandons the trial if that fails.
func (x *sweepTrial) resolveMembers() bool {
	d := x.d
	if d.resolveMembers() {
		return true
	}
	d.recover()
	// The requests have been repeated. A server may refuse one that has taken effect, but a leader's quorum would have
	// shown that, except for a learner.
	hidden := slices.ContainsFunc(d.Play.Doubts(), func(r *timeline.Request) bool { return r.Step == operator.Learner })
	if x.hit != nil && x.Then == "" && len(d.Play.Doubts()) > 0 && d.readsMessages() && d.answersShowCommits() && !hidden {
		x.giveUpRequest()
	}
	x.missed("the cluster did not show whether its members had changed")
	x.abandoned = true
	return false
}

// ignores reports whether a request gets neither a result nor a refusal. An error that leaves the outcome open counts
// as a refusal if it comes too early to be a timeout.
func ignores(d *driver, call *workload.Call) bool {
	d.finish(d.timeouts(2), call)
	if call.Done {
		return false
	}
	d.finish(d.timeouts(patience), call)
	return !d.Over() && !call.Refused && (!call.Done || call.Unknown)
}

// keepsIgnoring reports whether requests are ignored for as long as a connection may back off, while a node keeps
// leading all others in one term.
func keepsIgnoring(d *driver, leader raft.NodeID, request func() *workload.Call) bool {
	term, end := d.Watch().Node(leader).Seen.Term, d.World().Now()+d.timeouts(silenceTimeouts)
	for !d.Over() && ignores(d, request()) && d.leader() == leader && d.Watch().Node(leader).Seen.Term == term {
		if d.World().Now() >= end {
			return true
		}
	}
	return false
}

var followerIgnoresReads = failure.Define(failure.Kind{
	Check: script.Progress, Code: "follower-ignores-reads", About: failure.Votes,
	Detail: "{node} followed {peer} in an idle cluster, and neither served nor refused a read for {duration}, " +
		"although it answered a write and {peer} served a read",
	Summary: "{node} leaves reads unanswered while it follows {peer}",
})

// readAtIdleFollower requires a follower to serve or refuse a read, unless it ignores all clients.
func readAtIdleFollower(x *sweepTrial) {
	d, leader := x.d, x.d.leader()
	followers := without(d.running(), leader)
	if leader == raft.None || len(followers) == 0 || !d.Watch().Capabilities().Has(capability.FreshReads) {
		return
	}
	id := followers[max(slices.Index(followers, x.target), 0)]
	read := func() *workload.Call { return d.Clients().Get(id, contestedKey, d.timeouts(patience)) }
	if keepsIgnoring(d, leader, read) && d.finish(d.timeouts(2), d.readContested(leader)) > 0 &&
		!ignores(d, d.put(id)) && d.followed(leader, just(id)) {
		d.failAfterWait(followerIgnoresReads, failure.Fields{Node: id, Peer: leader, Duration: d.timeouts(silenceTimeouts)})
	}
}

var stuckAfterDiskError = failure.Define(failure.Kind{
	Check: script.Progress, Code: "stuck-after-disk-error", About: failure.Votes,
	Detail:  "{node} kept running after one failed sync, and {text}",
	Summary: "{node} neither recovers from a disk error, nor exits or refuses to work",
})

// canWorkAgain reports whether a step is a sync after whose failure a stuck node can be told from one that refuses. A
// follower that stores no more entries may be either.
func canWorkAgain(x *sweepTrial, s *step) bool {
	shows := x.Activity == interruption.Compaction && s.actor == x.target ||
		x.Activity == interruption.Write && s.actor == x.leader
	return shows && x.Backlog == 0 && s.file != nil && s.file.Kind == fileop.Sync && x.d.readsMessages()
}

// workAgain requires a node that carries on after a disk error to repeat the activity without a restart.
func workAgain(x *sweepTrial, done func() bool) {
	d, id := x.d, x.victim
	x.until(d.timeouts(2), func() bool { return !d.World().Up(id) || done() })
	x.unsent = 0
	switch {
	case !d.World().Up(id):
	case x.Activity == interruption.Compaction:
		compactAgain(d, id)
	case keepsIgnoring(d, id, func() *workload.Call { return d.put(id) }):
		if d.await(d.Trace().mark(), d.heartbeats(2), func(e *event) bool { return e.leads(id) }) != nil {
			text := fmt.Sprintf("led for %v without serving or refusing a write", d.timeouts(silenceTimeouts))
			d.failAfterWait(stuckAfterDiskError, failure.Fields{Node: id, Text: text})
		}
	}
}

// compactAgain repeats the load until a node compacts its log. A round counts against the node only if it has stored
// all entries, and the same signs have shown a compaction at every other voter.
func compactAgain(d *driver, id raft.NodeID) {
	const longestBackoff = time.Hour
	d.wait(d.timeouts(2))
	own := watchCompaction(d, id)
	for round := range repetitions + 1 {
		if round == 1 {
			if !d.allows(subject.FaultPause) {
				return
			}
			d.pauseAll(longestBackoff)
			d.resume(d.voters()...)
		}
		if !othersCompactAlone(d, own) {
			return
		}
	}
	text := fmt.Sprintf("acknowledged new entries but never compacted its log again, while every other voter did so "+
		"at least %d times", repetitions+1)
	d.failAfterWait(stuckAfterDiskError, failure.Fields{Node: id, Text: text})
}

// othersCompactAlone is one round of [compactAgain], and reports whether it counts.
func othersCompactAlone(d *driver, own *compactionWatch) bool {
	inService := func() bool {
		leader := d.commit(d.running(), 1)
		return leader != raft.None && d.World().Up(own.Node()) && d.showsLogs() && d.followed(leader, d.voters())
	}
	if !inService() {
		return false
	}
	var waiting []*compactionWatch
	for _, id := range without(d.voters(), own.Node()) {
		waiting = append(waiting, watchCompaction(d, id))
	}
	compacted := func() bool {
		waiting = slices.DeleteFunc(waiting, (*compactionWatch).poll)
		return own.poll()
	}
	for leader, writes := d.leader(), 0; writes < d.snapshotWrites(); writes += fillBatch {
		if leader == raft.None || !d.fill(leader, fillBatch) || compacted() {
			return false
		}
	}
	d.awaitSnapshotTimer()
	return inService() && !compacted() && len(waiting) == 0
}
