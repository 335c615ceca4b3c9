package driver

import (
	"cmp"
	"slices"
	"time"

	"raftsim/internal/engine/observe"
	"raftsim/internal/engine/trace"
	"raftsim/internal/failure"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/script"
	"raftsim/internal/model/variant"
	"raftsim/raft/raftdef"
)

// Fail reports a violation. One that rests on silence needs a wait that has lasted its whole time; see [snapshotLoop].
func (d *Driver) Fail(kind *failure.Kind, f failure.Fields) {
	if !d.watch.Capabilities().Waives(kind.Check) {
		if d.group != nil {
			f.RaftGroup = d.group.Name
		}
		d.watch.Fail(kind, f, f.Node, f.Peer)
		d.Wait(0)
	}
}

// RequireWrite reports whether a connected majority serves a write. If it does not, although it has followed f.Node in
// one term throughout, that is a failure of a kind, with the term and the duration added to f.
func (d *Driver) RequireWrite(group []raftdef.NodeID, kind *failure.Kind, f failure.Fields) bool {
	began, term := d.world.Now(), d.trace.Node(f.Node).Term
	for d.world.Now()-began < d.Timeouts(SilenceTimeouts) {
		if d.over || d.unsettled || len(group) == 0 || d.lacksDeclaredQuorum(group) {
			return false
		}
		if d.Commit(group, 1) != raftdef.None {
			return true
		}
	}
	if d.Leader() == f.Node && d.trace.Node(f.Node).Term == term && d.Followed(f.Node, group) {
		f.Term, f.Duration = raftdef.Term(term), (d.world.Now() - began).Round(time.Second)
		d.FailAfterWait(kind, f)
	}
	return false
}

// ChecksWrites reports whether the loss of an acknowledged write would be seen, by a later read or in the entries.
func (d *Driver) ChecksWrites() bool {
	return d.ChecksReads() || d.FindsWrites() && !d.AnsweredEarly()
}

// ChecksReads reports whether a read at the leader must be fresh, and is known to be the leader's.
func (d *Driver) ChecksReads() bool {
	if d.AnsweredEarly() {
		return false
	}
	caps := d.watch.Capabilities()
	return caps.Has(capability.FreshReads) || caps.Has(capability.Reads|capability.LeaderReads) && !d.watch.Hidden()
}

var LeaderSilent = failure.Define(failure.Kind{
	Check: script.Progress, Code: "no-heartbeats", About: failure.Votes, Rule: failure.RuleSendHeartbeats,
	Detail: "{node} won the election of term {term}, but had sent no heartbeat for {duration} when {peer} started " +
		"another; {count} leaderships ended so without any fault",
	Summary: "{node} wins term {term} and sends no heartbeat for {duration}, so {peer} starts an election (paper §5.2)",
})

// CheckHeartbeats reports leaders that stay silent. Their leaderships must have been free of faults. The progress check
// cannot see that, because its writes make a leader replicate, and another node takes over from a silent one.
func (d *Driver) CheckHeartbeats(wins []*trace.Event) {
	d.UpdateHabits()
	if f := d.trace.SilentLeaders(wins); f != nil && !d.over {
		d.Fail(LeaderSilent, *f)
	}
}

// Suppresses returns the reason why the run would not report a failure, or "".
func (d *Driver) Suppresses(kind *failure.Kind, origin failure.Origin) string {
	if !d.watch.Enabled(kind.Check) {
		return "the check " + kind.Check + " is off"
	}
	if variant.Waives(d.watch.Variant, kind.Check, kind.Code) {
		return "the variant waives " + kind.Check + "/" + kind.Code
	}
	if earlier := d.DisabledBy(kind, origin); earlier != "" {
		if d.Failures != nil && d.Failures.Any() {
			d.suppressed++
		}
		return earlier + " failed first and disabled the check " + kind.Check
	}
	return ""
}

// SuppressedByFailures counts the calls of [Driver.Suppresses] that have named one of the [Failures].
func (d *Driver) SuppressedByFailures() int { return d.suppressed }

// FailAfterWait reports that something has not happened in time, unless a snapshot loop has cut a wait short.
func (d *Driver) FailAfterWait(kind *failure.Kind, f failure.Fields) {
	if d.over || d.loop.endedWait {
		return
	}
	if kind.Check == script.Progress && d.HurryOddNode != nil && d.HurryOddNode() {
		d.Missed("a deadline was missed while the odd node was slow")
		return
	}
	d.Fail(kind, f)
}

// AnswersShowCommits reports whether a write that has succeeded is committed. After an early answer, a write succeeds
// only once a read has returned it.
func (d *Driver) AnswersShowCommits() bool {
	return d.clients != nil && !d.AnsweredEarly() && (!d.watch.Capabilities().WritesOnlyAccepted || d.ChecksReads())
}

// SilenceTimeouts is how long a node may fail to act, in election timeouts. It is the bound of the progress check, and
// covers the backoff after failed connections.
const SilenceTimeouts = 40

// lacksDeclaredQuorum reports whether a variant's quorums need more voters than a group has, in the configuration of
// any of its nodes.
func (d *Driver) lacksDeclaredQuorum(group []raftdef.NodeID) bool {
	present := func(m raftdef.Member) bool { return slices.Contains(group, m.ID) }
	return d.Quorums() != nil && slices.ContainsFunc(group, func(id raftdef.NodeID) bool {
		config := cmp.Or(d.watch.Node(id).Configuration(), d.watch.Members.Configuration)
		return !observe.Reaches(config, d.Quorums().Commit, present)
	})
}
