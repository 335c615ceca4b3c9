//go:build linux && (amd64 || arm64)

package kernel

import (
	"cmp"
	"errors"
	"io"
	"net/netip"
	"os"
	"slices"

	"golang.org/x/sys/unix"

	"raftsim/internal/linux/kernel/netstack"
)

// Conn is a non-blocking TCP connection for Go code.
type Conn struct {
	host   *Host
	socket *netstack.Socket
	local  netip.AddrPort
	unsent []byte
	err    error

	connected, closed, notifying bool
}

// Dial opens a connection from this host. notify, which may be nil, is called during a later event whenever the
// connection is established, receives data or ends.
func (h *Host) Dial(to netip.AddrPort, notify func()) *Conn {
	defer h.enter()()
	c := &Conn{host: h, socket: h.net.TCP()}
	options := c.socket.Options()
	options.NoDelay = true
	c.socket.SetOptions(options)
	c.socket.Notify = func(netstack.Change) {
		if c.socket.Connected() {
			c.connected = true
		}
		if c.notifying {
			return
		}
		c.notifying = true
		h.at(h.now, func() {
			c.notifying = false
			if c.flush(); !c.closed && notify != nil {
				notify()
			}
		})
	}
	if err := c.socket.Connect(to); !errors.Is(err, unix.EINPROGRESS) {
		c.err = err
		c.socket.Notify(netstack.Readable)
	}
	c.local = c.socket.Local()
	h.dialed = append(h.dialed, c.local)
	return c
}

// Connected reports whether the handshake has ever completed. If not, no data has been sent.
func (c *Conn) Connected() bool { return c.connected }

// Receive returns the bytes that have arrived since the last call, which may be none. After the last byte it returns
// [io.EOF], or an error such as ECONNREFUSED, ECONNRESET or ETIMEDOUT.
func (c *Conn) Receive() ([]byte, error) {
	if c.err != nil {
		return nil, c.err
	}
	defer c.host.enter()()
	data, err := c.socket.Read(netstack.BufferSize, false)
	if len(data) == 0 && !errors.Is(err, unix.EAGAIN) {
		c.err = cmp.Or(err, io.EOF)
	} else if c.socket.Ready().Read {
		c.socket.Notify(netstack.Readable) // the end of the stream is still to be reported
	}
	return slices.Clone(data), c.err
}

// Send queues bytes for transmission, without limit. Errors are reported by Receive.
func (c *Conn) Send(b []byte) {
	defer c.host.enter()()
	c.host.creditRequest()
	c.unsent = append(c.unsent, b...)
	c.flush()
}

func (c *Conn) flush() {
	if len(c.unsent) > 0 && c.socket.Connected() {
		if n, err := c.socket.Write(c.unsent); err == nil {
			c.unsent = c.unsent[n:]
		}
	}
}

// Close closes the connection. It drops queued bytes that have not reached the socket's send buffer.
func (c *Conn) Close() {
	defer c.host.enter()()
	if !c.closed {
		c.closed, c.err, c.unsent = true, os.ErrClosed, nil
		c.host.dialed = without(c.host.dialed, c.local)
		c.socket.Close()
	}
}
