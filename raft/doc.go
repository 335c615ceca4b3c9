// Package raft implements the consensus core of one node: leader election, log replication, membership changes,
// snapshots and reads. It follows Ongaro and Ousterhout, "In Search of an Understandable Consensus Algorithm" (extended
// version), and Ongaro's dissertation. A bare "§" in a comment refers to the paper.
//
// # Usage
//
// A [Core] is a state machine without I/O, clocks, goroutines or globals. The caller drives it in a loop:
//
//  1. Deliver input: [Core.Step] for messages, [Core.ElectionTimeout] and [Core.HeartbeatTimeout] when [Core.Deadlines]
//     are due, and [Core.Propose], [Core.ReadIndex], [Core.TransferLeadership] or [Core.Reconfigure] for requests.
//  2. Call [Core.Output] until no more is pending. Persist, send and apply its contents.
//  3. Report completed writes with [Core.Persisted], [Core.SnapshotDurable] and [Core.Compact].
//
// Package replica is a complete driver, and the example is a minimal one.
//
// The caller may send an Output's messages before persisting its entries: the core holds back any message that depends
// on a write until Persisted is called. Proposals made between two Outputs are sent together.
//
// # Behavior
//
// A leader starts its term with a no-op, and commits only entries of its own term by counting replicas (§5.4.2, §8). It
// writes in parallel with its followers and counts itself once its write is durable (dissertation §10.2.1). Appends are
// pipelined (§10.2.2) up to [Config.MaxInflight] and [Config.MaxInflightBytes], and batched if [Config.Linger] is set.
// Heartbeats detect lost appends. After a rejection the leader probes with one message per heartbeat, using conflict
// hints to skip whole terms (§5.3). It rejects proposals beyond [Config.MaxUncommittedBytes].
//
// Without [Config.CheckQuorum], an isolated leader stays leader until it sees a higher term, but serves no reads.
// Without [Config.PreVote], a node that reconnects after a partition deposes the leader.
//
// A configuration takes effect when its entry is appended, and is rolled back if the entry is truncated. A change of
// one voter takes one step. Larger changes use joint consensus, which the leader leaves automatically. New voters start
// as learners; see [Change]. A member is identified by its ID and [Incarnation], so a node that lost its disk cannot
// vote until it is added again. A restarted node does not know the commit index and may campaign although it was
// removed; nodes with newer logs ignore it.
//
// The caller decides when to take snapshots. A follower that needs compacted entries receives the latest snapshot in
// pipelined chunks, and the transfer resumes after a loss. The snapshot takes effect once it is durable. Matching
// entries after it are kept.
//
// The core is deterministic: its only source of randomness is [Config.Draw].
//
// # Guarantees
//
// Provided that synced writes are durable, each term has at most one leader and all nodes commit the same entry at each
// index. This holds under message loss, duplication, delay and reordering, clock errors and crashes. A majority makes
// progress if its nodes are up and can communicate within an election timeout.
//
// Step rejects, without changing state, messages from another cluster, from non-members or from a wiped node, and
// messages that violate the protocol ([ProtocolError]). No message causes a panic. Reporting a write that the core
// never requested does.
//
// Package tracker holds the leader's per-follower state, and package quorum computes majorities.
package raft
