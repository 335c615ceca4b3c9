package driver

import (
	"raftsim/internal/engine/observe"
	"raftsim/internal/engine/trace"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
)

// This file drives one secondary group of a subject with several Raft groups.

// probedKeys bounds the keys that are tried to find groupKeys keys whose writes go to a group.
const probedKeys, groupKeys = 24, 4

// secondary is the group that a driver tests, if that is not the primary one.
type secondary struct {
	observe.Group
	// keys lists the keys whose writes were seen to append to the group's log.
	keys []int
	// leader has sent the latest message of a leader, in the given term and boot.
	leader raftdef.NodeID
	term   int64
	boot   uint32
}

// InGroup runs a test with a driver that sees only a secondary group, and then ends its faults. If the test needs
// writes, it runs only if some of the clients' keys belong to that group.
func (d *Driver) InGroup(g observe.Group, needsWrites bool, test func(*Driver)) {
	s := &secondary{Group: g}
	in := &Driver{
		Env: d.Env, world: d.world, watch: d.watch, cluster: d.cluster, without: d.without,
		trace: trace.AttachGroup(d.world, d.watch, g.Name), group: s,
	}
	defer in.Close()
	in.trace.Observer = func(e *trace.Event) {
		if e.Leads(e.From) && e.Term >= s.term {
			s.leader, s.term, s.boot = e.From, e.Term, d.world.Boots(e.From)
		}
	}
	if !needsWrites || in.findKeys(d) {
		test(in)
	}
	in.EndFaults()
	d.over = in.over
}

// Group returns the secondary group under test, or nil for the primary group.
func (d *Driver) Group() *observe.Group {
	if d.group == nil {
		return nil
	}
	return &d.group.Group
}

// findKeys gives the driver of a secondary group the clients, and reports whether any of their writes reach the group.
func (d *Driver) findKeys(primary *Driver) bool {
	leader := d.Settle()
	if leader == raftdef.None {
		return false
	}
	d.clients = primary.clients
	for key := 0; key < probedKeys && len(d.group.keys) < groupKeys; key++ {
		from := d.trace.Mark()
		appends := func(e *trace.Event) bool { return e.SentBy(leader, wire.Append) && len(e.Entries) > 0 }
		call := d.PutKey(leader, key)
		succeeded := d.Finish(d.Timeouts(1), call) > 0
		if !call.Done {
			break
		}
		if succeeded && d.trace.Count(from, appends) > 0 {
			d.group.keys = append(d.group.keys, key)
			d.Wait(d.Moment()) // the copy for a slower follower must not count for the next key
		}
	}
	return len(d.group.keys) > 0
}

// Leader returns the running leader of the group under test, or raftdef.None.
func (d *Driver) Leader() raftdef.NodeID {
	g := d.group
	switch {
	case g == nil:
		return d.watch.Leader()
	case g.leader == raftdef.None, !d.world.Up(g.leader), d.world.Paused(g.leader), d.world.Boots(g.leader) != g.boot,
		d.trace.Node(g.leader).Term > g.term:
		return raftdef.None
	}
	return g.leader
}

// FindsWrites reports whether writes are followed in the entries of the group under test. Only the primary's are.
func (d *Driver) FindsWrites() bool { return d.group == nil && d.watch.FindsWrites() }

// PreVotes reports whether the group under test uses PreVote.
func (d *Driver) PreVotes() bool {
	if d.group != nil {
		return d.group.PreVotes
	}
	return d.watch.PreVotes()
}
