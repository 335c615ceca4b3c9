package etcd

import (
	"raftsim/internal/hosts/etcd/api"
	"raftsim/raft/raftdef"
)

const (
	// backlogEntries is the gap after which a member needs a snapshot. A leader keeps 5,000 entries behind its latest
	// snapshot, which etcd 3.4 cannot be told to change, and may have 512 messages in flight to the member.
	backlogEntries = 5_700
	// backlogBatch requests are in flight together, so that they share system calls and syncs.
	backlogBatch = 950
	// backlogBudget bounds the entries of a run.
	backlogBudget = 2 * backlogEntries
)

// backlogState is the progress of the entries that are written while a member cannot receive them.
type backlogState struct {
	// absent is that member, and missed the number of entries since it has been out of reach.
	absent          raftdef.NodeID
	missed          int
	sent, completed int
	// writer is the client whose batch is in flight, or nil.
	writer *client
}

// unreachable reports whether a member that has run before gets no messages from this one.
func (c *client) unreachable(id raftdef.NodeID) bool {
	w := c.env.World
	return id != raftdef.None && id != c.Node && c.clients[id] != nil &&
		(!w.Up(id) || w.Paused(id) || !c.env.Delivers(c.Node, id))
}

// buildBacklog fills the log while this member leads and another is out of its reach. The entries delete a key that
// does not exist, which creates no revision and is not part of the history.
func (c *client) buildBacklog() {
	b := &c.Load.backlog
	if c.stopped || !c.serving || c.env.Watch.Leader() != c.Node || b.writer == c {
		return
	}
	if !c.unreachable(b.absent) {
		b.absent, b.missed = raftdef.None, 0
		for id := raftdef.NodeID(1); int(id) <= c.env.World.Nodes() && b.absent == raftdef.None; id++ {
			if c.unreachable(id) {
				b.absent = id
			}
		}
		return // a short outage is over by the next call
	}
	conn := c.connection()
	if b.missed >= backlogEntries || b.sent+backlogEntries-b.missed > backlogBudget || conn == nil {
		return
	}
	request := &api.Delete{Span: api.Span{Key: "backlog"}}
	message, waiting, acknowledged := api.Encode(request), backlogBatch, 0
	b.writer, b.sent = c, b.sent+backlogBatch
	for range backlogBatch {
		c.Sent()
		conn.Call(request.Method(), message, func(_ []byte, err error) {
			if waiting--; err == nil {
				acknowledged++
			}
			if waiting == 0 && b.writer == c {
				c.batchEnded(acknowledged)
			}
		})
	}
}

func (c *client) batchEnded(acknowledged int) {
	b := &c.Load.backlog
	b.writer, b.missed = nil, b.missed+acknowledged
	if b.missed >= backlogEntries {
		b.completed++
		c.logf("%v has missed a backlog of %d entries", b.absent, b.missed)
	} else if acknowledged > 0 {
		c.buildBacklog()
	}
}
