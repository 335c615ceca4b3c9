package workload

import (
	"time"

	"raftsim/internal/failure"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/script"
	"raftsim/raft/kv"
	"raftsim/raft/raftdef"
)

var (
	unwrittenValue = failure.Define(failure.Kind{
		Check: script.Linearizability, Code: "read-of-unwritten-value", About: failure.Read,
		Detail: "{node} returned {text:q} for {key}, which no client wrote to that key",
		Rule:   "even a stale read returns a value that the key once had",
	})
	refusedValue = failure.Define(failure.Kind{
		Check: script.Linearizability, Code: "read-of-refused-write", About: failure.Read,
		Detail: "{node} returned {text:q} for {key}, although that write was refused",
		Rule:   "even a stale read returns a value that the key once had",
	})
)

// staleReads checks the reads that a subject allows to be stale. Such a read is left out of the history, but must
// return the initial value or that of a write to its key that was not refused. Every written value is unique.
type staleReads struct {
	writes map[keyedValue]writeFate
}

type keyedValue struct{ key, value string }

type writeFate struct {
	refused bool
	// reader is a node that has returned the value.
	reader raftdef.NodeID
}

// mayBeStale reports whether the subject makes no guarantee for a read that a node has served since a time.
func (w *KeyValue) mayBeStale(from raftdef.NodeID, since time.Duration) bool {
	return w.stale != nil && !(w.Capabilities.Has(capability.LeaderReads) && w.Watch.LedSince(from, since))
}

// sent records a write.
func (s *staleReads) sent(q *kv.Request) {
	if s != nil && q.Op != kv.Get {
		s.writes[keyedValue{q.Key, q.Value}] = writeFate{}
	}
}

// checkStale checks the value of a read that may be stale.
func (w *KeyValue) checkStale(from raftdef.NodeID, key, value string) {
	w.counts.StaleReads++
	// An append builds values that no single request contains.
	if value == "" || w.services[kv.Append].asked > 0 || w.sessions() && w.spec.Mix.Append > 0 {
		return
	}
	switch fate, sent := w.stale.writes[keyedValue{key, value}]; {
	case !sent:
		w.failRead(unwrittenValue, from, key, value)
	case fate.refused:
		w.failRead(refusedValue, from, key, value)
	default:
		w.stale.writes[keyedValue{key, value}] = writeFate{reader: from}
	}
}

// checkRefused records that a write had no effect, which contradicts any read of its value.
func (w *KeyValue) checkRefused(q *kv.Request) {
	if w.stale == nil || q.Op == kv.Get {
		return
	}
	written := keyedValue{q.Key, q.Value}
	if reader := w.stale.writes[written].reader; reader != raftdef.None {
		w.failRead(refusedValue, reader, q.Key, q.Value)
	}
	w.stale.writes[written] = writeFate{refused: true}
}

func (w *KeyValue) failRead(k *failure.Kind, node raftdef.NodeID, key, value string) {
	w.Watch.Fail(k, failure.Fields{Node: node, Key: key, Text: value})
}

// RequiresFreshRead reports whether a read that a node answers now becomes part of the history.
func (w *KeyValue) RequiresFreshRead(node raftdef.NodeID) bool {
	return !w.mayBeStale(node, w.World.Now())
}
