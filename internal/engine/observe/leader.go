package observe

import (
	"time"

	"raftsim/raft/raftdef"
)

// leadership is whether a majority follows a leader now, whether one ever did, and until when.
type leadership struct {
	now, ever bool
	until     time.Duration
}

// Led reports whether a majority follows a leader.
func (w *Watch) Led() bool { return w.leadership.now }

// LedSince reports whether a node has been a leader without interruption since a time.
func (w *Watch) LedSince(id raftdef.NodeID, since time.Duration) bool {
	return w.nodes[id].led.always(since)
}

// LastLed is when a majority last followed a leader; ok is false when none ever did.
func (w *Watch) LastLed() (at time.Duration, ok bool) {
	if w.leadership.now {
		return w.world.Now(), true
	}
	return w.leadership.until, w.leadership.ever
}

// Leader returns the running member that leads the highest term, or [raftdef.None]. If roles are not exposed, it returns
// the node that acknowledges writes.
func (w *Watch) Leader() raftdef.NodeID {
	if w.Hidden() {
		return w.hiddenLeader()
	}
	best := raftdef.None
	var term raftdef.Term
	for _, n := range w.all {
		later := best == raftdef.None || n.Seen.Term > term // a founder may lead term 0
		if n.Up && n.Seen.Role == raftdef.Leader && later && !w.world.Paused(n.ID) && w.member(n) {
			best, term = n.ID, n.Seen.Term
		}
	}
	return best
}

// followed reports whether a commit quorum is up and in the leader's term.
func (w *Watch) followed() bool {
	leader := w.Leader()
	if leader == raftdef.None || w.Hidden() {
		return leader != raftdef.None // who does not lead with success carries out nothing
	}
	term := w.nodes[leader].Seen.Term
	return Reaches(w.Members.Configuration, w.Members.sizes.Commit, func(v raftdef.Member) bool {
		n := &w.nodes[v.ID]
		return n.Up && n.Seen.Term == term && n.Is(v)
	})
}

// UpdateRoles re-evaluates leadership after a role change, crash, restart or pause.
func (w *Watch) UpdateRoles() {
	l := &w.leadership
	if followed := w.followed(); followed != l.now {
		l.now = followed
		if followed {
			l.ever = true
			if w.Followed != nil {
				w.Followed()
			}
		} else {
			l.until = w.world.Now()
		}
	}
	if w.RolesChanged != nil {
		w.RolesChanged()
	}
	w.abstract.changed()
}
