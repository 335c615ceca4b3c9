package workload

import (
	"time"

	"raftsim/raft/kv"
	"raftsim/raft/raftdef"
)

// This file tracks the keys that a run has written, so that they can be read at its end.

type writeState uint8

const (
	writeSent writeState = iota + 1
	writeAcknowledged
)

// noteWrite records the progress of the client's operation, if that writes a key of the history.
func (c *client) noteWrite(state writeState) {
	if c.request.Op == kv.Get || c.request.Op == kv.Execute || c.counter != nil {
		return
	}
	w := c.w
	if missing := len(w.keys) - len(w.writes); missing > 0 {
		w.writes = append(w.writes, make([]writeState, missing)...)
	}
	w.writes[c.key] = max(w.writes[c.key], state)
}

func (w *KeyValue) acknowledged(key uint64) bool {
	return key < uint64(len(w.writes)) && w.writes[key] == writeAcknowledged
}

func (w *KeyValue) countRead(ofWrite bool) {
	w.counts.CheckedReads++
	if ofWrite {
		w.counts.ReadsOfWrites++
	}
}

// lose records that an operation got no answer. A final read is then repeated, and leaves no trace in the history.
func (c *client) lose() {
	if c.task.final {
		c.w.history.Discard(c.handle)
	} else {
		c.w.history.Lost(c.handle)
	}
}

// FinalRead starts one attempt to read a key at a node.
type FinalRead func(node raftdef.NodeID, timeout time.Duration) *Call

// FinalReads returns a read for each counter, and for each key that a write may have changed.
func FinalReads(load Workload) (reads []FinalRead) {
	w, ok := load.(*KeyValue)
	if !ok || !w.Supports(kv.Get) {
		return nil
	}
	add := func(key int, counter bool) {
		reads = append(reads, func(node raftdef.NodeID, timeout time.Duration) *Call {
			return w.call(probeTask{node: node, op: kv.Get, key: uint64(key), counter: counter, final: true}, timeout)
		})
	}
	for _, number := range w.UsedCounters() {
		add(number, true)
	}
	for key, state := range w.writes {
		if state >= writeSent {
			add(key, false)
		}
	}
	return reads
}
