package capability

import (
	"fmt"
	"strings"
	"time"

	"raftsim/internal/model/script"
	"raftsim/raft/raftdef"
)

// RepeatedSplits is the number of split votes in one election that random timeouts do not explain on a fast network.
const RepeatedSplits = 8

// Cluster describes the surroundings that a subject fixes for itself. The zero value fixes nothing.
type Cluster struct {
	// Size is the number of nodes, or 0 if a scenario may choose it.
	Size int
	// Services lists the names that the subject's own files give to the hosts of its nodes, ordered by node.
	Services []Service
	// MaxLatency is the longest one-way latency that the subject's timeouts allow for, or 0 if none is known.
	MaxLatency time.Duration
	// SplitLatency is a latency far below the election timeout at which the start-up check has seen [RepeatedSplits]
	// split votes in one election, or 0.
	SplitLatency time.Duration
	// AssumedTimeouts is set if the election timeouts are neither declared nor measured. They then limit no timer.
	AssumedTimeouts bool
	// ClockDrift is the most drift that the subject's own leases allow for, or nil if it declares none.
	ClockDrift *script.PPM
	// Warmup is how much longer than an election the cluster took to start working without faults.
	Warmup time.Duration
	// Founder is the node that the others join, or [raftdef.None] if all know their members from the start.
	Founder raftdef.NodeID
	// Forming and PerJoin are the fixed part of [Cluster.FormedBy], and the part for each node.
	Forming, PerJoin time.Duration
	// Members restricts the membership changes of a subject that has some.
	Members MemberLimits
	// BootCalls and CallsPerSecond count the system calls of all hosts in the start-up check: until the cluster worked,
	// and in each virtual second after that. They are 0 if they are unknown.
	BootCalls, CallsPerSecond int64
}

// Service is a named host of a node.
type Service struct {
	Name string
	Node raftdef.NodeID
}

// FormedBy returns when a number of nodes have usually joined each other, or 0 if they need not.
func (c *Cluster) FormedBy(nodes int) time.Duration {
	return max(c.Forming+time.Duration(nodes)*c.PerJoin, 0)
}

// FitLatency returns a latency, lowered to MaxLatency if necessary.
func (c *Cluster) FitLatency(d time.Duration) time.Duration {
	if c.MaxLatency > 0 {
		return min(d, c.MaxLatency)
	}
	return d
}

// Name returns the names of a node's services, joined by "+", or "" if it has none besides its own.
func (c *Cluster) Name(id raftdef.NodeID) string {
	var names []string
	for _, s := range c.Services {
		if s.Node == id && s.Name != id.String() {
			names = append(names, s.Name)
		}
	}
	return strings.Join(names, "+")
}

// Legend relates nodes to their services, as in "n1 is db-a, n3 is db-c". It is "" if none of them has a name.
func (c *Cluster) Legend(nodes []raftdef.NodeID) string {
	var parts []string
	for _, id := range nodes {
		if name := c.Name(id); name != "" && name != id.String() {
			parts = append(parts, fmt.Sprintf("%v is %s", id, name))
		}
	}
	return strings.Join(parts, ", ")
}
