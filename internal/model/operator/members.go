package operator

import "raftsim/raft/raftdef"

// Standing is a node's part in a configuration.
type Standing uint8

// The standings of a node.
const (
	NonMember Standing = iota
	Learner
	Voter
)

// StandingIn returns a node's standing in a configuration.
func StandingIn(c *raftdef.Configuration, id raftdef.NodeID) Standing {
	switch {
	case c.Voter(id):
		return Voter
	case c.Member(id):
		return Learner
	}
	return NonMember
}

// Administrator is one boot of a server whose members are known only from the commands that have changed them.
type Administrator interface {
	// Change runs, once, the member command that gives a node a standing, even while another change is pending. A success
	// is recorded. After an error, or if the server goes down first, the change stays pending.
	Change(id raftdef.NodeID, to Standing, done func(error))
	// Resolve ends a node's pending change with the standing that the cluster has shown.
	Resolve(id raftdef.NodeID, as Standing)
}
