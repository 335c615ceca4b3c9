package rules

import (
	"raftsim/internal/engine/driver"
	"raftsim/internal/engine/situation"
	"raftsim/internal/failure"
	"raftsim/internal/model/rule"
	"raftsim/raft/raftdef"
)

var _ = situation.Define(170, replacedWrites, rule.Rule{
	Name: rule.AnswerAfterCommit, Title: "clients wait for the commit", Area: rule.Clients, Section: "§5.3, §8",
	Nodes: 3, Needs: rule.Writes,
	About:      "Writes wait at an isolated leader until they time out, or until other entries commit in their place.",
	Statements: []string{failure.RuleAnswerCommitted},
	Symptoms:   situation.LostWrites(),
}, situation.Requires(situation.LostWrite, writeReplaced, writeExpired))

const (
	writeReplaced = "write(s) waited until the leader was replaced"
	writeExpired  = "write(s) timed out at an isolated leader"
)

// replacedWrites lets writes wait at an isolated leader, which must take neither the end of their time nor the commit
// of other entries at their indexes for success.
func replacedWrites(d *situation.Tester) {
	if d.Watch().Capabilities().WritesOnlyAccepted {
		d.Evidence.Checkable = false
		const reason = "the answer to a write promises no commit (writes: early, or 202 Accepted)"
		d.Moot(reason, writeReplaced, writeExpired)
		d.Missed(reason)
		return
	}
	if d.Settle() != raftdef.None && !d.ChecksWrites() {
		d.Evidence.Checkable, d.Evidence.Remedy = false, "add a linearizable read to the client"
		d.Missed(d.Watch().WritesGap() + ", and the client cannot read the written values")
		return
	}
	const failedEarly = "the isolated leader failed the write before its successor had committed"
	d.Try(replaceWaitingWrites, failedEarly, writeReplaced)
	d.Try(expireWaitingWrites, "no write waited at an isolated leader", writeExpired)
}

// appended reports whether the old leader has taken a write into its log, or whether that cannot be seen.
func (v *divergence) appended(d *situation.Tester) bool {
	return !d.ReadsMessages() || !d.ShowsLogs() || d.Trace().Node(v.old).Led.Index > v.base.Index
}

func replaceWaitingWrites(d *situation.Tester) {
	v := diverge(d, d.Settle(), driver.StaleWrites)
	if v == nil {
		return
	}
	// The leader's clock still crawls, so its clients outlast the repair of its log, unless that needs a timer.
	waiting, appended := driver.Pending(v.calls), v.appended(d)
	d.Split(d.Voters())
	d.Finish(d.Heartbeats(driver.StaleWrites), v.calls...)
	d.EndFaults()
	d.Finish(d.Timeouts(1), v.calls...)
	if appended && waiting == len(v.calls) && d.Settle() != raftdef.None {
		countCheckedWrites(d, writeReplaced, waiting)
	}
}

func expireWaitingWrites(d *situation.Tester) {
	waited := false
	v := diverge(d, d.Settle(), driver.StaleWrites, func(d *situation.Tester, v *divergence) {
		waited = driver.Pending(v.calls) > 0
		d.Wait(d.Heartbeats(1))
		d.Expire(v.old)
		if !d.Paces() {
			d.Finish(d.Timeouts(driver.Patience), v.calls...)
		}
		d.Finish(d.Heartbeats(2), v.calls...)
	})
	if v != nil && waited && v.appended(d) && d.Settle() != raftdef.None {
		countCheckedWrites(d, writeExpired, 1)
	}
}

// countCheckedWrites reads the keys, and counts situations if the reads or the entries show the fate of the writes.
func countCheckedWrites(d *situation.Tester, what string, count int) {
	read := d.ReadKeys()
	if read || d.FindsWrites() {
		d.Saw(what, count)
	}
}
