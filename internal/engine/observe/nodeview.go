package observe

import (
	"fmt"
	"slices"
	"strings"

	"raftsim/internal/model/capability"
	"raftsim/raft/raftdef"
	"raftsim/scenarios/subject"
)

// tailEntries is how many of a log's last entries a view shows.
const tailEntries = 8

// NodeView is a printable copy of one node's state.
type NodeView struct {
	ID         raftdef.NodeID
	Up, Paused bool
	// Boots counts the node's boots. If the node is down, the following fields hold its last state.
	Boots uint32
	raftdef.Status
	// Members is the configuration in force at the node, "" when it is down.
	Members string
	// Tail are the last entries of its log, oldest first; empty when it is down.
	Tail []raftdef.Entry
	// Digest is the hash of the store, or 0 if the node is down or does not report it.
	Digest uint64

	// stateHidden is set if the node reports nothing, and logHidden if it reports only its role and term.
	stateHidden, logHidden bool
	// fromWire is set if the vote, the log and the commit index are those that the node's messages show.
	fromWire bool
}

// Views shows every node as it is now, n1 first.
func (w *Watch) Views() []NodeView {
	views := make([]NodeView, 0, len(w.all))
	for _, n := range w.all {
		v := NodeView{ID: n.ID, Up: n.Up, Paused: w.world.Paused(n.ID), Boots: n.Boot, Status: *w.Status(n)}
		v.stateHidden, v.logHidden = w.Hidden(), !w.Subject.Capabilities().Has(capability.Logs)
		if n.View != nil {
			if g := n.View.Configuration(); g != nil {
				v.Members = g.String()
			}
			from := v.LastIndex - min(v.LastIndex-v.Base, tailEntries) + 1
			v.Tail = slices.Clone(subject.Join(n.View, from, v.LastIndex))
			v.Digest, _ = n.View.Store()
		}
		if v.fromWire = w.wireShows() && w.hidden.shown != subject.ShowsAll; v.fromWire && n.Up {
			v.Tail = w.wireTail(n.ID)
		}
		views = append(views, v)
	}
	return views
}

// String describes the node in a few lines.
func (v NodeView) String() string {
	var b strings.Builder
	state := v.Role.String()
	if v.stateHidden {
		state = "up"
	}
	switch {
	case v.Boots == 0:
		return v.ID.String() + "  not booted yet"
	case !v.Up:
		state = "down, was " + state
	case v.Paused:
		state += ", paused"
	}
	switch {
	case v.stateHidden:
		return fmt.Sprintf("%v  %s  boot %d", v.ID, strings.TrimSuffix(state, ", was up"), v.Boots)
	case v.fromWire:
		return fmt.Sprintf("%v  %s  term %d  vote %v  leader %v  boot %d\n"+
			"    on the wire: log to %d (term %d)  commit %d",
			v.ID, state, v.Term, v.Vote, v.Leader, v.Boots, v.LastIndex, v.LastTerm, v.Commit)
	case v.logHidden:
		return fmt.Sprintf("%v  %s  term %d  boot %d", v.ID, state, v.Term, v.Boots)
	}
	fmt.Fprintf(&b, "%v  %s  term %d  vote %v  leader %v  boot %d\n", v.ID, state, v.Term, v.Vote, v.Leader, v.Boots)
	fmt.Fprintf(&b, "    log to %d (term %d)  durable %d (term %d, vote %v)  commit %d  applied %d",
		v.LastIndex, v.LastTerm, v.DurableIndex, v.DurableHard.Term, v.DurableHard.Vote, v.Commit, v.Applied)
	if v.Up && v.Digest != 0 {
		fmt.Fprintf(&b, "  store %016x", v.Digest)
	}
	if v.Base > 0 {
		fmt.Fprintf(&b, "\n    snapshot up to %d (term %d)", v.Base, v.BaseTerm)
	}
	if v.ConfigurationIndex > 0 {
		fmt.Fprintf(&b, "\n    members %s  by entry %d", v.Members, v.ConfigurationIndex)
	}
	if len(v.Tail) > 0 {
		b.WriteString("\n    tail")
		for _, e := range v.Tail {
			fmt.Fprintf(&b, "  %d:t%d", e.Index, e.Term)
			if e.Kind == raftdef.EntryNoop {
				b.WriteString(" no-op")
			}
		}
	}
	return b.String()
}
