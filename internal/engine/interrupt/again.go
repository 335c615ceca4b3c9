package interrupt

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"raftsim/internal/engine/driver"
	"raftsim/internal/engine/nodeset"
	"raftsim/internal/engine/observe"
	"raftsim/internal/engine/probe"
	"raftsim/internal/engine/timeline"
	"raftsim/internal/engine/trace"
	"raftsim/internal/engine/workload"
	"raftsim/internal/failure"
	"raftsim/internal/linux/fileop"
	"raftsim/internal/model/interruption"
	"raftsim/internal/model/operator"
	"raftsim/internal/model/script"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
	"raftsim/scenarios/subject"
)

// This file has the probes that require an activity to be possible: in an idle cluster, and again after a fault.

// operatorPatience is the least time that an operator's request gets. A server may wait some seconds for its members to
// be stable. The value is below the usual deadline of a client, and no multiple of a likely timer.
const operatorPatience = 23 * time.Second

// operatorRequest is the request of a trial's activity.
type operatorRequest struct {
	*driver.Request
	op    driver.Operation
	about raftdef.NodeID
	// at is the time of the request, and term that of the leader then.
	at   time.Duration
	term raftdef.Term
	// closed is set once the request need not be repeated.
	closed bool
}

// keptLeader reports whether the node that got the activity's request still leads the same term.
func (x *sweepTrial) keptLeader() bool {
	return !x.d.Over() && x.d.Leader() == x.leader && x.d.Watch().Node(x.leader).Seen.Term == x.asked.term
}

// pursueChange finds out why a membership change has not been completed without a fault. A refusal may be temporary,
// and a request that never works may be misspelled, so only a change that writes are seen to release is a failure.
func pursueChange(x *sweepTrial) {
	d, asked := x.d, x.asked
	x.probed = true // either outcome is evidence
	latest := asked.Request
	confirmed := func() bool { return asked.Confirmed() || latest.Confirmed() }
	d.Until(max(asked.at+operatorPatience-d.World().Now(), 0), confirmed)
	if !confirmed() && !latest.Change.InFlight() {
		if x.activity.removesLeader { // a server may insist on a transfer first
			x.Unfinished = false
			return
		}
		latest = d.Ask(asked.op, d.Leader(), asked.about)
		d.Until(max(d.Timeouts(driver.Patience), operatorPatience), confirmed)
	}
	if confirmed() {
		x.Unfinished, x.Reason = false, "the request was completed only late, or when it was repeated"
		return
	}
	f := failure.Fields{Node: x.leader, Term: asked.term, Text: x.Activity, From: asked.at, To: d.World().Now()}
	if d.Clients() == nil || !x.keptLeader() || !d.Fill(x.leader, 1) || !d.Fill(x.leader, 1) {
		return
	}
	if d.Until(d.Heartbeats(3), confirmed) && x.keptLeader() {
		d.FailAfterWait(needsTraffic, f)
	}
}

// requestOpen reports whether a fault has kept the operator's request from its goal. The members must be certain.
func (x *sweepTrial) requestOpen() bool {
	switch asked := x.asked; {
	case asked == nil || asked.closed || x.hit == nil && !x.overOneWayLink() || x.Then != "" || x.d.Watch().Hidden():
		return false
	case asked.op == driver.OpTransfer: // a transfer ends with its term
		return x.keptLeader() || x.Step == interruption.Start
	default:
		return x.d.Watch().Members.Voter(asked.about) == (asked.op == driver.OpRemove)
	}
}

// finishRequest repeats an interrupted request in the healed cluster. It is also the control of a trial whose fault
// came before any effect of the request.
func finishRequest(x *sweepTrial) {
	d, asked := x.d, x.asked
	asked.closed = true
	from := d.World().Now()
	stuck := x.resumeJoin()
	to := d.World().Now()
	if x.probed || x.abandoned {
		return
	}
	if asked.op != driver.OpTransfer && x.Backlog == 0 && d.Leader() != x.leader {
		d.Lead(x.leader) // it may remember the first request
	}
	end := d.World().Now() + max(d.Timeouts(driver.SilenceTimeouts), operatorPatience)
	for try := 0; !d.Over() && (try < trace.Repetitions || d.World().Now() < end); try++ {
		leader, about := d.Commit(d.Participants(), 1), asked.about
		if leader == raftdef.None {
			d.Recover()
			x.missed("no leader could be asked again")
			x.abandoned = true
			return
		}
		if about == leader && asked.op == driver.OpTransfer {
			about = x.leader
		} else if about == leader && !x.activity.removesLeader && d.Lead(x.leader) {
			leader = x.leader // a leader need not remove itself
		}
		x.probed = x.repeatAt(leader, about)
		if x.probed && stuck {
			observe.Warn(d.Watch(), joinNotResumed, failure.Fields{Node: x.leader, Peer: about, From: from, To: to})
		}
		if x.probed || x.abandoned {
			return
		}
	}
	d.Recover()
	x.giveUpRequest()
}

var joinNotResumed = failure.Define(failure.Kind{
	Check: script.Progress, Code: "join-not-resumed", About: failure.Votes,
	Detail: "the catch-up of the joiner {peer} was interrupted, and the leader {node} completed no further request " +
		"to add it until the disk of {peer} was erased",
	Rule: "a leader aborts a catch-up that makes no progress, so that the join can be tried again (dissertation §4.2.1)",
})

// resumeJoin repeats a join that was interrupted in its catch-up, before an empty disk can repair it. The leader has
// stayed and has not added the node, so no lost entry has given it an identity. It reports whether the join is stuck.
func (x *sweepTrial) resumeJoin() (stuck bool) {
	d, id := x.d, x.asked.about
	contacts := func(e *trace.Event) bool { return e.Leads(x.leader) && e.To == id }
	if x.asked.op != driver.OpJoin || !d.WipesJoiners() || d.Subject.Has(subject.Learners) ||
		d.Trace().First(x.asked.From, contacts) == nil {
		return false
	}
	for range 2 { // the leader may refuse a request until the first catch-up has timed out
		if !x.keptLeader() || !d.World().Up(id) {
			return false
		}
		d.Until(max(d.Timeouts(driver.SilenceTimeouts), operatorPatience), d.AskToResume(x.leader, id).Confirmed)
		x.probed = x.resolveMembers() && d.Watch().Members.Voter(id)
		if x.probed || x.abandoned {
			return false
		}
	}
	return x.keptLeader() && !d.CutShort()
}

// repeatAt makes the activity's request at a leader, and reports whether it was completed.
func (x *sweepTrial) repeatAt(leader, about raftdef.NodeID) bool {
	d, op := x.d, x.asked.op
	d.Ask(op, leader, about)
	reached := func() bool {
		return op != driver.OpTransfer && d.Watch().Members.Voter(about) != (op == driver.OpRemove)
	}
	moved := func() bool { return cmp.Or(d.Leader(), leader) != leader }
	// Resolving the members may replace the leader, and so hide that this one is stuck.
	if !d.Until(d.Timeouts(driver.Patience/2)+d.BootTime(), func() bool { return reached() || moved() }) {
		return false
	}
	if op != driver.OpTransfer && (!x.resolveMembers() || !reached()) {
		return false
	}
	if d.Commit(d.Running(), 1) == raftdef.None {
		d.Recover()
	}
	return true
}

func (x *sweepTrial) giveUpRequest() {
	x.Unfinished, x.abandoned = !x.d.Over() && !x.d.CutShort(), true
	x.missed("the request was not completed after the fault, although it was repeated")
}

// resolveMembers is [driver.Driver.ResolveMembers], and abandons the trial if that fails.
func (x *sweepTrial) resolveMembers() bool {
	d := x.d
	if d.ResolveMembers() {
		return true
	}
	d.Recover()
	// The requests have been repeated. A server may refuse one that has taken effect, but a leader's quorum would have
	// shown that, except for a learner.
	hidden := slices.ContainsFunc(d.Play.Doubts(), func(r *timeline.Request) bool { return r.Step == operator.Learner })
	if x.hit != nil && x.Then == "" && len(d.Play.Doubts()) > 0 && d.ReadsMessages() && d.AnswersShowCommits() && !hidden {
		x.giveUpRequest()
	}
	x.missed("the cluster did not show whether its members had changed")
	x.abandoned = true
	return false
}

var stuckAfterDiskError = failure.Define(failure.Kind{
	Check: script.Progress, Code: "stuck-after-disk-error", About: failure.Votes,
	Detail:  "{node} kept running after one failed sync, and {text}",
	Summary: "{node} neither recovers from a disk error, nor exits or refuses to work",
})

// canWorkAgain reports whether a step is a write or a sync after whose failure the messages would show a stuck node.
// The members must be certain for that.
func canWorkAgain(x *sweepTrial, s *step) bool {
	stores := s.file != nil && (s.file.Kind == fileop.Sync || s.file.Kind == fileop.Write)
	return stores && len(x.activity.operations) == 0 && !x.activity.bootstraps && x.Backlog == 0 && x.d.ReadsMessages()
}

// workAgain requires a node that carries on after a disk error to recover without a restart, which would repair it.
func workAgain(x *sweepTrial, done func() bool) {
	d, id := x.d, x.victim
	x.until(d.Timeouts(2), func() bool { return !d.World().Up(id) || done() })
	x.unsent = 0
	repeater := x.target
	if x.activity.againAtLeader {
		repeater = x.leader
	}
	if d.World().Up(id) && x.activity.again != nil && id == repeater && x.hit.file.Kind == fileop.Sync {
		x.activity.again(d, id)
	}
	if d.World().Up(id) && !d.Over() {
		d.EndFaults()
		x.restartAll()
		rejoinOrExit(d, id)
	}
}

// rejoinOrExit waits until a node has a new entry or exits. Otherwise the progress check decides, and names the stall.
// That check cannot come first, because it allows no exit.
func rejoinOrExit(d *driver.Driver, id raftdef.NodeID) {
	end := d.World().Now() + max(d.Timeouts(driver.SilenceTimeouts), operatorPatience)
	for !d.Over() && !d.CutShort() && d.World().Up(id) && d.World().Now() < end {
		if leader := d.Commit(d.Running(), 1); leader != raftdef.None && d.Followed(leader, d.Running()) {
			return
		}
		d.Wait(d.Heartbeats(1))
	}
	if d.World().Up(id) {
		d.CheckProgress()
	}
}

// writeAgain requires a node that keeps leading to serve or refuse a write.
func writeAgain(d *driver.Driver, id raftdef.NodeID) {
	leads := func(e *trace.Event) bool { return e.Leads(id) }
	if keepsIgnoring(d, id, func() *workload.Call { return d.Put(id) }) &&
		d.Await(d.Trace().Mark(), d.Heartbeats(2), leads) != nil {
		text := fmt.Sprintf("led for %v without serving or refusing a write", d.Timeouts(driver.SilenceTimeouts))
		d.FailAfterWait(stuckAfterDiskError, failure.Fields{Node: id, Text: text})
	}
}

// compactAgain repeats the load until a node compacts its log. A round counts against the node only if it has stored
// all entries, and the same signs have shown a compaction at every other voter.
func compactAgain(d *driver.Driver, id raftdef.NodeID) {
	const longestBackoff = time.Hour
	d.Wait(d.Timeouts(2))
	own := probe.WatchCompaction(d, id)
	for round := range trace.Repetitions + 1 {
		if round == 1 {
			if !d.Allows(subject.FaultPause) {
				return
			}
			d.PauseAll(longestBackoff)
			d.Resume(d.Voters()...)
		}
		for try, from := 1, d.Trace().Mark(); !othersCompactAlone(d, own); try, from = try+1, d.Trace().Mark() {
			// In the files, the leader's snapshot looks like a compaction, so such a round is repeated.
			installs := func(e *trace.Event) bool { return e.DeliveredTo(id, wire.Snapshot) }
			if try == driver.Attempts || d.Trace().First(from, installs) == nil {
				return
			}
			d.Wait(d.Timeouts(1))
			own = probe.WatchCompaction(d, id)
		}
	}
	text := fmt.Sprintf("acknowledged new entries but never compacted its log again, while every other voter did so "+
		"at least %d times", trace.Repetitions+1)
	d.FailAfterWait(stuckAfterDiskError, failure.Fields{Node: id, Text: text})
}

// othersCompactAlone is one round of [compactAgain], and reports whether it counts.
func othersCompactAlone(d *driver.Driver, own *probe.CompactionWatch) bool {
	inService := func() bool {
		leader := d.Commit(d.Running(), 1)
		return leader != raftdef.None && d.World().Up(own.Node()) && d.ShowsLogs() && d.Followed(leader, d.Voters())
	}
	if !inService() {
		return false
	}
	var waiting []*probe.CompactionWatch
	for _, id := range nodeset.Without(d.Voters(), own.Node()) {
		waiting = append(waiting, probe.WatchCompaction(d, id))
	}
	compacted := func() bool {
		waiting = slices.DeleteFunc(waiting, (*probe.CompactionWatch).Poll)
		return own.Poll()
	}
	for leader, writes := d.Leader(), 0; writes < d.SnapshotWrites(); writes += driver.FillBatch {
		if leader == raftdef.None || !d.Fill(leader, driver.FillBatch) || compacted() {
			return false
		}
	}
	d.AwaitSnapshotTimer()
	return inService() && !compacted() && len(waiting) == 0
}
