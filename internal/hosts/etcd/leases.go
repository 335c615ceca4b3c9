package etcd

import (
	"slices"
	"strconv"

	"raftsim/internal/hosts/etcd/api"
	"raftsim/internal/hosts/etcd/check"
)

const maxLeases = 3

// lease is a lease that no response has shown to have ended.
type lease struct {
	id int64
	// kept leases get keep-alives through every member.
	kept bool
}

func (c *client) useLease() {
	d := c.dice("lease")
	if len(c.leases) == 0 || len(c.leases) < maxLeases && d.chance(40) {
		c.grant(c.has(keepAlives) && (!c.has(leases) || d.chance(50)))
		return
	}
	l := one(d, c.leases...)
	var request api.Request
	switch {
	case d.chance(20):
		request = &api.Revoke{ID: l.id}
	case c.has(keepAlives) && d.chance(50):
		request = &api.TimeToLive{ID: l.id}
	default:
		request = &api.Put{Key: one(d, keys()...), Value: c.value(), Lease: l.id}
	}
	c.send(request, func(o *check.Op) { c.forgetEnded(l, o) })
}

// grant creates a lease with a key that no other request writes, so that a watch shows when the lease ends. etcd raises
// the TTL to one and a half election timeouts.
func (c *client) grant(kept bool) {
	c.leaseIDs++
	l := &lease{id: c.leaseIDs, kept: kept}
	c.send(&api.Grant{ID: l.id, TTL: one[int64](c.dice("lease"), 1, 1, 2, 4)}, func(o *check.Op) {
		if o.Outcome != check.Succeeded || c.stopped {
			return
		}
		c.leases = append(c.leases, l)
		c.send(&api.Put{Key: "api/lease" + strconv.FormatInt(l.id, 10), Value: c.value(), Lease: l.id}, nil)
	})
}

// renewLeases keeps at least one lease alive.
func (c *client) renewLeases() {
	if !c.serving {
		return
	}
	if !slices.ContainsFunc(c.leases, func(l *lease) bool { return l.kept }) && c.now() >= c.lullUntil {
		c.grant(true)
	}
	for _, l := range c.leases {
		if l.kept {
			c.send(&api.KeepAlive{ID: l.id}, func(o *check.Op) { c.forgetEnded(l, o) })
		}
	}
}

// forgetEnded drops a lease once a response shows that it has ended.
func (c *client) forgetEnded(l *lease, o *check.Op) {
	ended := o.Rejection == api.LeaseNotFound
	switch o.Request.(type) {
	case *api.Revoke:
		ended = true
	case *api.KeepAlive, *api.TimeToLive:
		// In its last second, a lease has a remaining TTL of 0.
		ended = ended || o.Outcome == check.Succeeded && o.Response.TTL <= 0 && o.Response.GrantedTTL == 0
	}
	if ended {
		c.leases = slices.DeleteFunc(slices.Clone(c.leases), func(other *lease) bool { return other == l })
	}
}
