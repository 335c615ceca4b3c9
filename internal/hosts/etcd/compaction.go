package etcd

import (
	"slices"
	"time"

	"raftsim/internal/hosts/etcd/api"
	"raftsim/internal/hosts/etcd/check"
)

// maxLead is the longest time from a compaction to the crash that it is aimed at. etcd pauses for 10 ms between the
// steps of a compaction, and commits its database every 100 ms.
const maxLead = 200 * time.Millisecond

// compactWatched compacts only revisions that the watch of all keys has passed on every member.
func (c *client) compactWatched() {
	limit := c.revision
	for id := 1; id <= c.env.World.Nodes(); id++ {
		if c.clients[id] != nil {
			limit = min(limit, c.recorded[id])
		}
	}
	if d := c.dice("compaction"); limit > c.compacted {
		c.send(&api.Compact{Revision: limit - d.below(limit-c.compacted), Physical: d.chance(25)}, nil)
	}
}

// compactEagerly compacts at any revision, whatever the watches still need.
func (c *client) compactEagerly() {
	if d := c.dice("eager compaction"); d.chance(40) || c.now() < c.lullUntil {
		c.compact(d, c.pastRevision(d))
	} else {
		c.cleanUp(d, d.chance(25))
	}
}

// cleanUp writes, and compacts up to that write. If the clients then rest, it stays the latest revision for a while.
func (c *client) cleanUp(d dice, rest bool) {
	if rest {
		c.lullUntil = c.now() + d.around(c.unit)
	}
	c.send(one[api.Request](d, c.delete(d), c.delete(d), c.put(d, one(d, keys()...))), func(o *check.Op) {
		if o.Outcome == check.Succeeded && !c.stopped {
			c.compact(d, o.Response.Revision)
		}
	})
}

func (c *client) compact(d dice, revision int64) {
	c.send(&api.Compact{Revision: revision, Physical: d.chance(25)}, func(o *check.Op) {
		if o.Outcome == check.Succeeded && !c.stopped && c.has(pastWatches) && d.chance(50) {
			c.openStream(d)
		}
	})
}

// compactBeforeCrashes has the leader's client start a compaction shortly before each crash whose time is known. A
// random compaction is too short to meet one.
func (c *client) compactBeforeCrashes() {
	d := c.dice("compaction before a crash")
	for _, at := range c.crashes {
		start := at - time.Duration(d.below(int64(maxLead)))
		if start < c.now() {
			continue
		}
		c.Host.After(start-c.now(), func() {
			if i := slices.Index(c.crashes, at); i >= 0 && c.serving && !c.stopped && c.env.Watch.Leader() == c.Node {
				c.crashes = slices.Delete(c.crashes, i, i+1)
				c.cleanUp(d, true)
			}
		})
	}
}
