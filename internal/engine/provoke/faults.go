package provoke

import (
	"slices"
	"strings"
	"time"

	"raftsim/internal/engine/timeline"
	"raftsim/internal/failure"
	"raftsim/internal/wire"
	"raftsim/raft"
	"raftsim/scenarios/subject"
	"raftsim/sim"
)

// outage is how long a node stays down.
const outage = 10 * time.Millisecond

// selector selects messages. It must depend on the message alone.
type selector func(*wire.Message) bool

func everything(*wire.Message) bool { return true }

func fromLeader(m *wire.Message) bool { return m.Kind.FromLeader() }

func kinds(wanted ...wire.Kind) selector {
	return func(m *wire.Message) bool { return slices.Contains(wanted, m.Kind) }
}

// exceptPreVotes lets an isolated node with PreVote start real elections.
func exceptPreVotes(m *wire.Message) bool {
	return m.Kind != wire.PreVote && m.Kind != wire.PreVoteReply
}

// hold delays some messages until it is released. Tests hold messages instead of cutting links, because handshakes then
// still pass, so that every request is sent and seen, and no TCP backoff follows the fault.
type hold struct{ cuts []sim.CutID }

func (d *driver) count(kind string) {
	i := slices.IndexFunc(d.faults, func(f timeline.Fault) bool { return f.Kind == kind })
	if i < 0 {
		i, d.faults = len(d.faults), append(d.faults, timeline.Fault{Kind: kind})
	}
	d.faults[i].Asked++
	d.faults[i].Fired++
	if d.Injected != nil {
		d.Injected(kind)
	}
}

// holdLinks holds the selected messages on some links. If messages cannot be read, it holds all packets.
func (d *driver) holdLinks(links func(from, to raft.NodeID) bool, selected selector) *hold {
	h := &hold{}
	if d.over {
		return h
	}
	opaque := !d.readsMessages()
	for _, a := range d.watch.Nodes() {
		for _, b := range d.watch.Nodes() {
			from, to := a.ID, b.ID
			if from == to || !links(from, to) {
				continue
			}
			h.cuts = append(h.cuts, d.world.HoldIf(from, to, func(packet sim.Message) bool {
				return opaque || slices.ContainsFunc(d.trace.messagesIn(from, to, packet), selected)
			}))
		}
	}
	d.count("hold")
	d.holds = append(d.holds, h)
	return h
}

// hold holds the selected messages from some nodes to others. what names them in the log.
func (d *driver) hold(what string, from, to []raft.NodeID, selected selector) *hold {
	d.note("%s from %s to %s are held", what, failure.List(from), failure.List(to))
	links := func(a, b raft.NodeID) bool { return slices.Contains(from, a) && slices.Contains(to, b) }
	return d.holdLinks(links, selected)
}

// holdPackets holds everything on a link until the faults end, including handshakes and messages that are not decoded.
func (d *driver) holdPackets(from, to raft.NodeID) {
	if d.over {
		return
	}
	d.note("all packets from %v to %v are held", from, to)
	d.count("hold")
	d.holds = append(d.holds, &hold{cuts: []sim.CutID{d.world.Hold(from, to)}})
}

func (d *driver) release(holds ...*hold) {
	for _, h := range holds {
		if h == nil || d.over {
			continue
		}
		for _, cut := range h.cuts {
			d.world.Undo(cut)
		}
		h.cuts = nil
	}
}

// split holds all messages except those within a group, in place of the previous split. A node in no group is alone.
func (d *driver) split(groups ...[]raft.NodeID) { d.splitFor(everything, groups...) }

func (d *driver) isolateAll() { d.split() }

// only holds all messages but the selected ones, in place of the previous split.
func only(d *driver, passes ...selector) {
	d.note("all messages are held, except those of the next step")
	previous := d.partition
	d.partition = d.holdLinks(func(_, _ raft.NodeID) bool { return true }, func(m *wire.Message) bool {
		return !slices.ContainsFunc(passes, func(pass selector) bool { return pass(m) })
	})
	d.release(previous)
}

// within selects the messages between the nodes of a group.
func within(group ...raft.NodeID) selector {
	return func(m *wire.Message) bool { return slices.Contains(group, m.From) && slices.Contains(group, m.To) }
}

// splitFor is like split, but holds only the selected messages.
func (d *driver) splitFor(selected selector, groups ...[]raft.NodeID) {
	if len(groups) == 0 {
		d.note("the messages between all nodes are held")
	} else {
		var names []string
		for _, group := range groups {
			names = append(names, failure.List(group))
		}
		d.note("messages are held, except between %s", strings.Join(names, ", and between "))
	}
	apart := func(from, to raft.NodeID) bool {
		return !slices.ContainsFunc(groups, func(g []raft.NodeID) bool {
			return slices.Contains(g, from) && slices.Contains(g, to)
		})
	}
	previous := d.partition
	d.partition = d.holdLinks(apart, selected)
	d.release(previous)
}

// pause freezes a node, if that is allowed. A frozen node does not cancel its requests or start another election.
func (d *driver) pause(id raft.NodeID) {
	if d.over || !d.allows(subject.FaultPause) {
		return
	}
	d.world.Pause(id)
	d.count("pause")
	d.watch.UpdateRoles()
}

func (d *driver) resume(ids ...raft.NodeID) {
	for _, id := range ids {
		if !d.over && d.world.Paused(id) {
			d.world.Resume(id)
			d.watch.UpdateRoles()
		}
	}
}

// crash cuts the power of nodes, which lose all writes that they have not synced.
func (d *driver) crash(ids ...raft.NodeID) {
	if d.over || len(ids) == 0 {
		return
	}
	d.note("the power of %s fails, and unsynced writes are lost", failure.List(ids))
	for _, id := range ids {
		disk := d.world.Disk(id)
		losing := disk
		losing.Unsynced = sim.FateLost
		d.world.SetDisk(id, losing)
		d.world.Crash(id)
		d.world.SetDisk(id, disk)
	}
	d.count("crash")
}

func (d *driver) restart(ids ...raft.NodeID) {
	d.wait(outage)
	for _, id := range ids {
		if !d.over {
			if d.trace.clocks[id].drift == crawlingClock {
				pace(d, evenClock, id)
			}
			d.world.Restart(id)
			d.trace.refresh(id)
		}
	}
}

// duplicate makes a link deliver every message twice, if that is allowed, and returns a function that undoes it.
func (d *driver) duplicate(from, to raft.NodeID) (undo func()) {
	if d.over || !d.allows(subject.FaultDuplicate) {
		return func() {}
	}
	link := d.world.Link(from, to)
	doubling := link
	doubling.Duplicate = 1_000_000
	d.world.SetLink(from, to, doubling)
	return func() { d.world.SetLink(from, to, link) }
}

// slowDisk makes each sync of a node take longer than a round trip, if that is allowed, and returns a function that
// undoes it. A message that does not wait for its sync is then answered before the sync ends.
func (d *driver) slowDisk(id raft.NodeID) (undo func()) {
	if d.over || !d.allows(subject.FaultSlowDisk) {
		return func() {}
	}
	disk := d.world.Disk(id)
	slow := disk
	slow.SyncLatency = sim.Range{Min: d.moment(), Max: d.moment()}
	d.world.SetDisk(id, slow)
	d.note("each sync of %v takes %v", id, d.moment())
	return func() { d.world.SetDisk(id, disk) }
}

// endFaults releases all messages, evens the clocks and resumes all nodes. Crashed nodes stay down.
func (d *driver) endFaults() {
	if slices.ContainsFunc(d.holds, func(h *hold) bool { return len(h.cuts) > 0 }) {
		d.note("all held messages are released")
	}
	d.release(d.holds...)
	d.holds, d.partition = nil, nil
	d.favor(raft.None)
	d.resume(participants(d)...)
	quietNonMembers(d)
}
