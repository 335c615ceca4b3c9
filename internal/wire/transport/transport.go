// Package transport describes what the kernel model shows of the connections that carry Raft's messages.
package transport

import (
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
)

// State says whether a node's next request to a peer would appear at once, as a write or as a call of connect.
type State uint8

const (
	// Clear means that it would. Faults do not matter: a write to a connection succeeds during a partition.
	Clear State = iota
	// Waiting means that it may wait: for a connect, for the peer to read earlier bytes, or for a connection that a
	// library or the peer restores in its own time.
	Waiting
	// Disconnected means that a connection has failed, and that the program has yet to dial again.
	Disconnected
)

// Observer receives the facts of a [Source].
type Observer interface {
	// Read reports that the receiver has read a delivered message.
	Read(*wire.Message)
	// PathChanged reports a new state. failed is set if a connection or a connect has just failed or been abandoned,
	// which ends its calls.
	PathChanged(from, to raftdef.NodeID, s State, failed bool)
}

// Source is a process that exchanges its messages through sockets. For any other, paths are always [Clear], and a
// message is read when it is delivered.
type Source interface {
	WatchTransport(Observer)
}
