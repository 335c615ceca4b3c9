package raftdef

import (
	"errors"
	"strings"
)

var (
	// ErrChangeInFlight is returned while the previous configuration change is uncommitted.
	ErrChangeInFlight = errors.New("raft: another configuration change is in progress; retry once it is committed")
	// ErrTooEarly is returned for a configuration change before the leader has committed an entry of its term. Until
	// then, another change may be in progress (Ongaro, "bug in single-server membership changes", 2015).
	ErrTooEarly = errors.New("raft: the leader has not committed anything in its term yet; retry")
)

// ChangeError describes an invalid [Change]: Node appears in more than one list, or is [None].
type ChangeError struct{ Node NodeID }

// Error describes why the change is invalid.
func (e *ChangeError) Error() string {
	if e.Node == None {
		return "raft: the configuration change has a zero node ID"
	}
	return "raft: the configuration change lists " + e.Node.String() + " as more than one of voter, learner and removed"
}

// Change is a set of membership changes requested together.
//
// A change that both adds and removes voters is a swap. The outgoing voters keep voting until all incoming nodes have
// caught up, and one joint step then exchanges them, so fault tolerance never drops. Later changes can amend a pending
// swap:
//
//   - Joining an outgoing voter keeps it.
//   - Removing an outgoing voter, with no join in the same change, removes it immediately.
//   - Removing an incoming node cancels its join.
//   - If no incoming node remains, the outgoing voters stay. If no outgoing voter remains, the incoming nodes join
//     normally.
//   - A second swap is merged into the pending one, which then waits for all incoming nodes.
//
// Removals of non-voters and demotions to learner take effect with the first entry.
type Change struct {
	// Join lists nodes to add as voters. They start as learners and are promoted once they have caught up. A wiped
	// voter rejoins this way, and has no vote in the meantime.
	Join []NodeID
	// Learn lists nodes to add as permanent learners, or to demote.
	Learn []NodeID
	// Remove lists nodes to remove. Removal is immediate unless other nodes join.
	Remove []NodeID
	// Direct lists those nodes of Join that become voters without catching up first, with their incarnations. They
	// count towards the quorum even while they are down, and must start with [raftsim/raft.Config].DirectVoter.
	Direct []Member
}

// String returns something like "have n4 join and n1 leave".
func (c *Change) String() string {
	var parts []string
	for _, part := range [...]struct {
		ids  []NodeID
		what string
	}{{c.Join, "join"}, {c.Learn, "learn"}, {c.Remove, "leave"}} {
		if len(part.ids) == 0 {
			continue
		}
		names := make([]string, len(part.ids))
		for k, id := range part.ids {
			names[k] = id.String()
		}
		parts = append(parts, strings.Join(names, " ")+" "+part.what)
	}
	if len(parts) == 0 {
		return "have nobody come or go"
	}
	return "have " + strings.Join(parts, " and ")
}
