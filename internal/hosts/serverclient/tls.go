package serverclient

import (
	"bytes"
	"errors"
	"fmt"
	"net/netip"

	"raftsim/internal/hosts/serverclient/tlsclient"
)

// TLSHost is a [Host] whose connections use TLS.
type TLSHost struct {
	Host
	// Config returns the configuration of a new connection.
	Config func() tlsclient.Config
	// Protocol is offered with ALPN, unless it is empty.
	Protocol string
	// Greeted is set if the server sends one line before the handshake, as NATS does. That line is dropped.
	Greeted bool
}

// Dial implements [Host]. A connection counts as established once its handshake has ended.
func (h TLSHost) Dial(address netip.AddrPort, received func([]byte), closed func(error)) Conn {
	config := h.Config()
	config.Protocol = h.Protocol
	c := &tlsConn{address: address, greeted: h.Greeted, received: received, closed: closed}
	var err error
	if c.state, err = tlsclient.New(config); err != nil {
		h.After(0, func() { c.fail(err) })
	}
	c.conn = h.Host.Dial(address, c.feed, c.fail)
	c.flush()
	return c
}

type tlsConn struct {
	address netip.AddrPort
	conn    Conn
	state   *tlsclient.Conn
	// greeted is set until the server's first line has ended.
	greeted, dead bool
	received      func([]byte)
	closed        func(error)
}

func (c *tlsConn) Send(data []byte) {
	c.state.Write(data)
	c.flush()
}

func (c *tlsConn) Close() {
	c.dead = true
	c.conn.Close()
}

func (c *tlsConn) flush() {
	if c.greeted || c.dead {
		return
	}
	if output := c.state.Output(); len(output) > 0 {
		c.conn.Send(output)
	}
}

func (c *tlsConn) feed(data []byte) {
	if c.greeted {
		var ended bool
		_, data, ended = bytes.Cut(data, []byte("\n"))
		c.greeted = !ended
	}
	plain, err := c.state.Feed(data)
	c.flush()
	if len(plain) > 0 {
		c.received(plain)
	}
	if err != nil {
		c.fail(err)
	}
}

func (c *tlsConn) fail(err error) {
	if c.dead {
		return
	}
	c.Close()
	if !c.state.Established() && !errors.Is(err, ErrNotSent) {
		// The cause is not wrapped, because io.EOF stands for the orderly end of an established connection.
		err = fmt.Errorf("%w to %v with TLS: %s", ErrNotSent, c.address, err.Error())
	}
	c.closed(err)
}
