//go:build linux

package tracer

import (
	"os"
	"time"

	"raftsim/internal/linux/source"
)

// Locks are trapped only on amd64.
type lockTraps struct{}

func (lockTraps) clone() lockTraps                            { return lockTraps{} }
func (*Thread) passLock() (trapped bool, stall time.Duration) { return false, 0 }

// WatchLocks reports no lock on this architecture.
func (*Thread) WatchLocks(*os.File, func(source.Lock) time.Duration) error { return nil }

// UnwatchLocks undoes WatchLocks.
func (*Thread) UnwatchLocks() {}
