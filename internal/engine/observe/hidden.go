package observe

import (
	"slices"
	"time"

	"raftsim/internal/model/script"
	"raftsim/raft/kv"
	"raftsim/raft/raftdef"
	"raftsim/scenarios/subject"
	"raftsim/sim"
)

// hidden is what can be told of a cluster whose nodes do not show who leads: the node that carries out what clients write.
type hidden struct {
	// shown is the most that any node has shown so far.
	shown subject.Shown
	// meaningful says that a message has said what it means, meaningless that one has not, stored that a node has shown its store.
	meaningful, meaningless, stored bool
	// unsized says that a message has not told how long it is.
	unsized bool
	serves  raftdef.NodeID
	// writes says, by client, whether its last request was a write.
	writes map[sim.ClientID]bool
	// waiting says that clients have asked for writes since one was last carried out, and unserved since when.
	waiting  bool
	unserved time.Duration
	// lastWrite is when each node last received a write.
	lastWrite map[raftdef.NodeID]time.Duration
}

// Meaningful reports whether any message so far mapped to a Raft RPC.
func (w *Watch) Meaningful() bool { return w.hidden.meaningful }

// Hidden reports whether neither a node nor the wire shows roles. The leader is then inferred from acknowledged writes.
func (w *Watch) Hidden() bool { return w.hidden.shown == subject.ShowsNothing && !w.wireShows() }

// rolesFromWire reports whether roles and terms come from decoded messages.
func (w *Watch) rolesFromWire() bool { return w.hidden.shown == subject.ShowsNothing && w.wireShows() }

// sees takes in what a node shows after it has booted or been looked at.
func (h *hidden) sees(v subject.View) {
	if v == nil {
		return
	}
	h.shown = min(h.shown, v.Shows())
	if digest, _ := v.Store(); digest != 0 {
		h.stored = true
	}
}

// asked takes in a client's request.
func (h *hidden) asked(to raftdef.NodeID, c sim.ClientID, q *kv.Request, now time.Duration) {
	if h.writes == nil {
		h.writes = map[sim.ClientID]bool{}
		h.lastWrite = map[raftdef.NodeID]time.Duration{}
	}
	h.writes[c] = q.Op != kv.Get
	if h.writes[c] {
		h.lastWrite[to] = now
	}
	if h.writes[c] && !h.waiting {
		h.waiting, h.unserved = true, now
	}
}

// serving takes in who has answered a client.
func (w *Watch) serving(from raftdef.NodeID, c sim.ClientID) {
	h := &w.hidden
	if !h.writes[c] {
		return
	}
	h.waiting = false
	if h.serves != from {
		h.serves = from
		w.UpdateRoles()
	}
}

// Unserved returns the time since which writes have been requested without success. waiting is false if none was
// requested. It applies to [Watch.Hidden] nodes.
func (w *Watch) Unserved() (since time.Duration, waiting bool) {
	return w.hidden.unserved, w.hidden.waiting
}

// AllAskedSince reports whether every running member has received a write after t. It is for nodes that are
// [Watch.Hidden].
func (w *Watch) AllAskedSince(t time.Duration) bool {
	return !slices.ContainsFunc(w.Running(), func(n *Node) bool { return w.hidden.lastWrite[n.ID] <= t })
}

// hiddenLeader is who has answered a client's write last, if it runs.
func (w *Watch) hiddenLeader() raftdef.NodeID {
	if id := w.hidden.serves; id != raftdef.None && w.nodes[id].Up && !w.world.Paused(id) {
		return id
	}
	return raftdef.None
}

// Unjudged returns those of the given properties that the run cannot check, wholly or in part, each as "name: reason".
func (w *Watch) Unjudged(properties []string) []string {
	caps := w.Capabilities()
	var all []string
	for _, name := range properties {
		switch gap := caps.Check(name); {
		case gap.Open():
			all = append(all, name+": "+gap.Reason)
		case caps.ByWire(name):
			all = append(all, w.wireUnjudged(name)...)
			all = append(all, w.groupsUnjudged(name)...)
		case name == "refinement" && w.hidden.meaningless:
			all = append(all, name+": in part, because some messages do not identify their RPC")
		}
	}
	return all
}

// Tells reports whether the run provides the evidence that a metric needs.
func (w *Watch) Tells(m script.Metric) bool { return !w.Capabilities().Metric(m).Open() }

// Role returns a node's role. If roles are not exposed, it infers leader or follower.
func (w *Watch) Role(n *Node) raftdef.Role {
	if w.Hidden() && w.hiddenLeader() == n.ID {
		return raftdef.Leader
	}
	return n.Seen.Role
}
