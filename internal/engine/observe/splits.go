package observe

import (
	"time"

	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
)

// This file tells split votes from the elections that CheckQuorum has blocked.

// rivals counts the candidates of the highest term. A node that ignored a vote request of that term, and campaigned in
// it later, is late: its timer did not race with that candidate's.
type rivals struct{ timely, late int }

func (r *rivals) add(late bool) {
	if late {
		r.late++
	} else {
		r.timely++
	}
}

func (r rivals) several() bool { return r.timely+r.late > 1 }

// raced reports whether two candidates campaigned before either had been asked by the other.
func (r rivals) raced() bool { return r.timely > 1 || r.late > 1 }

// asked records that a node handles a vote request. If it stays in an earlier term, it has ignored the request.
func (s *states) asked(id raftdef.NodeID, term raftdef.Term) {
	if n := &s.w.nodes[id]; n.Seen.Term < term {
		n.classes.askedIn = term
	}
}

// delivered is [states.asked] for a decoded message. The wire does not show when a request is handled, so it counts
// only if the receiver cannot have started an election yet.
func (s *states) delivered(m *wire.Message) {
	c, now := &s.w.nodes[m.To].classes, s.w.world.Now()
	switch {
	case m.Kind.FromLeader():
		c.heardAt = now
	case m.Kind == wire.Vote && c.timerRuns(now, s.w.Scenario.Cluster.ElectionTimeout.Min):
		s.asked(m.To, raftdef.Term(m.Term))
	}
}

// timerRuns reports whether a leader has reset the node's election timer, and that has neither expired nor been fired.
func (c *classes) timerRuns(now, timeout time.Duration) bool {
	return c.heardAt > 0 && c.firedAt <= c.heardAt && now-c.heardAt < timeout
}
