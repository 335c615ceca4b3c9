package checker

import (
	"time"

	"raftsim/raft/kv"
)

// Operation is one operation of one client, as the client saw it.
type Operation struct {
	Client uint64
	Key    string
	Op     kv.Op
	// Value and Expect are as in [kv.Request].
	Value, Expect string
	// Result is the response to a get or cas. It is zero if Unknown is set.
	Result kv.Result
	// Call and Return are the inclusive bounds of the time at which the operation took effect. Return is ignored if
	// Unknown is set.
	Call, Return time.Duration
	// Unknown marks an operation without a response. It may take effect at any time after Call, or never.
	Unknown bool
	// Untold marks a failed cas whose response did not include the current value.
	Untold bool
}

// History records client operations. An operation starts with Call and ends with Return, Lost or Discard; later calls
// for it are ignored. An operation that never ends counts as lost. The zero value is an empty history. It is not safe
// for concurrent use.
type History struct {
	records records
	// initial is the value of every key before the first operation.
	initial string
	// events says that times are the places of events in their order.
	events bool
}

type record struct {
	Operation
	// order is the witness's place for the operation, 0 for none.
	order uint64
	fate  fate
}

// records are in pieces, so that a long history is never copied for want of room.
type records struct {
	pieces [][]record
	count  int
}

// piece is how many records all pieces have but the last. The first grows up to that.
const piece = 1 << 8

func (r *records) at(i int) *record { return &r.pieces[i/piece][i%piece] }

// add adds a record and returns its place.
func (r *records) add(new record) int {
	last := r.count / piece
	if last == len(r.pieces) {
		var room []record
		if last > 0 {
			room = make([]record, 0, piece)
		}
		r.pieces = append(r.pieces, room)
	}
	r.pieces[last] = append(r.pieces[last], new)
	r.count++
	return r.count - 1
}

// fate is how an operation ended.
type fate uint8

const (
	pending fate = iota
	returned
	lost
	discarded
)

// Call starts an operation and returns its handle, counting from 0. It retains only the strings of r that the operation
// uses.
func (h *History) Call(client uint64, r *kv.Request, at time.Duration) int {
	o := Operation{Client: client, Key: r.Key, Op: r.Op, Call: at, Unknown: true}
	switch r.Op {
	case kv.Put, kv.Append:
		o.Value = r.Value
	case kv.CAS:
		o.Value, o.Expect = r.Value, r.Expect
	}
	return h.records.add(record{Operation: o})
}

// Return completes an operation with its result. A time before the call is clamped to the call time. The result is
// ignored for operations that return nothing.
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

// Refused completes a failed cas whose response did not include the current value.
func (h *History) Refused(handle int, at time.Duration) {
	r := h.records.at(handle)
	if r.fate != pending || r.Op != kv.CAS {
		return
	}
	r.Untold = true
	r.fate, r.Unknown, r.Return = returned, false, max(at, r.Call)
}

// Begin sets the initial value of every key. The default, "", means absent.
func (h *History) Begin(value string) { h.initial = value }

// CountEvents declares that the history's times are event numbers, starting at 1. Outcomes then report events instead
// of durations.
func (h *History) CountEvents() { h.events = true }

// Lost ends an operation whose client stopped waiting: it may have taken effect, may do so later, or never.
func (h *History) Lost(handle int) { h.end(handle, lost) }

// Discard removes an operation that definitely had no effect, such as one that every node rejected, or an append that
// returned [kv.Refused].
func (h *History) Discard(handle int) { h.end(handle, discarded) }

func (h *History) end(handle int, f fate) {
	if r := h.records.at(handle); r.fate == pending {
		r.fate = f
	}
}

// SetOrder records an operation's position in the execution order, such as its log index, starting at 1. If it is set
// repeatedly, the lowest value is used. [Linearizable] treats it as a hint and verifies it.
func (h *History) SetOrder(handle int, index uint64) {
	if r := h.records.at(handle); r.order == 0 || index < r.order {
		r.order = index
	}
}

// Operations returns a copy of the operations in recording order, excluding discarded ones.
func (h *History) Operations() []Operation {
	out := make([]Operation, 0, h.records.count)
	for i := range h.records.count {
		if h.records.at(i).fate != discarded {
			out = append(out, h.records.at(i).Operation)
		}
	}
	return out
}

// Len returns the number of operations, excluding discarded ones, and the number with an unknown outcome.
func (h *History) Len() (operations, unknown int) {
	for i := range h.records.count {
		if r := h.records.at(i); r.fate != discarded {
			operations++
			if r.Unknown {
				unknown++
			}
		}
	}
	return operations, unknown
}
