package lab

import (
	"time"

	"raftsim/internal/failure"
	"raftsim/internal/fault"
	"raftsim/raft"
)

// compactionLimit is the time for which a service may leave an oversized log alone while it applies entries.
const compactionLimit = 2 * time.Second

// checkService checks a line about the solution's own servers and clerks.
func (m *monitor) checkService(node raft.NodeID, line report, faults *fault.Record) *failure.Error {
	var (
		id, text string
		number   uint64
		ms       int64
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
	case line.matches("clerk stuck at node %d for %d calls", &f.Peer, &f.Count):
		e.Kind = failure.ClerkStuck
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
