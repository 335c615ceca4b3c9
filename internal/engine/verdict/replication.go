package verdict

import (
	"slices"

	"raftsim/checker"
	"raftsim/internal/engine/observe"
	"raftsim/internal/model/capability"
	"raftsim/internal/wire"
	"raftsim/raft/kv"
)

// replication notices a cluster that acknowledges writes without sending them in any Raft message. The checks of logs
// pass such a run because they have nothing to examine. It is no violation: the writes may travel on another channel.
type replication struct {
	// emptyAppends is set by an append whose list of entries is decoded and empty, and carried by any entry or snapshot.
	emptyAppends, carried bool
}

func (p *replication) init(r *Run) {
	if r.opts.Subject.Capabilities().HasAny(capability.Wire) {
		observe.ListenToWire(r.watch, p.observe)
	}
}

func (p *replication) observe(m *wire.Message, _ bool) {
	switch {
	case len(m.Entries) > 0 || m.Kind == wire.Snapshot:
		p.carried = true
	case m.Kind == wire.Append && m.Has.All(wire.HasEntries):
		p.emptyAppends = true
	}
}

// missing reports whether a write was acknowledged although the leaders sent only empty appends.
func (p *replication) missing(r *Run) bool {
	if p.carried || !p.emptyAppends || r.play.Answered() == 0 || !r.watch.Capabilities().HasAny(capability.Wire) {
		return false
	}
	return slices.ContainsFunc(r.play.History().Operations(), func(o checker.Operation) bool {
		return o.Op == kv.Put && !o.Unknown && !o.Untold && !o.Result.Refused
	})
}
