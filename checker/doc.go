// Package checker checks Raft's safety properties after every event of a run, and the linearizability of the client
// history at the end.
//
// Most callers need one of three entry points, each of which has an example:
//
//   - [LinearizableModel] checks a list of [ModelOperation] against a porcupine model of any service.
//   - [Linearizable] checks the [History] of a key-value store.
//   - [Checker] takes an [Observation] of a Raft node after each event, and returns any [Violation].
//
// # Usage
//
// Create one [Checker] per cluster. After every event on a node, pass it that node's [Observation]. Also report
// messages sent and received, votes and acknowledgements, crashes, disk wipes, applied entries, and reads requested and
// served. Checking stops at the first [Violation]:
//
//	c, err := checker.New(5, nil)
//	...
//	if v := c.Observe(at, &observation); v != nil {
//		// v names the property, the nodes and the time
//	}
//
// # Design
//
// A Checker keeps a shadow copy of every log and its own record of committed entries, and checks each node's claims
// against them. A claim that data is durable is verified after the next crash. Intermediate states within one event are
// not checked. Each property has its own file, which documents its scope and its source. The refinement property also
// checks every step against the executable specification in package spec.
//
// # Cost and guarantees
//
// An unchanged observation takes a few nanoseconds. Otherwise the cost grows with the changed entries and the cluster
// size, not with the log length. In steady state only the shadow logs allocate: 16 bytes per entry and node, 72 more
// per entry, and one bit per client request. Entries that all running members have compacted are dropped, except for
// that bit.
//
// Verdicts are deterministic. Logs are compared by 64-bit prefix hashes, so a difference is missed with a probability
// of about 2^-64. No observation causes a panic.
package checker
