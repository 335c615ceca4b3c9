package provoke

import (
	"fmt"

	"raftsim/internal/model/rule"
	"raftsim/internal/model/script"
	"raftsim/internal/wire"
	"raftsim/raft"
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
	// Entries is the length of the log at the first transfer, or else after the load.
	Entries int
	// Reason says why no snapshot was sent.
	Reason string
}

// TryLoad keeps a node away during the load of a rule, and looks for snapshots.
func TryLoad(env Env, want script.Rule) Sighting {
	startGroup(env)
	d := newDriver(env, want.Without)
	defer d.Close()
	if d.Clients() == nil || !env.Heal() || len(d.voters()) < 3 {
		return Sighting{}
	}
	r := newData(d)
	a := r.planAbsence(want.Load)
	leader := r.converge()
	if leader == raft.None {
		return Sighting{}
	}
	a.run(leader)
	if a.load.written == 0 {
		return Sighting{}
	}
	entries := a.load.indexes.last
	if first := d.Trace().first(0, func(e *event) bool { return e.sentBy(e.From, wire.Snapshot) }); first != nil {
		entries = min(entries, max(first.Index, first.node.led.index)+fillBatch)
	}
	return Sighting{
		Sent: a.back.installed || a.back.sent != nil, Taken: a.tookSnapshot(), Opaque: a.opaque(), Overloaded: !a.caughtUp,
		Entries: int(entries), Reason: a.whyNoSnapshot(),
	}
}

// snapshotRemedy is the same for every rule that needs a snapshot, so that a result gives it once.
func snapshotRemedy() string {
	return fmt.Sprintf("if the server takes snapshots, set its threshold and retained log below %d entries",
		rule.FewWrites)
}
