package native

import "slices"

// stalledSync is a sync that has not been passed to the disk yet.
type stalledSync struct {
	path  string
	start func()
}

// Stall implements [vfs.Staller].
func (e kernelEnv) Stall(path func() string, start func()) bool {
	h := e.host
	if h.Stalls == nil || !h.Stalls(path()) {
		return false
	}
	h.stalled = append(h.stalled, stalledSync{path(), start})
	return true
}

// ResumeSyncs starts the syncs for which Stalls no longer holds, in the host's next event.
func (h *Host) ResumeSyncs() {
	h.Kernel.After(0, func() {
		h.stalled = slices.DeleteFunc(h.stalled, func(s stalledSync) bool {
			if h.Stalls(s.path) {
				return false
			}
			s.start()
			return true
		})
	})
}
