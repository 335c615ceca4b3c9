// Package subject says what a Raft under test is, and how the testbed looks at its nodes.
//
// A [Subject] boots nodes. A node is a [replica.Process], and shows itself as well as it can:
//
//   - by [Observer]: its role, term, vote, log, and what of it is on the disk. All invariants, the classes of behaviour, `leader` and
//     the like rest on this. [Partial] says that it shows less.
//   - by [Meaningful] messages: what they promise, so that promises are held against the disk, and every step against the specification.
//   - by [Digested] and [Led]: what its store holds, and whom it follows.
//
// What is not shown is not judged, and a run names the properties that were not. It is never a violation. Neither is what fails because a Raft cannot
// do what a scenario asks for, such as to have nodes join: see [Cannot] and [Subject].Lacks.
package subject

import (
	"raftsim/checker"
	"raftsim/raft"
	"raftsim/raft/replica"
)

// Subject is a Raft under test.
type Subject struct {
	// Name is what traces, results and minimal files call it, such as "etcd": letters, digits, dots and dashes.
	Name string
	// Version tells one build of it from another. A run is reproduced for certain only with the version it was seen with.
	Version string
	// Boot starts a node from what its disk holds. It is told the members the cluster begins with (nobody for a node that is
	// to join one) and the timeouts that the node has now. The options' Applied may be called as entries are applied.
	Boot func(id raft.NodeID, env replica.Env, o replica.Options) (replica.Process, error)
	// Plain says that it knows no sessions, so that a request that reaches it twice may take effect twice. Its clients ask again only for
	// what did nothing, and only to get, to put and to cas a key that is there.
	Plain bool
	// Unjudged names the invariants of [checker.Properties] that this Raft does not promise.
	Unjudged []string
	// Lacks names the [Features] that this Raft does not have. Generated scenarios do not use them, and scenarios that
	// need them are skipped. If any other scenario uses one, its unmet expectations about leaders, counts and progress
	// are reported as not checked.
	Lacks []string
	// Tolerates adds faults to the subject's fault model, which starts as [DefaultFaults], and Excludes removes faults
	// from it. Generated scenarios stay within the model, and a failure after any other fault is labelled as outside it.
	Tolerates, Excludes []Fault
	// Timing is set if nodes ignore the timeouts that a scenario configures, or are slow to start.
	Timing Timing
	// NoCAS is set for a Plain subject without compare-and-swap. Its clients put instead.
	NoCAS bool
	// Server is set if the nodes are real servers, whose messages are TCP segments instead of RPCs.
	Server bool

	// stepped is true for a [Stepped] core, which has a contract.
	stepped bool
	// unimplemented, if not nil, returns the features whose interfaces a [Stepped] core does not implement.
	unimplemented func() []string
}

// Ticks says whether its nodes have one timer for everything, which is [replica.TimerHeartbeat] and tells them that a tick has passed.
func (s *Subject) Ticks() bool { return s != nil && s.stepped }

// Observer is a process that shows its state.
type Observer interface {
	// Observe fills in what the node is now, all but Node and Boot, which are filled in already. It is called after every event that
	// touched the node. Changed counts from the last call; at the first it is Base+1, also when the log is empty.
	Observe(o *checker.Observation)
}

// Shown says how much an [Observer] shows.
type Shown uint8

const (
	// ShowsAll is everything an observation has.
	ShowsAll Shown = iota
	// ShowsRoles is Role, Term, Vote, Commit and Applied.
	ShowsRoles
	// ShowsNothing is a node that has said nothing of itself yet, or never does.
	ShowsNothing
)

// Partial is an [Observer] that does not show everything. It may come to show more while it runs.
type Partial interface {
	Shows() Shown
}

// Led is a process that tells whom it believes to lead, or [raft.None].
type Led interface {
	Leader() raft.NodeID
}

// MaybeLed is a [Led] process that may keep to itself whom it believes to lead.
type MaybeLed interface {
	Led
	TellsLeader() bool
}

// Digested is a process that tells what its store holds by a number: equal stores have equal numbers.
type Digested interface {
	Digest() uint64
}

// Meaningful is a message that says what it means in Raft's own words.
type Meaningful interface {
	replica.Message
	// Meaning is the message as an RPC of the Raft paper, with From, To and Incarnation set, and is nil for one that promises
	// nothing and asks for nothing. It is not altered.
	Meaning() *raft.Message
}

// Sized is a message that says whether its Size can be relied on. That of any other can.
type Sized interface {
	Sized() bool
}

// MeaningOf is what a message says in Raft's own words, nil when it does not tell.
func MeaningOf(m replica.Message) *raft.Message {
	switch m := m.(type) {
	case *raft.Message:
		return m
	case Meaningful:
		return m.Meaning()
	}
	return nil
}
