package driver

import (
	"raftsim/internal/failure"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/script"
	"raftsim/raft/raftdef"
)

var writeNeverVisible = failure.Define(failure.Kind{
	Check: script.Progress, Code: "write-never-visible",
	Detail: "{node} acknowledged the write of {text:q} to {key}, and its reads still lacked it after {duration} " +
		"without a fault",
	Summary: "{node} acknowledges a write, and does not apply it in {duration}",
	Rule:    "a read may be stale only until its node has applied the committed entries",
})

// checkVisibility requires a leader whose reads may be stale to return a new write in the end. No history constrains
// such reads, so a state machine that has stopped would pass every other check.
func (d *Driver) checkVisibility() {
	leader := d.watch.Leader()
	if d.over || d.clients == nil || leader == raftdef.None || d.ChecksReads() || d.AnsweredEarly() ||
		!d.watch.Capabilities().Has(capability.Reads) {
		return
	}
	term, key := d.watch.Node(leader).Seen.Term, d.clients.AddKeys(1)
	write := d.clients.Put(leader, key, d.Timeouts(2))
	if d.Finish(d.Timeouts(2), write) == 0 {
		return // the progress check covers writes
	}
	limit := d.Timeouts(SilenceTimeouts)
	for end := d.World().Now() + limit; ; d.Wait(d.Timeouts(1)) {
		if d.over || d.CutShort() || d.watch.Leader() != leader || d.watch.Node(leader).Seen.Term != term {
			return
		}
		overdue := d.World().Now() >= end
		read := d.clients.Get(leader, key, d.Timeouts(2))
		d.Finish(d.Timeouts(2), read)
		if read.OK && read.Value != write.Value && overdue {
			d.FailAfterWait(writeNeverVisible,
				failure.Fields{Node: leader, Key: write.Key, Text: write.Value, Duration: limit})
		}
		if overdue || read.OK && read.Value == write.Value {
			return
		}
	}
}
