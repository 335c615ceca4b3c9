package native

import (
	"raftsim/internal/drive"
	"raftsim/internal/kernel"
	"raftsim/raft/wal"
)

// frozenDisk is a disk for a host that only reads files.
type frozenDisk struct{ backup *drive.Drive }

func (d frozenDisk) Drive() *drive.Drive        { return d.backup }
func (frozenDisk) StartSync(uint64, func(bool)) {}

// disk is the node's disk, which writes back and reports errors by itself.
type disk struct {
	fs   wal.FS
	open map[string]wal.File
}

const writebackTickets = 1 << 62

func (d *disk) Drive() *drive.Drive { return d.fs.(kernel.Disk).Drive() }
func (*disk) writeBack()            {}
func guestError(err error) error    { return err }

func (d *disk) StartSync(ticket uint64, finish func(bool)) {
	d.fs.(kernel.Disk).StartSync(ticket, finish)
}
