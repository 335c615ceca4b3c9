package timeline

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"raftsim/internal/model/capability"
	"raftsim/internal/model/script"
	"raftsim/raft"
	"raftsim/raft/replica"
	"raftsim/sim"
)

// act does what an entry says, to those it has bound.
func (t *timeline) act(e *entry) {
	if e.OnceAt != nil {
		t.askOnce(e)
		return
	}
	w := t.p.World
	switch a := e.Action.(type) {
	case script.Crash:
		for _, id := range e.nodes {
			if w.Crash(id) {
				t.crashedBy[id] = e.place + 1
				e.effects++
			} else if int(id) > t.p.Scenario.Cluster.Nodes && w.Boots(id) == 0 {
				e.futile = fmt.Sprintf(
					"%v had not started; to keep it down, write join: {nodes: %[1]v, start: false}", id)
			}
		}
		t.p.Watch.Note("line %d: crash %v", e.Position.Line, e.nodes)
	case script.Restart:
		for _, id := range e.nodes {
			if t.restart(id) {
				t.crashedBy[id] = 0
				e.effects++
			}
		}
		t.p.Watch.Note("line %d: restart %v", e.Position.Line, e.nodes)
	case script.Wipe:
		for _, id := range e.nodes {
			if !t.wipe(id) {
				continue
			}
			e.effects++
			if t.crashedBy[id] = e.place + 1; !e.Trigger.Ends() {
				w.Restart(id)
			}
		}
		t.p.Watch.Note("line %d: wipe %v", e.Position.Line, e.nodes)
	case script.Join:
		if a.InsteadOf != nil {
			t.p.Watch.Note("line %d: join %v instead of %v", e.Position.Line, e.nodes, e.groups[0])
		} else {
			t.p.Watch.Note("line %d: join %v", e.Position.Line, e.nodes)
		}
		t.join(e, &a)
	case script.Remove:
		t.p.Watch.Note("line %d: remove %v", e.Position.Line, e.nodes)
		t.p.membership.want(e, replica.Change{Remove: e.nodes})
	case script.Run:
		t.run(e, a.Name)
	case script.Stop:
		t.stop(e, a)
	case script.Upgrade:
		t.upgrade(e, a)
	case script.Snapshot:
		if t.p.caps.Has(capability.Operated) {
			t.run(e, t.p.caps.Operator.Snapshot)
			return
		}
		for _, id := range e.nodes {
			if w.Compact(id) {
				e.effects++
			}
		}
		t.p.Watch.Note("line %d: snapshot of %v", e.Position.Line, e.nodes)
	case script.SetClock:
		t.changes = append(t.changes, e.place)
		e.effects = t.setClocks(e, a.Jump, a.Offset != nil)
		t.p.Watch.Note("line %d: clock of %v", e.Position.Line, e.nodes)
	case script.SetDisk:
		t.changes = append(t.changes, e.place)
		e.effects, e.faults = t.setDisks(e), t.diskFaults(e)
		t.p.Watch.Note("line %d: disk of %v", e.Position.Line, e.nodes)
	case script.RotDisk:
		if t.p.caps.Has(capability.Operated) {
			t.rotServer(e, a)
			return
		}
		t.rot(e, a)
		t.p.Watch.Note("line %d: corrupt the disk of %v", e.Position.Line, e.nodes)
	case script.Pause:
		for _, id := range e.nodes {
			if w.Pause(id) {
				t.pausedBy[id] = e.place + 1
				e.effects++
			}
		}
		t.p.Watch.Note("line %d: pause %v", e.Position.Line, e.nodes)
		t.p.Watch.UpdateRoles()
	case script.Partition:
		t.partition(e)
		t.p.Watch.Note("line %d: partition %v", e.Position.Line, e.groups)
		t.p.Watch.LinksChanged()
	case script.Hold:
		if names := strings.Join(a.Messages, " "); names != "" {
			t.eachLink(e, func(from, to raft.NodeID) sim.CutID { return w.HoldSome(from, to, names) })
		} else {
			t.eachLink(e, w.Hold)
		}
		t.p.Watch.Note("line %d: %s from %v to %v are held", e.Position.Line, messages(a.Messages), e.groups[0], e.groups[1])
	case script.Cut:
		t.cut(e, &a)
		t.p.Watch.LinksChanged()
	case script.Heal:
		if w.Heal() {
			e.effects++
		}
		t.p.Watch.Note("line %d: heal", e.Position.Line)
		t.p.Watch.LinksChanged()
	case script.SetNetwork, script.SetTimeouts:
		t.changes = append(t.changes, e.place)
		e.effects, e.disturbed = t.apply(e), t.disturbed()
		if e.groups != nil {
			t.p.Watch.Note("line %d: network from %v to %v", e.Position.Line, e.groups[0], e.groups[1])
		} else {
			t.p.Watch.Note("line %d: %s on %v", e.Position.Line, a.Verb(), e.nodes)
		}
	case script.SetApply:
		t.changes = append(t.changes, e.place)
		t.setApply(e)
		t.p.Watch.Note("line %d: applying an entry takes %v on %v", e.Position.Line, a.Time, e.nodes)
	case script.SetTimers:
		t.changes = append(t.changes, e.place)
		e.effects = t.setTimers(e)
		t.p.Watch.Note("line %d: timers of %v", e.Position.Line, e.nodes)
	case script.Configure:
		t.configure(e)
		t.p.Watch.Note("line %d: options of %v", e.Position.Line, e.nodes)
	case script.FireTimeout:
		t.fireTimeouts(e)
		t.p.Watch.Note("line %d: timeout of %v", e.Position.Line, e.nodes)
	case script.Transfer:
		leader, to := t.p.Watch.Leader(), e.nodes[0]
		if leader != to && w.Transfer(leader, to) {
			e.effects++
		}
		t.p.Watch.Note("line %d: transfer from %v to %v", e.Position.Line, leader, to)
	case script.Burst:
		e.burst = t.p.clients.Burst(a.Requests, a.Within)
		e.effects = a.Requests
		t.p.Watch.Note("line %d: burst of %d requests", e.Position.Line, a.Requests)
	}
}

// undo takes back what a `during` entry did. What somebody else has done since stays: a node that was crashed
// again is not restarted.
func (t *timeline) undo(e *entry) {
	w := t.p.World
	switch a := e.Action.(type) {
	case script.Crash, script.Wipe, script.Stop, script.Upgrade:
		for _, id := range e.nodes {
			if t.crashedBy[id] == e.place+1 {
				t.crashedBy[id] = 0
				t.restart(id)
			}
		}
		t.p.Watch.Note("line %d: %v restart", e.Position.Line, e.nodes)
	case script.Pause:
		for _, id := range e.nodes {
			if t.pausedBy[id] == e.place+1 {
				t.pausedBy[id] = 0
				w.Resume(id)
			}
		}
		t.p.Watch.Note("line %d: %v resume", e.Position.Line, e.nodes)
		t.p.Watch.UpdateRoles()
	case script.Hold:
		for _, c := range e.cuts {
			w.Undo(c)
		}
		t.p.Watch.Note("line %d: the held messages are released", e.Position.Line)
	case script.SetTimers:
		t.changes = slices.DeleteFunc(t.changes, func(i int) bool { return i == e.place })
		t.setTimers(e)
		t.p.Watch.Note("line %d: the change of timers ends", e.Position.Line)
	case script.SetApply:
		t.changes = slices.DeleteFunc(t.changes, func(i int) bool { return i == e.place })
		t.setApply(e)
		t.p.Watch.Note("line %d: the slow apply ends", e.Position.Line)
	case script.Partition, script.Cut:
		e.dropped = w.Counters().Cut - e.dropped
		for _, c := range e.cuts {
			w.Undo(c)
		}
		t.p.Watch.Note("line %d: the %s ends", e.Position.Line, a.Verb())
		t.p.Watch.LinksChanged()
	case script.SetClock:
		t.changes = slices.DeleteFunc(t.changes, func(i int) bool { return i == e.place })
		t.setClocks(e, 0, e.Action.(script.SetClock).Offset != nil)
		t.p.Watch.Note("line %d: the change of clock ends", e.Position.Line)
	case script.SetDisk:
		t.changes = slices.DeleteFunc(t.changes, func(i int) bool { return i == e.place })
		t.mendDisks(e)
		e.faults = t.diskFaults(e) - e.faults
		t.p.Watch.Note("line %d: the change of disk ends", e.Position.Line)
	case script.SetNetwork, script.SetTimeouts:
		t.changes = slices.DeleteFunc(t.changes, func(i int) bool { return i == e.place })
		t.apply(e)
		e.undisturbed = e.disturbed == t.disturbed()
		t.p.Watch.Note("line %d: the change of %s ends", e.Position.Line, a.Verb())
	}
}

// cut cuts the links between the ends of an entry.
func (t *timeline) cut(e *entry, a *script.Cut) {
	w := t.p.World
	from, to := fmt.Sprint(e.groups[0]), fmt.Sprint(e.groups[1])
	names := strings.Join(a.Messages, " ")
	switch {
	case a.From.Kind == script.SelClients:
		from = "clients"
		t.eachLink(e, w.CutClients)
	case a.To.Kind == script.SelClients:
		to = "clients"
		t.eachLink(e, w.CutClients)
	case names != "":
		t.eachLink(e, func(from, to raft.NodeID) sim.CutID { return w.CutSome(from, to, names) })
	default:
		t.eachLink(e, w.Cut)
	}
	what := ""
	if names != "" {
		what = messages(a.Messages) + " "
	}
	t.p.Watch.Note("line %d: cut %sfrom %s to %s", e.Position.Line, what, from, to)
}

// messages says which are meant.
func messages(names []string) string {
	if len(names) == 0 {
		return "messages"
	}
	return strings.Join(names, ", ")
}

// eachLink cuts or holds every link between the ends of an entry.
func (t *timeline) eachLink(e *entry, part func(from, to raft.NodeID) sim.CutID) {
	for _, from := range e.groups[0] {
		for _, to := range e.groups[1] {
			if from != to {
				e.cuts = append(e.cuts, part(from, to))
				e.effects++
			}
		}
	}
}

// setTimers brings the timers that an entry changes to what they are to be now. It returns how many nodes' it set.
func (t *timeline) setTimers(e *entry) int {
	set := 0
	for _, id := range e.nodes {
		if t.p.World.SetTimers(id, t.p.Timers(id)) {
			set++
		}
	}
	return set
}

// setClocks brings the clocks that an entry changes to the drift they are to have now, and has them jump; or, to set them, to the
// offset that they are to have. It returns how many it changed.
func (t *timeline) setClocks(e *entry, jump time.Duration, set bool) int {
	changed := 0
	for _, id := range e.nodes {
		if set {
			jump = t.p.World.Now() + t.p.offset(id) - t.p.World.Clock(id)
		}
		if t.p.World.SetClock(id, sim.Clock{Drift: t.p.Drift(id), Jump: jump}) {
			changed++
			if jump != 0 && e.AltersClocks() {
				t.p.Watch.ClockSet(id)
			}
		}
	}
	return changed
}

// apply brings the links or timeouts that an entry changes to what they are to be now. It returns how many it set.
func (t *timeline) apply(e *entry) int {
	w, set := t.p.World, 0
	if _, ok := e.Action.(script.SetTimeouts); ok {
		for _, id := range e.nodes {
			if w.SetTimeouts(id, t.p.Timeouts(id)) {
				set++
			}
		}
		return set
	}
	for _, a := range t.p.Watch.Nodes() {
		for _, b := range t.p.Watch.Nodes() {
			from, to := a.ID, b.ID
			if from == to || !t.changesLink(e, from, to) {
				continue
			}
			if w.SetLink(from, to, t.p.Link(from, to)) {
				set++
			}
		}
	}
	if len(e.nodes) == len(t.p.Watch.Nodes()) {
		w.SetClientLink(t.p.clientLink(t.p.Link(raft.None, raft.None)))
	}
	return set
}
