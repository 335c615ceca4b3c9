package watch

import (
	"slices"
	"time"

	"raftsim/raft"
	"raftsim/scenarios/script"
)

// office is what a leader's time in office rests on where it checks its quorum: who has answered it, and when.
type office struct {
	term   raft.Term
	config *raft.Configuration
	// since is when it came to lead with that configuration, answered when others have answered it since, by name.
	since    time.Duration
	answered []time.Duration
	// due is the earliest time at which it can have been without a majority for too long.
	due time.Duration
}

// hears is which leader a node has heard from last, and when.
type hears struct {
	from raft.NodeID
	at   time.Duration
}

// obeys is told of a message that a node is about to handle: it may be its leader's.
func (p *promises) obeys(to raft.NodeID, m *raft.Message) {
	if n := &p.w.nodes[to]; (m.Kind == raft.MsgAppendEntries || m.Kind == raft.MsgInstallSnapshot) && m.Term >= n.Seen.Term {
		n.hears = hears{m.From, p.w.world.Now()}
	}
}

// encourages judges a node that says that another could win an election: none does that hears from a leader (Raft dissertation §9.6).
func (p *promises) encourages(n *Node, to raft.NodeID) {
	s, h := &n.Seen, &n.hears
	if ago := p.w.world.Now() - h.at; p.steady && s.Role == raft.Follower && s.Leader != raft.None && s.Leader == h.from && ago < p.w.Scenario.Cluster.ElectionTimeout.Min {
		p.broken(n.ID, "%v grants %v a pre-vote, but heard from leader %v %v ago", n.ID, to, h.from, ago)
	}
}

// steady says whether nodes keep the cluster's time: none is paused, and neither clocks nor timers are altered.
func steady(s *script.Scenario) bool {
	return !slices.ContainsFunc(s.Timeline, func(e script.Entry) bool {
		switch e.Action.(type) {
		case script.SetTimers, script.SetTimeouts, script.Pause:
			return true
		}
		return e.AltersClocks()
	})
}

// patience is for how long at most a leader stays in office without an answer from a majority: it may look just before an election timeout
// has passed, and looks again within the longest one. A heartbeat may leave before it does.
func patience(c *script.Cluster) time.Duration {
	return c.ElectionTimeout.Min + c.ElectionTimeout.Max + c.Heartbeat
}

// backed is told of a message that a node is about to handle: it may be an answer to a leader.
func (p *promises) backed(to raft.NodeID, m *raft.Message) {
	if m.Kind != raft.MsgAppendReply && m.Kind != raft.MsgInstallReply {
		return
	}
	if o := &p.w.nodes[to].office; m.Term == o.term && int(m.From) < len(o.answered) {
		o.answered[m.From] = p.w.world.Now()
	}
}

// leads judges a node that sends what only a leader may.
func (p *promises) leads(n *Node, term raft.Term) {
	o, s, now, g := &n.office, &n.Seen, p.w.world.Now(), n.Configuration() // which may be another than was seen last
	switch {
	case s.Role != raft.Leader || s.Term != term:
		return // it has just been elected, or the message has waited for the disk
	case o.term != term || o.config != g:
		o.term, o.config, o.since = term, g, now
		o.answered = append(o.answered[:0], make([]time.Duration, len(p.w.nodes))...)
		o.due = now + patience(&p.w.Scenario.Cluster)
		return
	case now <= o.due:
		return
	}
	if g == nil {
		return
	}
	last := o.majority(n.ID, g.Voters, now)
	if len(g.Outgoing) > 0 {
		last = min(last, o.majority(n.ID, g.Outgoing, now))
	}
	if o.due = last + patience(&p.w.Scenario.Cluster); now > o.due {
		p.broken(n.ID, "%v still leads term %d, and no majority of the voters has answered it for %v", n.ID, term, now-last)
	}
}

// majority is since when a majority of the voters has answered the leader, itself among them if it is one.
func (o *office) majority(leader raft.NodeID, voters []raft.Member, now time.Duration) time.Duration {
	times := make([]time.Duration, len(voters))
	for k, v := range voters {
		if times[k] = max(o.answered[v.ID], o.since); v.ID == leader {
			times[k] = now
		}
	}
	slices.Sort(times)
	return times[(len(times)-1)/2]
}
