package play

import (
	"slices"

	"raftsim/raft"
	"raftsim/scenarios/script"
)

// awaits is the state of a timeline's await entries.
type awaits struct {
	// armed lists the entries that are waiting for their event.
	armed []*entry
	// nodes maps the name of each completed await to its node.
	nodes map[string]raft.NodeID
}

func isAwait(e script.Entry) bool {
	_, ok := e.Action.(script.Await)
	return ok
}

// selfLink reports whether an awaited node turned out to be both ends of an entry's link, which leaves nothing to do.
func (e *entry) selfLink() bool {
	return e.Trigger.After != "" && len(e.groups) == 2 && len(e.groups[0]) == 1 && slices.Equal(e.groups[0], e.groups[1])
}

// arm starts an await.
func (t *timeline) arm(e *entry, a script.Await) {
	randomNode := func() raft.NodeID {
		nodes := t.p.bind(e.site(), anyNode).born(slices.Clone(e.nodes))
		if len(nodes) == 0 {
			nodes = e.nodes
		}
		return nodes[t.p.World.Draw(e.site()+", await", uint64(len(nodes)))]
	}
	if a.Event == "" {
		e.effects++
		t.complete(e, randomNode())
		return
	}
	t.awaits.armed = append(t.awaits.armed, e)
	if a.Within > 0 {
		t.p.World.At(t.p.World.Now()+a.Within, func() {
			if k := slices.Index(t.awaits.armed, e); k >= 0 {
				t.awaits.armed = slices.Delete(t.awaits.armed, k, k+1)
				t.complete(e, randomNode())
			}
		})
	}
}

// observe completes the awaits that match an event.
func (t *timeline) observe(event script.Event, id raft.NodeID) {
	t.awaits.armed = slices.DeleteFunc(t.awaits.armed, func(e *entry) bool {
		if e.Action.(script.Await).Event != event || !slices.Contains(e.nodes, id) {
			return false
		}
		e.effects++
		t.complete(e, id)
		return true
	})
}

// complete schedules everything that depends on an await. Nothing runs immediately, because the node may be in the
// middle of an event.
func (t *timeline) complete(await *entry, id raft.NodeID) {
	name, w := await.Action.(script.Await).Name, t.p.World
	t.awaits.nodes[name] = id
	for i := range t.entries {
		e := &t.entries[i]
		if e.Trigger.Until == name && (e.phase == active || e.phase == waiting) {
			e.endedEarly = w.Now()
			w.At(w.Now(), func() { t.end(i) })
		}
		if e.Trigger.After == name {
			w.At(w.Now()+e.Trigger.Delay, func() { t.start(i) })
		}
	}
	t.wake()
}
