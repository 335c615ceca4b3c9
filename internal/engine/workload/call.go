package workload

import (
	"time"

	"raftsim/raft/kv"
	"raftsim/raft/raftdef"
)

// Call is one operation at one node, outside the scenario's load. It is part of the history, is never retried, and may
// be made after [Workload.Stop].
type Call struct {
	// Done is set once the operation has ended, and OK if the node carried it out.
	Done, OK bool
	// Unknown is set if it has ended without a definite answer, so that it may have taken effect or may yet.
	Unknown bool
	// Refused is set once the node has answered that it is busy, or not the leader.
	Refused bool
	// Key is set once the operation has begun. Value is the value written, or the result of a read that is OK.
	Key, Value string

	timeout time.Duration
	// leader is the node that a refusal has named, or [raftdef.None].
	leader raftdef.NodeID
}

// Put writes a new value to a key, given by its number, at a node.
func (w *KeyValue) Put(node raftdef.NodeID, key int, timeout time.Duration) *Call {
	return w.call(probeTask{node: node, op: kv.Put, key: w.keyNumber(key)}, timeout)
}

// PutPadded is like Put, with a value of at least size bytes.
func (w *KeyValue) PutPadded(node raftdef.NodeID, key, size int, timeout time.Duration) *Call {
	return w.call(probeTask{node: node, op: kv.Put, key: w.keyNumber(key), size: size}, timeout)
}

// Delete removes a key, given by its number, at a node. A subject without deletes gets a put.
func (w *KeyValue) Delete(node raftdef.NodeID, key int, timeout time.Duration) *Call {
	return w.call(probeTask{node: node, op: kv.Delete, key: w.keyNumber(key)}, timeout)
}

// Append appends a new value to a key, given by its number, at a node. A subject without appends gets a put.
func (w *KeyValue) Append(node raftdef.NodeID, key int, timeout time.Duration) *Call {
	return w.call(probeTask{node: node, op: kv.Append, key: w.keyNumber(key)}, timeout)
}

// Get reads a key, given by its number, at a node.
func (w *KeyValue) Get(node raftdef.NodeID, key int, timeout time.Duration) *Call {
	return w.call(probeTask{node: node, op: kv.Get, key: w.keyNumber(key)}, timeout)
}

// keyNumber maps any number to a key. A scenario without clients gets its keys here.
func (w *KeyValue) keyNumber(key int) uint64 {
	const defaultKeys = 8
	if len(w.keys) == 0 {
		w.keys, w.seen = make([]string, defaultKeys), make([]string, defaultKeys)
	}
	return uint64(key % len(w.keys))
}

// UsedKeys returns the numbers of the keys that any operation has named.
func (w *KeyValue) UsedKeys() (keys []int) {
	for k, name := range w.keys {
		if name != "" {
			keys = append(keys, k)
		}
	}
	return keys
}

func (w *KeyValue) call(task probeTask, timeout time.Duration) *Call {
	task.call = &Call{timeout: timeout}
	var c *client
	if n := len(w.callers); n > 0 {
		c, w.callers = w.callers[n-1], w.callers[:n-1]
	} else {
		c = w.newClient()
	}
	if c == nil {
		return &Call{Done: true}
	}
	c.oneShot, c.task, c.target = true, task, task.node
	// Operations whose times touch count as concurrent, so this one begins strictly after those that have returned.
	w.World.At(w.World.Now()+time.Microsecond, c.begin)
	return task.call
}

// stopped reports whether the client must send no more requests.
func (c *client) stopped() bool { return c.w.stopped && c.task.call == nil }
