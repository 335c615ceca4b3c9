//go:build linux && (amd64 || arm64)

package kernel

import (
	"fmt"
	"path"
	"time"

	"raftsim/internal/linux/source"
)

// WatchLocks calls decide whenever a [Command.Observed] program with several threads is about to acquire a mutex. If
// the result is positive, the thread or goroutine stalls for that long while the others run. decide must call no method
// of the host but this one. nil ends the calls.
func (h *Host) WatchLocks(decide func(source.Lock) time.Duration) { h.lockWatcher = decide }

func (h *Host) decideLock(lock source.Lock) time.Duration {
	if h.lockWatcher == nil {
		return 0
	}
	return h.lockWatcher(lock)
}

// updateLockTraps runs before the process does. By the time of its second thread, it has loaded its C library.
func (t *thread) updateLockTraps() {
	switch h := t.host; {
	case h.lockWatcher == nil && t.locksTrapped:
		t.locksTrapped = false
		t.tracee.UnwatchLocks()
	case h.lockWatcher != nil && !t.locksTrapped && t.observed && len(t.threads) > 1:
		t.locksTrapped = true
		h.fail(t.trapLocks())
	}
}

func (t *thread) trapLocks() error {
	if err := t.exe.Open(); err != nil {
		return err
	}
	defer func() { t.host.fail(t.exe.Release()) }()
	file, err := executableFile(t.exe)
	if err != nil {
		return err
	}
	err = t.tracee.WatchLocks(file, t.host.decideLock)
	if notify := t.host.config.LocksMissed; err != nil && notify != nil {
		notify(fmt.Errorf("cannot find the locks of %s: %w", path.Base(t.exePath), err))
	}
	return nil
}
