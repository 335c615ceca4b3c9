package progress

import (
	"time"

	"raftsim/internal/failure"
	"raftsim/raft/raftdef"
)

// steadyTimeouts is the part of an unchanging stall that shows all of it, in election timeouts.
const steadyTimeouts = 12

// steadiness tracks since when a wait has seen no change, so that an explanation need not repeat the rest of the wait.
// No verdict depends on it.
type steadiness struct {
	leader, commit lastChange
	nodes          []lastChange
	// begun is the start of the latest wait, and looked the time of its last look.
	begun, looked time.Duration
	// loop is the time by which a livelock had filled one series of packets, or 0.
	loop time.Duration
}

type lastChange struct {
	value [2]uint64
	at    time.Duration
}

func (c *lastChange) note(now time.Duration, a, b uint64) {
	if value := [2]uint64{a, b}; c.value != value || c.at == 0 {
		c.value, c.at = value, now
	}
}

// NoteChanges is called in each step of a wait. Most waits end within an election timeout, and cost nothing here.
func (env *Env) NoteChanges(begun time.Duration) {
	s, w, now := &env.steady, env.Watch, env.now()
	if now-begun < env.Scenario.Cluster.ElectionTimeout.Max {
		return
	}
	if len(s.nodes) != len(w.Nodes()) {
		s.nodes = make([]lastChange, len(w.Nodes()))
	}
	s.begun, s.looked = begun, now
	s.leader.note(now, uint64(w.Leader()), w.Elections)
	s.commit.note(now, uint64(w.Commit), 0)
	for i, n := range w.Nodes() {
		s.nodes[i].note(now, uint64(env.LastIndex(n.ID)), uint64(n.Seen.Applied))
	}
}

// RepeatsFrom returns the time from which a stall only repeats itself, or 0. A stall without a leader has none,
// because its elections all differ.
func (env *Env) RepeatsFrom(f *failure.Fields, failedAt time.Duration) time.Duration {
	s, timeout := &env.steady, env.Scenario.Cluster.ElectionTimeout.Max
	switch {
	case f.Leader == raftdef.None || failedAt != s.looked:
		return 0
	case s.loop > 0 || s.nodes == nil:
		return s.loop
	case f.Stall == failure.StallBehind:
		return max(s.begun, s.leader.at, s.nodes[f.Node-1].at) + steadyTimeouts*timeout
	}
	return max(s.begun, s.leader.at, s.commit.at) + steadyTimeouts*timeout
}
