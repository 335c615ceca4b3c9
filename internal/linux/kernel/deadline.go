//go:build linux && (amd64 || arm64)

package kernel

import "time"

// NextDeadline returns the first time, from notBefore on, at which the wait of a thread times out. Both times are on
// the clock of the [Env]. The kernel's own timers, such as those of TCP, do not count.
func (h *Host) NextDeadline(notBefore time.Duration) (time.Duration, bool) {
	next := never
	for _, p := range h.processes {
		for _, t := range p.threads {
			if t.wait == nil || t.runnable || t.wait.deadline == never {
				continue
			}
			if at := later(h.bootTime, t.wait.deadline); at >= notBefore {
				next = min(next, at)
			}
		}
	}
	return next, next != never
}
