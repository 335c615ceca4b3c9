package provoke

import (
	"raftsim/internal/failure"
	"raftsim/internal/model/rule"
	"raftsim/raft"
)

var _ = define(170, replacedWrites, rule.Rule{
	Name: rule.AnswerAfterCommit, Title: "clients wait for the commit", Area: rule.Clients, Section: "§5.3, §8",
	Nodes: 3, Needs: rule.Writes,
	About:      "Writes wait at an isolated leader until they time out, or until other entries commit in their place.",
	Statements: []string{failure.RuleAnswerCommitted},
	Symptoms:   lostWrites(),
}, requires(lostWrite, writeReplaced, writeExpired))

const (
	writeReplaced = "write(s) waited until the leader was replaced"
	writeExpired  = "write(s) timed out at an isolated leader"
)

// replacedWrites lets writes wait at an isolated leader, which must take neither the end of their time nor the commit
// of other entries at their indexes for success.
func replacedWrites(d *tester) {
	if d.Watch().Capabilities().WritesOnlyAccepted {
		d.evidence.Checkable, d.evidence.Remedy = false, "answer a write with status 200 once it is committed"
		d.missed("writes are answered with 202 Accepted, which promises no commit")
		return
	}
	if d.settle() != raft.None && !d.checksWrites() {
		d.evidence.Checkable, d.evidence.Remedy = false, "add a linearizable read to the client"
		d.missed(d.Watch().WritesGap() + ", and the client cannot read the written values")
		return
	}
	const failedEarly = "the isolated leader failed the write before its successor had committed"
	d.try(replaceWaitingWrites, failedEarly, writeReplaced)
	d.try(expireWaitingWrites, "no write waited at an isolated leader", writeExpired)
}

// appended reports whether the old leader has taken a write into its log, or whether that cannot be seen.
func (v *divergence) appended(d *tester) bool {
	return !d.readsMessages() || !d.showsLogs() || d.Trace().Node(v.old).led.index > v.base.index
}

func replaceWaitingWrites(d *tester) {
	v := diverge(d, d.settle(), staleWrites)
	if v == nil {
		return
	}
	// The leader's clock still crawls, so its clients outlast the repair of its log, unless that needs a timer.
	waiting, appended := pending(v.calls), v.appended(d)
	d.split(d.voters())
	d.finish(d.heartbeats(staleWrites), v.calls...)
	d.endFaults()
	d.finish(d.timeouts(1), v.calls...)
	if appended && waiting == len(v.calls) && d.settle() != raft.None {
		countCheckedWrites(d, writeReplaced, waiting)
	}
}

func expireWaitingWrites(d *tester) {
	waited := false
	v := diverge(d, d.settle(), staleWrites, func(d *tester, v *divergence) {
		waited = pending(v.calls) > 0
		d.wait(d.heartbeats(1))
		d.expire(v.old)
		if !d.paces() {
			d.finish(d.timeouts(patience), v.calls...)
		}
		d.finish(d.heartbeats(2), v.calls...)
	})
	if v != nil && waited && v.appended(d) && d.settle() != raft.None {
		countCheckedWrites(d, writeExpired, 1)
	}
}

// countCheckedWrites reads the keys, and counts situations if the reads or the entries show the fate of the writes.
func countCheckedWrites(d *tester, what string, count int) {
	read := d.readKeys()
	if read || d.findsWrites() {
		d.saw(what, count)
	}
}
