package server

import (
	"fmt"
	"net/netip"

	"raftsim/internal/kernel"
	"raftsim/raft/kv"
	"raftsim/raft/replica"
	"raftsim/scenarios/internal/hosts/serverclient"
	"raftsim/scenarios/internal/hosts/serverfile"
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
	if n.client == nil {
		n.client = n.newClient()
	}
	session, seq := q.Session, q.Seq
	n.client.Do(q, func(reply serverclient.Reply) {
		n.lastError = reply.Err
		n.served = n.served || reply.Err == nil
		reply.Session, reply.Seq = session, seq
		n.Env.Answer(from, &reply.Response)
	})
}

func (n *node) newClient() serverclient.Client {
	spec, host := &n.server.Client, n.transport.Host
	switch {
	case spec.HTTP != nil:
		return &serverclient.HTTP{Transport: n.transport, Spec: spec, Vars: n.vars()}
	case spec.NATS != nil:
		inbox := fmt.Sprintf("%v.%d", n.ID, n.Env.World().Boots(n.ID))
		return &serverclient.NATS{Host: host, Address: n.address(spec.NATS), Inbox: inbox, Nodes: n.cluster.founders}
	case spec.Raftd != nil:
		return &serverclient.Raftd{Host: host, Address: n.address(spec.Raftd)}
	}
	return &commandClient{node: n}
}

func (n *node) address(template *serverfile.Template) netip.AddrPort {
	address, err := netip.ParseAddrPort(template.Expand(identity(n.ID)))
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
