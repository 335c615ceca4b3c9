// Package spec is an executable specification of Raft as a next-state relation. It follows Ongaro's TLA+ specification
// (raft.tla) and uses its action names. [Search] model-checks a small cluster exhaustively.
//
// The refinement property of package invariants checks running nodes against this specification.
//
// # Usage
//
//	found := spec.Search(spec.Init(&bounds), &bounds, spec.Actions())
//	found.States    // the number of reachable states
//	found.Violation // nil, or a trace to a state that violates an invariant
//
// A [State] is a comparable value. An [Action] enumerates its successors. To see why a guard is needed, pass Search a
// modified copy of [Actions].
//
// # Shared with raft.tla
//
// Timeout, RequestVote, BecomeLeader, ClientRequest, AppendEntries, AdvanceCommitIndex, UpdateTerm,
// HandleRequestVoteRequest, HandleRequestVoteResponse, HandleAppendEntriesRequest, HandleAppendEntriesResponse,
// DropStaleResponse and Restart. A message carries at most one entry. History variables record each term's leaders, the
// committed entries and their commit terms.
//
// # Differences from raft.tla
//
//   - Sent messages are never removed and may be received any number of times. This replaces DuplicateMessage and
//     DropMessage, and makes DropStaleResponse a no-op.
//   - The disk is explicit. Persist makes a server's state durable, and Restart reverts to it. Votes and
//     acknowledgements are sent only once durable, so a request is handled twice: to take effect, and to reply.
//     [Bounds].Prompt gives the immediate writes of raft.tla.
//   - Rejections would carry only a term, so they are omitted. UpdateTerm adopts the term of any message or server
//     instead.
//   - A leader may send from any log position, since nextIndex affects only performance. A conflict is truncated and
//     replaced in one step. The commit index never decreases.
//   - StepDown models CheckQuorum, a removed leader, and a candidate returning to pre-vote. PreVote, CheckQuorum and
//     leadership transfer only restrict or hasten enabled actions, so they need no others.
//   - Snapshots add TakeSnapshot, InstallSnapshot and HandleInstallSnapshotRequest. A snapshot is a committed log
//     prefix. Compacted entries remain visible to the invariants.
//   - Membership adds ChangeConfiguration and LeaveJoint. Configurations take effect when appended (dissertation
//     chapter 4). Learners are modelled as non-members, and voters awaiting replacement as ordinary voters.
//   - Reads follow dissertation §6.4. A leader that has committed in its term records its commit index and starts a
//     heartbeat round (ReadIndex, or RequestReadIndex and HandleReadIndexRequest for a follower's read). Servers in
//     that term may acknowledge the round at any later time (ConfirmLeader). A majority for that or a later round
//     confirms the read (ConfirmRead), which is served once its index is applied (Apply, ServeRead). Each server
//     handles one read at a time, since reads interact only through mismatched replies.
//   - Leases (§6.4.1) are modelled without clocks. A server that acknowledges a leader neither votes nor campaigns
//     until EndPromise, which may occur at any time. LeaseRead is enabled while a majority is bound. A real leader
//     infers this from bounded clock drift. The search verifies, rather than assumes, that no other leader is elected
//     meanwhile.
//
// The search is deterministic: the same bounds give the same number of states on every machine.
package spec
