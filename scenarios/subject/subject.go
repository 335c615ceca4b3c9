// Package subject defines the system under test, called the subject, and how raftsim observes its nodes.
//
// To test your own state machine on the built-in Raft, describe it as an [Application]. That takes only two further
// types, [StateMachine] and [Turn]; see docs/state-machine.md. All others are for testing a Raft.
//
// To test your own Raft, implement [Core] for a single-threaded core, and describe it as a [Stepped]; see
// docs/go-core.md. [Changer] adds membership changes. Application, Stepped and Changer each have an example, and
// package suite runs the resulting [Subject] in go test.
//
// A Raft with an event loop of its own needs the remaining types. Its Subject boots nodes that implement
// [nodeenv.Process], and optional interfaces enable more checks:
//
//   - [Observer] exposes role, term, vote, log and durable state, which the invariants and coverage need. [Partial]
//     exposes less.
//   - [Meaningful] messages enable the durable-promises and refinement checks.
//   - [Digested] exposes a hash of the store, and [Led] the known leader.
//
// A check that a subject cannot support is reported as skipped, by name. Unsupported actions do not cause violations
// either; see [Cannot] and [Subject].Lacks.
package subject

import (
	"raftsim/checker"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/statemachine"
	"raftsim/raft/nodeenv"
	"raftsim/raft/raftdef"
)

// Subject is a Raft under test.
type Subject struct {
	// Name identifies the subject in traces, results and minimal files, such as "etcd". It may contain letters, digits,
	// dots and dashes.
	Name string
	// Version identifies the build. A seed is guaranteed to replay only with the same version.
	Version string
	// Boot starts a node from its disk. The options hold the initial voters (none for a joining node) and the current
	// timeouts. The node may call the options' Applied for each applied entry.
	Boot func(id raftdef.NodeID, env nodeenv.Env, o nodeenv.Options) (nodeenv.Process, error)
	// Plain declares that the subject does not deduplicate requests. Its clients retry only requests that definitely
	// failed, and use only get, put, and cas on existing keys.
	Plain bool
	// Unjudged lists the invariants in [checker.Properties] that do not apply to this subject. It also accepts
	// "promises", or a part of that check such as "promises/pre-vote"; see docs/reference/checks.md.
	Unjudged []string
	// Lacks names the [Features] that this Raft does not have. Generated scenarios do not use them, and scenarios that
	// need them are skipped. If any other scenario uses one, its unmet expectations about leaders, counts and progress
	// are reported as not checked.
	Lacks []string
	// Options lists the further keys of a scenario's cluster section that Boot applies, such as "max_inflight". The
	// timeouts and the options of [Features] need no entry. A scenario that sets any other key gets a warning.
	Options []string
	// Tolerates adds faults to the subject's fault model, which starts as [DefaultFaults], and Excludes removes faults
	// from it. Generated scenarios stay within the model, and a failure after any other fault is labelled as outside it.
	Tolerates, Excludes []Fault
	// Timing is set if nodes ignore the timeouts that a scenario configures, or are slow to start.
	Timing Timing
	// ExactTimers declares that nodes keep to their configured timeouts, or to Timing. A timer that fires outside those
	// bounds is then a failure instead of a warning; see docs/reference/timers.md.
	ExactTimers bool
	// Variant declares the Raft's knobs and counters, and how it departs from the paper. Boot gets the knobs' values
	// and Count in its options.
	Variant raftdef.Variant
	// NoCAS is set for a Plain subject without compare-and-swap. Its clients put instead.
	NoCAS bool
	// Server is set if the nodes are real servers, whose messages are TCP segments instead of RPCs.
	Server bool
	// Declared is set by raftsim's own hosts of programs and servers. Leave it nil: [Subject.Capabilities] then derives
	// the capabilities from the other fields.
	Declared *capability.Set

	// stepped is true for a [Stepped] core, which has a contract.
	stepped bool
	// batches and electionTicks are as in [Stepped].
	batches       bool
	electionTicks int
	// unimplemented, if not nil, returns the features whose interfaces a [Stepped] core does not implement.
	unimplemented func() missingMethods
	// blockingBoot starts a [Stepped] core with Blocking. It is nil if that is already set.
	blockingBoot bootFunc
	// application is set by [Application.Subject].
	application *statemachine.Spec
}

// Ticks reports whether nodes are driven by a single tick timer, [nodeenv.TimerHeartbeat].
func (s *Subject) Ticks() bool { return s != nil && s.stepped }

// ConfirmsReads reports whether the subject is a [Stepped] core that implements [Reader].
func (s *Subject) ConfirmsReads() bool {
	return s.Ticks() && !s.unimplemented().includes(LeaseReads) // the probe derives that feature from Reader
}

// Observer is a process that exposes its state.
type Observer interface {
	// Observe fills in every field except Node and Boot. It is called after every event on the node. Changed is
	// relative to the previous call; on the first call it is Base+1, even for an empty log.
	Observe(o *checker.Observation)
}

// Shown is the amount of state that an [Observer] exposes.
type Shown uint8

const (
	// ShowsAll means a complete observation.
	ShowsAll Shown = iota
	// ShowsRoles is Role, Term, Vote, Commit and Applied.
	ShowsRoles
	// ShowsNothing means that the node has not reported any state.
	ShowsNothing
)

// Partial is an [Observer] that exposes only part of its state. The amount may grow during a run.
type Partial interface {
	Shows() Shown
}

// Led is a process that reports its known leader, or [raftdef.None].
type Led interface {
	Leader() raftdef.NodeID
}

// MaybeLed is a [Led] process that does not always report a leader.
type MaybeLed interface {
	Led
	TellsLeader() bool
}

// Digested is a process that reports a hash of its store.
type Digested interface {
	Digest() uint64
}

// Meaningful is a message that maps to a Raft RPC.
type Meaningful interface {
	nodeenv.Message
	// Meaning returns the equivalent RPC, with From, To and Incarnation set, or nil if there is none. The result is not
	// modified.
	Meaning() *raftdef.Message
}

// Sized is a message that reports whether its Size is accurate. Other messages are assumed to be accurate.
type Sized interface {
	Sized() bool
}

// MeaningOf returns the Raft RPC equivalent to a message, or nil if it is unknown.
func MeaningOf(m nodeenv.Message) *raftdef.Message {
	switch m := m.(type) {
	case *raftdef.Message:
		return m
	case Meaningful:
		return m.Meaning()
	}
	return nil
}
