package native

import "raftsim/internal/linux/drive"

// frozenDisk is a disk for a host that only reads files.
type frozenDisk struct{ backup *drive.Drive }

func (d frozenDisk) Drive() *drive.Drive        { return d.backup }
func (frozenDisk) StartSync(uint64, func(bool)) {}
