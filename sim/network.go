package sim

import (
	"slices"
	"strings"
	"time"

	"raftsim/internal/fault"
	"raftsim/raft/raftdef"
)

// link is one direction between two nodes, or between a client and a node.
type link struct {
	*manner
	// last is when the latest message arrives that kept the order, free when all that was sent has left, which takes time where there is a
	// bandwidth.
	last, free time.Duration
	// severed counts the cuts and partitions that drop every message.
	severed int32
	// filter is nil unless the link has a cut or a hold.
	filter *filter
	// held counts what holds have kept back.
	held uint64

	latency, loss, duplicate, reorder, tail stream
}

// manner is how links treat messages: a [Link], made ready for each of them. Links that are alike share it.
type manner struct {
	spec Link
	// least and spread make up the latency: least plus a draw below spread, if that is over 1.
	least  time.Duration
	spread uint64
	// faulty is true when any chance is not 0, picky when some messages have chances of their own.
	faulty, picky bool
	usual, some   chances
	// layers is nil unless [World.LayerLink] has set it.
	layers *fault.Layers
}

// layered returns a copy with layers, or m itself if there are none.
func (m *manner) layered(layers *fault.Layers) *manner {
	if layers == nil {
		return m
	}
	with := *m
	with.layers, with.faulty = layers, true
	return &with
}

// chances are thresholds of draws.
type chances struct{ loss, duplicate, reorder uint64 }

// packet is a message on its way. Its copies share it.
type packet struct {
	message Message
	cause   EventID
	size    uint32
	from    uint8
	copies  uint8
}

// linkDraws are what links' streams come from.
type linkDraws struct{ latency, loss, duplicate, reorder, tail streamFamily }

func newLinkDraws(seed uint64) linkDraws {
	return linkDraws{
		family(seed, "latency"), family(seed, "loss"), family(seed, "duplicate"), family(seed, "reorder"),
		family(seed, "tail"),
	}
}

func (d *linkDraws) link(o owner, m *manner) link {
	return link{
		manner:    m,
		latency:   d.latency.stream(o),
		loss:      d.loss.stream(o),
		duplicate: d.duplicate.stream(o),
		reorder:   d.reorder.stream(o),
		tail:      d.tail.stream(o),
	}
}

// manner returns that of links which are set so. Mostly many are, one after the other.
func (w *World) manner(spec Link) *manner {
	if w.latest != nil && w.latest.spec == spec {
		return w.latest
	}
	some := &spec.Some
	m := &manner{
		spec:  spec,
		least: max(spec.Latency.Min, 0),
		picky: *some != Some{},
		usual: chances{threshold(spec.Loss), threshold(spec.Duplicate), threshold(spec.Reorder)},
		some:  chances{threshold(some.Loss), threshold(some.Duplicate), threshold(some.Reorder)},
	}
	m.spread = uint64(max(spec.Latency.Max, m.least)-m.least) + 1
	m.faulty = spec.Loss|spec.Duplicate|spec.Reorder|spec.Tail.Chance != 0 || spec.Bandwidth != 0 || m.picky
	w.latest = m
	return m
}

// renew has a link that has been in use treat messages otherwise. What is sent from now on does not wait for a message that comes later than any of its own would: a
// link that was slow is not slow for ever.
func (l *link) renew(m *manner, now time.Duration) {
	l.manner = m
	if l.last > now+l.least+time.Duration(l.spread-1) {
		l.last = 0
	}
	l.free = min(l.free, now)
}

func (l *link) delay() time.Duration {
	if l.spread <= 1 {
		return l.least
	}
	return l.least + time.Duration(l.latency.below(l.spread))
}

// tailDelay returns the extra delay of the next message, which is 0 unless it falls into one of the link's tails.
func (l *link) tailDelay() (longest time.Duration) {
	if l.layers == nil || len(l.layers.Tails) == 0 {
		t := &l.spec.Tail
		return l.drawTail(fault.Tail{PPM: t.Chance, Min: t.Delay.Min, Max: t.Delay.Max})
	}
	for _, t := range l.layers.Tails {
		longest = max(longest, l.drawTail(t))
	}
	return longest
}

func (l *link) drawTail(t fault.Tail) time.Duration {
	if t.PPM == 0 || !l.tail.happens(threshold(t.PPM)) {
		return 0
	}
	if t.Fault != nil {
		t.Fault.Effects++
	}
	least := max(t.Min, 0)
	return least + time.Duration(l.tail.below(uint64(max(t.Max, least)-least)+1))
}

// carry decides when a message of some bytes sent now arrives, and in how many copies; none when it is
// lost. A copy beyond the first arrives at again. The message is nil for what clients and nodes say to each other.
func (l *link) carry(w *World, size int, m Message) (copies uint8, at, again time.Duration) {
	now := w.now
	if !l.faulty {
		at = max(now+l.delay(), l.last)
		l.last = at
		return 1, at, 0
	}
	return l.carryFaulty(w, size, m)
}

func (l *link) carryFaulty(w *World, size int, m Message) (copies uint8, at, again time.Duration) {
	now, c := w.now, &w.counters
	selects := func(s fault.Selection) bool {
		return uint64(size) > uint64(s.Above) && (s.Names == "" || m != nil && w.named(m, s.Names)) || s == fault.Selection{}
	}
	chance := l.chances(selects)
	if chance.loss != impossible && l.loss.happens(chance.loss) {
		c.Lost++
		l.hit(fault.Loss, selects)
		return 0, 0, 0
	}
	if l.layers != nil {
		fault.Credit(l.layers.Delays)
	}
	if l.spec.Bandwidth != 0 {
		l.free = max(l.free, now) + transmission(size, l.spec.Bandwidth)
		now = l.free
	}
	at = now + l.delay() + l.tailDelay()
	if chance.reorder != impossible && l.reorder.happens(chance.reorder) {
		c.Reordered++
		l.hit(fault.Reorder, selects)
		at += time.Duration(l.reorder.below(4*max(uint64(l.least)+l.spread-1, uint64(time.Millisecond/4)) + 1))
	} else {
		at = max(at, l.last)
		l.last = at
	}
	if chance.duplicate != impossible && l.duplicate.happens(chance.duplicate) {
		c.Duplicated++
		l.hit(fault.Duplicate, selects)
		// Its latency is drawn from its own stream, so that a copy shifts no other message.
		again = max(now+l.least+time.Duration(l.duplicate.below(l.spread)), at)
		return 2, at, again
	}
	return 1, at, 0
}

// chances returns the thresholds for a message. selects reports whether a selection includes it.
func (m *manner) chances(selects func(fault.Selection) bool) chances {
	switch {
	case !m.picky:
	case m.layers != nil:
		of := func(c fault.Chance) uint64 { return threshold(m.layers.PPM(c, selects)) }
		return chances{of(fault.Loss), of(fault.Duplicate), of(fault.Reorder)}
	case selects(fault.Selection{Above: m.spec.Some.Above, Names: m.spec.Some.Names}):
		return m.some
	}
	return m.usual
}

// hit credits the faults that have made a chance happen to a message.
func (m *manner) hit(c fault.Chance, selects func(fault.Selection) bool) {
	if m.layers != nil {
		m.layers.Hit(c, selects)
	}
}

// named says whether a message has one of the names, which blanks separate.
func (w *World) named(m Message, names string) bool {
	name := ""
	if w.config.Name != nil {
		name = w.config.Name(m)
	} else {
		name = m.Name()
	}
	for one := range strings.FieldsSeq(names) {
		if one == name {
			return true
		}
	}
	return false
}

// transmission is how long it takes to put a message on a line of so many bytes a second.
func transmission(size int, bandwidth uint64) time.Duration {
	return time.Duration(uint64(size) * uint64(time.Second) / bandwidth)
}

// Exists says whether there is a node of that name, running or not.
func (n *node) Exists(id raftdef.NodeID) bool { return id-1 < raftdef.NodeID(len(n.world.nodes)) }

// Send implements [Env]. What is sent to the sender itself or to nobody is dropped.
func (n *node) Send(to raftdef.NodeID, m Message) {
	w := n.world
	size := m.Size()
	w.counters.Messages++
	w.counters.Bytes += uint64(size)
	if w.hooks.Sent != nil {
		caller := w.running
		w.running = raftdef.None
		w.hooks.Sent(n.id, to, m)
		w.running = caller
	}
	if to-1 >= raftdef.NodeID(len(w.nodes)) || to == n.id {
		w.dropMessage(m, n.id, to, DropNowhere, w.cause, true)
		return
	}
	l := w.between(n.id, to)
	if l.filter != nil && w.matches(l.filter, m, false) || l.severed != 0 {
		w.hitPartitions(n.id, to)
		w.dropMessage(m, n.id, to, DropCut, w.cause, true)
		return
	}
	copies, at, again := l.carry(w, size, m)
	if copies == 0 {
		w.dropMessage(m, n.id, to, DropLost, w.cause, true)
		return
	}
	ref := w.packets.take()
	p := w.packets.at(ref)
	p.message = m
	p.cause = w.cause
	p.size, p.from, p.copies = uint32(size), uint8(n.id), copies
	what := queuedMessage.of(uint16(to), ref)
	w.queue.push(at, what)
	if copies == 2 {
		w.queue.push(again, what)
	}
}

// arrive takes a message off the network.
func (w *World) arrive(e queued) {
	n, p := w.nodes[e.id()-1], w.packets.at(e.ref())
	if len(w.cuts) == 0 || w.passes(e, n, p) {
		w.deliver(e, n, p)
	}
}

// passes says whether no hold and no cut keeps a message from arriving.
func (w *World) passes(e queued, n *node, p *packet) bool {
	l := w.between(raftdef.NodeID(p.from), n.id)
	if w.hold(l, e, p.message) {
		return false
	}
	if l.filter != nil && w.matches(l.filter, p.message, false) || l.severed != 0 {
		w.hitPartitions(raftdef.NodeID(p.from), n.id)
		w.beginVain(e.at)
		w.dropPacket(e.ref(), n.id, DropCut)
		return false
	}
	return true
}

// deliver hands a message that has arrived to a process.
func (w *World) deliver(e queued, n *node, p *packet) {
	if n.busyFor != nil {
		n.becomeBusy(e, p.message)
	}
	if !n.admit(e, n.epoch) {
		return
	}
	m, from, cause := p.message, raftdef.NodeID(p.from), p.cause
	w.begin(e.at, word(EventMessage, e.id(), uint16(from), p.size), cause)
	if w.hooks.Trace != nil {
		e := w.trace(EventMessage, cause)
		e.Node, e.From, e.Message = n.id, from, m
		w.show()
	}
	w.counters.Delivered++
	n.lastDelivery = p.copies == 1
	if w.hooks.Received != nil {
		w.hooks.Received(n.id, from, m)
	}
	w.running = n.id
	n.process.Receive(from, m)
	// Receive may have moved the slab, not the places in it.
	if p = w.packets.at(e.ref()); p.copies > 1 {
		p.copies--
	} else {
		m.Release()
		w.packets.drop(e.ref())
	}
	w.after(n)
}

// LastDelivery reports, during Receive, whether the network holds no duplicate of the message.
func (n *node) LastDelivery() bool { return n.lastDelivery }

// dropPacket loses a copy of a message that was on its way.
func (w *World) dropPacket(ref uint32, to raftdef.NodeID, why Drop) {
	p := w.packets.at(ref)
	last := p.copies == 1
	if last {
		w.packets.drop(ref)
	} else {
		p.copies--
	}
	w.dropMessage(p.message, raftdef.NodeID(p.from), to, why, p.cause, last)
}

// dropMessage loses a copy of a message.
//
//go:noinline
func (w *World) dropMessage(m Message, from, to raftdef.NodeID, why Drop, cause EventID, last bool) {
	if e := w.dropped(from, to, 0, why, cause); e != nil {
		e.Message = m
		w.show()
	}
	if last {
		m.Release()
	}
}

// dropped counts what does not arrive. It is part of the event under way. Where there is a hook to tell of it, dropped returns
// the event, begun by trace, and else nil.
func (w *World) dropped(from, to raftdef.NodeID, c ClientID, why Drop, cause EventID) *Event {
	switch why {
	case DropCut:
		w.counters.Cut++
	case DropDown, DropNowhere:
		w.counters.Unreachable++
	}
	w.print.event(w.now, word(EventDrop, uint16(to), uint16(from), uint32(why)|uint32(c)<<8), cause)
	if w.hooks.Trace == nil {
		return nil
	}
	e := w.trace(EventDrop, cause)
	e.From, e.Node, e.Client, e.Drop = from, to, c, why
	return e
}

// between returns the link between two nodes, which must be there.
func (w *World) between(from, to raftdef.NodeID) *link {
	return &w.links[int(from-1)*w.stride+int(to-1)]
}

// existingLink returns the link between two nodes, or nil if there is none.
func (w *World) existingLink(from, to raftdef.NodeID) *link {
	if w.node(from) == nil || w.node(to) == nil || from == to {
		return nil
	}
	return w.between(from, to)
}

// growLinks makes the links to and from the newest node.
func (w *World) growLinks() {
	count := len(w.nodes)
	if count > w.stride {
		stride := max(4, 2*w.stride)
		links := make([]link, stride*stride)
		for i := range count - 1 {
			copy(links[i*stride:], w.links[i*w.stride:i*w.stride+count-1])
		}
		w.links, w.stride = links, stride
	}
	id, m := raftdef.NodeID(count), w.manner(w.config.Link)
	for other := raftdef.NodeID(1); other < id; other++ {
		*w.between(other, id) = w.linkDraws.link(ofLink.of(uint64(other), uint64(id)), m)
		*w.between(id, other) = w.linkDraws.link(ofLink.of(uint64(id), uint64(other)), m)
	}
	for _, c := range w.cuts {
		w.severNewest(c)
	}
}

// Link returns the settings of a link, ignoring cuts, or the zero value if it does not exist.
func (w *World) Link(from, to raftdef.NodeID) Link {
	if w.node(from) == nil || w.node(to) == nil {
		return Link{}
	}
	return w.between(from, to).spec
}

// Connected reports whether no cut or partition blocks the link. It ignores whether the nodes are up.
func (w *World) Connected(from, to raftdef.NodeID) bool {
	return w.node(from) != nil && w.node(to) != nil && from != to && w.between(from, to).severed == 0
}

// Holding reports whether a hold keeps back all messages from one node to the other.
func (w *World) Holding(from, to raftdef.NodeID) bool {
	l := w.existingLink(from, to)
	return l != nil && l.filter != nil && slices.ContainsFunc(l.filter.cuts, func(c *cut) bool {
		return c.hold && c.names == "" && c.match == nil
	})
}
