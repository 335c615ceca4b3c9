package server

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"time"

	"raftsim/checker"
	"raftsim/internal/hosts/serverfile"
	"raftsim/raft/kv"
	"raftsim/raft/raftdef"
	"raftsim/scenarios/subject"
)

// state is the part of a node's Raft state that its log reveals.
type state struct {
	role raftdef.Role
	term raftdef.Term
}

var _ subject.View = (*node)(nil)

// matchRole updates the node's state from a line that one of its daemons has printed.
func (n *node) matchRole(d *daemon, line string) {
	n.server.noteUnknownSetting(line)
	log := &n.file.Log
	for _, p := range []struct {
		role raftdef.Role
		*serverfile.Pattern
	}{{raftdef.Leader, log.Leader}, {raftdef.Follower, log.Follower}, {raftdef.Candidate, log.Candidate}} {
		if p.Pattern == nil {
			continue
		}
		match := p.FindStringSubmatch(line)
		if match == nil {
			continue
		}
		term := n.cluster.latestTerm
		if group := p.SubexpIndex("term"); group >= 0 {
			number, err := strconv.ParseUint(match[group], 10, 63)
			if err != nil {
				n.machine.Abort(fmt.Errorf("line %d of the server file captured %q as the term", p.Line, match[group]))
			}
			term = raftdef.Term(number)
		} else if p.role == raftdef.Leader && n.logged != (state{raftdef.Leader, term}) {
			term++ // without terms in the log, elections are numbered instead
		}
		n.cluster.matched[p.role] = true
		var name string
		if i := p.SubexpIndex("group"); i >= 0 {
			name = match[i]
		}
		if n.logsSecondary(d, name, state{p.role, term}) {
			return
		}
		n.logged = state{p.role, term}
		n.cluster.claimants = slices.DeleteFunc(n.cluster.claimants, func(other *node) bool { return other.id == n.id })
		if p.role == raftdef.Leader {
			n.cluster.claimants = append(n.cluster.claimants, n)
			n.cluster.elected(n.id, term)
		}
		return
	}
}

// reviseLeader tests the guess that the latest node to log a leadership has deposed the one before. Without terms in
// the log, nothing else orders their claims. It is called for each successful request, which began at a time. A write
// that began after the latest claimant had stopped refutes the guess, if an earlier claimant is still running.
func (c *cluster) reviseLeader(q *kv.Request, begun time.Duration) {
	if q.Op != kv.Put || len(c.claimants) < 2 {
		return
	}
	earlier, latest := c.claimants[len(c.claimants)-2], c.claimants[len(c.claimants)-1]
	w := earlier.env.World()
	runs := func(n *node) bool { return c.nodes[n.id] == n && w.Up(n.id) }
	guessed := earlier.Shows() == subject.ShowsRoles && !earlier.file.Log.HasTerms() && latest.id == c.latestLeader
	if !guessed || runs(latest) || !runs(earlier) {
		return
	}
	c.unledSince = cmp.Or(c.unledSince, w.Now())
	if begun < c.unledSince {
		return
	}
	earlier.machine.Warn(fmt.Sprintf("it and %v both claimed to lead, and writes went on without %[1]v, so the roles "+
		`are a guess; capture (?P<term>\d+) in log.leader, or set log.follower`, latest.id))
	c.claimants = c.claimants[:len(c.claimants)-1]
	earlier.logged = state{raftdef.Leader, c.latestTerm + 1}
	c.elected(earlier.id, earlier.logged.term)
}

// News implements [subject.View].
func (n *node) News(*raftdef.Status, *checker.Observation) subject.News {
	shown := n.Shows() != subject.ShowsNothing
	if n.observed == nil || shown && *n.observed != n.logged || n.observedChanges != n.cluster.changes {
		return subject.Anything
	}
	if n.superseded() {
		if n.logged = (state{raftdef.Follower, n.cluster.latestTerm}); shown {
			return subject.Anything
		}
	}
	return subject.Nothing
}

// superseded reports whether the node is assumed to follow the latest leader, although its log does not say so. Few
// servers log every new term, or every time that they step down.
func (n *node) superseded() bool {
	log, latest := &n.file.Log, n.cluster.latestTerm
	switch {
	case n.logged.role == raftdef.Candidate && log.HasTerms():
		return n.logged.term <= latest
	case n.logged.role == raftdef.Leader && log.Follower != nil:
		return n.logged.term < n.heardTerm
	}
	return n.logged.term < latest
}

// state returns the node's role and term, from its messages if they are decoded and otherwise from its log.
func (n *node) state() state {
	if n.cluster.rolesOnWire() {
		role, term := n.cluster.decoder.State(n.id)
		return state{role, term}
	}
	return n.logged
}

// rolesOnWire reports whether messages show the roles. A sole voter leads without sending any.
func (c *cluster) rolesOnWire() bool {
	return c.decoder != nil && c.decoder.Trouble() == "" && !c.hadSoleVoter
}

// Show implements [subject.View].
func (n *node) Show(_ subject.News, s *raftdef.Status, o *checker.Observation) {
	now := state{role: raftdef.Follower}
	if n.Shows() != subject.ShowsNothing { // otherwise the engine fills in the status from the wire
		now = n.logged
		*s = raftdef.Status{ID: n.id, Role: now.role, Term: now.term}
	}
	*o = checker.Observation{Node: o.Node, Boot: o.Boot, Role: now.role, Term: now.term}
	if n.observed == nil {
		o.Changed = 1
	}
	if len(n.Configuration().Voters) == 1 || len(n.cluster.confirmed.Voters) == 1 {
		// A sole voter logs its victory before the term is durable, and may win the same term again after a crash.
		o.Role = raftdef.Follower
	}
	n.observed, n.observedChanges = &now, n.cluster.changes
}

// Shows implements [subject.View]. Log patterns are the fallback for runs whose messages do not show the roles.
func (n *node) Shows() subject.Shown {
	if n.file.Log.Leader == nil || n.cluster.rolesOnWire() || n.server.logsMixGroups() {
		return subject.ShowsNothing
	}
	return subject.ShowsRoles
}

// Configuration implements [subject.View]. It includes a change that may or may not have taken effect.
func (n *node) Configuration() *raftdef.Configuration { return n.cluster.proposed }

// Incarnation implements [subject.View].
func (n *node) Incarnation() raftdef.Incarnation {
	return raftdef.FirstIncarnation + raftdef.Incarnation(n.env.Wipes())
}

// ConfirmedMembers returns the members according to the successful member commands, and the number of changes.
func (n *node) ConfirmedMembers() (*raftdef.Configuration, raftdef.Index) {
	return n.cluster.confirmed, n.cluster.changes
}

// A server does not reveal the rest of [subject.View].

func (*node) Leader() (raftdef.NodeID, bool)             { return raftdef.None, false }
func (*node) Entries(_, _ raftdef.Index) []raftdef.Entry { return nil }
func (*node) Store() (uint64, func() []byte)             { return 0, nil }
