package workload

import (
	"time"

	"raftsim/raft/kv"
)

// service records how one kind of operation has fared. A history without completed operations is linearizable, so only
// this record shows a subject that rejects every request.
type service struct {
	// asked counts the operations, except writes that were refused.
	asked uint64
	// served is set once an operation has had its full effect, which for a cas means that it swapped.
	served bool
	// answeredAt is the time of the last answer.
	answeredAt time.Duration
	// outage covers the operations that started after answeredAt and failed. Its Op is "" if there are none.
	outage Outage
	// lastFailed describes the operation that was added to the outage last, so that the probe can repeat it.
	lastFailed probeTask
}

// trackedOps is the order in which outages are reported.
var trackedOps = [...]kv.Op{kv.Put, kv.Get, kv.CAS, kv.Append, kv.Delete, kv.Increment, kv.Execute}

// failed records a client's operation that was abandoned, refused or is overdue.
func (s *service) failed(c *client) {
	op, started := c.request.Op, c.asked
	if started < s.answeredAt {
		return
	}
	if s.outage.Op == "" {
		s.outage = Outage{Op: op.String(), First: started, Latest: started}
	}
	s.outage.First, s.outage.Latest = min(s.outage.First, started), max(s.outage.Latest, started)
	s.lastFailed = probeTask{op: op, key: c.key, counter: c.counter != nil, size: c.task.size}
}

// neverServed reports whether a subject without sessions, which may show nothing but its replies, was asked for an
// operation and never performed one. A run may have too few of the optional operations for that to mean anything.
func (w *KeyValue) neverServed(op kv.Op) bool {
	optional := op == kv.Append || op == kv.Delete || op == kv.Increment
	return !optional && !w.sessions() && w.services[op].asked > 0 && !w.services[op].served
}

// Unserved implements [Workload].
func (w *KeyValue) Unserved() (Outage, bool) {
	for _, op := range trackedOps {
		if w.neverServed(op) {
			return Outage{Op: op.String(), Never: true}, true
		}
	}
	if failing := w.failing(); len(failing) > 0 {
		return failing[0].outage, true
	}
	return Outage{}, false
}

// failing returns the kinds of operation that are in an outage. A client retries a rejected request indefinitely, so a
// request in flight counts once it is overdue.
func (w *KeyValue) failing() (failing []service) {
	services := w.services
	for _, c := range w.clients {
		if c.busy && !c.opening && !c.task.active() && min(w.World.Now(), w.Scenario.Duration)-c.asked > w.spec.Timeout {
			services[c.request.Op].failed(c)
		}
	}
	for _, op := range trackedOps {
		if services[op].outage.Op != "" {
			failing = append(failing, services[op])
		}
	}
	return failing
}
