package workload

import (
	"fmt"
	"strings"

	"raftsim/internal/model/capability"
	"raftsim/raft/kv"
)

// mayRetry reports whether a request may be sent again although an earlier attempt may have taken effect. Without
// sessions, a write could then be applied twice, while the history has it once.
func (c *client) mayRetry() bool { return c.w.sessions() || c.request.Op == kv.Get }

// readOverdue reports whether a read has been rejected for a whole timeout. The client then moves on, because a new
// leader that appends no entry of its own may rightly reject reads until it has committed a write.
func (c *client) readOverdue() bool {
	return !c.w.sessions() && c.request.Op == kv.Get && c.w.World.Now()-c.asked > c.w.spec.Timeout
}

func (w *KeyValue) sessions() bool { return w.Capabilities.Have&capability.Sessions != 0 }

// Supports reports whether the subject has an operation.
func (w *KeyValue) Supports(op kv.Op) bool {
	switch op {
	case kv.Get:
		return w.Capabilities.Have&capability.Reads != 0
	case kv.CAS:
		return w.Capabilities.Have&capability.CAS != 0
	case kv.Append:
		return w.Capabilities.Have&(capability.Sessions|capability.Appends) != 0
	case kv.Delete:
		return w.Capabilities.Have&(capability.Sessions|capability.Deletes) != 0
	case kv.Increment:
		return w.Capabilities.Have&capability.Increments != 0
	}
	return true
}

// substitute turns an operation that the subject lacks into a put. Only a store with sessions has a cas that creates
// its key.
func (c *client) substitute(q *kv.Request) {
	if c.w.Supports(q.Op) && (q.Op != kv.CAS || q.Expect != "" || c.w.sessions()) {
		return
	}
	q.Op, q.Expect = kv.Put, ""
	if q.Value == "" {
		c.values++
		q.Value = c.value()
	}
}

// Untried implements [Workload].
func (w *KeyValue) Untried() []string {
	var untried, missing []string
	for _, s := range w.shares() {
		if s.share > 0 && !w.Supports(s.op) && (s.op != kv.Append || !w.Supports(kv.Increment)) {
			missing = append(missing, s.op.String())
		}
	}
	if len(missing) > 0 && w.Scenario.Generator() == "" { // a generator's mix serves every client
		untried = append(untried, fmt.Sprintf("the client does not support %s, so it used put instead",
			strings.Join(missing, " or ")))
	}
	switch {
	case w.spec.ProbeStale && w.prober == nil:
		untried = append(untried, "probe_stale needs reads that are fresh at the leader")
	case w.prober != nil && !w.prober.exercised && w.stopped:
		untried = append(untried, "probe_stale found no node to probe")
	}
	switch {
	case w.spec.Count > 0 && w.spec.Every > 0 && w.counts.Started == 0:
		untried = append(untried, "no operation was started")
	case w.counts.Started > 0 && w.counts.Answered == 0:
		untried = append(untried, fmt.Sprintf("none of %d operations was answered", w.counts.Started))
	default:
		for _, op := range trackedOps { // the check of the history reports a lack of reads
			if s := &w.services[op]; op != kv.Get && s.asked > 0 && !s.served {
				untried = append(untried, fmt.Sprintf("no %v took effect", op))
			}
		}
	}
	return untried
}
