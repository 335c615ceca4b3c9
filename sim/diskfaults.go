package sim

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"raftsim/internal/fault"
	"raftsim/internal/linux/fileop"
	"raftsim/raft/raftdef"
)

// Injected disk errors. They are wrapped in an [io/fs.PathError].
var (
	// ErrDiskFull: the disk has no free space.
	ErrDiskFull = errors.New("no space left on the disk")
	// ErrDiskWrite: a sync failed, and its data may or may not be durable.
	ErrDiskWrite = errors.New("the disk failed to write")
)

// Fate selects how a crash treats unsynced data.
type Fate uint8

// Outcomes for unsynced data.
const (
	// FateDrawn: each file's data is randomly kept, lost, shortened or torn, and recent directory operations may be
	// undone.
	FateDrawn Fate = iota
	// FateKept: all unsynced data survives.
	FateKept
	// FateLost: all unsynced data is lost.
	FateLost
	// FateTorn: directory operations survive, and each file keeps a random prefix whose last sector is corrupt.
	FateTorn
)

// String returns the outcome's name.
func (f Fate) String() string {
	switch f {
	case FateKept:
		return "kept"
	case FateLost:
		return "lost"
	case FateTorn:
		return "torn"
	}
	return "drawn"
}

// SetDisk changes a node's disk settings, even if the node is down. Syncs in flight keep their completion times, and
// succeed or fail according to the settings at completion. It returns false if the node does not exist.
func (w *World) SetDisk(id raftdef.NodeID, c Disk) bool {
	n := w.node(id)
	if n == nil {
		return w.reject(fault.Disk, id)
	}
	e := Event{Kind: EventDisk, Node: id, Disk: c}
	w.mark(e)
	recordSetting(w, fault.Disk, &e, n.disk.spec, c, c != w.config.Disk)
	defer w.combine(fault.Disk, &e)
	w.Mix(uint64(c.SyncLatency.Min))
	w.Mix(uint64(c.SyncLatency.Max))
	w.Mix(flag(c.Full) | flag(c.FailSyncs)<<1 | uint64(c.Unsynced)<<2 | flag(c.Lies)<<4 | flag(c.Copied)<<5 | uint64(c.Crashes)<<8)
	w.counters.DiskChanges++
	back := n.disk.spec.Copied && !c.Copied
	n.disk.set(c)
	if !back {
		return true
	}
	up := w.crash(n)
	n.disk.putBack()
	if up {
		w.Revive(id)
	}
	return true
}

// copy keeps what the disk holds, as its node sees it.
func (d *disk) copy() {
	d.copied = d.copied[:0]
	for _, n := range d.names {
		data := slices.Clone(n.file.data)
		d.copied = append(d.copied, name{n.name, &file{data: data, durable: len(data), read: len(data)}})
	}
	d.copiedNotes, d.copiedNoted = d.notes, d.noted
	if d.drive != nil {
		d.copiedDrive = d.drive.Backup()
	}
}

// putBack has the disk hold what was copied. What was written since is lost, whatever the disk had said: that is as if it had lied.
func (d *disk) putBack() {
	d.wipe()
	d.names = append(d.names, d.copied...)
	d.durable = append(d.durable, d.copied...)
	d.notes, d.noted = d.copiedNotes, d.copiedNoted
	d.copied, d.lied = nil, true
	d.drive, d.copiedDrive = d.copiedDrive, nil
	d.configureDrive(d.spec)
}

func flag(b bool) uint64 {
	if b {
		return 1
	}
	return 0
}

// Disk returns a node's disk settings, or the zero value if the node does not exist.
func (w *World) Disk(id raftdef.NodeID) Disk {
	if n := w.node(id); n != nil {
		return n.disk.spec
	}
	return Disk{}
}

// DiskFaults returns the number of failed operations on a node's disk.
func (w *World) DiskFaults(id raftdef.NodeID) uint64 {
	if n := w.node(id); n != nil {
		return n.disk.faults
	}
	return 0
}

// Files returns the file names visible to a node, or nil if the node does not exist.
func (w *World) Files(id raftdef.NodeID) []string {
	n := w.node(id)
	if n == nil {
		return nil
	}
	if n.disk.drive != nil {
		return n.disk.drive.Paths()
	}
	var names []string
	for i := range n.disk.names {
		names = append(names, n.disk.names[i].name)
	}
	return names
}

// downtime is how long a node is down that its disk's moments crash.
const downtime = 10 * time.Millisecond

// light draws at which of the next moments of a disk its node crashes.
func (d *disk) light(most int) {
	d.fuse = 0
	if most > 0 {
		d.fuse = 1 + int(d.node.Draw("crash moment", uint64(most)))
	}
}

// burn counts a moment. The node ends after the present event: what it did in it, the crash may leave or take, as the draws will.
func (d *disk) burn() {
	if d.fuse--; d.fuse > 0 {
		return
	}
	n := d.node
	w, epoch := n.world, n.epoch
	w.At(w.now, func() {
		if n.epoch != epoch || !w.crash(n) {
			return
		}
		w.faults.Occur(n.id, fault.SyncCrash)
		crashed := n.epoch
		d.restarts = true
		w.At(w.now+downtime, func() {
			if n.epoch == crashed && d.restarts {
				w.Revive(n.id)
			}
		})
	})
}

// Rot flips one random durable bit in the node's files whose names end in suffix. The process sees the corruption at
// its next boot. It returns false if there is no such node or data.
func (w *World) Rot(id raftdef.NodeID, suffix string) bool {
	n := w.node(id)
	if n == nil {
		return w.reject("rot", id)
	}
	total := uint64(0)
	for i := range n.disk.durable {
		if d := &n.disk.durable[i]; strings.HasSuffix(d.name, suffix) {
			total += uint64(d.file.durable)
		}
	}
	if total == 0 {
		return false
	}
	at := n.Draw("rot", total)
	bit := n.Draw("rot bit", 8)
	w.markRot(id)
	w.Mix(at<<3 | bit)
	w.counters.Rots++
	for i := range n.disk.durable {
		d := &n.disk.durable[i]
		if !strings.HasSuffix(d.name, suffix) {
			continue
		}
		if at < uint64(d.file.durable) {
			d.file.rot(int(at), byte(1<<bit))
			return true
		}
		at -= uint64(d.file.durable)
	}
	return true
}

func (w *World) markRot(id raftdef.NodeID) {
	e := Event{Kind: EventRot, Node: id}
	w.mark(e)
	w.recordOnce("disk", &e)
}

// rot flips bits of one byte. The process may share what it once read or wrote, which stays as it was.
func (f *file) rot(at int, bits byte) {
	flipped := func(data []byte) []byte {
		if at < len(data) {
			data = slices.Clone(data)
			data[at] ^= bits
		}
		return data
	}
	f.data = flipped(f.data)
	for i := range f.past {
		f.past[i].data = flipped(f.past[i].data)
	}
	f.rotten = true
}

// rotten says whether a file that the node finds has rotted.
func (d *disk) rotten() bool {
	return slices.ContainsFunc(d.names, func(n name) bool { return n.file.rotten })
}

// failed returns an injected error.
func (d *disk) failed(op, name string, err error) error {
	d.noteError()
	switch {
	case op == "sync" && d.spec.FailSyncs:
		d.occur(fault.FileError(fileop.Sync))
	case (op == "create" || op == "append") && d.spec.Full:
		d.occur(fault.DiskFull)
	}
	return d.fault(op, name, err)
}

func (d *disk) noteError() {
	d.faults++
	d.failing = true
}

func (d *disk) occur(o fault.Occasion) { d.node.world.faults.Occur(d.node.id, o) }

// gaveUp reports whether the disk has given the process cause to end, and records that. The causes are an error since
// the boot, corruption that the process may have read, and a false sync at any time. They cover only a deliberate exit.
func (w *World) gaveUp(n *node, why error, rotten bool) bool {
	var crash interface{ Accidental() bool }
	if errors.As(why, &crash) && crash.Accidental() {
		return false
	}
	if !n.disk.failing && !n.disk.lied && !rotten && !w.Damaged(n.id) {
		return false
	}
	n.gaveUp = why
	w.counters.Halts++
	w.mark(Event{Kind: EventHalt, Node: n.id, Err: why})
	return true
}

// GaveUp returns the error with which a node halted or refused to boot after a disk fault. Otherwise it returns nil.
func (w *World) GaveUp(id raftdef.NodeID) error {
	if n := w.node(id); n != nil && !n.up() {
		return n.gaveUp
	}
	return nil
}

// String formats the settings for traces.
func (c Disk) String() string {
	text := fmt.Sprintf("syncs take %v..%v, what is not synced is %v at a crash", c.SyncLatency.Min, c.SyncLatency.Max, c.Unsynced)
	if c.Full {
		text += ", it is full"
	}
	if c.FailSyncs {
		text += ", syncs fail"
	}
	if c.Errors != 0 {
		text += ", these operations fail: " + c.Errors.String()
	}
	if c.Crashes > 0 {
		text += fmt.Sprintf(", the node crashes at one of the first %d moments at which a sync begins or ends", c.Crashes)
	}
	if c.Copied {
		text += ", a copy of what it held is to be put back"
	}
	if c.Lies {
		text += ", syncs report success and save nothing"
	}
	return text
}
