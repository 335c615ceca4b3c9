package sim

import (
	"time"

	"raftsim/internal/fault"
	"raftsim/internal/linux/drive"
	"raftsim/raft/raftdef"
	"raftsim/raft/wal"
)

// This file connects a node's disk to the drive that holds the files of a WASI or native program. The disk decides when
// syncs end and which faults are in effect, and the drive decides what they mean for the files.

// PowerFailure lists the changes to a program's files that one crash undid.
type PowerFailure struct {
	Node raftdef.NodeID
	// Event is the crash, and At its time.
	Event EventID
	At    time.Duration
	Lost  []drive.Loss
}

// PowerFailures returns the crashes so far that lost changes to a WASI or native program's files, oldest first. A crash
// is listed by the time [Hooks].Stopped is called. The caller must not modify the result.
func (w *World) PowerFailures() []PowerFailure { return w.powerFailures }

// KeepDrives makes every later crash keep the unsynced changes to a program's files, whatever its disk is set to.
func (w *World) KeepDrives() { w.keepDrives = true }

// Drive returns the storage of a node's WASI or native program, or nil if the node has not run one.
func (w *World) Drive(id raftdef.NodeID) *drive.Drive {
	if n := w.node(id); n != nil {
		return n.disk.drive
	}
	return nil
}

// Drive returns the storage for the files of the node's program.
func (n *node) Drive() *drive.Drive {
	d := &n.disk
	if d.drive == nil {
		d.drive = drive.New(driveEnv{n})
		d.drive.POSIX = n.world.config.POSIXDisks
		d.configureDrive(d.spec)
	}
	return d.drive
}

// StartSync starts a sync of the drive. At its end, finish is called and then the process's Synced.
func (n *node) StartSync(ticket uint64, finish func(ok bool)) {
	n.disk.begin(wal.SyncTicket(ticket), nil, 0, 0, nil).finishDrive = finish
}

type driveEnv struct{ *node }

func (e driveEnv) Now() time.Duration { return e.world.now }

func (e driveEnv) Refused() {
	e.disk.noteError()
	e.disk.occur(fault.DiskFull)
}

// configureDrive is called before new settings take effect. A disk that stops keeping unsynced changes writes them
// back.
func (d *disk) configureDrive(c Disk) {
	if d.drive == nil {
		return
	}
	d.drive.WriteBack()
	if d.spec.Unsynced == FateKept && c.Unsynced != FateKept && !d.spec.FailSyncs {
		d.drive.Sync(nil)(true)
	}
	d.drive.Full, d.drive.Lies = c.Full, c.Lies
	d.connectDrive()
}

func (d *disk) crashDrive() {
	w := d.node.world
	fate := d.spec.Unsynced
	if w.keepDrives {
		fate = FateKept
	}
	lost := d.drive.Crash(drive.Fate(fate))
	for _, l := range lost {
		w.Mix(uint64(l.At) ^ uint64(l.Bytes)<<32)
		w.counters.LostBytes += uint64(l.Bytes - l.Torn)
		w.counters.TornBytes += uint64(l.Torn)
		if l.Kind != drive.Write && l.Kind != drive.Resize {
			w.counters.LostNames++
		}
	}
	if len(lost) > 0 {
		w.powerFailures = append(w.powerFailures, PowerFailure{d.node.id, w.event, w.now, lost})
	}
}
