package native

import (
	"errors"
	"maps"
	"slices"
	"syscall"

	"raftsim/raft/wal"
	"raftsim/scenarios/subject"
	"raftsim/sim"
)

// disk adapts the simulator's disk to [kernel.Disk], so that the simulator's crash rules apply to native programs.
type disk struct {
	fs   wal.FS
	open map[string]wal.File
	// writebacks counts the syncs that no guest asked for.
	writebacks uint64
}

// writebackTickets is the first ticket of those syncs, beyond any that the kernel uses.
const writebackTickets = 1 << 62

// writeBack starts to make all changes durable, as Linux does in the background.
func (d *disk) writeBack() {
	ticket := func() uint64 {
		d.writebacks++
		return writebackTickets + d.writebacks
	}
	for _, name := range slices.Sorted(maps.Keys(d.open)) {
		d.Sync(name, ticket())
	}
	d.SyncDir(ticket())
}

func guestError(err error) error {
	if errors.Is(err, sim.ErrDiskFull) {
		return syscall.ENOSPC
	}
	return err
}

func (d *disk) file(name string) (wal.File, error) {
	if f := d.open[name]; f != nil {
		return f, nil
	}
	f, err := d.fs.Open(name)
	d.open[name] = f
	return f, err
}

func (d *disk) List() ([]string, error)              { return d.fs.List() }
func (d *disk) ReadFile(name string) ([]byte, error) { return subject.ReadDurable(d.fs, name) }
func (d *disk) SyncDir(ticket uint64)                { d.fs.SyncDir(wal.SyncTicket(ticket)) }

func (d *disk) Create(name string) (err error) {
	d.open[name], err = d.fs.Create(name)
	return guestError(err)
}

func (d *disk) Append(name string, p []byte) error {
	f, err := d.file(name)
	if err != nil {
		return err
	}
	return guestError(f.Append(p))
}

func (d *disk) Truncate(name string, size int64) error {
	f, err := d.file(name)
	if err != nil {
		return err
	}
	return f.Truncate(size)
}

func (d *disk) Rename(from, to string) error {
	delete(d.open, from)
	delete(d.open, to)
	return guestError(d.fs.Rename(from, to))
}

func (d *disk) Remove(name string) error {
	delete(d.open, name)
	return d.fs.Remove(name)
}

func (d *disk) Sync(name string, ticket uint64) {
	f, err := d.file(name)
	if err != nil { // a removed file has no bytes to sync, but the ticket must still complete
		d.SyncDir(ticket)
		return
	}
	f.Sync(wal.SyncTicket(ticket))
}

// frozenDisk is a view of a disk that discards all changes.
type frozenDisk map[string][]byte

func (d frozenDisk) List() ([]string, error)              { return slices.Sorted(maps.Keys(d)), nil }
func (d frozenDisk) ReadFile(name string) ([]byte, error) { return d[name], nil }
func (frozenDisk) Create(string) error                    { return nil }
func (frozenDisk) Append(string, []byte) error            { return nil }
func (frozenDisk) Truncate(string, int64) error           { return nil }
func (frozenDisk) Rename(string, string) error            { return nil }
func (frozenDisk) Remove(string) error                    { return nil }
func (frozenDisk) Sync(string, uint64)                    {}
func (frozenDisk) SyncDir(uint64)                         {}
