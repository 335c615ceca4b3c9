package probe

import (
	"fmt"

	"raftsim/internal/engine/driver"
	"raftsim/internal/engine/trace"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/rule"
	"raftsim/internal/model/script"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
	"raftsim/scenarios/subject"
)

// This file finds out whether a load leads to a snapshot.

// Sighting is what one load has shown of a subject's snapshots. It is zero if the cluster did not work.
type Sighting struct {
	// Sent is set if a follower that had missed the load got a snapshot, and Taken if a node's files show one.
	Sent, Taken bool
	// Opaque is set if the messages would not show a transfer.
	Opaque bool
	// Overloaded is set if the load was too much for the subject, or too expensive to simulate.
	Overloaded bool
	// LeftBehind is set if the follower never caught up, as when a leader compacts its log and sends no snapshot.
	LeftBehind bool
	// Entries is the length of the log at the first transfer, or else after the load.
	Entries int
	// Reason says why no snapshot was sent.
	Reason string
}

// TryLoad keeps a node away during the load of a rule, and looks for snapshots.
func TryLoad(env driver.Env, want script.Rule) Sighting {
	driver.StartGroup(env)
	d := driver.New(env, want.Without)
	defer d.Close()
	if d.Clients() == nil || !env.Heal() || len(d.Voters()) < 3 {
		return Sighting{}
	}
	r := NewReplicas(d)
	a := r.PlanAbsence(want.Load)
	leader := r.Converge()
	if leader == raftdef.None {
		return Sighting{}
	}
	a.Run(leader)
	if a.load.written == 0 {
		return Sighting{}
	}
	entries := a.load.indexes.last
	// A log may begin with a snapshot, which a leader sends when it backs up that far. The load has not caused that one.
	ofLoad := func(e *trace.Event) bool {
		return e != nil && e.Kind == wire.Snapshot && (!e.Has.All(wire.HasIndex) || e.Index > a.load.indexes.after)
	}
	if first := d.Trace().First(0, ofLoad); first != nil {
		entries = min(entries, max(first.Index, first.Node.Led.Index)+driver.FillBatch)
	}
	return Sighting{
		Sent: a.back.installed || ofLoad(a.back.sent), Taken: a.TookSnapshot(), Opaque: a.Opaque(),
		Overloaded: !a.caughtUp,
		Entries:    int(entries), Reason: a.WhyNoSnapshot(), LeftBehind: a.LeftBehind() && !d.Over(),
	}
}

// SnapshotRemedy is the same for every rule that needs a snapshot, so that a result gives it once.
func SnapshotRemedy(caps capability.Set) string {
	if caps.Has(capability.Harnessed) {
		return ""
	}
	if caps.Has(capability.StateMachine) && !caps.Has(capability.Internals) {
		if gap := caps.Feature(subject.Snapshots); gap.Open() {
			return "if the core takes snapshots, enable them in its adapter: " + gap.Reason
		}
		return "check that the core sends Host.Snapshot to a follower that needs compacted entries, and that Explain " +
			"identifies that message"
	}
	return fmt.Sprintf("if the server takes snapshots, set its threshold and retained log below %d entries; "+
		"if not, add snapshot to skip_faults in its server file", rule.FewWrites)
}
