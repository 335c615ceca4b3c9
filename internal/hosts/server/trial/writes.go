package trial

import (
	"errors"
	"fmt"
	"net/http"
	"slices"
	"time"

	"raftsim/internal/hosts/server"
	"raftsim/internal/hosts/serverclient"
	"raftsim/internal/model/capability"
	"raftsim/raft/kv"
	"raftsim/raft/raftdef"
)

// This file tests the client's idea of success. Many servers answer "not the leader" with status 200. Taken for an
// acknowledgement, that makes a correct server lose writes.

const (
	// RequestTimeout is the time within which a trial needs a response, unless two heartbeats take longer.
	RequestTimeout = 3 * time.Second
	// leaderWrites is enough to show which parts of a success vary, and how a leader sends a growing log.
	leaderWrites = 3
	// earlyWriteInterval separates the attempts to reach a node before the first election.
	earlyWriteInterval = 20 * time.Millisecond
	// missingKey is never written.
	missingKey = "k2"
)

// Exchange is a request of a trial and its reply.
type Exchange struct {
	node    raftdef.NodeID
	Request kv.Request
	serverclient.Reply
	// leaderless is set if no leader had sent a message when the reply came.
	leaderless bool
}

// Accepted reports whether the client has taken a response for a definite result.
func (e *Exchange) Accepted() bool { return e.Err == nil }

// request starts a request of the server's own client at a node.
func (d *Trial) request(id raftdef.NodeID, q kv.Request) *Exchange {
	q.Session = 1 << 20 // beyond those of the trial's client
	return d.Start(d.cluster.Client(), d.cluster.Node(id), 0, q)
}

// Start starts a request at a node, in a new session. port replaces the node's {port} unless it is 0. The result has an
// error until the node replies.
func (d *Trial) Start(c *server.Client, n *server.Node, port int, q kv.Request) *Exchange {
	q.Session, q.Seq = q.Session+kv.SessionID(d.cluster.Number()), 1
	e := &Exchange{node: n.ID, Request: q, Reply: serverclient.Reply{Err: errNoResponse}}
	send := n.Sender(c, port)
	d.world.At(d.world.Now(), func() { send(q, func(reply serverclient.Reply) { e.Reply = reply }) })
	return e
}

// Ask is like [Trial.Start], for a request about a member.
func (d *Trial) Ask(n *server.Node, r *server.MemberRequest, member raftdef.NodeID) *Exchange {
	e := &Exchange{node: n.ID, Reply: serverclient.Reply{Err: errNoResponse}}
	d.world.At(d.world.Now(), func() { n.Ask(r, member, func(reply serverclient.Reply) { e.Reply = reply }) })
	return e
}

var errNoResponse = errors.New("no response")

// Answered reports whether the node has replied.
func (e *Exchange) Answered() bool { return !errors.Is(e.Err, errNoResponse) }

// call makes a request at a node, and waits for the reply.
func (d *Trial) call(id raftdef.NodeID, q kv.Request) *Exchange {
	e := d.request(id, q)
	d.Within(max(RequestTimeout, 2*d.heartbeat), e.Answered)
	return e
}

// NewWrite returns a write of a value that no other request has.
func (d *Trial) NewWrite() kv.Request {
	return kv.Request{Op: kv.Put, Key: server.ProbeKey, Value: fmt.Sprintf("c2-%d", d.cluster.Number())}
}

// interpretsResponses reports whether the server file, rather than a protocol, decides what a response means.
func (u *Trial) interpretsResponses() bool {
	return u.file.Client.Kind() != "" && u.file.Client.Present()
}

// sendEarly sends n1 a request as soon as it accepts connections, unless there is a leader by then. previous is the
// latest attempt, or nil.
func (u *Trial) sendEarly(request func() kv.Request, previous *Exchange) {
	u.world.At(u.world.Now()+earlyWriteInterval, func() {
		switch {
		case u.stopwatch.leader != raftdef.None || u.client.Done():
		case previous != nil && previous.Answered() && !errors.Is(previous.Err, serverclient.ErrNotSent):
		case previous != nil && !previous.Answered(), u.cluster.Node(1) == nil, len(u.cluster.Node(1).Listening()) == 0:
			u.sendEarly(request, previous)
		default:
			u.sendEarly(request, u.request(1, request()))
		}
	})
}

// EarlyRead runs a new trial up to its first election. It returns a read that was accepted before that, or nil.
func (u *Trial) EarlyRead() *Exchange {
	u.sendEarly(func() kv.Request { return kv.Request{Op: kv.Get, Key: missingKey} }, nil)
	u.watchdog.starting = false
	u.Within(u.found.Ready, func() bool { return u.stopwatch.leader != raftdef.None })
	for _, e := range u.exchanges {
		if e.leaderless && e.Accepted() && e.Request.Op == kv.Get && u.stopwatch.lastCampaign > 0 {
			return e
		}
	}
	return nil
}

// writeCheck compares the successes that the client reports with their effects.
type writeCheck struct {
	trial  *Trial
	leader raftdef.NodeID
	// successes holds the leader's responses by operation.
	successes map[kv.Op][]*serverclient.Response
	// latest is the value that the last effective write has stored.
	latest string
	// doubtful holds the requests that the client has accepted, and that have had no effect.
	doubtful []*Exchange
}

// checkWrites writes at the leader and at each follower, and learns the refusals that the client takes for successes.
func (u *Trial) checkWrites() {
	c := &writeCheck{trial: u, leader: u.writer(), successes: map[kv.Op][]*serverclient.Response{}}
	if c.leader == raftdef.None || !c.tryLeader() || !u.interpretsResponses() {
		return
	}
	c.noteOnlyAccepted()
	for _, e := range u.exchanges {
		// Without an election, the first node may have been a leader that had no follower to send to.
		if e.leaderless && e.Accepted() && e.Request.Op == kv.Put && u.stopwatch.lastCampaign > 0 {
			c.doubtful = append(c.doubtful, e)
		}
	}
	for id := raftdef.NodeID(1); int(id) <= u.file.StartupNodes(); id++ {
		if id != c.leader {
			c.tryFollower(id)
		}
	}
	if u.world.Stopped() || u.ctx.Err() != nil {
		return
	}
	refusals, alike := u.Refusals(c.successes, c.doubtful, u.found)
	u.found.Learned.Refusals, u.found.TestedWrites = refusals, true
	u.found.DoubtsRead = u.found.DoubtsRead || refusals != nil
	for _, e := range alike {
		// This is no refusal: the server claims to have done something, and the scenarios check that claim.
		if !e.leaderless && e.Request.Op == kv.Put {
			u.found.Notef("%v, as the leader does, but the write has no effect", e)
		}
	}
}

// writer returns the node that is known to take writes, or [raftdef.None].
func (u *Trial) writer() raftdef.NodeID {
	switch {
	case !u.interpretsResponses() && u.file.Client.Command == nil:
		return raftdef.None
	case u.undecoded() == nil:
		return u.stopwatch.leader
	case u.client.Have&capability.Reads != 0:
		return u.exchanges[len(u.exchanges)-1].node // it has completed the trial
	}
	return raftdef.None
}

// tryLeader collects responses that mean success, and reports whether each write had a visible effect.
func (c *writeCheck) tryLeader() bool {
	for range leaderWrites {
		e, effective := c.change(c.leader, c.trial.NewWrite())
		if !effective {
			return false
		}
		c.trial.writes++
		c.keep(e)
	}
	if c.trial.client.Have&capability.Reads != 0 {
		c.keep(c.trial.call(c.leader, kv.Request{Op: kv.Get, Key: server.ProbeKey}))
		c.keep(c.trial.call(c.leader, kv.Request{Op: kv.Get, Key: missingKey}))
	}
	if c.trial.client.Have&capability.CAS != 0 {
		for _, expect := range []string{"c2-0", c.latest} {
			e, _ := c.change(c.leader, c.newCAS(expect))
			c.keep(e)
		}
	}
	return true
}

// noteOnlyAccepted finds out whether the leader answers writes with 202, which says that processing is not complete
// (RFC 9110, section 15.3.3). A file that also describes a read declares a history, in which every success counts.
func (c *writeCheck) noteOnlyAccepted() {
	responses := c.successes[kv.Put]
	completed := func(r *serverclient.Response) bool { return r.Status != http.StatusAccepted }
	undeclared := c.trial.file.Client.WriteOnly() && c.trial.file.Client.Writes.Line == 0
	if undeclared && len(responses) > 0 && !slices.ContainsFunc(responses, completed) {
		c.trial.found.WritesOnlyAccepted = true
		c.trial.found.Notef("the leader answers writes with 202 Accepted, so they are not assumed to be committed")
	}
}

func (c *writeCheck) newCAS(expect string) kv.Request {
	q := c.trial.NewWrite()
	q.Op, q.Expect = kv.CAS, expect
	return q
}

func (c *writeCheck) keep(e *Exchange) {
	if e.Accepted() && e.Raw != nil {
		c.successes[e.Request.Op] = append(c.successes[e.Request.Op], e.Raw)
	}
}

// tryFollower sends a follower each operation. One that forwards its requests gives no cause for doubt.
func (c *writeCheck) tryFollower(id raftdef.NodeID) {
	e, effective := c.change(id, c.trial.NewWrite())
	if e.Accepted() && !effective {
		c.doubtful = append(c.doubtful, e)
	}
	if c.trial.client.Have&capability.Reads != 0 {
		read := c.trial.call(id, kv.Request{Op: kv.Get, Key: server.ProbeKey})
		if read.Accepted() && !serverclient.IsValue(read.Result.Value) {
			c.trial.found.DoubtsRead = true
		}
	}
	if c.trial.client.Have&capability.CAS != 0 && !effective {
		if e, effective := c.change(id, c.newCAS(c.latest)); e.Accepted() && !effective {
			c.doubtful = append(c.doubtful, e)
		}
	}
}

// change sends a write or a cas, and reports whether the client has accepted the response and the request has had an
// effect: a new entry on the wire, or a value that the leader returns. A leader may answer before either happens.
func (c *writeCheck) change(id raftdef.NodeID, q kv.Request) (e *Exchange, effective bool) {
	quiet := c.trial.awaitQuietLog()
	before := len(c.trial.entries)
	e = c.trial.call(id, q)
	if !e.Accepted() {
		return e, false
	}
	effective = c.trial.Within(c.trial.ReplicationTime(), func() bool { return quiet && len(c.trial.entries) > before })
	if !effective && c.trial.client.Have&capability.Reads != 0 {
		effective = c.trial.call(c.leader, kv.Request{Op: kv.Get, Key: q.Key}).Result.Value == q.Value
	} else if !quiet {
		effective = len(c.trial.entries) > before // the entry may be another's, but that accuses no response
	}
	if effective && (q.Op == kv.Put || e.Result.Swapped) {
		c.latest = q.Value
	}
	return e, effective
}
