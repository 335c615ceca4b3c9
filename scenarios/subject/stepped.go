package subject

import (
	"slices"
	// determinism: the cached value depends only on the type of the core
	"sync"

	"raftsim/raft"
	"raftsim/raft/replica"
	"raftsim/raft/wal"
)

// Stepped adapts a Raft core that has no threads, timers or I/O: it receives ticks, messages and proposals, and reports
// the work it needs done. go.etcd.io/raft's RawNode and ports of raft-rs work this way. M is the core's message type.
//
// Stepped supplies the rest of the node: a durable log, snapshots, a key-value store with client sessions, reads,
// membership changes and timers. Only Name and New are required.
type Stepped[M any] struct {
	// Name and Version are as in [Subject].
	Name, Version string
	// New creates a core from the state on a node's disk. It is also called once outside any run, to find out which
	// optional interfaces the core implements.
	New func(h *Host) (Core[M], error)
	// ElectionTicks is the number of ticks in the shortest election timeout. It defaults to 10. The scenario's timeouts
	// determine the length of a tick.
	ElectionTicks int
	// Unjudged and Lacks are as in [Subject]. Lacks need not list features whose interfaces the core does not implement.
	Unjudged, Lacks []string

	// Storage opens the node's durable state. It defaults to [OpenDisk].
	Storage func(fs wal.FS, birth raft.Birth) (Storage, *Found, error)
	// Machine creates an empty key-value state machine; see [kv.Decode] for its commands. It defaults to [kv.NewStore].
	Machine func() Machine

	// Tolerates and Excludes are as in [Subject]. A removed node joins again with an empty disk and a new ID, unless
	// Tolerates lists [FaultReusedID].
	Tolerates, Excludes []Fault
	// Blocking models a host that writes in its main loop. After a Ready that writes to disk, no method of the core is
	// called until the write is durable. Messages and requests queue up, and missed ticks collapse into one.
	Blocking bool
	// RetryReads models a host that repeats an unanswered ReadIndex call with the same context, every half election
	// timeout.
	RetryReads bool
	// SingleChanges passes ChangeMembers one change at a time, for a core without joint consensus.
	SingleChanges bool
}

// Core is a Raft under test. The host calls one method at a time, and after each it calls Ready until Ready returns
// false.
//
// A core that breaks one of these rules is stopped, and the violation quotes the rule:
//
//   - Every method returns, and none panics.
//   - Ready returns false once nothing is left to do.
//   - The term never decreases, and a vote never changes within a term.
//   - Entries are consecutive and leave no gap after the end of the log.
//   - An entry's term is at most the node's term.
//   - An entry with data has the Kind EntryCommand or EntryConfiguration.
//   - The commit index never decreases and never exceeds the last index.
//   - Committed entries match the log, come once and in order, and stop at the commit index.
//   - Every node ID refers to an existing node.
//   - A received snapshot is ahead of the commit index.
//
// A core may also implement [Persister], [Reader], [Transferer], [Changer], [Compacter], [Explainer] and [Cloner].
// Built-in scenarios that need a missing interface are skipped.
type Core[M any] interface {
	// Tick advances the core's clock by one tick.
	Tick()
	// Campaign starts an election now. It is only called on a voter that is not the leader.
	Campaign() error
	// Step handles a message. The core receives its own copy, which it may keep or modify.
	Step(m M) error
	// Propose appends a command to the leader's log. The core may keep the command but must not modify it.
	Propose(command []byte) error
	// Ready fills in r with the pending work and reports whether there is any.
	Ready(r *Ready[M]) bool
}

// Cloner is a [Core] that copies its own messages. A message is copied when it is sent and again when it is delivered.
// By default that uses reflection, which is slower and follows every pointer in the message.
type Cloner[M any] interface {
	// Clone returns a copy that shares no mutable memory with m.
	Clone(m M) M
}

// Persister is a [Core] that wants to know what is on the disk.
type Persister interface {
	// Persisted is called once for each Ready that returned true, in their order, when all that was to be written by then is on the disk. The
	// log, as it stands, is there up to durable.
	Persisted(durable raft.Index)
}

// Reader is a [Core] that finds an index for a read, so that no entry is written for it (Raft dissertation §6.4). Other cores' reads go
// through the log.
type Reader interface {
	// ReadIndex asks at which index a read may be served that begins now. The answer is one of [Output].Reads with the same context, or
	// never comes.
	ReadIndex(context []byte)
}

// Transferer is a [Core] that can hand over leadership.
type Transferer interface {
	TransferLeader(to uint64)
}

// Changer is a [Core] whose members can change. No other core is started on a node that the cluster did not begin with, or that has lost its disk:
// nobody could have it join.
type Changer interface {
	// ChangeMembers has a leader propose all of the changes as one. The error says why it does not. Once they take effect, [Output].Members
	// tells.
	ChangeMembers(changes []MemberChange) error
	// Match is up to where a leader knows a member's log to be its own.
	Match(member uint64) raft.Index
}

// MemberChange is what a node is to become.
type MemberChange struct {
	ID uint64
	To Standing
}

// Standing is what a node is to the cluster.
type Standing uint8

// What a node can be.
const (
	Stranger Standing = iota
	Learner
	Voter
)

// Compacter is a [Core] that can do with less of the log, and can be sent a snapshot in its place.
type Compacter interface {
	// Compact tells that the entries up to an index are not needed any more: a snapshot stands for them.
	Compact(to raft.Index) error
}

// Explainer is a [Core] that says what its messages mean in Raft's own words. Promises are then held against the disk, every step is held
// to the specification, and logs and scenarios call the messages by their usual names.
type Explainer[M any] interface {
	// Explain fills in what the message means. It leaves as empty if that is none of Raft's RPCs.
	Explain(m M, as *RPC)
}

// Host is what a core is started with, and what it may ask of its node.
type Host struct {
	// ID is the node's own. It is the number of its name, as 2 for n2, until a node of that name has lost its disk: the next of the name has a
	// greater one, since it does not know what the one before has promised.
	ID uint64
	// Voters are those the cluster began with, none for a node that is to join it.
	Voters []uint64
	// Found is what the disk holds; all zero on a new node. A core whose first term is another than 0 sets Found.Term.
	Found Found
	// ElectionTicks and HeartbeatTicks are how many ticks the shortest election timeout has, and the time between heartbeats, which has fewer.
	ElectionTicks, HeartbeatTicks int
	// Options are what the scenario asks of the cluster. A core takes of them what it has.
	replica.Options

	node *node
}

// ElectionTimeout is how many ticks an election timeout has now: at least ElectionTicks and less than twice as many. The seed decides it anew
// when the node's role or term changes.
func (h *Host) ElectionTimeout() int { return h.node.timeout }

// Start is what the log begins after: the latest snapshot on the disk or, while there is none, one of index 0 with the voters that the cluster
// began with. It is nil for a node that is to join the cluster.
func (h *Host) Start() *Snapshot {
	if h.Found.Snapshot == nil && len(h.Voters) > 0 {
		return &Snapshot{Members: Members{Voters: h.Voters}}
	}
	return h.Found.Snapshot
}

// Draw returns a number in [0,n) that the seed decides, from the stream of that name. Whatever a core leaves to chance has to come
// from here.
func (h *Host) Draw(purpose string, n uint64) uint64 { return h.node.env.Draw(purpose, n) }

// Fail stops the node and fails the run. It is for errors in methods that cannot return one, such as Ready.
func (h *Host) Fail(err error) { h.node.halt(err) }

// Logging says whether anybody reads [Host.Log].
func (h *Host) Logging() bool { return h.node.env.Logging() }

// Log writes a line to the node's log.
func (h *Host) Log(line string) { h.node.env.Log(line) }

// Snapshot returns one of what the node has applied, for a leader to send.
func (h *Host) Snapshot() *Snapshot { return h.node.snapshot() }

// Entries returns the node's log from index lo to hi, both included, as far as it is there. They are not to be altered.
func (h *Host) Entries(lo, hi raft.Index) []raft.Entry { return h.node.log.entries(lo, hi) }

// Members is who takes part in the cluster.
type Members struct {
	// Voters decide. While two majorities have to agree, Outgoing are the voters before, and Demoted those of them who are learners after that.
	Voters, Outgoing, Learners, Demoted []uint64
	// Since is the index of the entry that made it so.
	Since raft.Index
}

// Ready is what a core wants done. Role, Leader, Term, Vote and Commit stay as the core has set them until it sets them anew.
type Ready[M any] struct {
	Output
	packets pool[M]
}

// Output is the part of [Ready] that does not depend on the core's type of message.
type Output struct {
	Role raft.Role
	// Leader is whom the node believes to lead, 0 for nobody.
	Leader uint64
	// Term and Vote are written to the disk when they change, before or together with Entries.
	Term raft.Term
	Vote uint64
	// Commit is the commit index.
	Commit raft.Index

	// Entries are to be written: from the index of the first on they take the place of the log. What the log has already stays on the disk as it
	// is, and is not written again.
	Entries []raft.Entry
	// Snapshot, when not nil, came from a leader, and takes the place of log and state machine. Entries come after it.
	Snapshot *Snapshot
	// Committed are entries for the state machine to apply.
	Committed []raft.Entry
	// Members, when not nil, are others than before, by one of Committed.
	Members *Members
	// Reads are those whose index is known now.
	Reads []Read

	now, later []sent
}

// Entries makes a core's own entries those of an [Output].
func Entries[E any](list []E, entry func(E) raft.Entry) []raft.Entry {
	if len(list) == 0 {
		return nil
	}
	all := make([]raft.Entry, len(list))
	for k, e := range list {
		all[k] = entry(e)
	}
	return all
}

// Read is a read that may be served once Index is applied.
type Read struct {
	Index   raft.Index
	Context []byte
}

// Send has a message leave once everything that was to be written by now is on the disk. This is right for every message. One to the node
// itself is stepped then, without a way over the network.
func (r *Ready[M]) Send(to uint64, m M) { r.later = append(r.later, sent{to, r.packets.get(m)}) }

// SendNow has a message leave at once: it promises nothing that the disk has to hold.
func (r *Ready[M]) SendNow(to uint64, m M) { r.now = append(r.now, sent{to, r.packets.get(m)}) }

// Subject returns the subject that runs this core.
func (s Stepped[M]) Subject() *Subject {
	under := &Subject{
		Name: s.Name, Version: s.Version, Unjudged: s.Unjudged, Lacks: s.Lacks,
		Tolerates: s.Tolerates, Excludes: s.Excludes,
		stepped: true, unimplemented: sync.OnceValue(s.unimplemented),
	}
	under.Boot = func(id raft.NodeID, env replica.Env, o replica.Options) (replica.Process, error) {
		n := newNode(id, env, o, s.ElectionTicks)
		n.style = style{
			blocking:      s.Blocking,
			retryReads:    s.RetryReads,
			singleChanges: s.SingleChanges,
			reusesIDs:     !under.RenewsIDs(),
			noLearners:    slices.Contains(under.Lacks, Learners),
		}
		return s.boot(n)
	}
	return under
}

func (s Stepped[M]) boot(n *node) (replica.Process, error) {
	if err := n.open(s.Storage, s.Machine); err != nil {
		return nil, err
	}
	core, err := s.New(&n.host)
	if err != nil {
		return nil, err
	}
	n.start(newDriver(core), core)
	return n, nil
}
