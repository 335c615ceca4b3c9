// Package check verifies a record of requests and watches against etcd's API guarantees.
//
// Revisions order all writes, so no search is needed. The checks first collect what each revision changed, from
// acknowledged writes and from watches of all keys. They then replay the revisions on a model of the store, and compare
// every response and event with the model.
//
// A request without a response counts only where a revision shows its effect. A revision that no client saw makes all
// keys unknown until they are written or read again, and nothing is concluded from an unknown key. Other clients may
// write outside [Keys], and anyone may compact.
package check

import (
	"fmt"
	"iter"
	"time"

	"raftsim/internal/hosts/etcd/api"
	"raftsim/raft/raftdef"
)

// Keys returns the span that only the recorded clients write. Their requests stay within it.
func Keys() api.Span { return api.Span{Key: "api/", End: "api0"} }

// Moment is a point in the run. Seq orders moments, also within one instant, and is 0 for never.
type Moment struct {
	Seq int
	At  time.Duration
	// Event is the ID of the simulation's event.
	Event uint64
}

func (m Moment) before(other Moment) bool { return m.Seq < other.Seq }

func (m Moment) String() string { return m.At.Truncate(time.Millisecond).String() }

// Outcome is what a client knows about the effect of its request.
type Outcome uint8

// The outcomes. A request in flight is Unknown.
const (
	Unknown Outcome = iota
	Succeeded
	Rejected
	NotSent
)

// Op is a request with its result. Every put has a value that no other put has.
type Op struct {
	Node         raftdef.NodeID
	Request      api.Request
	Call, Return Moment
	Outcome      Outcome
	Response     api.Response
	Rejection    api.Rejection
	// Outdated is set if a leader of a later term than the response's had been elected when it arrived.
	Outdated bool
	// ByLeader is set if the member was the leader then.
	ByLeader bool
	// Barrier, for HashKV and Status, is the call of a linearizable read that the same process has answered before.
	Barrier Moment
}

func (o *Op) String() string { return fmt.Sprintf("%v, sent to %v at %v", o.Request, o.Node, o.Call) }

// Message is a response that a watch received.
type Message struct {
	Moment
	*api.WatchResponse
}

// Watch is a watch with its responses, from the one that confirms its creation.
type Watch struct {
	api.Watch
	Node     raftdef.NodeID
	Messages []Message
	// ProgressAsked is the stream's first progress request after the request for this watch.
	ProgressAsked Moment
	// Due is a revision that the member has had ample time to deliver, as of DueAt, or 0.
	Due   int64
	DueAt Moment
}

// History is the record of one run.
type History struct {
	// Ops is in the order of the calls.
	Ops     []*Op
	Watches []*Watch
	// Disturbances lists the times at which a fault began or ended, or a member changed its role.
	Disturbances []time.Duration
	// ElectionTimeout is the longest one. A new leader extends leases by it.
	ElectionTimeout time.Duration
	// SkewedClocks turns the checks of lease times off.
	SkewedClocks bool
}

// until returns the history as it was just before a moment.
func (h *History) until(end Moment) *History {
	past := *h
	past.Ops, past.Watches = nil, nil
	for _, o := range h.Ops {
		switch {
		case !o.Call.before(end):
		case o.Return.before(end):
			past.Ops = append(past.Ops, o)
		default:
			past.Ops = append(past.Ops, &Op{Node: o.Node, Request: o.Request, Call: o.Call})
		}
	}
	for _, w := range h.Watches {
		short := *w
		short.Due, short.Messages = 0, nil
		for _, m := range w.Messages {
			if m.before(end) {
				short.Messages = append(short.Messages, m)
			}
		}
		past.Watches = append(past.Watches, &short)
	}
	return &past
}

// allSteps yields the ranges, puts and deletes of a request, in all its branches.
func allSteps(request api.Request) iter.Seq[api.Request] {
	return func(yield func(api.Request) bool) {
		txn, ok := request.(*api.Txn)
		if !ok {
			yield(request)
			return
		}
		for _, branch := range [][]api.Request{txn.Then, txn.Else} {
			for _, outer := range branch {
				for step := range allSteps(outer) {
					if !yield(step) {
						return
					}
				}
			}
		}
	}
}

// executedSteps yields the ranges, puts and deletes that a response shows, each with its own response.
func executedSteps(request api.Request, response *api.Response) iter.Seq2[api.Request, *api.Response] {
	return func(yield func(api.Request, *api.Response) bool) {
		txn, ok := request.(*api.Txn)
		if !ok {
			yield(request, response)
			return
		}
		branch := txn.Branch(response.Succeeded)
		for i := range min(len(branch), len(response.Steps)) {
			for step, result := range executedSteps(branch[i], &response.Steps[i]) {
				if !yield(step, result) {
					return
				}
			}
		}
	}
}

// wrote reports whether the response shows that the request has created a revision.
func (o *Op) wrote() bool {
	if o.Outcome != Succeeded {
		return false
	}
	for step, result := range executedSteps(o.Request, &o.Response) {
		switch step.(type) {
		case *api.Put:
			return true
		case *api.Delete:
			if result.Count > 0 {
				return true
			}
		}
	}
	return false
}

// accessesKeys reports whether the request is one that the model executes.
func (o *Op) accessesKeys() bool {
	switch o.Request.(type) {
	case *api.Range, *api.Put, *api.Delete, *api.Txn:
		return true
	}
	return false
}

// linearizable reports whether the request is ordered with all others by real time.
func (o *Op) linearizable() bool {
	switch q := o.Request.(type) {
	case *api.Range:
		return !q.Serializable
	case *api.Put, *api.Delete, *api.Txn, *api.Compact, *api.Grant, *api.Revoke:
		return true
	}
	return false
}
