package etcd

import (
	"fmt"
	"slices"

	"raftsim/internal/hosts/etcd/api"
	"raftsim/internal/hosts/etcd/check"
	"raftsim/internal/hosts/serverclient"
)

const (
	// maxStreams is per member, and maxWatches per ordinary stream.
	maxStreams = 3
	maxWatches = 6
	// maxBroken bounds the watches that wait to be resumed.
	maxBroken = 8
	// A slow stream begins with up to maxCrowd watches. etcd queues only 128 responses for a stream.
	maxCrowd = 200
	// historyBatch is the number of revisions that etcd sends to a watch that is behind, every 100 ms.
	historyBatch = 1000
	// farFuture is further ahead than any run gets.
	farFuture = 1_000_000
)

// stream is a gRPC stream that carries watches.
type stream struct {
	c    *client
	grpc *serverclient.GRPCStream
	// own is the connection of a slow stream, which it shares with nothing. It is nil for other streams.
	own       *serverclient.GRPCConn
	throttled bool
	// watches is indexed by ID - 1.
	watches []*watch
	ended   bool
	// lasting streams stay open until they break.
	lasting bool
}

type watch struct {
	*check.Watch
	// next is the revision at which to resume, or 0 before the watch has been created.
	next     int64
	canceled bool
	// quietRounds counts the rounds of the audit since the watch last received a full batch of history.
	quietRounds int
}

func (w *watch) active() bool { return len(w.Messages) > 0 && !w.canceled }

func (c *client) newStream(conn *serverclient.GRPCConn) *stream {
	s := &stream{c: c}
	s.grpc = conn.Stream(api.WatchMethod, s.received, func(err error) {
		if len(s.watches) > 0 && len(s.watches[0].Messages) > 0 {
			c.logf("a watch stream has ended: %v", err)
		}
		s.abandon()
	})
	return s
}

// record keeps a watch of all keys open. It shows what each revision has changed on this member.
func (c *client) record() {
	if c.recorder != nil && !c.recorder.ended {
		return
	}
	if conn := c.connection(); conn != nil {
		c.recorder = c.newStream(conn)
		c.recorder.create(api.Watch{Span: api.AllKeys(), Start: c.recorded[c.Node] + 1})
	}
}

func (s *stream) create(request api.Watch) {
	request.ID = int64(len(s.watches) + 1)
	w := &watch{Watch: &check.Watch{Watch: request, Node: s.c.Node}}
	s.watches, s.c.history.Watches = append(s.watches, w), append(s.c.history.Watches, w.Watch)
	s.grpc.Send(api.EncodeWatch(&request))
}

func (s *stream) received(data []byte) {
	c := s.c
	r, err := api.DecodeWatch(data)
	if err != nil {
		c.Abort(fmt.Errorf("a watch response: %w", err))
		return
	}
	m := check.Message{Moment: c.moment(), WatchResponse: r}
	if r.ID == api.AllWatches && r.IsProgress() {
		c.logf("all watches of a stream: %v", r)
		for _, w := range s.watches {
			if w.active() {
				w.Messages = append(w.Messages, m)
			}
		}
	} else if r.ID > 0 && r.ID <= int64(len(s.watches)) {
		s.deliver(s.watches[r.ID-1], m)
	}
}

func (s *stream) deliver(w *watch, m check.Message) {
	c := s.c
	if w.canceled || len(w.Messages) == 0 && !m.Created {
		return
	}
	if c.Log != nil && (s.own == nil || w.ID <= maxWatches) {
		c.logf("%v: %v", &w.Watch.Watch, m.WatchResponse)
	}
	w.Messages, w.canceled = append(w.Messages, m), m.Canceled || m.CompactRevision > 0
	if m.Created {
		if w.next = w.Start; w.next == 0 {
			w.next = m.Revision + 1
		}
	}
	if len(m.Events) >= historyBatch && m.Events[0].Mod >= w.next {
		w.quietRounds = 0
	}
	for _, e := range m.Events {
		w.next, c.revision = max(w.next, e.Mod+1), max(c.revision, e.Mod)
		if e.Mod > c.seen[e.Key].Mod && check.Keys().Contains(e.Key) {
			c.seen[e.Key] = e.KeyValue
		}
	}
	c.compacted = max(c.compacted, m.CompactRevision)
	if s != c.recorder {
		return
	}
	// After a compaction, an application would read the keys again and watch from the next revision.
	c.recorded[c.Node] = max(c.recorded[c.Node], w.next-1, m.CompactRevision)
	if w.canceled {
		s.close()
		c.record()
	} else if c.light && !c.stopped && len(m.Events) > 0 {
		s.close()
	}
}

// abandon marks the stream as ended, and offers its watches for resumption on any member.
func (s *stream) abandon() {
	if s.ended {
		return
	}
	s.ended = true
	if s == s.c.recorder || s.own != nil || !s.c.has(pastWatches) {
		return
	}
	for _, w := range s.watches {
		if request := w.Watch.Watch; w.active() && len(s.c.broken) < maxBroken {
			request.Start = w.next
			s.c.broken = append(s.c.broken, request)
		}
	}
}

func (s *stream) close() {
	s.abandon()
	if s.grpc.Close(); s.own != nil {
		s.own.Close()
	}
}

// throttle stops or resumes reading a slow stream.
func (s *stream) throttle(on bool) {
	if s.own != nil && !s.ended && s.throttled != on {
		s.throttled = on
		s.own.Throttle(on)
		s.c.logf("a stream of %d watches is throttled: %t", len(s.watches), on)
	}
}

// awaitRound counts a round of the audit, and reports whether a watch needs another one to reach the read's revision.
// That revision is due once a watch has gone auditRounds without a full batch of history.
func (s *stream) awaitRound(read *check.Op) (waiting bool) {
	for _, w := range s.watches {
		switch {
		case s.ended || w.canceled:
		case w.next <= read.Response.Revision && w.quietRounds < auditRounds:
			w.quietRounds++
			waiting = true
		case w.active() && w.Messages[0].Seq < read.Return.Seq:
			w.Due, w.DueAt = read.Response.Revision, s.c.moment()
		}
	}
	return waiting
}

// tendWatches opens, changes and closes streams.
func (c *client) tendWatches() {
	d := c.dice("watch")
	c.streams = slices.DeleteFunc(c.streams, func(s *stream) bool { return s.ended })
	for _, s := range c.streams {
		s.tend(d)
	}
	if c.has(watches, pastWatches, futureWatches, progress) && (len(c.streams) == 0 || d.chance(20)) {
		c.openStream(d)
	}
	if c.has(slowWatches) && d.chance(25) && !c.hasSlowStream() {
		c.openSlowStream(d)
	}
}

func (s *stream) tend(d dice) {
	c := s.c
	switch {
	case s.own != nil && d.chance(30):
		s.throttle(!s.throttled)
	case !s.lasting && !s.throttled && d.chance(20):
		s.close()
		return
	case d.chance(10):
		if w := one(d, s.watches...); w.active() {
			w.canceled = true // etcd may drop the events that it has queued for the watch
			s.grpc.Send(api.EncodeCancel(w.ID))
		}
	case s.own != nil:
		for range d.below(maxWatches) {
			s.create(c.randomWatch(d))
		}
	case len(s.watches) < maxWatches && d.chance(25):
		s.create(c.randomWatch(d))
	}
	s.askProgress(d)
}

func (s *stream) askProgress(d dice) {
	if !s.c.has(progress) || !d.chance(40) {
		return
	}
	now := s.c.moment()
	for _, w := range s.watches {
		if w.ProgressAsked.Seq == 0 {
			w.ProgressAsked = now
		}
	}
	s.grpc.Send(api.EncodeProgress())
}

// openStream replaces the oldest stream that is not lasting if there are too many.
func (c *client) openStream(d dice) {
	conn := c.connection()
	if conn == nil {
		return
	}
	if c.streams = slices.DeleteFunc(c.streams, func(s *stream) bool { return s.ended }); len(c.streams) >= maxStreams {
		i := slices.IndexFunc(c.streams, func(s *stream) bool { return !s.lasting && s.own == nil })
		if i < 0 {
			return
		}
		c.streams[i].close()
	}
	s := c.newStream(conn)
	s.lasting = !slices.ContainsFunc(c.streams, func(other *stream) bool { return other.lasting })
	c.streams = append(c.streams, s)
	for range one(d, 1, 1, 2, 3) {
		s.create(c.randomWatch(d))
	}
	s.askProgress(d)
}

func (l *Load) hasSlowStream() bool {
	return slices.ContainsFunc(l.clients[:], func(c *client) bool {
		return c != nil && c.running() &&
			slices.ContainsFunc(c.streams, func(s *stream) bool { return s.own != nil && !s.ended })
	})
}

// openSlowStream creates a crowd of watches whose reader stalls now and then.
func (c *client) openSlowStream(d dice) {
	conn := c.dial()
	if conn == nil {
		return
	}
	s := c.newStream(conn)
	s.own, c.streams = conn, append(c.streams, s)
	// The watches of a cache that reconnects all resume at one revision.
	start, together := c.pastRevision(d), c.has(pastWatches) && d.chance(30)
	for range one(d, maxCrowd/8, maxCrowd/3, maxCrowd) {
		w := c.randomWatch(d)
		if together {
			w.Start = start
		}
		s.create(w)
	}
	c.logf("opened a slow stream of %d watches", len(s.watches))
	s.throttle(d.chance(70))
}

func (c *client) randomWatch(d dice) api.Watch {
	if len(c.broken) > 0 && d.chance(50) {
		w := c.broken[0]
		c.broken = c.broken[1:]
		return w
	}
	w := api.Watch{
		Span: one(d, span(d), check.Keys()), PrevKV: d.chance(30), ProgressNotify: c.has(progress) && d.chance(30),
	}
	if d.chance(15) {
		*one(d, &w.NoPut, &w.NoDelete) = true
	}
	switch {
	case c.has(futureWatches) && d.chance(40):
		w.Start = c.revision + 1 + one(d, 0, d.below(5), d.below(100), farFuture)
	case c.has(pastWatches) && d.chance(70):
		w.Start = c.pastRevision(d)
	}
	return w
}
