package check

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"raftsim/internal/hosts/etcd/api"
)

// expiryDelay is how long a leader may take to revoke an expired lease. It looks twice a second, and retries after
// three seconds.
const expiryDelay = 4 * time.Second

// lease is the evidence about one lease. Lease IDs are never reused.
type lease struct {
	id    int64
	grant *Op
	// uses lists the other requests that name the lease.
	uses []*Op
	// lastRevision is a revision by which the lease had ended, or 0.
	lastRevision int64
	// end is the earliest sign that the lease has ended, and sign describes it. end.at is zero if there is none.
	end  sighting
	sign string
}

func (c *checker) lease(id int64) *lease {
	if c.leases[id] == nil {
		c.leases[id] = &lease{id: id}
	}
	return c.leases[id]
}

func (l *lease) ended(s sighting, format string, args ...any) {
	if l.end.at.Seq == 0 || s.at.before(l.end.at) {
		l.end, l.sign = s, fmt.Sprintf(format, args...)
	}
	if l.lastRevision == 0 {
		l.lastRevision = s.revision
	}
}

// attributeToLease explains deletions that no request accounts for as the end of a lease.
func (p *replayer) attributeToLease(r *revision) *finding {
	w := r.watched
	var id int64
	var deleted []string
	for _, e := range w.events {
		kv, known := p.store.at(e.Key, r.number-1)
		if !known {
			return nil
		}
		if kv.Lease == 0 || id != 0 && kv.Lease != id {
			return found(unrequestedDelete, w.node, w.at, r.number,
				"%v deleted %s at revision %d, which neither a request nor one lease accounts for",
				w.node, e.Key, r.number).because("%v, and the store had %v", w, kv)
		}
		id, deleted = kv.Lease, append(deleted, e.Key)
	}
	for _, key := range p.store.attached(id, r.number-1) {
		if !slices.Contains(deleted, key) {
			return found(leaseKeepsKeys, w.node, w.at, r.number, "on %v, the end of lease %d at revision %d did not "+
				"delete %s", w.node, id, r.number, key).because("%v", w)
		}
	}
	p.lease(id).ended(sighting{r.number, w.node, r.seen}, "revision %d deleted %s", r.number,
		strings.Join(deleted, ", "))
	return nil
}

// noteRevocation checks an acknowledged revocation, once the model has reached its revision.
func (p *replayer) noteRevocation(id int64, o *Op) {
	number := o.Response.Revision
	if keys := p.store.attached(id, number); len(keys) > 0 {
		p.report(found(leaseKeepsKeys, o.Node, o.Return, number,
			"%v revoked lease %d, but %s was still attached to it at revision %d",
			o.Node, id, keys[0], number).because("the request was %v", o))
	}
	p.lease(id).ended(sighting{number, o.Node, o.Return}, "%v acknowledged its revocation", o.Node)
}

// noteAttachment checks that a put names no lease that ended in an earlier revision.
func (p *replayer) noteAttachment(e *api.Event, r *revision) {
	if l := p.leases[e.Lease]; l != nil && l.lastRevision != 0 {
		a := r.watched
		if a == nil {
			a = r.acknowledged
		}
		p.report(found(leaseRevived, a.node, a.at, r.number,
			"%v attached %s to lease %d at revision %d, after the lease had ended",
			a.node, e.Key, l.id, r.number).because("%s by revision %d", l.sign, l.lastRevision))
	}
}

// leasesNamed returns the leases that a request uses, other than by granting them.
func leasesNamed(request api.Request) (ids []int64) {
	for step := range allSteps(request) {
		var id int64
		switch q := step.(type) {
		case *api.Put:
			id = q.Lease
		case *api.Revoke:
			id = q.ID
		case *api.KeepAlive:
			id = q.ID
		case *api.TimeToLive:
			id = q.ID
		}
		if id != 0 && !slices.Contains(ids, id) {
			ids = append(ids, id)
		}
	}
	return ids
}

func (c *checker) checkLeases() {
	for _, o := range c.Ops {
		if q, ok := o.Request.(*api.Grant); ok && o.Outcome == Succeeded {
			c.lease(q.ID).grant = o
		}
		ids := leasesNamed(o.Request)
		for _, id := range ids {
			l := c.lease(id)
			l.uses = append(l.uses, o)
			// A member that follows a deposed leader may not have heard of the lease.
			_, renews := o.Request.(*api.KeepAlive)
			missing := o.Rejection == api.LeaseNotFound && len(ids) == 1 && o.linearizable() ||
				renews && o.Outcome == Succeeded && o.Response.TTL <= 0 && !o.Outdated
			if missing && l.grant != nil && l.grant.Return.before(o.Call) {
				l.ended(sighting{node: o.Node, at: o.Return}, "%v answered %v as if the lease did not exist",
					o.Node, o.Request)
			}
		}
	}
	for _, id := range slices.Sorted(maps.Keys(c.leases)) {
		if l := c.leases[id]; l.grant != nil {
			c.checkRenewals(l)
			if !c.SkewedClocks {
				c.checkEarlyExpiry(l)
				c.checkLateExpiry(l)
			}
		}
	}
}

// renewed reports whether a request is a keep-alive that the cluster has confirmed.
func renewed(o *Op) bool {
	_, ok := o.Request.(*api.KeepAlive)
	return ok && o.Outcome == Succeeded && o.Response.TTL > 0
}

func seconds(n int64) time.Duration { return time.Duration(n) * time.Second }

// leaderAppliedEnd reports whether a leader had applied the end of a lease before a moment. Keep-alives are not
// linearizable: since 3.7, a leader answers them without waiting for the entries that it has yet to apply.
func (c *checker) leaderAppliedEnd(l *lease, moment Moment) bool {
	end := l.end.at
	return end.Seq > 0 && end.before(moment) && slices.ContainsFunc(c.Ops, func(o *Op) bool {
		sawEnd := o.Return == end || o.Outcome == Succeeded && o.linearizable() && end.before(o.Call)
		return o.ByLeader && sawEnd && o.Return.before(moment)
	})
}

func (c *checker) checkRenewals(l *lease) {
	ttl := l.grant.Response.TTL
	for _, o := range l.uses {
		_, asks := o.Request.(*api.TimeToLive)
		got := &o.Response
		switch {
		case o.Outcome != Succeeded || o.Outdated || got.TTL <= 0:
		case renewed(o) && c.leaderAppliedEnd(l, o.Call):
			c.report(found(leaseRevived, o.Node, o.Return, got.Revision,
				"%v renewed lease %d after it had ended", o.Node,
				l.id).because("at %v %s, and the request was %v", l.end.at, l.sign, o))
		case renewed(o) && got.TTL != ttl, asks && got.GrantedTTL != ttl,
			asks && got.TTL > ttl+int64(c.ElectionTimeout/time.Second)+1:
			c.report(found(leaseWrongTTL, o.Node, o.Return, got.Revision,
				"%v reported a TTL of %ds for lease %d, which was granted for %ds",
				o.Node, got.TTL, l.id, ttl).because("the request was %v", o))
		}
	}
}

// checkEarlyExpiry counts a TTL from the call of a request, because the leader starts it no earlier.
func (c *checker) checkEarlyExpiry(l *lease) {
	end := l.end.at
	if end.Seq == 0 {
		return
	}
	last, lastCurrent := l.grant, l.grant
	for _, o := range l.uses {
		_, revokes := o.Request.(*api.Revoke)
		switch {
		case !o.Call.before(end):
		case revokes && (o.Outcome == Succeeded || o.Outcome == Unknown):
			return
		case renewed(o) && o.Outdated:
			last = o
		case renewed(o):
			last, lastCurrent = o, o
		}
	}
	ttl, kind := seconds(l.grant.Response.TTL), leaseOldLeader
	if end.At < lastCurrent.Call.At+ttl {
		last, kind = lastCurrent, leaseEndsEarly
	}
	if lived := end.At - last.Call.At; lived < ttl {
		c.report(found(kind, l.end.node, later(end, last.Return), l.end.revision,
			"lease %d has a TTL of %v, but expired %v after it was granted or renewed",
			l.id, ttl, lived.Truncate(time.Millisecond)).
			because("%v, was acknowledged in term %d, and at %v %s", last, last.Response.Term, end, l.sign))
	}
}

// checkLateExpiry looks for two writes that show an undisturbed leader at work long after a lease ran out.
func (c *checker) checkLateExpiry(l *lease) {
	deadline := l.grant.Return.At
	for _, o := range l.uses {
		if _, renews := o.Request.(*api.KeepAlive); renews && o.Outcome != NotSent {
			if o.Outcome != Succeeded {
				return // it may take effect at any time
			}
			deadline = max(deadline, o.Return.At)
		}
	}
	ttl := seconds(l.grant.Response.TTL) + c.ElectionTimeout
	// The leader has applied the grant, and extended the lease for its election, by the time it acknowledges start.
	var start, witness *Op
	for _, o := range c.Ops {
		if !o.ByLeader || !o.wrote() || o.Call.At < deadline {
			continue
		}
		if start == nil || o.Response.Term != start.Response.Term {
			start, witness = o, nil
		}
		disturbed := func(at time.Duration) bool { return at >= witness.Call.At && at <= o.Return.At }
		switch {
		case o.Call.At < start.Return.At+ttl:
		case witness == nil || slices.ContainsFunc(c.Disturbances, disturbed):
			witness = o
		case o.Call.At > witness.Return.At+expiryDelay:
			if keys := c.store.attached(l.id, o.Response.Revision); len(keys) > 0 {
				c.report(found(leaseOverdue, o.Node, o.Return, o.Response.Revision,
					"lease %d has a TTL of %ds, but still held %s after %v without a keep-alive",
					l.id, l.grant.Response.TTL, keys[0], (o.Call.At-deadline).Truncate(time.Second)).
					because("%v led term %d and served writes from %v on", o.Node, o.Response.Term, start.Call))
			}
			return
		}
	}
}
