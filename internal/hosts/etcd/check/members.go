package check

import "raftsim/internal/hosts/etcd/api"

// checkHashes compares the members that hashed the same part of the history.
func (c *checker) checkHashes() {
	first := map[[2]int64]*Op{}
	for _, o := range c.Ops {
		if _, ok := o.Request.(*api.HashKV); !ok || o.Outcome != Succeeded {
			continue
		}
		r := &o.Response
		part := [2]int64{r.CompactRevision, r.Revision}
		if other := first[part]; other == nil {
			first[part] = o
		} else if other.Response.Hash != r.Hash {
			c.report(found(hashesDiffer, o.Node, o.Return, r.Revision, "%v and %v have different hashes at revision %d",
				other.Node, o.Node, r.Revision).because("HashKV returned %d at %v and %d at %v, both with "+
				"compact_revision %d", other.Response.Hash, other.Return, r.Hash, o.Return, r.CompactRevision))
		}
	}
}

// checkStatuses compares a member's applied index after a linearizable read with what was committed before that read.
func (c *checker) checkStatuses() {
	var earlier []*Op
	for _, o := range c.Ops {
		if _, ok := o.Request.(*api.Status); !ok || o.Outcome != Succeeded {
			continue
		}
		for _, before := range earlier {
			committed := before.Response.Committed
			if before.Return.before(o.Barrier) && o.Response.Applied < committed {
				c.report(found(appliedBehind, o.Node, o.Return, o.Response.Revision,
					"%v reported the applied index %d after a read that needs index %d",
					o.Node, o.Response.Applied, committed).
					because("%v had committed that index at %v, and the read was sent at %v",
						before.Node, before.Return, o.Barrier))
				return
			}
		}
		earlier = append(earlier, o)
	}
}
