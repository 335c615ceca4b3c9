package exec

import (
	"time"

	"raftsim/internal/hosts/wasi"
)

// disk has the time pass that a disk would take. It keeps nothing.
type disk struct{ clock *clock }

// How long a good solid-state drive takes at least.
const (
	nameTime  = 100 * time.Microsecond
	writeTime = 10 * time.Microsecond
	syncTime  = time.Millisecond
)

func (d *disk) pass(t time.Duration) wasi.Errno {
	d.clock.now += t + d.clock.delay(d.clock.running)
	return wasi.Success
}

func (d *disk) Make(*wasi.File, string, *wasi.File) wasi.Errno   { return d.pass(nameTime) }
func (d *disk) Link(*wasi.File, string, *wasi.File) wasi.Errno   { return d.pass(nameTime) }
func (d *disk) Remove(*wasi.File, string, *wasi.File) wasi.Errno { return d.pass(nameTime) }
func (d *disk) Rename(_ *wasi.File, _ string, _ *wasi.File, _ string, _, _ *wasi.File) wasi.Errno {
	return d.pass(nameTime)
}
func (d *disk) Write(_ *wasi.File, p []byte, _ int64) wasi.Errno {
	return d.pass(writeTime + time.Duration(len(p)))
}
func (d *disk) Cut(*wasi.File, int64) wasi.Errno { return d.pass(writeTime) }
func (d *disk) Sync(*wasi.File) wasi.Errno       { return d.pass(syncTime) }

// StartSync starts a sync that does not block the program.
func (d *disk) StartSync(*wasi.File) (poll func() wasi.Errno) {
	done := d.clock.now + syncTime + d.clock.delay(d.clock.running)
	return func() wasi.Errno {
		if d.clock.now < done {
			return wasi.Again
		}
		return wasi.Success
	}
}
