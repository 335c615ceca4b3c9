package sim

import (
	"cmp"
	"errors"
	"fmt"

	"raftsim/internal/fault"
	"raftsim/internal/linux/fileop"
	"raftsim/internal/util/printable"
	"raftsim/raft/raftdef"
)

var errDiskRead = errors.New("the disk failed to read")

// WatchFiles calls decide just before each operation on a node's own files, and gives the operation the outcome that it
// returns. It applies to the current boot and all later ones, until it is called with nil. decide runs inside the
// node's event, so it must change the simulation only through [World.At]. WatchFiles does nothing if the node does not
// exist.
//
// After an error, the node may halt or refuse to boot; see [World.GaveUp]. A read-only disk stays so until the
// node stops.
func (w *World) WatchFiles(id raftdef.NodeID, decide func(fileop.Op) fileop.Outcome) {
	if n := w.node(id); n != nil {
		n.disk.watcher = decide
		_, n.disk.watcherOrigin = w.faults.Acting()
		n.disk.connectDrive()
	}
}

// FileError is an operation that a function of [World.WatchFiles] has made fail.
type FileError struct {
	Node raftdef.NodeID
	// Event is the event in which the node started the operation.
	Event EventID
	Op    fileop.Op
}

// FileErrors returns the operations that have been made to fail so far.
func (w *World) FileErrors() (all []FileError) {
	for _, f := range w.faults.All() {
		if f.File != nil {
			all = append(all, FileError{f.Nodes[0], EventID(f.Start.Event), *f.File})
		}
	}
	return all
}

// Failing reports whether the settings make any operation return an error.
func (c Disk) Failing() bool { return c.Full || c.FailSyncs || c.Errors != 0 }

// intercepts reports whether operations have to pass through decide.
func (d *disk) intercepts() bool { return d.watcher != nil || d.spec.Errors != 0 || d.remounted() }

func (d *disk) remounted() bool { return d.readOnly && d.readOnlyEpoch == d.node.epoch }

func (d *disk) connectDrive() {
	if d.drive == nil {
		return
	}
	d.drive.SetDecider(nil)
	d.drive.Errors.AsksAtClose = d.spec.Errors.Outcome(fileop.Close).Fails()
	clear(d.drive.Errors.LacksSpace[:])
	if d.intercepts() {
		d.drive.SetDecider(d.decideForDrive)
	}
}

func (d *disk) decide(op fileop.Op) fileop.Outcome {
	outcome := d.spec.Errors.OutcomeOf(op)
	if outcome.Fails() {
		d.occur(fault.FileError(op.Kind))
	}
	if d.remounted() && op.Can(fileop.ReadOnly) {
		outcome = fileop.ReadOnly
	}
	if d.watcher != nil {
		chosen := d.watcher(op)
		if chosen.Fails() {
			d.recordFileError(op)
		}
		if chosen == fileop.ReadOnly {
			d.readOnly, d.readOnlyEpoch = true, d.node.epoch
		}
		outcome = cmp.Or(outcome, chosen)
	}
	if outcome != fileop.Succeed {
		d.node.world.Mix(uint64(op.Kind)<<8 | uint64(outcome))
	}
	return outcome
}

func (d *disk) recordFileError(op fileop.Op) {
	id := d.node.id
	d.node.world.faults.Add(&fault.Fault{
		Origin: d.watcherOrigin, Kind: "disk", Nodes: []raftdef.NodeID{id}, Effects: 1, File: &op,
		Text: fmt.Sprintf("%v's %v of %s fails", id, op.Kind, printable.Text(op.Path)),
	})
}

// decideForDrive also accounts for the error. That of a sync counts when the sync ends.
func (d *disk) decideForDrive(op fileop.Op) fileop.Outcome {
	outcome := d.decide(op)
	switch {
	case op.Kind == fileop.Sync:
		d.nextSyncFails = outcome.Fails()
	case outcome.Fails():
		d.noteError()
	}
	return outcome
}

// fails reports whether an operation on the flat disk is to fail.
func (d *disk) fails(kind fileop.Kind, name string, size int) bool {
	return d.intercepts() && d.decide(fileop.Op{Kind: kind, Path: name, Size: size}).Fails()
}

// interceptAppend returns the error of an append that is to fail. [wal.File] has no short count, so the error of the
// following write is returned at once.
func (h *handle) interceptAppend(p []byte) error {
	f, size := h.file, len(h.file.data)
	outcome := h.disk.decide(fileop.Op{Kind: fileop.Write, Path: h.name, Size: len(p)})
	if !outcome.Fails() {
		return nil
	}
	if outcome == fileop.Short {
		f.data = append(f.data[:size:size], p[:fileop.ShortCount(int64(size), int64(len(p)), int64(size))]...)
	}
	return h.disk.failed("append", h.name, ErrDiskFull)
}
