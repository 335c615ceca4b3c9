package narrative

import (
	"slices"
	"strings"
	"time"

	"raftsim/internal/engine/timers"
	"raftsim/internal/explain/recording"
	"raftsim/internal/explain/words"
	"raftsim/internal/failure"
	"raftsim/raft/raftdef"
	"raftsim/scenarios/subject"
)

// idleNodes says that nodes have not campaigned, and names any election timeouts that the scenario changed. It returns
// Raft's rule only if one of them has outwaited its timeout, and nothing for an ordinary wait.
func idleNodes(q query, v *Violation, ids []raftdef.NodeID) (text, rule string) {
	var changed []string
	overdue := false
	for _, id := range ids {
		if s := q.spell(recording.Timeouts, id, v.at); s != nil {
			changed = append(changed, s.Text)
		}
		overdue = overdue || electionDue(q, v, id) < q.Events[v.at+1].At
	}
	if !overdue && changed == nil {
		return "", ""
	}
	text, rule = words.List(ids)+" did not start an election", words.Stands
	if slices.ContainsFunc(ids, func(id raftdef.NodeID) bool { return q.Nodes[id-1].At(v.at).Shows != subject.ShowsAll }) {
		text = words.List(ids) + " reported no new election"
	}
	if v.measuresOutage() {
		text += " by " + words.Duration(failure.Midpoint(&v.Fields))
	}
	if !overdue || q.timersDelayed(ids, v.at) {
		rule = ""
	}
	if len(changed) > 0 {
		text += " (" + strings.Join(changed, ", ") + ")"
	}
	return text, rule
}

// timersDelayed reports whether a fault or a setting may keep the timer of each node from firing in the usual time.
func (q query) timersDelayed(ids []raftdef.NodeID, at int) bool {
	return !slices.ContainsFunc(ids, func(id raftdef.NodeID) bool { return !impeded(q, []raftdef.NodeID{id}, at) })
}

// electionDue returns the latest time at which a node has to campaign. A refused vote request does not postpone it.
func electionDue(q query, v *Violation, id raftdef.NodeID) time.Duration {
	heard := q.lastEvent(-1, v.at, func(e *event) bool {
		fromLeader := isAppend(e) || e.Kind == recording.Snapshot
		return e.Node == id && fromLeader && e.Term >= q.Nodes[id-1].At(q.Place(e.ID)).Term
	})
	changed := q.lastChange(id, v.at, func(was, is state) bool {
		voted := is.Vote != raftdef.None && (is.Vote != was.Vote || is.Term != was.Term)
		return voted || is.Role != was.Role || is.Runs() && !was.Runs()
	})
	start, timeout := q.Events[max(heard, changed, 0)].At, q.longestTimeout(v)
	for _, s := range recording.Timers(q.Run) { // they know the node's own timeouts and clock
		if s.Node != id || s.Timer != timers.Election || s.Start.At > q.Events[v.at].At || s.End < q.Events[v.at].At {
			continue
		}
		timeout = s.Latest - s.Start.At
		if s.Start.Cause == timers.Append || s.Start.Cause == timers.OtherMessage && heard < 0 {
			start = max(start, s.Start.At)
		}
	}
	return start + timeout
}
