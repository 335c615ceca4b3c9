package activity

import (
	"slices"
	"time"
)

// noticeAge is the time since the first run from which a failure does not wait for the command's result.
const noticeAge = 2 * time.Second

// notices holds the failures that are known but not yet printed.
type notices struct {
	keys, pending []string
}

// Announce queues the text of a failure for the progress line, once for each key.
func (m *Meter) Announce(key, text string) {
	if m == nil {
		return
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	if n := &m.notices; !slices.Contains(n.keys, key) {
		n.keys, n.pending = append(n.keys, key), append(n.pending, text)
	}
}

// TakeNotices removes and returns the queued texts. It returns none while the command is young, so that a quick one
// prints each failure only in its result.
func (m *Meter) TakeNotices() (texts []string) {
	if m == nil {
		return nil
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	if time.Since(m.firstRun) >= noticeAge {
		texts, m.notices.pending = m.notices.pending, nil
	}
	return texts
}

// DropNotices discards the queued texts, once the result has begun.
func (m *Meter) DropNotices() {
	if m == nil {
		return
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	m.notices.pending = nil
}
