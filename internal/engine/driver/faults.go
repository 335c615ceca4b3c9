package driver

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"raftsim/internal/engine/nodeset"
	"raftsim/internal/engine/timeline"
	"raftsim/internal/engine/trace"
	"raftsim/internal/failure"
	"raftsim/internal/fault"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
	"raftsim/scenarios/subject"
	"raftsim/sim"
)

// Outage is how long a node stays down.
const Outage = 10 * time.Millisecond

// Hold delays some messages until it is released. Tests hold messages instead of cutting links, because handshakes then
// still pass, so that every request is sent and seen, and no TCP backoff follows the fault.
type Hold struct {
	cuts []sim.CutID
	// fault is nil if the run was over.
	fault *fault.Fault
}

// Open starts a fault of the test in the run's record, and logs it.
func (d *Driver) Open(kind, text string, nodes ...raftdef.NodeID) *fault.Fault {
	d.Note("%s", text)
	record := d.world.Faults()
	_, origin := record.Acting()
	return record.Open(&fault.Fault{Origin: origin, Kind: kind, Text: text, Nodes: nodes})
}

// Inject makes a change that lasts until the simulator undoes it, as a restart undoes a crash.
func (d *Driver) Inject(f *fault.Fault, change func()) {
	d.world.Faults().Apply(f, change)
	d.world.Faults().Settle(f)
}

// holdLinks holds the selected messages on some links. A nil selector stands for all of Raft's messages. If messages
// cannot be read, it holds all packets.
func (d *Driver) holdLinks(text string, links func(from, to raftdef.NodeID) bool, selected trace.Selector) *Hold {
	h := &Hold{}
	if d.over {
		return h
	}
	f, opaque := d.Open("hold", text), !d.ReadsMessages()
	h.fault, f.Selective = f, selected != nil && !opaque
	if selected == nil {
		selected = trace.Everything
	}
	d.Inject(f, func() {
		for _, a := range d.watch.Nodes() {
			for _, b := range d.watch.Nodes() {
				from, to := a.ID, b.ID
				if from == to || !links(from, to) {
					continue
				}
				h.cuts = append(h.cuts, d.world.HoldIf(from, to, func(packet sim.Message) bool {
					return opaque || slices.ContainsFunc(d.trace.MessagesIn(from, to, packet), selected)
				}))
			}
		}
	})
	d.holds = append(d.holds, h)
	return h
}

// Hold holds the selected messages from some nodes to others. what names those messages.
func (d *Driver) Hold(what string, from, to []raftdef.NodeID, selected trace.Selector) *Hold {
	links := func(a, b raftdef.NodeID) bool { return slices.Contains(from, a) && slices.Contains(to, b) }
	return d.holdLinks(fmt.Sprintf("%s from %s to %s are held", what, failure.List(from), failure.List(to)), links,
		selected)
}

// HoldPackets holds the matching packets on a link, whether or not they carry Raft's messages. what names those
// packets. A nil match stands for all of them, including handshakes.
func (d *Driver) HoldPackets(what string, from, to raftdef.NodeID, match func(sim.Message) bool) *Hold {
	h := &Hold{}
	if d.over {
		return h
	}
	f := d.Open("hold", fmt.Sprintf("%s from %v to %v are held", what, from, to))
	h.fault, f.Selective = f, match != nil
	d.Inject(f, func() { h.cuts = []sim.CutID{d.world.HoldIf(from, to, match)} })
	d.holds = append(d.holds, h)
	return h
}

// Release delivers the held messages, and logs that.
func (d *Driver) Release(holds ...*Hold) {
	for _, h := range holds {
		if h != nil && len(h.cuts) > 0 && h.fault.Effects > 0 {
			d.Note("the hold that began at %v ends", h.fault.Start.At.Round(100*time.Microsecond))
		}
	}
	d.undo(holds...)
}

// ReleaseExceptSplit ends all holds but that of the latest split.
func (d *Driver) ReleaseExceptSplit() {
	d.Release(slices.DeleteFunc(slices.Clone(d.holds), func(h *Hold) bool { return h == d.partition })...)
}

// IsSplit reports whether a split has been made since the faults last ended.
func (d *Driver) IsSplit() bool { return d.partition != nil }

// undo is [Driver.Release] for a caller whose own log line implies the end of the holds.
func (d *Driver) undo(holds ...*Hold) {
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

// Split holds all messages except those within a group, in place of the previous split. A node in no group is alone.
func (d *Driver) Split(groups ...[]raftdef.NodeID) { d.SplitFor(nil, groups...) }

func (d *Driver) IsolateAll() { d.Split() }

// Only holds all messages but the selected ones, in place of the previous split.
func (d *Driver) Only(passes ...trace.Selector) {
	const text = "all messages are held, except those of the next step"
	previous := d.partition
	d.partition = d.holdLinks(text, func(_, _ raftdef.NodeID) bool { return true }, func(m *wire.Message) bool {
		return !slices.ContainsFunc(passes, func(pass trace.Selector) bool { return pass(m) })
	})
	d.undo(previous)
}

// SplitFor is like split, but holds only the selected messages.
func (d *Driver) SplitFor(selected trace.Selector, groups ...[]raftdef.NodeID) {
	apart := func(from, to raftdef.NodeID) bool {
		return !slices.ContainsFunc(groups, func(g []raftdef.NodeID) bool {
			return slices.Contains(g, from) && slices.Contains(g, to)
		})
	}
	previous := d.partition
	d.partition = d.holdLinks(d.describeSplit(selected != nil, groups), apart, selected)
	d.undo(previous)
}

// describeSplit names the nodes that a split isolates, or else its groups. It leaves out the nodes that have never run.
func (d *Driver) describeSplit(selective bool, groups [][]raftdef.NodeID) string {
	messages := "messages"
	if selective {
		messages = "some messages"
	}
	var connected []string
	var alone []raftdef.NodeID
	for _, n := range d.watch.Nodes() {
		if n.Boot > 0 {
			alone = append(alone, n.ID)
		}
	}
	for _, group := range groups {
		if len(group) > 1 {
			connected, alone = append(connected, failure.List(group)), nodeset.Without(alone, group...)
		}
	}
	switch {
	case len(connected) == 0:
		return messages + " between all nodes are held"
	case len(connected) == 1 && len(alone) > 0:
		return messages + " to and from " + failure.List(alone) + " are held"
	}
	return messages + " are held, except between " + strings.Join(connected, ", and between ")
}

// Pause freezes a node, if that is allowed. A frozen node does not cancel its requests or start another election.
func (d *Driver) Pause(id raftdef.NodeID) {
	if d.over || !d.Allows(subject.FaultPause) {
		return
	}
	d.Inject(d.Open("pause", id.String()+" is paused", id), func() { d.world.Pause(id) })
	d.watch.UpdateRoles()
}

func (d *Driver) Resume(ids ...raftdef.NodeID) {
	for _, id := range ids {
		if !d.over && d.world.Paused(id) {
			d.world.Resume(id)
			d.watch.UpdateRoles()
		}
	}
}

// Crash cuts the power of nodes, which lose their unsynced writes. If the subject rules that out, it kills them.
func (d *Driver) Crash(ids ...raftdef.NodeID) {
	if d.over || len(ids) == 0 {
		return
	}
	text := fmt.Sprintf("the power of %s fails, and unsynced writes are lost", failure.List(ids))
	fate := sim.FateLost
	if d.Subject.Capabilities().KillsOnly {
		text, fate = "a crash kills "+failure.List(ids)+", and unsynced writes are kept", sim.FateKept
	}
	d.Inject(d.Open("crash", text, ids...), func() {
		for _, id := range ids {
			timeline.CrashWith(d.Play, id, fate)
		}
	})
}

func (d *Driver) Restart(ids ...raftdef.NodeID) {
	d.Wait(Outage)
	for _, id := range ids {
		if !d.over {
			if d.trace.Drift(id) == CrawlingClock {
				d.Pace(EvenClock, id)
			}
			d.world.Restart(id)
			d.trace.Refresh(id)
		}
	}
}

// Duplicate makes a link deliver every message twice, if that is allowed, and returns a function that undoes it.
func (d *Driver) Duplicate(from, to raftdef.NodeID) (undo func()) {
	if d.over || !d.Allows(subject.FaultDuplicate) {
		return func() {}
	}
	f := d.Open("duplicate", fmt.Sprintf("messages from %v to %v arrive twice", from, to), from, to)
	before := d.world.Counters().Duplicated
	end := timeline.ChangeLink(d.Play, f, from, to, func(l *sim.Link) { l.Duplicate = sim.Certain })
	return func() {
		f.Effects = int(d.world.Counters().Duplicated - before)
		end()
	}
}

// SlowDisk makes each sync of a node take longer than a round trip, if that is allowed, and returns a function that
// undoes it. A message that does not wait for its sync is then answered before the sync ends.
func (d *Driver) SlowDisk(id raftdef.NodeID) (undo func()) {
	if d.over || !d.Allows(subject.FaultSlowDisk) {
		return func() {}
	}
	slow := sim.Range{Min: d.Moment(), Max: d.Moment()}
	f := d.Open("slow-disk", fmt.Sprintf("each sync of %v takes %v", id, d.Moment()), id)
	d.world.Faults().Await(f, fault.Sync)
	return timeline.ChangeDisk(d.Play, f, id, func(disk *sim.Disk) { disk.SyncLatency = slow })
}

// EndFaults releases all messages, evens the clocks and resumes all nodes. Crashed nodes stay down.
func (d *Driver) EndFaults() { d.endFaults(d.Participants(), nil) }

// endFaults is like [Driver.EndFaults], but resumes only some nodes, and keeps a split unless that is nil.
func (d *Driver) endFaults(resumed []raftdef.NodeID, split *Hold) {
	ended := slices.DeleteFunc(d.holds, func(h *Hold) bool { return h == split })
	d.holds, d.partition = nil, split
	if split != nil {
		d.holds = []*Hold{split}
		d.Release(ended...)
	} else if slices.ContainsFunc(ended, func(h *Hold) bool { return len(h.cuts) > 0 }) {
		d.Note("all held messages are released")
	}
	d.undo(ended...)
	d.Favor(raftdef.None)
	d.Resume(resumed...)
	quietNonMembers(d)
}
