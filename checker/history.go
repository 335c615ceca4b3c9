package checker

import (
	"iter"
	"slices"
	"time"

	"raftsim/raft/kv"
)

// Operation is one operation of one client, as the client saw it.
type Operation struct {
	Client uint64
	Key    string
	Op     kv.Op
	// Value and Expect are the arguments of the [kv.Request].
	Value, Expect string
	// Result is the response of a get or cas. It is zero for other operations, and if Unknown is set.
	Result kv.Result
	// Call and Return are inclusive bounds on when the operation took effect. Return is unused if Unknown is set.
	Call, Return time.Duration
	// Unknown reports that no response arrived: the operation took effect at any time after Call, or never.
	Unknown bool
	// Untold marks a failed cas whose response did not include the current value.
	Untold bool
}

// History records client requests and responses. An operation starts with Call and ends with Return, Refused, Lost or
// Discard; only its first ending counts. An operation that never ends counts as lost. The zero value is an empty
// history. A History is not safe for concurrent use.
type History struct {
	records records
	// initial is the value of every key before the first operation.
	initial string
	// events says that times are the places of events in their order.
	events bool
	// anonymous is set by [History.IgnoreClientOrder].
	anonymous bool
	labels    Labels
	// lines has the line number of each record that [ReadHistory] read.
	lines []uint32
}

type record struct {
	Operation
	// order is the witness's place for the operation, 0 for none.
	order uint64
	fate  fate
}

// fate is how an operation ended.
type fate uint8

const (
	pending fate = iota
	returned
	lost
	discarded
)

// Call starts an operation and returns its handle. Handles count up from 0. Call does not retain r, and ignores
// arguments that the operation does not use.
func (h *History) Call(client uint64, r *kv.Request, at time.Duration) int {
	o := Operation{Client: client, Key: r.Key, Op: r.Op, Call: at, Unknown: true}
	switch r.Op {
	case kv.Put, kv.Append:
		o.Value = r.Value
	case kv.CAS:
		o.Value, o.Expect = r.Value, r.Expect
	}
	h.records.packAllBut(recentPieces)
	return h.records.add(record{Operation: o})
}

// Return completes an operation with its result. A time before the call is treated as the call time. The result is
// ignored unless the operation is a get or a cas.
func (h *History) Return(handle int, seen kv.Result, at time.Duration) {
	r := h.records.at(handle)
	if r.fate != pending {
		return
	}
	switch r.Op {
	case kv.Get:
		r.Result.Value = seen.Value
	case kv.CAS:
		r.Result = seen
	}
	r.fate, r.Unknown, r.Return = returned, false, max(at, r.Call)
}

// Refused completes a cas that failed without reporting the current value.
func (h *History) Refused(handle int, at time.Duration) {
	r := h.records.at(handle)
	if r.fate != pending || r.Op != kv.CAS {
		return
	}
	r.Untold = true
	r.fate, r.Unknown, r.Return = returned, false, max(at, r.Call)
}

// Begin sets the initial value of every key. The default is "", which means absent.
func (h *History) Begin(value string) { h.initial = value }

// CountEvents declares that times are event numbers starting at 1, so that outcomes do not print them as durations.
func (h *History) CountEvents() { h.events = true }

// Lost ends an operation whose client stopped waiting: it may have taken effect, may do so later, or never.
func (h *History) Lost(handle int) { h.end(handle, lost) }

// Discard removes an operation that is known never to take effect, such as one that every node rejected or an append
// that the store rejected ([kv.Refused]).
func (h *History) Discard(handle int) { h.end(handle, discarded) }

func (h *History) end(handle int, f fate) {
	if r := h.records.at(handle); r.fate == pending {
		r.fate = f
	}
}

// SetOrder records an operation's position in the execution order, such as its log index, starting at 1. If it is
// called more than once, the lowest position counts. [Linearizable] uses the order as a hint and verifies it.
func (h *History) SetOrder(handle int, index uint64) {
	if r := h.records.at(handle); r.order == 0 || index < r.order {
		r.order = index
	}
}

// Operations returns a copy of the operations in the order recorded, excluding discarded ones.
func (h *History) Operations() []Operation {
	return slices.AppendSeq(make([]Operation, 0, h.records.count), h.All())
}

// All yields the operations of [History.Operations] without copying the history.
func (h *History) All() iter.Seq[Operation] {
	return func(yield func(Operation) bool) {
		for _, r := range h.records.kept() {
			if !yield(r.Operation) {
				return
			}
		}
	}
}

// Len returns the number of operations, excluding discarded ones, and how many of them have an unknown outcome.
func (h *History) Len() (operations, unknown int) {
	for _, r := range h.records.kept() {
		operations++
		if r.Unknown {
			unknown++
		}
	}
	return operations, unknown
}
