// Package invariants checks Raft's safety properties after every event of a run.
//
// Create one [Checker] per cluster. After every event on a node, pass it that node's [Observation]. Also report
// messages sent and received, votes and acknowledgements, crashes, disk wipes, applied entries, and reads requested and
// served. Checking stops at the first [Violation]:
//
//	c, err := invariants.New(3, nil)
//	...
//	o := invariants.Observation{Node: 1, Boot: 1, Changed: 1, Term: 1, DurableTerm: 2}
//	if v := c.Observe(invariants.Moment{Event: 1}, &o); v != nil {
//		fmt.Println(v.Property, v.Nodes) // durable-state [n1]
//	}
//
// # Reading order
//
//  1. observation.go defines the input, and observe.go its path through the checker.
//  2. node.go and shadow.go hold the checker's copy of each node.
//  3. invariants.go lists the properties, with the changes (change.go) that concern them.
//  4. messages.go and reads.go collect the evidence for refinement.go.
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
package invariants
