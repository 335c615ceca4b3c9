package subject

import (
	"encoding/binary"
	"fmt"

	"raftsim/raft/raftdef"
	"raftsim/raft/snapshot"
	"raftsim/raft/wal"
)

// disk is the shipped [Storage]: a log of package wal, and snapshots of package snapshot beside it.
//
// Package wal stores no commit index, so each entry here begins with the commit index at the time of its write. It also
// deletes entries only by replacing them, so [Write].Cut writes a tombstone: a no-op with data, which no core may have.
// The next entry at that index replaces the tombstone.
type disk struct {
	log   *wal.Log
	snaps *snapshot.Store
	// queue has the writes that wait for a leader's snapshot, which comes first in it, to be durable.
	queue []Write
	// installing is that snapshot in the form that it is written in, and written says that this has begun.
	installing *raftdef.Snapshot
	written    bool
	durable    raftdef.Ticket
	// own is the index of the latest snapshot of the node's own; base and baseTerm are of the last entry that may go once that is durable.
	own, base raftdef.Index
	baseTerm  raftdef.Term

	entries []raftdef.Entry // scratch, and what they hold
	data    []byte
}

// OpenDisk opens the default storage of a [Stepped] node.
func OpenDisk(fs wal.FS, birth raftdef.Birth) (Storage, *Found, error) {
	d := &disk{}
	var latest *raftdef.Snapshot
	var err error
	if d.snaps, latest, err = snapshot.Open(fs); err != nil {
		return nil, nil, err
	}
	o := wal.Options{Birth: birth, MutableVote: true} // a core may store its leader as its vote
	found := &Found{}
	if latest != nil {
		o.SnapshotIndex, o.SnapshotTerm = latest.Index, latest.Term
		if found.Snapshot, err = DecodeSnapshot(latest.Data); err != nil {
			return nil, nil, err
		}
	}
	var r wal.Recovered
	if d.log, r, err = wal.Open(fs, o); err != nil {
		return nil, nil, err
	}
	found.Born, found.Term, found.Vote = r.Birth, r.HardState.Term, uint64(r.HardState.Vote)
	for _, e := range r.Entries {
		commit, n := binary.Uvarint(e.Data)
		if n <= 0 {
			return nil, nil, fmt.Errorf("subject: entry %d on the disk does not begin with a commit index", e.Index)
		}
		found.Commit = max(found.Commit, raftdef.Index(commit))
		e.Data = e.Data[n:]
		tombstone := e.Kind == raftdef.EntryNoop && len(e.Data) > 0
		if e.Index > o.SnapshotIndex && !tombstone {
			found.Entries = append(found.Entries, e)
		}
	}
	found.Commit = min(max(found.Commit, o.SnapshotIndex), o.SnapshotIndex+raftdef.Index(len(found.Entries)))
	return d, found, nil
}

// Save implements [Storage].
func (d *disk) Save(w *Write) error {
	if len(d.queue) == 0 && w.Snapshot == nil {
		return d.write(w)
	}
	kept := *w
	kept.Entries = append([]raftdef.Entry(nil), w.Entries...)
	d.queue = append(d.queue, kept)
	if len(d.queue) > 1 {
		return nil
	}
	return d.install()
}

// Each write has two tickets of the log: the second is for the write, the first for the term that a snapshot is of, which has to be
// durable before the snapshot is written.
func first(t raftdef.Ticket) raftdef.Ticket  { return 2*t - 1 }
func second(t raftdef.Ticket) raftdef.Ticket { return 2 * t }

// write hands a write to the log.
func (d *disk) write(w *Write) error {
	d.entries, d.data = d.entries[:0], d.data[:0]
	entries := w.Entries
	if w.Cut != 0 {
		entries = []raftdef.Entry{{Index: w.Cut, Term: w.Term, Data: []byte{0}}}
	}
	for _, e := range entries {
		from := len(d.data)
		d.data = append(binary.AppendUvarint(d.data, uint64(w.Commit)), e.Data...)
		e.Data = d.data[from:len(d.data):len(d.data)]
		d.entries = append(d.entries, e)
	}
	return d.log.Save(w.hard(), d.entries, second(w.Ticket))
}

func (w *Write) hard() *raftdef.HardState {
	if !w.Hard {
		return nil
	}
	return &raftdef.HardState{Term: w.Term, Vote: raftdef.NodeID(w.Vote)}
}

// install begins with the write that is first in the queue, which has a snapshot.
func (d *disk) install() error {
	w := &d.queue[0]
	d.installing, d.written = w.Snapshot.file(), false
	if err := d.log.Save(w.hard(), nil, first(w.Ticket)); err != nil {
		return err
	}
	return d.writeInstalling(d.log.Durable()) // the term may be there already
}

// writeInstalling begins to write the leader's snapshot once the log is durable up to its first ticket.
func (d *disk) writeInstalling(done raftdef.Ticket) error {
	if d.installing == nil || d.written || done < first(d.queue[0].Ticket) {
		return nil
	}
	d.written = true
	return d.snaps.Save(d.installing)
}

// Compact implements [Storage]. While a leader's snapshot is on its way it does nothing.
func (d *disk) Compact(s *Snapshot, to raftdef.Index, term raftdef.Term) error {
	if len(d.queue) > 0 {
		return nil
	}
	d.own, d.base, d.baseTerm = s.Index, to, term
	return d.snaps.Save(s.file())
}

// Latest implements [Storage].
func (d *disk) Latest() raftdef.Index { return d.snaps.Latest() }

// Synced implements [Storage].
func (d *disk) Synced(t wal.SyncTicket, err error) (raftdef.Ticket, error) {
	if t >= snapshot.FirstTicket {
		s, err := d.snaps.Synced(t, err)
		if err != nil || s == nil {
			return d.durable, err
		}
		return d.snapshotDurable(s)
	}
	done, err := d.log.Synced(t, err)
	if err != nil {
		return d.durable, err
	}
	d.durable = done / 2
	return d.durable, d.writeInstalling(done)
}

// snapshotDurable goes on with what has waited for a snapshot.
func (d *disk) snapshotDurable(s *raftdef.Snapshot) (raftdef.Ticket, error) {
	if d.installing == nil {
		if s.Index < d.own {
			return d.durable, nil // a later one is on its way, and base is for that
		}
		return d.durable, d.log.Compact(d.base, d.baseTerm)
	}
	if s.Index != d.installing.Index {
		return d.durable, nil // one of the node's own, which the leader's makes superfluous
	}
	d.installing = nil
	if err := d.log.Rebase(s.Index, s.Term); err != nil {
		return d.durable, err
	}
	for k := range d.queue {
		w := &d.queue[k]
		if k > 0 && w.Snapshot != nil {
			d.queue = append(d.queue[:0], d.queue[k:]...)
			return d.durable, d.install()
		}
		w.Hard = w.Hard && k > 0 // that of the first is there already
		if err := d.write(w); err != nil {
			return d.durable, err
		}
	}
	d.queue = d.queue[:0]
	return d.durable, nil
}
