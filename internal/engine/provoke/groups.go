package provoke

import (
	"slices"
	"time"

	"raftsim/internal/engine/observe"
	"raftsim/internal/model/rule"
	"raftsim/internal/wire"
	"raftsim/internal/wire/check"
	"raftsim/raft"
)

// This file extends the rules and the audit to the secondary groups of a subject with several Raft groups.

const (
	// groupsPerRun bounds the secondary groups in which one run tests a rule. The seed picks them.
	groupsPerRun = 2
	// probedKeys bounds the keys that are tried to find groupKeys keys whose writes go to a group.
	probedKeys, groupKeys = 24, 4
)

// secondary is the group that a driver tests, if that is not the primary one.
type secondary struct {
	observe.Group
	// keys lists the keys whose writes were seen to append to the group's log.
	keys []int
	// leader has sent the latest message of a leader, in the given term and boot.
	leader raft.NodeID
	term   int64
	boot   uint32
}

// testGroups repeats a rule's test in some secondary groups. The rules about clients concern the service as a whole.
func testGroups(d *driver, r *rule.Rule) {
	groups := slices.DeleteFunc(d.watch.Groups(), func(g observe.Group) bool {
		return len(g.Voters) < 3 || g.MembersVary && check.NeedsVoters(r.Check, r.Code)
	})
	applies := r.Needs&rule.Messages != 0 && r.Area != rule.Membership // a member command names no group
	if len(groups) == 0 || !applies || r.Needs&rule.Writes != 0 && d.clients == nil {
		return
	}
	first := d.world.Draw("provoked group", uint64(len(groups)))
	for _, g := range slices.Concat(groups[first:], groups[:first])[:min(len(groups), groupsPerRun)] {
		if d.over {
			return
		}
		in := inGroup(d, g)
		in.note("testing the rule in group %s", g.Name)
		if r.Needs&rule.Writes == 0 || in.findKeys(d) {
			testOf(r.Name).run(in)
		}
		in.endFaults()
		in.trace.detach()
		d.over = in.over
		d.saw("situation(s) in group "+g.Name, in.evidence.Total())
		d.recover()
	}
}

// inGroup returns a driver without clients that sees only a secondary group.
func inGroup(d *driver, g observe.Group) *driver {
	s := &secondary{Group: g}
	t := &trace{world: d.world, groups: func(name string) bool { return name == g.Name }}
	t.detach = func() { d.watch.OnGroupWire = nil }
	d.watch.OnGroupWire = func(m *wire.Message, delivered bool) {
		if m.Group != g.Name {
			return
		}
		t.add(m, delivered)
		if !delivered && m.Kind.FromLeader() && m.Term >= s.term {
			s.leader, s.term, s.boot = m.From, m.Term, d.world.Boots(m.From)
		}
	}
	return &driver{
		Env: d.Env, world: d.world, watch: d.watch, cluster: d.cluster, without: d.without, trace: t, group: s,
	}
}

// findKeys gives the driver of a secondary group the clients, and reports whether any of their writes reach the group.
func (d *driver) findKeys(primary *driver) bool {
	leader := d.settle()
	if leader == raft.None {
		return false
	}
	d.clients = primary.clients
	for key := 0; key < probedKeys && len(d.group.keys) < groupKeys; key++ {
		from := d.trace.mark()
		appends := func(e *event) bool { return e.sentBy(leader, wire.Append) && len(e.Entries) > 0 }
		call := d.putKey(leader, key)
		succeeded := d.finish(d.timeouts(1), call) > 0
		if !call.Done {
			break
		}
		if succeeded && d.trace.count(from, appends) > 0 {
			d.group.keys = append(d.group.keys, key)
			d.wait(d.moment()) // the copy for a slower follower must not count for the next key
		}
	}
	return len(d.group.keys) > 0
}

// leader returns the running leader of the group under test, or raft.None.
func (d *driver) leader() raft.NodeID {
	g := d.group
	switch {
	case g == nil:
		return d.watch.Leader()
	case g.leader == raft.None, !d.world.Up(g.leader), d.world.Paused(g.leader), d.world.Boots(g.leader) != g.boot,
		d.trace.nodes[g.leader].term > g.term:
		return raft.None
	}
	return g.leader
}

// findsWrites reports whether writes are followed in the entries of the group under test. Only the primary's are.
func (d *driver) findsWrites() bool { return d.group == nil && d.watch.FindsWrites() }

// preVotes reports whether the group under test uses PreVote.
func (d *driver) preVotes() bool {
	if d.group != nil {
		return d.group.PreVotes
	}
	return d.watch.PreVotes()
}

// listenToGroups runs listen, and then waits for the rest of the limit until each running voter of each secondary
// group has campaigned or shown that it leads.
func listenToGroups(d *driver, limit time.Duration, listen func()) {
	type voter struct {
		group string
		id    raft.NodeID
	}
	silent, end := map[voter]bool{}, d.world.Now()+limit
	for _, g := range d.watch.Groups() {
		for _, id := range g.Voters {
			if d.world.Up(id) {
				silent[voter{g.Name, id}] = true
			}
		}
	}
	d.watch.OnGroupWire = func(m *wire.Message, delivered bool) {
		if !delivered && (m.Kind == wire.Vote || m.Kind == wire.PreVote || m.Kind.FromLeader()) {
			delete(silent, voter{m.Group, m.From})
		}
	}
	listen()
	d.until(max(end-d.world.Now(), 0), func() bool { return len(silent) == 0 })
	d.watch.OnGroupWire = nil
}
