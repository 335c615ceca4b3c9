package provoke

import (
	"slices"

	"raftsim/internal/engine/workload"
	"raftsim/internal/failure"
	"raftsim/internal/model/capability"
	"raftsim/raft"
)

// attempts is how often a test tries if its situation depends on a race between timers.
const attempts = 3

// repetitions is how often a node must ignore something before that is reported.
const repetitions = 3

func (d *driver) fail(kind *failure.Kind, f failure.Fields) {
	if !d.watch.Capabilities().Waives(kind.Check) {
		if d.group != nil {
			f.RaftGroup = d.group.Name
		}
		d.watch.Fail(kind, f, f.Node, f.Peer)
		d.wait(0)
	}
}

// showsCommit reports whether a wrong commit at a leader would have shown since a mark: in its messages, in its state,
// or in its answer to one of the calls.
func (d *driver) showsCommit(leader raft.NodeID, from mark, calls []*workload.Call) bool {
	return d.trace.count(from+1, func(e *event) bool { return e.leads(leader) }) > 0 ||
		d.watch.Capabilities().Has(capability.Indexes) ||
		d.findsWrites() && slices.ContainsFunc(calls, func(c *workload.Call) bool { return !c.Done })
}

// checksWrites reports whether the loss of an acknowledged write would be seen, by a later read or in the entries.
func (d *driver) checksWrites() bool {
	return d.checksReads() || d.findsWrites() && !d.AnsweredEarly()
}

// checksReads reports whether a read at the leader must be fresh, and is known to be the leader's.
func (d *driver) checksReads() bool {
	if d.AnsweredEarly() {
		return false
	}
	caps := d.watch.Capabilities()
	return caps.Has(capability.FreshReads) || caps.Has(capability.Reads|capability.LeaderReads) && !d.watch.Hidden()
}
