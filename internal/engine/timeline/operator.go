package timeline

import (
	"cmp"
	"path"
	"slices"
	"strings"
	"time"

	"raftsim/internal/fault"
	"raftsim/internal/model/operator"
	"raftsim/internal/model/script"
	"raftsim/internal/util/glob"
	"raftsim/raft/nodeenv"
	"raftsim/raft/raftdef"
)

// operated is what the timeline has done to one real server.
type operated struct {
	upgraded bool
	// stopping is the boot that has been asked to shut down, or nil. restart is set if another boot is to follow.
	stopping operator.Server
	restart  bool
}

// server returns the process of a node that is up and is a real server, or nil.
func (p *Play) server(id raftdef.NodeID) operator.Server {
	s, _ := p.World.Process(id).(operator.Server)
	return s
}

// prepareServer is called for each process that boots.
func (t *timeline) prepareServer(id raftdef.NodeID, process nodeenv.Process) {
	server, ok := process.(operator.Server)
	if !ok {
		return
	}
	o, n := &t.servers[id], t.p.Watch.Node(id)
	// An operator installs the newer version on a new machine. A cluster may also refuse the older one by now.
	if n.Blank || n.Boot == 0 {
		o.upgraded = slices.ContainsFunc(t.servers, func(other operated) bool { return other.upgraded })
	}
	if o.upgraded {
		server.UseUpgrade()
	}
	if t.p.World.Damaged(id) {
		t.p.Watch.PutBack(id) // a flipped bit near the end of a log cannot be told from a torn write
	}
	if slices.ContainsFunc(t.p.Scenario.Timeline, stallsFiles) {
		server.StallSyncs(func(path string) bool { return t.stalls(id, path) })
	}
	if slices.ContainsFunc(t.p.Scenario.Timeline, awaitsInside) {
		server.Observe(func(o operator.Occurrence) { t.observeInside(o, id) })
		t.listenToAssertions()
	}
}

// run starts an action of the server file. One that a crash interrupts has had its effect, unlike one that fails.
func (t *timeline) run(e *entry, action string) {
	for _, id := range e.nodes {
		server := t.p.server(id)
		if server == nil {
			continue
		}
		e.fault.Effects++
		server.Run(action, func(err error) {
			if err != nil {
				e.fault.Effects--
				e.fault.Futile = "the action " + action + " failed"
			}
		})
	}
	t.note(e, "run %s on %v", action, e.nodes)
}

func (t *timeline) stop(e *entry, a script.Stop) {
	for _, id := range e.nodes {
		if t.p.World.Boots(id) > 0 {
			t.faults.Keep(&e.fault, id, fault.Down, t.beginStop(id, a.Grace))
		}
	}
	t.note(e, "stop %v", e.nodes)
}

// upgrade does not start a node that is already down.
func (t *timeline) upgrade(e *entry, a script.Upgrade) {
	for _, id := range e.nodes {
		if t.servers[id].upgraded {
			e.fault.Futile = "the node was already upgraded"
			continue
		}
		t.servers[id].upgraded = true
		e.fault.Effects++
		t.faults.Keep(&e.fault, id, fault.Down, !t.stopping(id) && t.beginStop(id, a.Grace))
		if !e.Trigger.Ends() {
			t.endOutage(e, id)
		}
	}
	t.note(e, "upgrade %v", e.nodes)
}

// beginStop asks a server to shut down, and reports whether it was up. The node goes down when the server has exited.
func (t *timeline) beginStop(id raftdef.NodeID, grace time.Duration) bool {
	server, o, w := t.p.server(id), &t.servers[id], t.p.World
	if server == nil {
		return false
	}
	if o.restart = false; o.stopping == server {
		return true
	}
	o.stopping = server
	finish := func(kill bool) {
		if t.p.server(id) != server {
			return
		}
		if kill {
			server.Kill(grace)
		}
		w.ShutDown(id)
		if o.restart {
			w.Revive(id)
		}
		t.p.acted()
	}
	grace = cmp.Or(grace, server.Stop(func() { w.At(w.Now(), func() { finish(false) }) }))
	w.At(w.Now()+grace, func() { finish(true) })
	return true
}

func (t *timeline) stopping(id raftdef.NodeID) bool {
	return t.servers != nil && t.servers[id].stopping != nil && t.servers[id].stopping == t.p.server(id)
}

// Stopping reports whether a server is shutting down. That ends within its grace period.
func (p *Play) Stopping() bool {
	for _, n := range p.Watch.Nodes() {
		if p.timeline.stopping(n.ID) {
			return true
		}
	}
	return false
}

// rotServer flips a bit in a file of each node, and reports whether there was any.
func (t *timeline) rotServer(e *entry, a script.RotDisk) bool {
	for _, id := range e.nodes {
		flip, ok := t.p.World.RotFile(id, func(name string) bool { return selectsFile(a, name) })
		if ok {
			t.note(e, "bit %d of byte %d flips in %s on %v",
				flip.Bit, flip.Offset, flip.Path, id)
			e.files = append(e.files, flip.Path)
		}
	}
	return len(e.files) > 0
}

// selectsFile reports whether a rot applies to a server's file. Without a pattern, the path has to suggest its kind.
func selectsFile(a script.RotDisk, name string) bool {
	if a.Files != "" {
		return glob.Match(a.Files, name)
	}
	dir, file := path.Split(strings.ToLower(name))
	name = path.Base(dir) + "/" + file
	if snapshot := strings.Contains(name, "snap"); snapshot || a.Snapshot {
		return snapshot == a.Snapshot
	}
	return slices.ContainsFunc([]string{"wal", "log", "journal", "segment", "msgs/"}, func(word string) bool {
		return strings.Contains(name, word)
	})
}
