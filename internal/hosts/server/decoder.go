package server

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"time"

	"raftsim/internal/hosts/serverfile"
	"raftsim/internal/linux/kernel"
	"raftsim/internal/wire"
	"raftsim/internal/wire/framing"
	"raftsim/internal/wire/mapping"
	"raftsim/internal/wire/record"
	"raftsim/internal/wire/scripted"
	"raftsim/raft"
	"raftsim/raft/replica"
	"raftsim/sim"
)

// decoder turns the traffic between the nodes of one run into Raft's messages. It implements [kernel.Tap].
type decoder struct {
	layout   *serverfile.Layout
	schema   *framing.Schema
	scripts  *scripted.Run
	mapper   *mapping.Mapper
	observer wire.Observer
	// foreign reports whether a connection to the port may be ignored, although its protocol is unknown.
	foreign func(port uint16, err error) bool
	// opened, if set, is called for each connection that is decoded.
	opened func(from, to raft.NodeID, address netip.AddrPort)
	// counted, if set, receives each message with the address to which its connection was made.
	counted func(m *wire.Message, listener raft.NodeID, port uint16)
	// outdated, if set, is called with [record.Record.Outdated], and unmapped with each record that is not Raft's.
	outdated func(path string)
	unmapped func(mapping.Link, *record.Record)
	// formation, if set, sees the messages of all groups.
	formation *formation
	// keyLog is nil if the nodes do not use TLS.
	keyLog *keyLog
	// capture is nil unless the traffic is being shown.
	capture *capture
	// lenient makes bytes that do not decode end only their own connection. No rule may be checked then.
	lenient bool

	// connections is keyed by the stream of the side that dialed.
	connections map[kernel.Stream]*connection
	lastID      uint64
	// waiting lists the connections whose records wait for a TLS secret.
	waiting []*connection
	// datagramPorts holds the UDP ports to which Raft's requests have been sent.
	datagramPorts []uint16
	// off is set once a message may have been missed.
	off bool
	// states holds each node's role and term, as far as its messages show them.
	states [sim.MaxNodes + 1]state
	// leaders does the same for the secondary groups.
	leaders groupLeaders
	// powerless is set while a host without power is being closed. Its peers see no end of its streams.
	powerless bool
	// deadlines holds the deadline of each method that carries Raft's messages, if its calls state one.
	deadlines map[string]time.Duration
}

type connection struct {
	id      uint64
	dialed  kernel.Stream
	framer  *framing.Conn
	streams [2]stream // by direction
	closed  int
	calls   openCalls
	late    lateSecret
}

func (c *connection) compare(other *connection) int { return cmp.Compare(c.id, other.id) }

func (c *connection) stream(dir framing.Direction) kernel.Stream {
	if dir == framing.FromClient {
		return c.dialed
	}
	return c.dialed.Reverse()
}

// stream holds the messages that have been written but not delivered, in order.
type stream struct {
	inFlight []span
	// These are the offsets up to which the bytes have been written, decoded, delivered and read.
	written, decoded, delivered, read int64
	// For unconsumed and stalls, see [connection.checkStall].
	unconsumed, stalls int
}

// span is a message and its offsets in the stream.
type span struct {
	start, end int64
	message    *wire.Message
}

// lookup returns a stream's connection, which is nil if it is not being decoded.
func (d *decoder) lookup(s kernel.Stream) (*connection, framing.Direction) {
	if s.Dialed {
		return d.connections[s], framing.FromClient
	}
	return d.connections[s.Reverse()], framing.FromServer
}

func dialed(s kernel.Stream) kernel.Stream {
	if s.Dialed {
		return s
	}
	return s.Reverse()
}

// Opened implements [kernel.Tap]. Connections with a service, or between the hosts of one node, are not decoded.
func (d *decoder) Opened(out kernel.Stream) {
	from, to := d.layout.NodeAt(out.From.Addr()), d.layout.NodeAt(out.To.Addr())
	if out.Dialed && !d.off && from != to && to != raft.None {
		d.lastID++
		c := &connection{id: d.lastID, dialed: out, framer: framing.NewConn(d.schema)}
		d.connections[out] = c
		c.framer.Offer(d.scripts.Protocols(from, to, out.To.Port()))
		d.keyLog.configure(c.framer, out)
		if d.opened != nil {
			d.opened(from, to, out.To)
		}
	}
}

// Wrote implements [kernel.Tap].
func (d *decoder) Wrote(out kernel.Stream, data []byte) {
	d.retryWaiting()
	c, dir := d.lookup(out)
	d.capture.wrote(out, data, c != nil && !c.framer.Failed())
	if c == nil {
		return
	}
	records, err := c.framer.Feed(dir, data)
	if len(records) > 0 {
		d.abandonReadBy(d.link(c, dir).From)
	}
	d.report(c, dir, records, err)
	if err := c.checkStall(dir, len(data)); err != nil && !d.off {
		d.report(c, dir, nil, err)
	}
	if d.connections[c.dialed] != nil {
		d.noteWaiting(c)
	}
}

// Closed implements [kernel.Tap].
func (d *decoder) Closed(out kernel.Stream) {
	d.retryWaiting()
	c, dir := d.lookup(out)
	if c == nil {
		return
	}
	if !d.powerless {
		records, err := c.framer.Close(dir)
		d.report(c, dir, records, err)
	}
	c.closed++
	d.releaseIfClosed(c)
}

func (d *decoder) releaseIfClosed(c *connection) {
	if c.closed == len(c.streams) && !slices.Contains(d.waiting, c) {
		d.drop(c)
	}
}

// drop stops decoding a connection.
func (d *decoder) drop(c *connection) {
	delete(d.connections, c.dialed)
	d.waiting = slices.DeleteFunc(d.waiting, func(other *connection) bool { return other == c })
	d.mapper.Forget(c.id)
}

func (d *decoder) link(c *connection, dir framing.Direction) mapping.Link {
	out := c.stream(dir)
	return mapping.Link{
		Conn: c.id, From: d.layout.NodeAt(out.From.Addr()), To: d.layout.NodeAt(out.To.Addr()), Port: c.dialed.To.Port(),
	}
}

// report passes on the messages in the records that a write has completed.
func (d *decoder) report(c *connection, dir framing.Direction, records []record.Record, err error) {
	if d.off {
		return
	}
	s, out, link, address := &c.streams[dir], c.stream(dir), d.link(c, dir), c.dialed.To
	for i := range records {
		r := &records[i]
		if r.Outdated != "" && d.outdated != nil {
			d.outdated(r.Outdated)
		}
		messages, err := d.mapper.Map(link, r)
		if len(messages) == 0 && d.unmapped != nil {
			d.unmapped(link, r)
		}
		d.capture.decoded(out, r, messages)
		if err != nil {
			d.capture.failed(out, err)
			d.turnOff(link, err)
			return
		}
		if r.Timeout > 0 && len(messages) > 0 {
			d.noteDeadline(r.Method, r.Timeout)
		}
		c.calls.note(r, messages, d.observer)
		for _, m := range messages {
			s.inFlight = append(s.inFlight, span{s.decoded, r.End, m})
			if d.counted != nil {
				d.counted(m, d.layout.NodeAt(address.Addr()), link.Port)
			}
			d.sent(m)
		}
		s.decoded = r.End
	}
	d.capture.failed(out, err)
	d.deliver(s) // a response that ends with its connection may have arrived already
	if err != nil && !(errors.Is(err, framing.ErrUnknownProtocol) && d.foreign(link.Port, err)) {
		d.turnOff(link, err)
	}
}

// Delivered implements [kernel.Tap].
func (d *decoder) Delivered(in kernel.Stream, end int64) {
	d.retryWaiting()
	if c, dir := d.lookup(in); c != nil {
		c.streams[dir].delivered = end
		d.deliver(&c.streams[dir])
	}
}

// Read implements [kernel.Tap]. A message counts from its delivery, which is never later.
func (d *decoder) Read(in kernel.Stream, end int64) {
	if len(d.waiting) == 0 {
		return
	}
	if c, dir := d.lookup(in); c != nil {
		c.streams[dir].read = end
	}
}

func (d *decoder) deliver(s *stream) {
	n := 0
	for ; n < len(s.inFlight) && s.inFlight[n].end <= s.delivered; n++ {
		d.delivered(s.inFlight[n].message)
	}
	s.inFlight = slices.Delete(s.inFlight, 0, n)
}

func (d *decoder) turnOff(link mapping.Link, err error) {
	if d.lenient {
		// determinism: the predicate has no state
		maps.DeleteFunc(d.connections, func(_ kernel.Stream, c *connection) bool { return c.id == link.Conn })
		d.waiting = slices.DeleteFunc(d.waiting, func(c *connection) bool { return c.id == link.Conn })
		return
	}
	d.off, d.waiting = true, nil
	clear(d.connections)
	d.observer.Off(fmt.Sprintf("the bytes from %v to %v do not decode: %v", link.From, link.To, err))
}

// sent updates the state of a message's sender. A message may have been built long before, so terms only grow.
func (s *state) sent(m *wire.Message) {
	switch term := raft.Term(max(m.Term, 0)); {
	case m.Kind == wire.PreVote && term > s.term:
		s.role = raft.Candidate
	case m.Kind == wire.Vote && term > s.term:
		*s = state{raft.Candidate, term}
	case m.Kind.FromLeader() && term >= s.term:
		*s = state{raft.Leader, term}
	case m.Kind.IsReply() && m.Kind != wire.PreVoteReply && term > s.term:
		*s = state{raft.Follower, term}
	}
}

// received updates the state of a message's receiver.
func (s *state) received(m *wire.Message) {
	term := raft.Term(max(m.Term, 0))
	if deposes := m.Kind.FromLeader() || m.Kind == wire.AppendReply; deposes && term > s.term {
		*s = state{raft.Follower, term}
	}
}

// carrier is a packet that carries Raft's messages, or parts of them.
type carrier struct {
	*kernel.Packet
	all []*wire.Message
}

// GroupMessages implements [wire.GroupCarrier].
func (c *carrier) GroupMessages() []*wire.Message { return c.all }

func (c *carrier) packet() *kernel.Packet { return c.Packet }

// labelled is a carrier with messages of the primary group.
type labelled struct {
	carrier
	messages []*wire.Message
}

// label names a packet after its messages of the primary group. Retransmissions get the same name, so a fault that
// holds or drops the messages of that name stalls their connection.
func (d *decoder) label(p *kernel.Packet) replica.Message {
	all := d.messagesIn(p)
	primary, isSecondary := all, func(m *wire.Message) bool { return m.Secondary }
	if slices.ContainsFunc(all, isSecondary) {
		primary = slices.DeleteFunc(slices.Clone(all), isSecondary)
	}
	switch {
	case len(all) == 0:
		return p
	case len(primary) == 0:
		return &carrier{p, all}
	}
	return &labelled{carrier{p, all}, primary}
}

func (d *decoder) messagesIn(p *kernel.Packet) (messages []*wire.Message) {
	if messages, ok := p.Note().([]*wire.Message); ok {
		return messages
	}
	out, start, end, ok := p.Span()
	if !ok {
		return nil
	}
	c, dir := d.lookup(out)
	if c == nil {
		return nil
	}
	inFlight := c.streams[dir].inFlight
	i, _ := slices.BinarySearchFunc(inFlight, start, func(s span, start int64) int { return int(s.end - 1 - start) })
	for ; i < len(inFlight) && inFlight[i].start < end; i++ {
		messages = append(messages, inFlight[i].message)
	}
	return messages
}

// Name returns the RPC of the first message. Scenarios call a heartbeat AppendEntries, as the paper does.
func (l *labelled) Name() string {
	switch kind := l.messages[0].Kind; kind {
	case wire.Heartbeat:
		return wire.Append.String()
	case wire.HeartbeatReply:
		return wire.AppendReply.String()
	default:
		return kind.String()
	}
}

// WireMessages returns the messages, which must not be modified.
func (l *labelled) WireMessages() []*wire.Message { return l.messages }

func (l *labelled) String() string {
	if len(l.messages) > 1 {
		return fmt.Sprintf("%v, and %d more", l.messages[0], len(l.messages)-1)
	}
	return l.messages[0].String()
}
