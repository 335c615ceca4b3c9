package subject

import (
	"cmp"
	"encoding/binary"
	"errors"
	"slices"
	"time"

	"raftsim/raft/kv"
	"raftsim/raft/nodeenv"
	"raftsim/raft/raftdef"
)

// clients are the requests that a node has taken and not answered yet.
type clients struct {
	// last is the name of the latest. Names grow, and begin where the seed says, so that no answer to an earlier life is taken for one
	// to this.
	last    uint64
	waiting []client // by name
	// reads are those whose index is known, and which wait to be served.
	reads []Read
	clock kv.Clock
	// expiring is until when no expiry of sessions is proposed again.
	expiring time.Duration
	answer   nodeenv.Response // scratch
}

// client waits for an answer.
type client struct {
	name    uint64
	id      nodeenv.ClientID
	session kv.SessionID
	seq     uint64
	// key is that of a read that writes no entry.
	key   string
	asked time.Duration
	// retryIn counts down the ticks until ReadIndex is repeated. It is 0 if no retry is scheduled.
	retryIn int
}

func (c *clients) begin(env nodeenv.Env) {
	c.last = env.Draw("request-name", 1<<62) + uint64(max(env.Now(), 0))
}

// take returns the request of a name, which waits no longer.
func (c *clients) take(name uint64) (client, bool) {
	k, ok := slices.BinarySearchFunc(c.waiting, name, func(w client, name uint64) int { return cmp.Compare(w.name, name) })
	if !ok {
		return client{}, false
	}
	taken := c.waiting[k]
	c.waiting = slices.Delete(c.waiting, k, k+1)
	return taken, true
}

// wait adds a request. Those that are long overdue are forgotten: what would have answered them was lost, and their clients have asked again.
func (c *clients) wait(w client, patience time.Duration) {
	gone := 0
	for gone < len(c.waiting) && w.asked-c.waiting[gone].asked > patience {
		gone++
	}
	c.waiting = append(slices.Delete(c.waiting, 0, gone), w)
}

// A command in the log is the name of its request, of so many bytes, and what the state machine reads.
const nameBytes = 8

// Request implements [nodeenv.Process].
func (n *node) Request(from nodeenv.ClientID, q *kv.Request) {
	accepted := n.accept(from, q)
	if accepted || n.batching.open {
		n.endInput(nil, false)
	}
}

// accept passes a request to the core and returns true, or rejects it.
func (n *node) accept(from nodeenv.ClientID, q *kv.Request) bool {
	c := client{name: n.clients.last + 1, id: from, session: q.Session, seq: q.Seq, key: q.Key, asked: n.env.Now()}
	if q.Validate() != nil {
		n.reply(&c, kv.Invalid)
		return false
	}
	byReadIndex := n.opts.ReadIndex && q.Op == kv.Get && n.can.Reader != nil
	if n.now.Role != raftdef.Leader && (!byReadIndex || n.style.leaderOnlyReads) {
		n.reply(&c, kv.NotLeader)
		return false
	}
	if byReadIndex {
		n.readIndex(&c)
	} else {
		command := make([]byte, nameBytes, nameBytes+kv.MaxOverhead+len(q.Key)+len(q.Value)+len(q.Expect))
		binary.LittleEndian.PutUint64(command, c.name)
		if n.core.Propose(kv.Encode(command, q, n.clock())) != nil {
			n.reply(&c, kv.Busy)
			return false
		}
	}
	const patience = 100 // in longest election timeouts
	n.clients.last = c.name
	n.clients.wait(c, patience*n.opts.Timeouts.ElectionMax)
	return true
}

// readIndex asks the core for the index of a read, using the request's name as the context.
func (n *node) readIndex(c *client) {
	n.can.ReadIndex(binary.LittleEndian.AppendUint64(nil, c.name))
	c.retryIn = max(n.host.ElectionTicks/2, 1)
}

// readTimeout is how long a read is retried, in election timeouts.
const readTimeout = 5

// retryReads repeats ReadIndex for unanswered reads. It is called on every tick.
func (n *node) retryReads() {
	if !n.style.retryReads || n.can.Reader == nil { // a retired core may have left reads waiting
		return
	}
	oldest := n.env.Now() - readTimeout*n.opts.Timeouts.ElectionMin
	for i := range n.clients.waiting {
		c := &n.clients.waiting[i]
		if c.retryIn == 0 {
			continue
		}
		c.retryIn--
		if c.retryIn == 0 && c.asked >= oldest {
			n.readIndex(c)
		}
	}
}

// clock is what commands are stamped with, for sessions to expire by.
func (n *node) clock() kv.Time {
	now := kv.Time(0)
	if s, ok := n.machine.(expiring); ok {
		now = s.Time()
	}
	return n.clients.clock.Read(n.now.Term, n.env.Now(), now)
}

// expiring is a [Machine] whose sessions expire.
type expiring interface {
	Time() kv.Time
	IdleSince() (at kv.Time, ok bool)
}

// execute has the state machine take in a committed entry, and answers who waits for it.
func (n *node) execute(e *raftdef.Entry) error {
	told := nodeenv.Applied{Entry: e}
	var effect kv.Effect
	var err error
	name := uint64(0)
	if e.Kind == raftdef.EntryCommand && len(e.Data) > nameBytes {
		name = binary.LittleEndian.Uint64(e.Data)
		effect, err = n.machine.Apply(e.Index, e.Data[nameBytes:])
		told.Session, told.Seq, told.Repeat = effect.Session, effect.Seq, effect.Repeat
	}
	if n.opts.Applied != nil {
		n.opts.Applied(n.id, told)
	}
	c, ok := n.clients.take(name)
	if !ok {
		return nil
	}
	switch {
	case errors.Is(err, kv.ErrExpired):
		n.reply(&c, kv.Expired)
	case err != nil:
		n.reply(&c, kv.Unknown)
	default:
		n.respond(&c, effect.Result.Status(), effect.Result, effect.Opened)
	}
	return nil
}

// serveReads answers the reads whose index is applied.
func (n *node) serveReads() {
	list := &n.clients.reads
	if len(*list) == 0 {
		return
	}
	still := (*list)[:0]
	for _, r := range *list {
		if r.Index > n.now.Applied {
			still = append(still, r)
			continue
		}
		if len(r.Context) != nameBytes {
			continue
		}
		if c, ok := n.clients.take(binary.LittleEndian.Uint64(r.Context)); ok {
			n.respond(&c, kv.OK, kv.Result{Value: n.machine.Get(c.key)}, 0)
		}
	}
	clear((*list)[len(still):])
	*list = still
}

// expireSessions has a leader propose that sessions expire which have not been used for long. It is called with every tick.
func (n *node) expireSessions() {
	ttl, now := n.opts.SessionTTL, n.env.Now()
	if ttl == 0 || n.now.Role != raftdef.Leader || now < n.clients.expiring {
		return
	}
	s, ok := n.machine.(expiring)
	if !ok {
		return
	}
	idle := kv.Time((ttl + time.Millisecond - 1) / time.Millisecond)
	since, some := s.IdleSince()
	if clock := n.clock(); some && clock > since+idle+idle/16 {
		n.clients.expiring = now + ttl/16
		n.clients.last++
		command := binary.LittleEndian.AppendUint64(make([]byte, 0, nameBytes+kv.MaxOverhead), n.clients.last)
		n.refused(n.id, "a session expiry", n.core.Propose(kv.EncodeExpiry(command, kv.Expiry{Horizon: clock - idle}, clock)))
	}
}

// roleChanged tells everybody who waits that a node which leads no longer cannot say what becomes of the request.
func (n *node) roleChanged(was raftdef.Role) {
	if n.env.Logging() && n.now.Role != was {
		n.env.Log(n.id.String() + " becomes " + n.now.Role.String())
	}
	if was != raftdef.Leader || n.now.Role == raftdef.Leader {
		return
	}
	waiting := n.clients.waiting
	n.clients.waiting = nil
	for k := range waiting {
		n.reply(&waiting[k], kv.Unknown)
	}
}

func (n *node) reply(c *client, s kv.Status) { n.respond(c, s, kv.Result{}, 0) }

func (n *node) respond(c *client, s kv.Status, r kv.Result, opened kv.SessionID) {
	if n.halted {
		return
	}
	a := &n.clients.answer
	*a = nodeenv.Response{Session: c.session, Seq: c.seq, Status: s, Result: r, Opened: opened, Leader: n.now.Leader}
	n.env.Answer(c.id, a)
}
