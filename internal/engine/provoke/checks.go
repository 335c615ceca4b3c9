package provoke

import (
	"time"

	"raftsim/internal/failure"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/script"
	"raftsim/raft"
)

// fail reports a violation. One that rests on silence needs a wait that has lasted its whole time; see [snapshotLoop].
func (d *driver) fail(kind *failure.Kind, f failure.Fields) {
	if !d.watch.Capabilities().Waives(kind.Check) {
		if d.group != nil {
			f.RaftGroup = d.group.Name
		}
		d.watch.Fail(kind, f, f.Node, f.Peer)
		d.wait(0)
	}
}

// requireWrite reports whether a connected majority serves a write. If it does not, although it has followed f.Node in
// one term throughout, that is a failure of a kind, with the term and the duration added to f.
func (d *driver) requireWrite(group []raft.NodeID, kind *failure.Kind, f failure.Fields) bool {
	began, term := d.world.Now(), d.trace.Node(f.Node).term
	for d.world.Now()-began < d.timeouts(silenceTimeouts) {
		if d.over || d.unsettled || len(group) == 0 {
			return false
		}
		if d.commit(group, 1) != raft.None {
			return true
		}
	}
	if d.leader() == f.Node && d.trace.Node(f.Node).term == term && d.followed(f.Node, group) {
		f.Term, f.Duration = raft.Term(term), (d.world.Now() - began).Round(time.Second)
		d.failAfterWait(kind, f)
	}
	return false
}

// checksWrites reports whether the loss of an acknowledged write would be seen, by a later read or in the entries.
func (d *driver) checksWrites() bool {
	return d.checksReads() || d.findsWrites() && !d.AnsweredEarly()
}

// checksReads reports whether a read at the leader must be fresh, and is known to be the leader's.
func (d *driver) checksReads() bool {
	if d.AnsweredEarly() {
		return false
	}
	caps := d.watch.Capabilities()
	return caps.Has(capability.FreshReads) || caps.Has(capability.Reads|capability.LeaderReads) && !d.watch.Hidden()
}

var leaderSilent = failure.Define(failure.Kind{
	Check: script.Progress, Code: "no-heartbeats", About: failure.Votes, Rule: failure.RuleSendHeartbeats,
	Detail: "{node} won the election of term {term}, but had sent no heartbeat for {duration} when {peer} started " +
		"another; {count} leaderships ended so without any fault",
	Summary: "{node} wins term {term} and sends no heartbeat for {duration}, so {peer} starts an election (paper §5.2)",
})

// checkHeartbeats reports leaders that stay silent. Their leaderships must have been free of faults. The progress check
// cannot see that, because its writes make a leader replicate, and another node takes over from a silent one.
func (d *driver) checkHeartbeats(wins []*event) {
	d.updateHabits()
	if f := d.trace.silentLeaders(wins); f != nil && !d.over {
		d.fail(leaderSilent, *f)
	}
}

// suppresses returns the reason why the run would not report a failure, or "".
func (d *driver) suppresses(kind *failure.Kind, origin failure.Origin) string {
	if !d.watch.Enabled(kind.Check) {
		return "the check " + kind.Check + " is off"
	}
	if earlier := d.DisabledBy(kind, origin); earlier != "" {
		return earlier + " failed first and disabled the check " + kind.Check
	}
	return ""
}

// failAfterWait reports that something has not happened in time, unless a snapshot loop has cut a wait short.
func (d *driver) failAfterWait(kind *failure.Kind, f failure.Fields) {
	if !d.over && !d.loop.endedWait {
		d.fail(kind, f)
	}
}

// answersShowCommits reports whether an acknowledged write is a committed one.
func (d *driver) answersShowCommits() bool {
	return d.clients != nil && !d.AnsweredEarly() && !d.watch.Capabilities().WritesOnlyAccepted
}

// silenceTimeouts is how long a node may fail to act, in election timeouts. It is the bound of the progress check, and
// covers the backoff after failed connections.
const silenceTimeouts = 40
