// Package tap turns the traffic between the nodes of one simulation into Raft's messages. It only observes: nothing in
// it changes a run.
package tap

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
	"raftsim/raft/nodeenv"
	"raftsim/raft/raftdef"
	"raftsim/sim"
)

// Protocol is what the start-up check has learned about the messages between nodes.
type Protocol struct {
	Learned mapping.Learned
	Dialect *wire.Dialect
	// Foreign holds the ports on which nodes speak something that is not decoded, such as gossip.
	Foreign []uint16
	// TLS is set if connections between nodes were decrypted.
	TLS bool
}

// Config holds the inputs of a [Decoder].
type Config struct {
	Layout *serverfile.Layout
	// Schema holds the gRPC descriptors. SchemaProblem, if set, may explain why no message is recognized.
	Schema        *framing.Schema
	SchemaProblem error
	// Scripts are the decoders written in Starlark. They stop once Interrupted returns true.
	Scripts     []*scripted.Decoder
	Interrupted func() bool
	Mapping     mapping.Options
	// Protocol is nil for a decoder that learns it.
	Protocol *Protocol
	// OnSent and OnDelivered see the messages of all groups, before the observer does.
	OnSent, OnDelivered func(*wire.Message)
}

// Hooks receive what a [Decoder] sees. They may be replaced between events.
type Hooks struct {
	Observer wire.Observer
	// OnOpen, if set, is called for each connection that is decoded.
	OnOpen func(from, to raftdef.NodeID, address netip.AddrPort)
	// OnMessage, if set, receives each message with the address to which its connection was made.
	OnMessage func(m *wire.Message, listener raftdef.NodeID, port uint16)
	// OnOutdated, if set, is called with [record.Record.Outdated], and OnUnmapped with each record that is not Raft's.
	OnOutdated func(path string)
	OnUnmapped func(mapping.Link, *record.Record)
	// Lenient makes bytes that do not decode end only their own connection. No rule may be checked then.
	Lenient bool
}

// Decoder turns the traffic between the nodes of one run into Raft's messages. It implements [kernel.Tap].
type Decoder struct {
	Hooks
	config  Config
	mapper  *mapping.Mapper
	scripts *scripted.Run
	// foreign holds the latest error of each port whose protocol is unknown, while the decoder learns.
	foreign map[uint16]error
	// keyLog is nil if the nodes do not use TLS.
	keyLog *keyLog
	// capture is nil unless the traffic is being shown.
	capture *Capture

	// connections is keyed by the stream of the side that dialed.
	connections map[kernel.Stream]*connection
	lastID      uint64
	// waiting lists the connections whose records wait for a TLS secret.
	waiting []*connection
	// datagramPorts holds the UDP ports to which Raft's requests have been sent.
	datagramPorts []uint16
	// off is set once a message may have been missed, and trouble then gives the reason.
	off     bool
	trouble string
	// states holds each node's role and term, as far as its messages show them.
	states [sim.MaxNodes + 1]state
	// leaders does the same for the secondary groups.
	leaders Leaders
	// powerless is set while a host without power is being closed. Its peers see no end of its streams.
	powerless bool
	// deadlines holds the deadline of each method that carries Raft's messages, if its calls state one.
	deadlines map[string]time.Duration
	paths     paths
}

// New returns the decoder for one simulation.
func New(c Config, hooks Hooks) *Decoder {
	d := &Decoder{Hooks: hooks, config: c, connections: map[kernel.Stream]*connection{}}
	d.scripts = scripted.NewRun(c.Scripts, func(line string) { d.capture.scriptPrinted(line) })
	d.scripts.InterruptWhen(c.Interrupted)
	if t, ok := hooks.Observer.(*wire.Tap); ok {
		d.scripts.OnSkip(t.Skipped)
		c.Mapping.OnUnclassified = t.Skipped
	}
	if p := c.Protocol; p != nil {
		d.mapper, d.keyLog = p.Learned.NewMapper(c.Mapping), newKeyLog(p.TLS)
	} else {
		d.mapper, d.keyLog, d.foreign = mapping.New(c.Mapping), newKeyLog(true), map[uint16]error{}
	}
	return d
}

// Mapper returns the mapper from records to messages.
func (d *Decoder) Mapper() *mapping.Mapper { return d.mapper }

// Connected reports whether a node has opened a connection, or sent a datagram, to another.
func (d *Decoder) Connected() bool { return d != nil && d.lastID > 0 }

// Trouble returns the reason why decoding has stopped, or "". Like Connected and Undecoded, it works on a nil Decoder.
func (d *Decoder) Trouble() string {
	if d == nil {
		return ""
	}
	return d.trouble
}

// State returns a node's role and term, as far as its messages show them.
func (d *Decoder) State(id raftdef.NodeID) (raftdef.Role, raftdef.Term) {
	return d.states[id].role, d.states[id].term
}

// Exited notes that a node's program has ended.
func (d *Decoder) Exited(id raftdef.NodeID) {
	d.stopping(id)
	d.states[id] = state{}
}

// Crash calls closeHosts, which closes the hosts of a node. If powerless is set, its peers see no end of its streams.
func (d *Decoder) Crash(id raftdef.NodeID, powerless bool, closeHosts func() error) error {
	d.stopping(id)
	d.keyLog.detach(id)
	d.powerless = powerless
	defer func() { d.powerless, d.states[id] = false, state{} }()
	return closeHosts()
}

// ignores reports whether a connection to the port may be ignored, although its protocol is unknown.
func (d *Decoder) ignores(port uint16, err error) bool {
	if p := d.config.Protocol; p != nil {
		return slices.Contains(p.Foreign, port)
	}
	d.foreign[port] = err
	return true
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

// stream holds the messages that have been written but not read, in order.
type stream struct {
	inFlight, unread []span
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
func (d *Decoder) lookup(s kernel.Stream) (*connection, framing.Direction) {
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
func (d *Decoder) Opened(out kernel.Stream) {
	d.paths.opened(out)
	from, to := d.config.Layout.NodeAt(out.From.Addr()), d.config.Layout.NodeAt(out.To.Addr())
	if out.Dialed && !d.off && from != to && to != raftdef.None {
		d.lastID++
		c := &connection{id: d.lastID, dialed: out, framer: framing.NewConn(d.config.Schema)}
		d.connections[out] = c
		c.framer.ChooseWith(d.mapper.Choose)
		c.framer.Offer(d.scripts.Protocols(from, to, out.To.Port()))
		d.keyLog.configure(c.framer, out)
		if d.OnOpen != nil {
			d.OnOpen(from, to, out.To)
		}
	}
}

// Wrote implements [kernel.Tap].
func (d *Decoder) Wrote(out kernel.Stream, data []byte) {
	defer d.paths.wrote(out, len(data))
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
func (d *Decoder) Closed(out kernel.Stream) {
	defer d.paths.closed(out)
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

func (d *Decoder) releaseIfClosed(c *connection) {
	if c.closed == len(c.streams) && !slices.Contains(d.waiting, c) {
		d.drop(c)
	}
}

// drop stops decoding a connection.
func (d *Decoder) drop(c *connection) {
	delete(d.connections, c.dialed)
	d.waiting = slices.DeleteFunc(d.waiting, func(other *connection) bool { return other == c })
	d.mapper.Forget(c.id)
}

func (d *Decoder) link(c *connection, dir framing.Direction) mapping.Link {
	out, layout := c.stream(dir), d.config.Layout
	return mapping.Link{
		Conn: c.id, From: layout.NodeAt(out.From.Addr()), To: layout.NodeAt(out.To.Addr()), Port: c.dialed.To.Port(),
	}
}

// report passes on the messages in the records that a write has completed.
func (d *Decoder) report(c *connection, dir framing.Direction, records []record.Record, err error) {
	if d.off {
		return
	}
	s, out, link, address := &c.streams[dir], c.stream(dir), d.link(c, dir), c.dialed.To
	for i := range records {
		r := &records[i]
		if r.Outdated != "" && d.OnOutdated != nil {
			d.OnOutdated(r.Outdated)
		}
		messages, err := d.mapper.Map(link, r)
		if len(messages) == 0 && d.OnUnmapped != nil {
			d.OnUnmapped(link, r)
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
		c.calls.note(r, messages, d.Observer)
		for _, m := range messages {
			s.inFlight = append(s.inFlight, span{s.decoded, r.End, m})
			if d.OnMessage != nil {
				d.OnMessage(m, d.config.Layout.NodeAt(address.Addr()), link.Port)
			}
			d.sent(m)
			d.paths.sent(out, r.Protocol, m)
		}
		s.decoded = r.End
	}
	d.capture.failed(out, err)
	d.deliver(s) // a response that ends with its connection may have arrived already
	if err != nil && !(errors.Is(err, framing.ErrUnknownProtocol) && d.ignores(link.Port, err)) {
		d.turnOff(link, err)
	}
}

// Delivered implements [kernel.Tap].
func (d *Decoder) Delivered(in kernel.Stream, end int64) {
	d.paths.delivered(in, end)
	d.retryWaiting()
	if c, dir := d.lookup(in); c != nil {
		c.streams[dir].delivered = end
		d.deliver(&c.streams[dir])
	}
}

// Read implements [kernel.Tap].
func (d *Decoder) Read(in kernel.Stream, end int64) {
	d.paths.read(in, end)
	if c, dir := d.lookup(in); c != nil {
		c.streams[dir].read = end
		d.reportReads(&c.streams[dir])
	}
}

// reportReads counts a delivered message as read from its first byte on, because a program may leave a trailer unread.
func (d *Decoder) reportReads(s *stream) {
	n := 0
	for ; n < len(s.unread) && min(s.unread[n].start+1, s.unread[n].end) <= s.read; n++ {
		d.paths.heard(s.unread[n].message)
	}
	s.unread = slices.Delete(s.unread, 0, n)
}

func (d *Decoder) deliver(s *stream) {
	n := 0
	for ; n < len(s.inFlight) && s.inFlight[n].end <= s.delivered; n++ {
		d.delivered(s.inFlight[n].message)
	}
	s.unread = append(s.unread, s.inFlight[:n]...)
	s.inFlight = slices.Delete(s.inFlight, 0, n)
	d.reportReads(s)
}

func (d *Decoder) turnOff(link mapping.Link, err error) {
	if d.Lenient {
		// determinism: the predicate has no state
		maps.DeleteFunc(d.connections, func(_ kernel.Stream, c *connection) bool { return c.id == link.Conn })
		d.waiting = slices.DeleteFunc(d.waiting, func(c *connection) bool { return c.id == link.Conn })
		return
	}
	d.off, d.waiting = true, nil
	clear(d.connections)
	d.trouble = fmt.Sprintf("the bytes from %v to %v do not decode: %v", link.From, link.To, err)
	d.Observer.Off(d.trouble)
}

// state is the part of a node's Raft state that its messages reveal.
type state struct {
	role raftdef.Role
	term raftdef.Term
}

// sent updates the state of a message's sender. A message may have been built long before, so terms only grow.
func (s *state) sent(m *wire.Message) {
	switch term := raftdef.Term(max(m.Term, 0)); {
	case m.Kind == wire.PreVote && term > s.term:
		s.role = raftdef.Candidate
	case m.Kind == wire.Vote && term > s.term:
		*s = state{raftdef.Candidate, term}
	case m.Kind.FromLeader() && term >= s.term:
		*s = state{raftdef.Leader, term}
	case m.Kind.IsReply() && m.Kind != wire.PreVoteReply && term > s.term:
		*s = state{raftdef.Follower, term}
	}
}

// received updates the state of a message's receiver.
func (s *state) received(m *wire.Message) {
	term := raftdef.Term(max(m.Term, 0))
	if deposes := m.Kind.FromLeader() || m.Kind == wire.AppendReply; deposes && term > s.term {
		*s = state{raftdef.Follower, term}
	}
}

// carrier is a packet that carries Raft's messages, or parts of them.
type carrier struct {
	*kernel.Packet
	all []*wire.Message
}

// GroupMessages implements [wire.GroupCarrier].
func (c *carrier) GroupMessages() []*wire.Message { return c.all }

// Carrier is a packet that [Decoder.Label] has wrapped.
type Carrier interface{ Unlabelled() *kernel.Packet }

func (c *carrier) Unlabelled() *kernel.Packet { return c.Packet }

// labelled is a carrier with messages of the primary group.
type labelled struct {
	carrier
	messages []*wire.Message
}

// Label names a packet after its messages of the primary group. Retransmissions get the same name, so a fault that
// holds or drops the messages of that name stalls their connection.
func (d *Decoder) Label(p *kernel.Packet) nodeenv.Message {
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

func (d *Decoder) messagesIn(p *kernel.Packet) (messages []*wire.Message) {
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

// noteDeadline records the time that a call with a Raft message had left. Part of it may have been spent connecting, so
// the longest one of a method is its deadline.
func (d *Decoder) noteDeadline(method string, left time.Duration) {
	if d.deadlines == nil {
		d.deadlines = map[string]time.Duration{}
	}
	d.deadlines[method] = max(d.deadlines[method], left)
}

// ShortestDeadline returns the shortest deadline of any method, or 0 if no call had one.
func (d *Decoder) ShortestDeadline() (shortest time.Duration) {
	// determinism: the minimum does not depend on the order
	for _, deadline := range d.deadlines {
		shortest = min(cmp.Or(shortest, deadline), deadline)
	}
	return shortest
}
