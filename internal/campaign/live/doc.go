// Package live runs scenarios against real raftd processes or containers, with real files and gRPC.
//
// A simulation from package sim drives the run in real time, with one proxy process per real node. The timeline,
// clients, checks and network model are therefore the same as in a simulated run. A relay passes each peer message
// through the simulated network, which may lose, delay, duplicate or hold it.
//
// # Causal order
//
// A node under test reports its state after every event; see Control.Attach in package raftpb. Each message batch names
// the state report that precedes it, and the relay holds the batch until that report arrives. The checker thus sees a
// vote before the election that it decides, and a write before its acknowledgement. If a node is killed, messages
// without a report are dropped.
//
// # Limits
//
// Clock, timer and disk faults are unsupported; see [Check]. The refinement check is skipped, because it needs to know
// which message caused each step; see [Unwatched].
//
// Runs are not deterministic: the seed controls faults and clients, but not OS scheduling or I/O. If a loaded machine
// misses a deadline without breaking an invariant, the run is inconclusive.
package live
