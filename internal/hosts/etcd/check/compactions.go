package check

import (
	"fmt"

	"raftsim/internal/failure"
	"raftsim/internal/hosts/etcd/api"
	"raftsim/raft/raftdef"
)

// compactions holds the evidence about the compaction revision, which never decreases. Anyone may compact, so the
// requests of the recorded clients give no upper bound.
type compactions struct {
	// candidates lists the revisions at which the store may have been compacted, each from its earliest moment on.
	candidates []sighting
	claims     []claim
}

// claim is a response that is correct only if the store had been compacted at a revision or later.
type claim struct {
	sighting
	kind *failure.Kind
	// what completes a sentence about the node.
	what func() string
}

func (c *compactions) claim(kind *failure.Kind, revision int64, node raftdef.NodeID, at Moment, what func() string) {
	c.claims = append(c.claims, claim{sighting{revision, node, at}, kind, what})
}

func (c *checker) collectCompactions() {
	known := &c.compacted
	for _, o := range c.Ops {
		oldest, _ := revisionsNamed(o.Request)
		answered := func() string { return fmt.Sprintf("answered %v with %q", o.Request, o.Rejection) }
		switch o.Request.(type) {
		case *api.Compact:
			if o.Outcome == Succeeded || o.Outcome == Unknown {
				known.candidates = append(known.candidates, sighting{oldest, o.Node, o.Call})
			}
			if o.Outcome == Succeeded {
				answered = func() string { return fmt.Sprintf("acknowledged %v", o.Request) }
			}
			if o.Outcome == Succeeded || o.Rejection == api.Compacted {
				known.claim(compactionUndone, oldest, o.Node, o.Return, answered)
			}
		case *api.HashKV:
			known.candidates = append(known.candidates, sighting{revision: o.Response.CompactRevision})
		default:
			if o.Rejection == api.Compacted {
				known.claim(compactionUndone, oldest+1, o.Node, o.Return, answered)
			}
		}
	}
	for _, w := range c.Watches {
		for _, m := range w.Messages {
			if m.CompactRevision > 0 {
				known.candidates = append(known.candidates, sighting{revision: m.CompactRevision})
				known.claim(watchCanceled, m.CompactRevision, w.Node, m.Moment, func() string {
					return fmt.Sprintf("canceled %v with compact_revision %d", &w.Watch, m.CompactRevision)
				})
			}
		}
	}
}

// available returns a revision that a response shows not to be compacted yet at a moment. ok is false if there is none.
func (o *Op) available() (revision int64, asOf Moment, ok bool) {
	if o.Outcome != Succeeded {
		return 0, asOf, false
	}
	switch q := o.Request.(type) {
	case *api.HashKV:
		return max(o.Response.CompactRevision, 1), o.Barrier, o.Barrier.Seq > 0
	case *api.Compact:
		return q.Revision - 1, o.Call, true
	}
	for step := range executedSteps(o.Request, &o.Response) {
		if q, isRange := step.(*api.Range); isRange && q.Revision > 0 && (!ok || q.Revision < revision) {
			revision, ok = q.Revision, true
		}
	}
	return revision, o.Call, ok && o.linearizable()
}

// checkCompactions finds a revision that was available after a response had implied its compaction.
func (c *checker) checkCompactions() {
	for _, o := range c.Ops {
		revision, asOf, ok := o.available()
		if !ok {
			continue
		}
		for _, claim := range c.compacted.claims {
			if claim.at.before(asOf) && claim.revision > revision {
				c.report(found(claim.kind, claim.node, o.Return, revision, "%v %s, but %v still had revision %d "+
					"afterwards", claim.node, claim.what(), o.Node, revision).because("the first was at %v, and the "+
					"later request was %v", claim.at, o))
				break
			}
		}
	}
}
