// Package progress checks one rule, after the clients have stopped:
//
//	If a quorum of the voters has its data and is healthy, then within the bound it has a leader that has committed
//	its log, every member in it has caught up with that leader, and it serves a new client. That client also repeats
//	the requests of the scenario's clients that have failed without a fault.
//
// Healthy means running and connected, with clocks, disks and links that no fault keeps from finishing an election.
// The bound is [Rounds] rounds, counted from when no ended fault delays anything.
//
// check.go has the entry points. Each takes a [Check] through four steps, which have the files of their names:
//
//  1. The premise selects the [Quorum] that must make progress, or names the reason why none must.
//  2. Healing ends the faults of a random quorum for `liveness`, and leaves the other nodes broken. Without it, the
//     rule applies to the nodes that the scenario has left healthy.
//  3. The wait runs the cluster until nothing is missing, or until its deadline.
//  4. The diagnosis says what is missing, from the nodes' state or else from their messages, and reports the failure.
//
// A result names each part of the premise, the healing and the bound that came into play; see [Exemption].
//
// settle.go is the wait that precedes the expectations of the end, and fails no stall. livelock.go reports a stall
// early if the nodes retry too fast for the bound to be reached.
package progress
