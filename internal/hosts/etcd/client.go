package etcd

import (
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"time"

	"raftsim/internal/hosts/etcd/api"
	"raftsim/internal/hosts/etcd/check"
	"raftsim/internal/hosts/serverclient"
	"raftsim/raft/raftdef"
)

const (
	// maxInFlight bounds a client's unanswered requests. One that is older than an election timeout no longer counts.
	maxInFlight = 3
	maxBurst    = 8
	// A watch is overdue once its member has answered auditRounds reads, auditPause apart, unless it is catching up on
	// a long history.
	auditRounds = 3
	auditPause  = 250 * time.Millisecond
)

// Member is one boot of a member's host.
type Member struct {
	Node    raftdef.NodeID
	Host    serverclient.Host
	Address netip.AddrPort
	// Log adds a line to the node's log. It is nil if the run has none.
	Log func(line string)
	// Abort ends the run with an error.
	Abort func(error)
	// Sent is called for each request.
	Sent func()
}

// client sends requests to the member on its host. It pauses and crashes with that host.
type client struct {
	Member
	*Load
	boot     uint32
	conn     *serverclient.GRPCConn
	inFlight []*check.Op
	// recorder is the watch of all keys, and streams are the other watch streams.
	recorder *stream
	streams  []*stream
	// serving is set once the current connection has had a successful response.
	serving bool
	// awaitsWatches is set while the audit waits for the member's watches.
	awaitsWatches bool
}

// Attach starts the client of a host that has just booted.
func (l *Load) Attach(m Member) {
	if old := l.clients[m.Node]; old != nil {
		for _, s := range old.streams {
			s.abandon()
		}
	}
	c := &client{Member: m, Load: l, boot: l.env.World.Boots(m.Node)}
	l.clients[m.Node] = c
	c.every("request", l.interval, c.tick)
	if l.has(keepAlives) {
		c.every("keep-alive", l.unit, c.renewLeases)
	}
	if l.has(eagerCompaction) {
		c.compactBeforeCrashes()
	}
	if l.has(backlog) {
		c.every("backlog", l.unit/4, c.buildBacklog)
	}
}

func (c *client) running() bool {
	return c.env.World.Up(c.Node) && c.env.World.Boots(c.Node) == c.boot
}

// enter runs f as an event of the client's host.
func (c *client) enter(f func()) {
	c.env.World.Enter(c.Node, func() {
		if c.running() {
			c.Host.After(0, f)
		}
	})
}

// every calls f at random intervals until the load stops.
func (c *client) every(purpose string, mean time.Duration, f func()) {
	c.Host.After(c.dice(purpose+" interval").around(mean), func() {
		if c.stopped {
			return
		}
		f()
		c.every(purpose, mean, f)
	})
}

func (c *client) logf(format string, args ...any) {
	if c.Log != nil {
		c.Log("raftsim: " + fmt.Sprintf(format, args...))
	}
}

// connection returns the open connection, or nil after aborting the run.
func (c *client) connection() *serverclient.GRPCConn {
	if c.conn == nil || c.conn.Dead() {
		c.conn, c.serving = c.dial(), false
	}
	return c.conn
}

func (c *client) dial() *serverclient.GRPCConn {
	conn, err := serverclient.DialGRPC(c.Host, c.Address)
	if err != nil {
		c.Abort(err)
	}
	return conn
}

func (c *client) tick() {
	if c.connection() == nil {
		return
	}
	if !c.light || c.dice("catch up").chance(50) {
		c.record()
	}
	if c.serving {
		c.tendWatches()
	}
	c.inFlight = slices.DeleteFunc(c.inFlight, func(o *check.Op) bool {
		return o.Return.Seq > 0 || c.now()-o.Call.At > c.unit
	})
	if len(c.inFlight) >= maxInFlight {
		return
	}
	requests := int64(1)
	if d := c.dice("burst"); c.has(bursts) && d.chance(15) {
		requests = 2 + d.below(maxBurst-1)
	}
	for range requests {
		c.act()
	}
}

// send records a request and its outcome. then, which may be nil, is called when the request ends in any way.
func (c *client) send(request api.Request, then func(*check.Op)) {
	conn := c.connection()
	if conn == nil {
		return
	}
	o := &check.Op{Node: c.Node, Request: request, Call: c.moment()}
	c.history.Ops, c.inFlight = append(c.history.Ops, o), append(c.inFlight, o)
	c.Sent()
	conn.Call(request.Method(), api.Encode(request), func(data []byte, err error) {
		if o.Return = c.moment(); err == nil {
			c.succeeded(o, data)
		} else {
			c.failed(o, err)
		}
		if then != nil {
			then(o)
		}
	})
}

func (c *client) succeeded(o *check.Op, data []byte) {
	response, err := api.Decode(o.Request, data)
	if err != nil {
		c.Abort(fmt.Errorf("the response to %v: %w", o.Request, err))
		return
	}
	o.Outcome, o.Response, c.serving = check.Succeeded, response, true
	c.learn(o)
	if c.Log != nil {
		c.logf("%v, sent at %v: %s; revision %d", o.Request, o.Call, response.Describe(o.Request), response.Revision)
	}
}

func (c *client) failed(o *check.Op, err error) {
	if errors.Is(err, serverclient.ErrNotSent) {
		o.Outcome = check.NotSent
		return
	}
	if o.Rejection = api.RejectionOf(err.Error()); o.Rejection != "" {
		o.Outcome = check.Rejected
	}
	c.logf("%v, sent at %v: %v", o.Request, o.Call, err)
}

// inspect reads all keys, and then the member's status and hash if the read succeeded. then gets the read.
func (c *client) inspect(then func(read *check.Op)) {
	c.send(&api.Status{}, func(*check.Op) {
		c.send(&api.Range{Span: check.Keys()}, func(read *check.Op) {
			if read.Outcome != check.Succeeded {
				then(read)
				return
			}
			// Without a live key, the hash depends on how far a compaction has got.
			if len(read.Response.KVs) > 0 {
				c.send(&api.HashKV{}, func(hash *check.Op) { hash.Barrier = read.Call })
			}
			c.send(&api.Status{}, func(status *check.Op) {
				status.Barrier = read.Call
				then(read)
			})
		})
	})
}

// audit makes the final requests: it reads the member's state, and gives its watches time to deliver that state.
func (c *client) audit() {
	c.record()
	for _, s := range c.streams {
		s.throttle(false)
	}
	c.inspect(func(read *check.Op) { c.awaitWatches(read, read) })
}

// awaitWatches repeats a read while watches may still receive events up to the revision of the first one.
func (c *client) awaitWatches(first, read *check.Op) {
	c.awaitsWatches = false
	for _, s := range append([]*stream{c.recorder}, c.streams...) {
		if s != nil && read.Outcome == check.Succeeded && s.awaitRound(first) {
			c.awaitsWatches = true
		}
	}
	if c.awaitsWatches {
		c.Host.After(auditPause, func() {
			c.send(&api.Range{Span: api.Span{Key: keys()[0]}}, func(next *check.Op) { c.awaitWatches(first, next) })
		})
		return
	}
	c.auditing = slices.DeleteFunc(c.auditing, func(other *client) bool { return other == c })
}
