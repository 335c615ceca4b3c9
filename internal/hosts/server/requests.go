package server

import (
	"fmt"
	"net/netip"
	"strings"
	"time"

	"raftsim/internal/hosts/serverclient"
	"raftsim/internal/hosts/serverfile"
	"raftsim/internal/linux/kernel"
	"raftsim/internal/util/printable"
	"raftsim/raft/kv"
	"raftsim/raft/nodeenv"
	"raftsim/raft/raftdef"
)

// gateway is a node's client, which passes requests to the server.
type gateway struct {
	node      *node
	transport *serverclient.Transport
	client    serverclient.Client
	// replied, if set, is called for each reply of the client.
	replied func(kv.Request, serverclient.Reply)
	// lastError is the reason for the latest failed request.
	lastError error
	// redirected holds, for each written value whose request followed a redirect, the last target.
	redirected map[string]raftdef.NodeID
	// responses is kept only in runs that are logged.
	responses map[nodeenv.ClientID]response
	// reads holds the response to the latest successful read of each key.
	reads map[string]*serverclient.Response
}

// Request implements [nodeenv.Process]. The request has already crossed the simulated network, so a client on the
// node's own host passes it to the server.
func (n *node) Request(from nodeenv.ClientID, q *kv.Request) {
	if !n.server.checked && !n.cluster.formation.Formed() { // the clients of a scenario wait by themselves
		n.env.Answer(from, &nodeenv.Response{Session: q.Session, Seq: q.Seq, Status: kv.NotLeader})
		return
	}
	n.cluster.requests++
	if request := *q; n.backlog.resuming() {
		n.backlog.deferRequest(func() { n.gateway.send(from, request) })
	} else {
		n.gateway.send(from, request)
	}
}

func (g *gateway) send(from nodeenv.ClientID, q kv.Request) {
	g.transport.OnRedirect = g.followRedirects(from, &q)
	defer func() { g.transport.OnRedirect = nil }()
	g.do(q, func(reply serverclient.Reply) {
		g.keepResponse(from, q.Seq, reply.Raw)
		g.keepRead(&q, &reply)
		reply.Session, reply.Seq = q.Session, q.Seq
		g.node.env.Answer(from, &reply.Response)
	})
}

// do passes a request to the server.
func (g *gateway) do(q kv.Request, done func(serverclient.Reply)) {
	if g.client == nil {
		g.client = g.clientFor(g.node.server, g.node.main.vars())
	}
	begun := g.node.env.World().Now()
	g.client.Do(q, func(reply serverclient.Reply) {
		g.logResponse(&q, reply.Raw)
		g.node.remarkReply(&q, &reply)
		g.lastError = reply.Err
		g.node.cluster.formation.presumptions.record(&q, begun, &reply)
		if reply.Err == nil {
			g.node.served, g.node.servedSinceStart = true, true
			g.node.cluster.formation.served(g.node.id, &q, begun)
			g.node.cluster.reviseLeader(&q, begun)
		}
		if g.replied != nil {
			g.replied(q, reply)
		}
		done(reply)
	})
}

// logResponse bypasses [native.Host.Log], whose latest lines are quoted as the server's own output.
func (g *gateway) logResponse(q *kv.Request, r *serverclient.Response) {
	if r != nil && g.node.env.Logging() {
		request := strings.TrimSpace(fmt.Sprintf("%v %s %.40s", q.Op, q.Key, q.Value))
		g.node.env.Log(printable.Text(fmt.Sprintf("%v raftsim: %s: %v", g.node.id, request, r)))
	}
}

// response is a server's latest response to a client, and the number of the request.
type response struct {
	seq uint64
	raw *serverclient.Response
}

func (g *gateway) keepResponse(client nodeenv.ClientID, seq uint64, raw *serverclient.Response) {
	if !g.node.env.Logging() {
		return
	}
	if g.responses == nil {
		g.responses = map[nodeenv.ClientID]response{}
	}
	g.responses[client] = response{seq, raw}
}

// RawResponse returns the status and body of the response to a client's latest request, or "". Explanations quote it.
func (n *node) RawResponse(client nodeenv.ClientID, seq uint64) string {
	if r := n.gateway.responses[client]; r.raw != nil && r.seq == seq {
		return printable.Line(r.raw.String())
	}
	return ""
}

// clientFor returns the client that a server file describes, on the node's main host.
func (g *gateway) clientFor(s *server, vars serverfile.Vars) serverclient.Client {
	n, spec := g.node, &s.file.Client
	interpreter := serverclient.Interpreter{
		Spec: spec, Vars: vars, Learned: &s.found.Learned, Numbers: &n.cluster.numbers,
	}
	switch {
	case spec.HTTP != nil:
		return &serverclient.HTTP{Interpreter: interpreter, Transport: g.transport}
	case spec.GRPC != nil:
		address := g.address(&spec.GRPC.Address, vars)
		return &serverclient.GRPC{Interpreter: interpreter, Host: g.grpcHost(), Address: address, Methods: s.methods}
	case spec.TCPAddress() != nil:
		address := g.address(spec.TCPAddress(), vars)
		return &serverclient.TCP{Interpreter: interpreter, Host: g.tcpHost(), Address: address}
	case spec.NATS != nil:
		inbox := fmt.Sprintf("%v.%d", n.id, n.env.World().Boots(n.id))
		address := g.address(spec.NATS, vars)
		return &serverclient.NATS{
			Host: g.natsHost(), Address: address, Inbox: inbox, Nodes: n.cluster.founders,
			Scanned: func() { n.cluster.requests++ }, // otherwise their traffic would count as a storm
		}
	case spec.Raftd != nil:
		return &serverclient.Raftd{Host: g.grpcHost(), Address: g.address(spec.Raftd, vars)}
	}
	return &commandClient{node: n}
}

// tcpHost returns the host for connections to the address of a line, redis, rpc or gob client.
func (g *gateway) tcpHost() serverclient.Host {
	if !g.node.file.Client.TLS.Enabled() {
		return g.transport.Host
	}
	return g.tlsHost()
}

func (g *gateway) address(template *serverfile.Template, vars serverfile.Vars) netip.AddrPort {
	address, err := g.transport.Resolve(template.Expand(vars))
	if err != nil {
		g.node.machine.Abort(fmt.Errorf("line %d of the server file: %w", template.Line, err))
	}
	return address
}

// clientHost adapts a simulated host to [serverclient.Host].
type clientHost struct{ kernel *kernel.Host }

func (h clientHost) After(d time.Duration, f func()) (cancel func()) { return h.kernel.After(d, f) }

func (h clientHost) Dial(address netip.AddrPort, received func([]byte), closed func(error)) serverclient.Conn {
	c := &clientConn{}
	c.Conn = h.kernel.Dial(address, func() {
		for !c.closed {
			data, err := c.Receive()
			switch {
			case len(data) > 0:
				received(data)
			case err == nil:
				return
			default:
				if !c.Connected() {
					err = fmt.Errorf("%w to %v: %w", serverclient.ErrNotSent, address, err)
				}
				c.Close()
				closed(err)
			}
		}
	})
	return c
}

type clientConn struct {
	*kernel.Conn
	closed bool
}

func (c *clientConn) Close() {
	if !c.closed {
		c.closed = true
		c.Conn.Close()
	}
}
