package lab

import (
	"strings"
	"time"

	"raftsim/internal/failure"
	"raftsim/internal/fault"
	"raftsim/internal/model/capability"
	"raftsim/raft/raftdef"
)

// compactionLimit is the time for which a service may leave an oversized log alone while it applies entries.
const compactionLimit = 2 * time.Second

// snapshotLimit is the size in bytes that the course allows a snapshot with one clerk and one short key.
const snapshotLimit = 500

// checkService checks a line about the solution's own servers and clerks.
func (m *monitor) checkService(node raftdef.NodeID, line report, faults *fault.Record) *failure.Error {
	var (
		id, text string
		number   uint64
		ms       int64
		skipped  bool
	)
	e := &failure.Error{Fields: failure.Fields{Node: node}}
	switch f := &e.Fields; {
	case line.matches("clerk %s calls Get %q", &id, &f.Key):
		m.versions.beginGet(id, node, f.Key)
	case line.matches("clerk %s calls Put %q %q at version %d", &id, &f.Key, &text, &number):
		m.versions.beginPut(id, node, f.Key, text, number)
	case line.matches("clerk %s got %q at version %d", &id, &text, &number):
		return m.versions.endGet(id, text, number)
	case line.matches("clerk %s returns %q after %d calls", &id, &text, &number):
		return m.versions.endPut(id, text, number)
	case line.matches("clerk gives up %s %q with %q after %d calls", &f.Name, &f.Key, &f.Text, &f.Request):
		e.Kind = failure.ClerkGaveUp
	case line.matches("accepted version %d of %q at version %d", &f.Count, &f.Key, &f.Limit):
		e.Kind = failure.FuturePutAccepted
	case line.matches("unwanted snapshot of %d bytes", &f.Bytes):
		e.Kind = failure.SnapshotUnwanted
		e.Goroutines = strings.TrimPrefix(strings.Join(m.waiting[node], "\n"), "waiting: running ")
	case line.matches("snapshot went from %d to %d bytes in %d writes of %q", &number, &f.Bytes, &f.Count, &f.Key):
		if f.Bytes > number+snapshotLimit {
			e.Kind, f.Bytes, f.ByteLimit = failure.SnapshotGrows, f.Bytes-number, snapshotLimit
		}
	case line.matches("handler %s waits %d ms after index %d, skipped %t", &f.Name, &ms, &f.Index, &skipped):
		f.Duration, f.Text = capability.HandlerLimit, "the index"
		if skipped { // no test of the course has a deadline for this, so a long timeout may end the wait
			f.Duration, f.Text = 2*capability.HandlerLimit, "a snapshot beyond the index"
		}
		if unstalled(node, ms, faults) >= f.Duration {
			e.Kind, e.Goroutines = failure.HandlerStuck, strings.Join(m.waiting[node], "\n")
		}
		delete(m.waiting, node)
	case line.matches("clerk stuck at node %d for %d calls", &f.Peer, &f.Count):
		e.Kind, f.Text = failure.ClerkStuck, "does not lead"
	case line.matches("clerk stuck at unreachable node %d for %d calls", &f.Peer, &f.Count):
		e.Kind = failure.ClerkStuck
		f.Text = "it has not reached for over 7s" // the length of the guest's outage
	case line.matches("retried append left %q in %q", &f.Text, &f.Key) && isRepeated(f.Text):
		e.Kind = failure.RetryRepeated
	case line.matches("late retry left %q in %q", &f.Text, &f.Key) && isRepeated(f.Text):
		e.Kind = failure.LateRetryRepeated
	case line.matches("state of %d bytes with maxraftstate %d for %d ms", &f.Bytes, &f.ByteLimit, &ms):
		if unstalled(node, ms, faults) >= compactionLimit {
			e.Kind = failure.LogNotCompacted
		}
	}
	if e.Kind == nil {
		return nil
	}
	return e
}

// isRepeated reports whether a key holds more than the one x that _guest/appends.go appends to it.
func isRepeated(value string) bool { return len(value) > 1 && value[:2] == "xx" }
