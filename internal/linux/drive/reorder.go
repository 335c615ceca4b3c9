package drive

import "slices"

// This file has the states in which one change is lost although later ones survive.

// maxSkippable bounds the latest changes of a file, and of the names, that are examined.
const maxSkippable = 64

// canSkipName reports whether the journal can lose the change at an index alone.
func (d *Drive) canSkipName(i int) bool {
	later := len(d.journal) - 1 - i
	return d.POSIX && later > 0 && later < maxSkippable &&
		!d.closure(func(c *nameChange) bool { return c != d.journal[i] }, false)[i]
}

// markSkippable sets [Change].Skippable in the changes of one file, and returns them.
func (d *Drive) markSkippable(changes []Change) []Change {
	rewritten := map[int64]bool{}
	for i := len(changes) - 1; i >= max(0, len(changes)-maxSkippable); i-- {
		c, overtaken := &changes[i], len(rewritten) > 0
		if c.Kind == Resize {
			c.Skippable = overtaken && d.POSIX
			continue
		}
		for sector := c.Offset / sectorSize; sector*sectorSize < c.Offset+c.Size; sector++ {
			c.Skippable = c.Skippable || overtaken && !rewritten[sector]
			rewritten[sector] = true
		}
	}
	return changes
}

// skip loses a change. A sector reaches the drive whole, so a later write also saves this one's part of the sector.
func (c *fileCrash) skip(change *dataChange, later []dataChange) {
	if change.data == nil {
		c.lose(change, change.offset, change.offset)
		c.resizes.POSIXOnly = true
	}
	c.applySectors(change, func(sector int64) bool {
		return slices.ContainsFunc(later, func(other dataChange) bool {
			return other.data != nil && other.offset/sectorSize <= sector && sector*sectorSize < other.end()
		})
	})
}
