package driver

import (
	"fmt"
	"slices"
	"time"

	"raftsim/internal/engine/timeline"
	"raftsim/internal/failure"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/rule"
	"raftsim/internal/model/script"
	"raftsim/raft/raftdef"
	"raftsim/scenarios/subject"
)

// Env is a run whose timeline has ended. Its functions return false once the run is over.
type Env struct {
	Play    *timeline.Play
	Subject *subject.Subject
	// RunUntil runs the simulation up to a time.
	RunUntil func(time.Duration) bool
	// Heal ends the faults of all voters that have their data, and restarts those that are down. It reports whether
	// they are a quorum. Holds stay in effect.
	Heal func() bool
	// Unhealed returns the reason why Heal has found no quorum.
	Unhealed func() string
	// CheckProgress checks that the running nodes elect a leader and serve a new client.
	CheckProgress func() bool
	// CheckProgressOf is the same check for a majority whose Raft messages to and from the other nodes are held.
	CheckProgressOf func([]raftdef.NodeID) bool
	// CheckIdleProgress is the same check without the client.
	CheckIdleProgress func() bool
	// CompareDigests compares the digests of the running nodes. It returns their hash if they have any and all agree.
	CompareDigests func() (hash string, agreed bool)
	// AnsweredEarly reports whether the run has continued after a premature commit or answer. An acknowledged write
	// may then be lost without a further bug, so reads show nothing.
	AnsweredEarly func() bool
	// DisabledBy returns the ID of an earlier failure that would hide a kind of failure at this moment, or "".
	DisabledBy func(*failure.Kind, failure.Origin) string
	// Failures is nil unless a rule is being tested.
	Failures Failures
	// CheckHistory checks what the clients have been told so far.
	CheckHistory func() bool
	// Preceded sets a clause about the latest fault, which the failures from now on mention. "" removes it.
	Preceded func(clause string)
	// PrecededByCrash is like Preceded, but only for the failures that a node's lost changes can explain.
	PrecededByCrash func(id raftdef.NodeID, clause string)
	// Interrupting sets a further clause, about the trial in progress.
	Interrupting func(clause string)
	// HurryOddNode gives a slow odd node its full speed, and reports whether there was one.
	HurryOddNode func() bool
	// ReadBack receives the outcome of the final read of each key, up to a limit on their number.
	ReadBack func(Reading)

	// Load is the load under which the subject takes snapshots.
	Load script.SnapshotLoad
}

// Failures is the run's record of the failures after which the test of a rule has continued.
type Failures interface {
	// Track names the evidence that the test collects.
	Track(*rule.Evidence)
	// NewTrial records that the cluster has settled, so that no earlier failure is the outcome of the next situation.
	NewTrial()
	// Stalled records that the test restarts a stuck cluster, whose stall no check will then see.
	Stalled()
	// Any reports whether there has been such a failure.
	Any() bool
}

const TooSmall = "the cluster is too small to keep a majority when one node fails"

func Excluded(f subject.Fault) capability.Gap {
	return capability.Gap{Reason: fmt.Sprintf("it needs the fault %s, which is excluded", f)}
}

func Allowed(under *subject.Subject, without []string, f subject.Fault) bool {
	return under.Survives(f) && !slices.Contains(without, string(f))
}

// StartGroup writes once if no Raft message has been seen yet. Some servers create a group at its first write.
func StartGroup(env Env) {
	_, traffic := env.Play.Watch.Wire(1)
	if traffic || !env.Subject.Capabilities().Has(capability.WireElections|capability.Writes) {
		return
	}
	d := New(env, nil)
	defer d.Close()
	for _, id := range d.Running() {
		if d.Finish(d.Timeouts(Patience), d.Put(id)) > 0 {
			return
		}
	}
}
