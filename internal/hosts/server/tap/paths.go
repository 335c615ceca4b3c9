package tap

import (
	"slices"
	"time"

	"raftsim/internal/linux/kernel"
	"raftsim/internal/wire"
	"raftsim/internal/wire/record"
	"raftsim/internal/wire/transport"
	"raftsim/raft/raftdef"
)

// promptClose separates the close that completes a call from one that follows a timeout.
const promptClose = 10 * time.Millisecond

// World is the simulation in which the nodes run.
type World interface {
	Now() time.Duration
	Nodes() int
}

// paths derives the [transport.State] between nodes from their sockets. It tracks none until it has an observer.
type paths struct {
	observer transport.Observer
	world    World
	// sockets holds both ends of each connection, by their outgoing streams.
	sockets map[kernel.Stream]*socket
	between map[[2]raftdef.NodeID]*path
	// shared is set once a request has used a connection that its receiver has dialed, and managed once one has used
	// gRPC, which reconnects with a backoff. onDemand is set if each request dials unless it finds a connection.
	shared, managed, onDemand bool
}

// path holds one node's open sockets to another.
type path struct {
	from, to raftdef.NodeID
	sockets  []*socket
	state    transport.State
	// lost is the port of a failed connection that has not been replaced, or 0.
	lost uint16
}

// socket is one end of a connection.
type socket struct {
	path *path
	out  kernel.Stream
	// stuck is set during a connect, and once the peer has closed in the middle of an exchange.
	stuck bool
	// written, delivered and read are offsets in out, and active is the time of this end's last read or write.
	written, delivered, read int64
	active                   time.Duration
	// messages counts the Raft messages that this end has written.
	messages int
}

// WatchTransport reports reads and paths from now on.
func (d *Decoder) WatchTransport(o transport.Observer, w World) {
	if d.paths.observer == nil {
		d.paths = paths{
			observer: o, world: w, sockets: map[kernel.Stream]*socket{}, between: map[[2]raftdef.NodeID]*path{},
		}
	}
}

// Dialing implements [netstack.DialTap].
func (d *Decoder) Dialing(out kernel.Stream) {
	from, to := d.config.Layout.NodeAt(out.From.Addr()), d.config.Layout.NodeAt(out.To.Addr())
	foreign := d.config.Protocol != nil && slices.Contains(d.config.Protocol.Foreign, out.To.Port())
	if d.paths.observer != nil && from != to && from != raftdef.None && to != raftdef.None && !foreign {
		d.paths.add(from, to, out)
	}
}

// Ended implements [netstack.DialTap].
func (d *Decoder) Ended(out kernel.Stream) { d.paths.remove(out, true) }

func (ps *paths) path(from, to raftdef.NodeID) *path {
	key := [2]raftdef.NodeID{from, to}
	if ps.between[key] == nil {
		ps.between[key] = &path{from: from, to: to}
	}
	return ps.between[key]
}

func (ps *paths) add(from, to raftdef.NodeID, out kernel.Stream) {
	p := ps.path(from, to)
	s := &socket{path: p, out: out, stuck: out.Dialed}
	ps.sockets[out], p.sockets = s, append(p.sockets, s)
	ps.update(p, false)
	ps.update(ps.path(to, from), false)
}

func (ps *paths) opened(out kernel.Stream) {
	s := ps.sockets[dialed(out)]
	switch {
	case s == nil:
	case !out.Dialed:
		ps.add(s.path.to, s.path.from, out)
	default:
		s.stuck = false
		if s.path.lost == out.To.Port() && !ps.shared {
			s.path.lost = 0
		}
		ps.update(s.path, false)
	}
}

// sent notes a message in the current write. The observer sees the message first, and so knows whether it has waited.
func (ps *paths) sent(out kernel.Stream, protocol record.Protocol, m *wire.Message) {
	s := ps.sockets[out]
	if s == nil {
		return
	}
	s.messages++
	ps.managed = ps.managed || protocol == record.GRPC
	ps.onDemand = ps.onDemand || protocol == record.HTTP || protocol == record.HTTPProto
	if !ps.shared && !out.Dialed && !m.Kind.IsReply() {
		ps.share()
	}
	if ps.carriesRequests(s) {
		s.path.lost = 0
	}
}

// share revises all paths, because a node that has no connection may be unable to dial one.
func (ps *paths) share() {
	ps.shared = true
	for from := raftdef.NodeID(1); int(from) <= ps.world.Nodes(); from++ {
		for to := raftdef.NodeID(1); int(to) <= ps.world.Nodes(); to++ {
			ps.update(ps.path(from, to), false)
		}
	}
}

func (ps *paths) wrote(out kernel.Stream, count int) {
	if s := ps.sockets[out]; s != nil {
		s.written, s.active = s.written+int64(count), ps.world.Now()
		ps.moved(s)
	}
}

func (ps *paths) delivered(in kernel.Stream, end int64) {
	if s := ps.sockets[in]; s != nil {
		s.delivered = end
		ps.moved(s)
	}
}

func (ps *paths) read(in kernel.Stream, end int64) {
	if reader := ps.sockets[in.Reverse()]; reader != nil {
		reader.active = ps.world.Now()
	}
	if s := ps.sockets[in]; s != nil {
		s.read = end
		ps.moved(s)
	}
}

func (ps *paths) moved(s *socket) {
	ps.update(s.path, false)
	ps.update(ps.path(s.path.to, s.path.from), false)
}

// closed handles a program's close. That is no failure if it completes a call, or if it trims a pool of connections.
func (ps *paths) closed(out kernel.Stream) {
	s, caller := ps.sockets[out], ps.sockets[dialed(out)]
	if s == nil {
		return
	}
	orderly := caller != nil && ps.world.Now()-s.active < promptClose &&
		(caller.messages == 1 || slices.ContainsFunc(caller.path.sockets, func(other *socket) bool {
			return other != caller && other.out.Dialed && other.messages > 0
		}))
	other := ps.sockets[out.Reverse()]
	idle := other != nil && !ps.waits(other)
	ps.remove(out, !orderly)
	if orderly || idle { // or else the other end waits until it notices
		ps.remove(out.Reverse(), !orderly)
	} else if other != nil {
		other.stuck = true
	}
}

func (ps *paths) remove(out kernel.Stream, failed bool) {
	s := ps.sockets[out]
	if s == nil {
		return
	}
	p := s.path
	delete(ps.sockets, out)
	p.sockets = slices.DeleteFunc(p.sockets, func(other *socket) bool { return other == s })
	failed = failed && ps.carriesRequests(s)
	if failed {
		p.lost = dialed(out).To.Port()
	}
	ps.update(p, failed)
}

func (ps *paths) carriesRequests(s *socket) bool { return s.out.Dialed || ps.shared }

// waits reports whether a connect, a handshake or an exchange is in progress on a socket.
func (ps *paths) waits(s *socket) bool {
	other := ps.sockets[s.out.Reverse()]
	return ps.carriesRequests(s) && (s.stuck || s.read < s.written || other != nil && other.delivered < other.written)
}

func (ps *paths) update(p *path, failed bool) {
	state, used := transport.Clear, func(s *socket) bool { return s.messages > 0 }
	switch {
	case slices.ContainsFunc(p.sockets, ps.waits), p.lost != 0 && (ps.shared || ps.managed),
		ps.shared && !slices.ContainsFunc(p.sockets, used):
		state = transport.Waiting
	case p.lost != 0 && !ps.onDemand:
		state = transport.Disconnected
	}
	if state != p.state || failed {
		p.state = state
		ps.observer.PathChanged(p.from, p.to, state, failed)
	}
}

// heard reports a message that its receiver has read.
func (ps *paths) heard(m *wire.Message) {
	if ps.observer != nil && !m.Secondary {
		ps.observer.Read(m)
	}
}
