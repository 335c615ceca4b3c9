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
// Heartbeats detect lost appends. After a rejection the leader probes with one message at a time, using conflict
// hints to skip whole terms (§5.3). Only a follower's reply starts a snapshot transfer. The leader repeats a chunk, or
// a probe of more than a few KiB, only after the reply to a later heartbeat has shown a loss. It rejects proposals
// beyond [Config.MaxUncommittedBytes].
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
// entries after it are kept. The leader retains the entries that the follower needs next; see [Core.Compact].
// [Core.ReleaseSnapshot] frees a snapshot's memory until a follower needs one.
//
// The core is deterministic: its only source of randomness is [Config.Draw].
//
// # Reading the code
//
// Start with step.go, which dispatches every message, and role.go, which has every change of role. election.go and
// append.go hold the receivers of Figure 2. A leader's state is in leader.go, its replication to one member in
// leader_follower.go, and its commit rule in commit.go. "Member k" is a position in the configuration.
//
// # Features
//
// Each item gives the feature's source, its files and the scenarios that test it. "lab" means scenarios/mit-6.5840.
// paper_test.go indexes the tests for the paper's claims, and testdata/transcripts has example exchanges.
//
//   - Leader election (paper §5.2, §5.4.1): election.go. Tested by basic-election, leader-failure, rapid-timeouts,
//     simultaneous-timeouts, lab 3A.
//   - Log replication, conflict hints (paper §5.3): leader_follower.go, append.go. Tested by log-inconsistency,
//     heavy-load, lab 3B.
//   - Commit by counting the current term only (paper §5.4.2, Figure 8): commit.go. Tested by log-inconsistency
//     (earlier-term-committed), lab 3C figure-8.
//   - Persistence before replying, parallel leader writes (paper Figure 2, dissertation §10.2.1): output.go, wal.
//     Tested by every file with a crash, lab 3C persist.
//   - PreVote (dissertation §9.6): prevote.go. Tested by undisturbed-leader.
//   - CheckQuorum, leader stickiness (dissertation §6.2, §4.2.3): checkquorum.go. Tested by undisturbed-leader.
//   - ReadIndex, at followers too (dissertation §6.4): read.go, replica/reads.go. Tested by reads-when-cut-off,
//     undisturbed-leader.
//   - Lease reads (dissertation §6.4.1): lease.go. Tested by lease-reads, lease-over-restarts, lease-handed-over;
//     lease-beyond-bound breaks the bound and shows the stale read.
//   - Snapshots by policy, compaction (paper §7): install.go, snapshot, wal/compact.go, replica/snapshots.go. Tested by
//     lab 3D and 4C.
//   - InstallSnapshot in chunks, resumed after loss (paper §7, Figure 13): install.go, leader_snapshot.go. Tested by
//     late-joiner, lab 3D install-….
//   - Learners, which receive committed entries; promotion once caught up (dissertation §4.2.1): leader_replicate.go,
//     reconfigure.go, tracker/chase.go. Tested by late-joiner, membership-churn, learner-ahead-of-the-voters.
//   - Single-server changes, guarded (dissertation §4.1, erratum of 2015): reconfigure.go. Tested by membership-churn.
//   - Joint consensus, left automatically (paper §6): membership.go, reconfigure.go. Tested by membership-churn,
//     late-joiner.
//   - Replacing a voter in one joint step, after catch-up (paper §6, dissertation §4.2.1): reconfigure.go,
//     configuration.go (Swap). Tested by swapped-node.
//   - Removal of any node, the leader too (dissertation §4.2.2): reconfigure.go, admission.go. Tested by
//     membership-churn (leader-removed).
//   - Detection of wiped nodes (dissertation §3.8): admission.go. Tested by wiped-node.
//   - Leadership transfer (dissertation §3.10): transfer.go. Tested by leadership-transfer, lease-reads.
//   - Flow control by messages and bytes, probing after loss (dissertation §10.2.2): tracker. Tested by flow-control,
//     lab 3B rpc-bytes.
//   - Bound on uncommitted bytes, back-pressure: leader.go, replica/requests.go. Tested by flow-control.
//   - Sessions, their expiry by committed time (paper §8, dissertation §6.3): kv. Tested by sessions, leader-failure,
//     heavy-load (retry-deduplicated).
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
// Package tracker holds a follower's indexes and flow control, and package quorum computes majorities.
package raft
