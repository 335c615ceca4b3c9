package probe

import (
	"maps"
	"path"
	"slices"

	"raftsim/internal/engine/driver"
	"raftsim/internal/linux/drive"
	"raftsim/raft/raftdef"
)

// minShrink is the number of bytes that a file must lose to show a compaction. A cleared vote takes fewer.
const minShrink = 64

// CompactionWatch finds out from a node's state or files whether it has compacted its log. That a threshold was
// crossed does not show it: only leaders may compact, or only a timer. The log must not be truncated meanwhile.
type CompactionWatch struct {
	d     *driver.Driver
	id    raftdef.NodeID
	base  raftdef.Index
	files map[string]fileState
	seen  bool
}

type fileState struct {
	file *drive.File
	size int64
	// steady is set if the file had not changed since the poll before.
	steady bool
}

func WatchCompaction(d *driver.Driver, id raftdef.NodeID) *CompactionWatch {
	return &CompactionWatch{d: d, id: id, base: d.Watch().Node(id).Seen.Base, files: listFiles(d.World().Drive(id), nil)}
}

// listFiles describes the files with contents on a drive, which may be nil.
func listFiles(disk *drive.Drive, before map[string]fileState) map[string]fileState {
	if disk == nil {
		return nil
	}
	states := map[string]fileState{}
	// determinism: the result is a map
	for name, f := range disk.Files() {
		if old := before[name]; f.Size() > 0 {
			states[name] = fileState{f, f.Size(), old.file == f && old.size == f.Size()}
		}
	}
	return states
}

// Poll reports whether the node has compacted its log since the watch began. It must be called every few writes.
func (w *CompactionWatch) Poll() bool {
	now := listFiles(w.d.World().Drive(w.id), w.files)
	w.seen = w.seen || w.d.Watch().Node(w.id).Seen.Base > w.base || showsCompaction(w.files, now)
	w.files = now
	return w.seen
}

// Node returns the watched node.
func (w *CompactionWatch) Node() raftdef.NodeID { return w.id }

// Seen returns the result of the latest poll.
func (w *CompactionWatch) Seen() bool { return w.seen }

// showsCompaction reports whether a file has shrunk, or a snapshot has been saved. A file that changes with every
// write is a log, whatever its name.
func showsCompaction(before, after map[string]fileState) bool {
	return slices.ContainsFunc(slices.Sorted(maps.Keys(after)), func(name string) bool {
		old, existed := before[name]
		if !existed {
			return namedLikeSnapshot(name)
		}
		return after[name].size+minShrink <= old.size ||
			old.steady && !after[name].steady && namedLikeSnapshot(path.Base(name))
	})
}

// Fill is [driver.Driver.Fill] with polls, and with the request for a snapshot that the load may need.
func (w *CompactionWatch) Fill(leader raftdef.NodeID, writes int) {
	for ; writes > 0 && w.d.Fill(leader, min(writes, driver.FillBatch)); writes -= driver.FillBatch {
		w.Poll()
	}
	if w.d.Load.Requested {
		w.d.Until(w.d.Timeouts(2), w.d.RequestSnapshots(w.id))
	}
}
