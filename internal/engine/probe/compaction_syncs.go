package probe

import (
	"fmt"
	"path"
	"strings"
	"time"

	"raftsim/internal/engine/driver"
	"raftsim/internal/fault"
	"raftsim/internal/model/operator"
	"raftsim/internal/util/printable"
	"raftsim/raft/raftdef"
	"raftsim/scenarios/subject"
	"raftsim/sim"
)

// This file delays the syncs of a snapshot's files until further entries have been applied. A snapshot that shares
// memory with the live state then contains entries beyond its index, which are applied a second time after a restore.

const (
	// wavesPerStall is the number of waves for which a sync waits. A follower learns of a commit from the next wave.
	wavesPerStall = 3
	// maxBlocked is the number of stalls without a write after which the subject is taken to block during a snapshot.
	maxBlocked = 3
	// maxNewFiles bounds a node's stalls of new files that may just as well be segments of the log.
	maxNewFiles = 8
)

// snapshotSyncs watches the syncs of the nodes, in their current boots.
type snapshotSyncs struct {
	d *driver.Driver
	// familiar holds the paths that were synced before the load began.
	familiar map[string]bool
	// limit bounds a stall during which no wave ends. It is 0 while no sync is stalled.
	limit time.Duration
	// lastWave is when the latest wave ended, and waveTime the duration of the latest one that no stall has delayed.
	lastWave, waveTime time.Duration
	// lastBlocked is when a stall last reached its limit.
	lastBlocked time.Duration
	nodes       [sim.MaxNodes + 1]syncingNode
	// blocked counts the stalls that stopped the writes.
	blocked int
}

type syncingNode struct {
	// tookSnapshot is set once the node has synced a new file that is named like a snapshot.
	tookSnapshot bool
	newFiles     int
	// stall is nil unless syncs are waiting. They pass up to the time openUntil.
	stall     *stall
	openUntil time.Duration
	// named follows the files that are named like a snapshot, and unnamed all other new files.
	named, unnamed overlap
}

// overlap relates a node's latest stall that let writes pass to its snapshots. The indexes are ends of the cluster's
// log.
type overlap struct {
	// stalled is set once there has been such a stall.
	stalled bool
	// began and ended span the stall. The stalled snapshot ends at began or earlier, and any later one beyond it.
	began, ended int64
	// superseded is set if a file was synced after further writes, so that it may belong to a later snapshot.
	superseded bool
}

func (n *syncingNode) overlapOf(named bool) *overlap {
	if named {
		return &n.named
	}
	return &n.unnamed
}

type stall struct {
	since time.Duration
	// logEnd is the end of the log at that time.
	logEnd int64
	waves  int
	named  bool
	fault  *fault.Fault
}

func watchSyncs(d *driver.Driver) *snapshotSyncs {
	s := &snapshotSyncs{d: d, familiar: map[string]bool{}}
	for _, id := range d.Running() {
		if server, ok := d.World().Process(id).(operator.Server); ok {
			server.StallSyncs(func(file string) bool { return s.stalls(id, file) })
		}
	}
	return s
}

func namedLikeSnapshot(name string) bool {
	name = strings.ToLower(name)
	return strings.Contains(name, "snap") || strings.Contains(name, "checkpoint") || strings.Contains(name, "dump")
}

// stalls reports whether the sync of a node's file has to wait.
func (s *snapshotSyncs) stalls(id raftdef.NodeID, file string) bool {
	d, n := s.d, &s.nodes[id]
	isNew := !s.familiar[file]
	named := namedLikeSnapshot(path.Base(file)) || isNew && namedLikeSnapshot(file)
	if o := n.overlapOf(named); (named || isNew) && d.World().Now() > n.openUntil {
		o.superseded = o.superseded || logEnd(d) > o.ended || !d.ShowsLogs()
	}
	if s.limit == 0 {
		s.familiar[file] = true
		return false
	}
	n.tookSnapshot = n.tookSnapshot || isNew && named
	switch {
	case !named && !isNew, d.World().Now() <= n.openUntil, !d.Allows(subject.FaultSlowDisk):
		return false
	case n.stall != nil:
		return true
	case s.blocked >= maxBlocked, !named && n.newFiles == maxNewFiles:
		return false
	}
	if !named {
		n.newFiles++
	}
	begun := &stall{since: d.World().Now(), logEnd: logEnd(d), named: named}
	begun.fault = d.Open(fault.SyncStall, fmt.Sprintf("%v's sync of %s waits", id, printable.Text(file)), id)
	begun.fault.Effects++
	n.stall = begun
	s.releaseIfBlocking(id, begun)
	return true
}

// releaseIfBlocking ends a stall once it has stopped the writes. The evidence is that no wave ends for twice as long as
// a wave takes otherwise. A subject that is merely slow does not block, and its snapshot must still meet the writes.
func (s *snapshotSyncs) releaseIfBlocking(id raftdef.NodeID, current *stall) {
	world := s.d.World()
	deadline := max(current.since, s.lastWave) + max(s.limit, 2*s.waveTime)
	switch {
	case s.nodes[id].stall != current:
	case world.Now() < deadline:
		world.At(deadline, func() { s.releaseIfBlocking(id, current) })
	default:
		s.blocked++
		s.lastBlocked = world.Now()
		s.release(id)
	}
}

// stallFor sets the limit of later stalls. 0 ends those in progress too.
func (s *snapshotSyncs) stallFor(limit time.Duration) {
	s.limit = limit
	for _, id := range s.d.Voters() {
		if limit == 0 && s.nodes[id].stall != nil {
			s.release(id)
		}
	}
}

func (s *snapshotSyncs) release(id raftdef.NodeID) {
	d, n := s.d, &s.nodes[id]
	if n.stall != nil {
		d.World().Faults().Close(n.stall.fault)
	}
	n.stall, n.openUntil = nil, d.World().Now()+d.Moment()/2
	if server, ok := d.World().Process(id).(operator.Server); ok && !d.Over() {
		server.ResumeSyncs()
	}
}

// stalling reports whether a sync is waiting.
func (s *snapshotSyncs) stalling() bool {
	for i := range s.nodes {
		if s.nodes[i].stall != nil {
			return true
		}
	}
	return false
}

// wrote records a wave of writes that began at the given time, and has been acknowledged.
func (s *snapshotSyncs) wrote(began time.Duration) {
	s.lastWave = s.d.World().Now()
	if s.lastBlocked < began {
		s.waveTime = s.lastWave - began
	}
	for _, id := range s.d.Voters() {
		current := s.nodes[id].stall
		if current == nil || began < current.since {
			continue
		}
		current.waves++
		if current.waves == wavesPerStall {
			*s.nodes[id].overlapOf(current.named) = overlap{stalled: true, began: current.logEnd, ended: logEnd(s.d)}
			s.release(id)
		}
	}
}

// overlapsFrom reports whether writes were applied while a node saved the snapshot of an index, or a later one. A new
// file with another name may be a segment of the log, so it counts only if no file is named like a snapshot.
func (s *snapshotSyncs) overlapsFrom(id raftdef.NodeID, index int64) bool {
	return s.overlap(id).began >= index
}

// overlapsLatest is like overlapsFrom, for the snapshot from which the node would restart.
func (s *snapshotSyncs) overlapsLatest(id raftdef.NodeID) bool {
	o := s.overlap(id)
	return o.stalled && !o.superseded
}

func (s *snapshotSyncs) overlap(id raftdef.NodeID) *overlap {
	n := &s.nodes[id]
	return n.overlapOf(n.named.stalled || s.tookSnapshot())
}

// tookSnapshot reports whether any node has written a file that is named like a snapshot.
func (s *snapshotSyncs) tookSnapshot() bool {
	for i := range s.nodes {
		if s.nodes[i].tookSnapshot {
			return true
		}
	}
	return false
}
