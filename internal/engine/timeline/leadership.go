package timeline

import (
	"slices"
	"time"

	"raftsim/internal/engine/observe"
	"raftsim/raft/raftdef"
)

// Leadership says how far a cluster has got towards having a leader.
type Leadership struct {
	// Leader is the result of [Play.ReachableLeader].
	Leader raftdef.NodeID
	// Connected reports whether a running node reaches a quorum, and Campaigned whether such a node has campaigned since
	// the cluster last had a leader or lacked a quorum.
	Connected, Campaigned bool

	since time.Duration
}

// leaderships records the changes of a [Leadership], at most one for each instant.
type leaderships struct {
	changes []Leadership
	// keepAll is set if a check looks back further than the previous instant.
	keepAll bool
}

func (l *leaderships) add(next Leadership) {
	if last := len(l.changes) - 1; last >= 0 && l.changes[last].since == next.since {
		l.changes = l.changes[:last]
	}
	unchanged := l.at(next.since)
	unchanged.since = next.since
	if next == unchanged {
		return
	}
	if !l.keepAll && len(l.changes) > 1 {
		l.changes = slices.Delete(l.changes, 0, 1)
	}
	l.changes = append(l.changes, next)
}

func (l *leaderships) at(t time.Duration) Leadership {
	for _, change := range slices.Backward(l.changes) {
		if change.since <= t {
			return change
		}
	}
	return Leadership{}
}

// LeadershipBefore returns the state just before a time. A time in the past requires [Play.KeepLeaderships].
func (p *Play) LeadershipBefore(t time.Duration) Leadership { return p.leaderships.at(max(t-1, 0)) }

// KeepLeaderships retains every later change.
func (p *Play) KeepLeaderships() { p.leaderships.keepAll = true }

// Leadership returns the current state.
func (p *Play) Leadership() Leadership {
	leader := p.ReachableLeader()
	l := Leadership{Leader: leader, Connected: leader != raftdef.None || p.QuorumConnected(), since: p.World.Now()}
	if leader != raftdef.None || !l.Connected {
		return l
	}
	campaigns := func(n *observe.Node) bool {
		return (n.Seen.Role == raftdef.Candidate || n.Seen.Role == raftdef.PreCandidate) && p.reachesQuorum(n)
	}
	l.Campaigned = p.leaderships.at(l.since).Campaigned || slices.ContainsFunc(p.Watch.Running(), campaigns)
	return l
}
