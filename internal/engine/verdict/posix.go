package verdict

import "fmt"

// notePOSIX says so if a violation follows a power failure that only the POSIX disk rules allow.
func (r *Run) notePOSIX(f *Failure) {
	for _, crash := range r.play.World.PowerFailures() {
		for _, lost := range crash.Lost {
			if lost.POSIXOnly {
				f.Detail += fmt.Sprintf("; this run needs the setting disk: posix, because %v lost %v at %v in a "+
					"way that ext4, XFS and btrfs rule out", crash.Node, lost, crash.At)
				return
			}
		}
	}
}
