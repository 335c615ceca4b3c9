package operator

import (
	"time"

	"raftsim/raft/raftdef"
)

// MemberCommand is one execution of a server's command for a membership change.
type MemberCommand struct {
	// Operation is the command's key under `members`. It ran at Node, and is about Target.
	Operation    string
	Node, Target raftdef.NodeID
	Start        time.Duration
	// Returned is set once the command has ended, with the error Err.
	Returned bool
	Err      error
}

// CommandLog is a server that remembers its member commands.
type CommandLog interface {
	// MemberCommands returns the commands of all nodes so far, if the run is logged.
	MemberCommands() []*MemberCommand
}
