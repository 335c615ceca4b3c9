package play

import (
	"fmt"
	"strings"

	"raftsim/raft/kv"
	"raftsim/sim"
)

// Clients of a Raft without sessions must not have it carry out a write twice: their history would have it once.

// mayAskAgain says whether a client may send its request again although an earlier one may have taken effect.
func (c *client) mayAskAgain() bool {
	return !c.w.plain || c.request.Op == kv.Get
}

// readOverdue reports whether a read has been rejected for a whole timeout. The client then moves on, because a new
// leader that appends no entry of its own may rightly reject reads until it has committed a write.
func (c *client) readOverdue() bool {
	return c.w.plain && c.request.Op == kv.Get && c.w.p.World.Now()-c.asked > c.w.spec.Timeout
}

// plainly turns an operation that there is not into one that there is.
func (c *client) plainly(q *kv.Request) {
	if c.w.plain && (q.Op == kv.Append || q.Op == kv.Delete || q.Op == kv.CAS && (q.Expect == "" || c.w.noCAS())) {
		q.Op, q.Expect = kv.Put, ""
		if q.Value == "" {
			c.values++
			q.Value = c.value()
		}
	}
}

func (w *workload) noCAS() bool { return w.p.subject != nil && w.p.subject.NoCAS }

// link is a client's link, on which a request that matters does not come twice.
func (w *workload) link(l sim.Link) sim.Link {
	if w.plain {
		l.Duplicate = 0
	}
	return l
}

// unasked says which operations of the scenario clients cannot ask for, "" for none.
func (w *workload) unasked() string {
	var missing []string
	if w.spec.Mix.Append > 0 {
		missing = append(missing, "append")
	}
	if w.spec.Mix.Delete > 0 {
		missing = append(missing, "delete")
	}
	if w.spec.Mix.CAS > 0 && w.noCAS() {
		missing = append(missing, "cas")
	}
	if !w.plain || len(missing) == 0 {
		return ""
	}
	return fmt.Sprintf("clients: the Raft under test has no %s, so put was used instead",
		strings.Join(missing, " and no "))
}
