package server

import (
	"fmt"
	"net/netip"
	"strings"

	"raftsim/internal/hosts/serverclient"
	"raftsim/internal/hosts/serverfile"
	"raftsim/internal/linux/kernel"
	"raftsim/internal/util/printable"
	"raftsim/raft/kv"
	"raftsim/raft/replica"
)

// Request implements [replica.Process]. The request has already crossed the simulated network, so a client on the
// node's own host passes it to the server.
func (n *node) Request(from replica.ClientID, q *kv.Request) {
	n.cluster.requests++
	if request := *q; n.resuming() {
		n.deferRequest(func() { n.send(from, request) })
	} else {
		n.send(from, request)
	}
}

func (n *node) send(from replica.ClientID, q kv.Request) {
	n.do(q, func(reply serverclient.Reply) {
		n.keepResponse(from, q.Seq, reply.Raw)
		reply.Session, reply.Seq = q.Session, q.Seq
		n.Env.Answer(from, &reply.Response)
	})
}

// do passes a request to the server.
func (n *node) do(q kv.Request, done func(serverclient.Reply)) {
	if n.client == nil {
		n.client = n.newClient()
	}
	n.client.Do(q, func(reply serverclient.Reply) {
		n.logResponse(&q, reply.Raw)
		n.lastError = reply.Err
		if reply.Err == nil {
			n.served, n.servedSinceStart = true, true
		}
		if n.replied != nil {
			n.replied(q, reply)
		}
		done(reply)
	})
}

// logResponse bypasses [native.Host.Log], whose latest lines are quoted as the server's own output.
func (n *node) logResponse(q *kv.Request, r *serverclient.Response) {
	if r != nil && n.Env.Logging() {
		request := strings.TrimSpace(fmt.Sprintf("%v %s %.40s", q.Op, q.Key, q.Value))
		n.Env.Log(printable.Text(fmt.Sprintf("%v raftsim: %s: %v", n.ID, request, r)))
	}
}

// response is a server's latest response to a client, and the number of the request.
type response struct {
	seq uint64
	raw *serverclient.Response
}

func (n *node) keepResponse(client replica.ClientID, seq uint64, raw *serverclient.Response) {
	if !n.Env.Logging() {
		return
	}
	if n.responses == nil {
		n.responses = map[replica.ClientID]response{}
	}
	n.responses[client] = response{seq, raw}
}

// RawResponse returns the status and body of the response to a client's latest request, or "". Explanations quote it.
func (n *node) RawResponse(client replica.ClientID, seq uint64) string {
	if r := n.responses[client]; r.raw != nil && r.seq == seq {
		return printable.Line(r.raw.String())
	}
	return ""
}

func (n *node) newClient() serverclient.Client { return n.clientFor(n.server, n.vars()) }

// clientFor returns the client that a server file describes, on the node's main host.
func (n *node) clientFor(s *server, vars serverfile.Vars) serverclient.Client {
	spec := &s.Client
	interpreter := serverclient.Interpreter{Spec: spec, Vars: vars, Missing: s.found.Missing, Number: n.cluster.number}
	switch {
	case spec.HTTP != nil:
		return &serverclient.HTTP{Interpreter: interpreter, Transport: n.transport}
	case spec.GRPC != nil:
		address := n.address(&spec.GRPC.Address, vars)
		return &serverclient.GRPC{Interpreter: interpreter, Host: n.grpcHost(), Address: address, Methods: s.methods}
	case spec.NATS != nil:
		inbox := fmt.Sprintf("%v.%d", n.ID, n.Env.World().Boots(n.ID))
		address := n.address(spec.NATS, vars)
		return &serverclient.NATS{
			Host: n.natsHost(), Address: address, Inbox: inbox, Nodes: n.cluster.founders,
			Scanned: func() { n.cluster.requests++ }, // otherwise their traffic would count as a storm
		}
	case spec.Raftd != nil:
		return &serverclient.Raftd{Host: n.grpcHost(), Address: n.address(spec.Raftd, vars)}
	}
	return &commandClient{node: n}
}

func (n *node) address(template *serverfile.Template, vars serverfile.Vars) netip.AddrPort {
	address, err := n.transport.Resolve(template.Expand(vars))
	if err != nil {
		n.Abort(fmt.Errorf("line %d of the server file: %w", template.Line, err))
	}
	return address
}

// clientHost adapts a simulated host to [serverclient.Host].
type clientHost struct{ *kernel.Host }

func (h clientHost) Dial(address netip.AddrPort, received func([]byte), closed func(error)) serverclient.Conn {
	c := &clientConn{}
	c.Conn = h.Host.Dial(address, func() {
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
