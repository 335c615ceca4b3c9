package verdict

import (
	"cmp"
	"fmt"

	"raftsim/internal/engine/timeline"
	"raftsim/internal/failure"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/noeffect"
	"raftsim/internal/model/script"
	"raftsim/scenarios/subject"
)

// omit adds notes to the result, as data and as text.
func (r *Result) omit(notes ...noeffect.Note) {
	r.Omissions, r.NotExercised = append(r.Omissions, notes...), append(r.NotExercised, noeffect.Lines(notes)...)
}

// omissions returns the faults, loads and expectations of the scenario that had no effect in this run.
func (r *Run) omissions() []noeffect.Note {
	notes := r.play.Omissions(r.wantsNoCommits)
	add := func(topic, detail, reason string) {
		notes = append(notes, noeffect.Note{Topic: topic, Detail: detail, Reason: reason})
	}
	for _, l := range r.expect.within {
		if !l.happened {
			add("leader", fmt.Sprintf(" within %d terms", l.Terms), fmt.Sprintf("there was no %s to count from", l.Of))
		}
	}
	if r.expect.noFailover {
		add(string(script.Failover), "", "no leader was lost, so there was no failover to measure")
	}
	if reason := r.progress.shortfall(); reason != "" {
		add(noeffect.Liveness, "", reason)
	}
	if wiped := r.watch.Strangers(); len(wiped) > 0 && (r.expect.replicas || r.expect.membership) {
		add(failure.List(wiped), "", "wiped and never added again, so its state was not checked")
	}
	if r.expect.history && r.play.Answered() == 0 && r.watch.Capabilities().Has(capability.Writes) {
		add(noeffect.History, "", "no operation completed, so it is trivially linearizable")
	}
	if r.replication.missing(r) {
		add(noeffect.Replication, "", "writes were acknowledged, but no append carried an entry, so no log was checked")
	}
	if r.play.SelectsUnnamedMessages() {
		add("messages", "", timeline.UnnamedMessages+", so a fault that selects RPCs may have matched none")
	}
	if reason := r.missingSnapshot(); reason != "" {
		add("audit", ": snapshot_writes", reason)
	}
	c, n := r.play.World.Counters(), &r.scenario.Network
	for _, fault := range []struct {
		set         script.PPM
		count       uint64
		key, effect string
	}{
		{n.Loss, c.Lost, "loss", "lost"},
		{n.Duplicate, c.Duplicated, "duplicate", "duplicated"},
		{n.Reorder, c.Reordered, "reorder", "reordered"},
	} {
		if fault.set > 0 && fault.count == 0 {
			add("network", ": "+fault.key, "no message was "+fault.effect)
		}
	}
	return notes
}

// missingSnapshot returns the reason why an audit that was to cause a snapshot transfer has seen none, or "".
func (r *Run) missingSnapshot() string {
	writes := 0
	for _, want := range r.provocation.wants {
		audit, _ := want.(script.Audit)
		writes = max(writes, audit.SnapshotWrites)
	}
	if writes == 0 || r.watch.SnapshotsSent() > 0 || r.watch.States().Has(script.StateSnapshotInstalled) {
		return ""
	}
	if _, decoded := r.watch.Wire(1); !decoded {
		return "it needs a program whose messages are decoded; for another Raft, set cluster.snapshot_every"
	}
	if made := r.provocation.writesLimitedTo; made > 0 {
		return fmt.Sprintf("no snapshot was sent within %d writes, and more would exceed the limit of system calls", made)
	}
	return cmp.Or(r.watch.Capabilities().Need(capability.Writes).Reason,
		fmt.Sprintf("no snapshot was sent; it needs three voters, the fault crash or delay, and a threshold below %d",
			writes))
}

// wantsNoCommits says whether the file expects that nothing is committed while an entry lasts, or
// where it happens.
func (r *Run) wantsNoCommits(e *script.Entry) bool {
	for _, x := range r.scenario.Expect {
		c, ok := x.Want.(script.Counts)
		if !ok || c.To == 0 || c.To <= e.Trigger.From || c.From > max(e.Trigger.From, e.Trigger.To) {
			continue
		}
		for _, k := range c.Comparisons {
			if k.Metric == script.Commits && k.Holds(0) && !k.Holds(1) {
				return true
			}
		}
	}
	return false
}

// beyond says what the scenario has asked for that the Raft under test does not have, and "" for nothing.
func (r *Run) beyond() string {
	switch s, c := r.opts.Subject, &r.scenario.Cluster; {
	case c.PreVote && !s.Has(subject.PreVote):
		return "it has no " + subject.PreVote
	case c.CheckQuorum && !s.Has(subject.CheckQuorum):
		return "it has no " + subject.CheckQuorum
	}
	return r.play.Beyond()
}
