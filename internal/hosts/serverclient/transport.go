package serverclient

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/netip"
	"slices"
	"strings"
	"time"
)

const (
	// httpTimeout only reclaims connections: the workload gives up on a request by its own timeout.
	httpTimeout  = time.Minute
	maxRedirects = 5
)

// Transport sends HTTP/1.1 requests over a pool of persistent connections. It never resends a request, except to
// follow a redirect.
type Transport struct {
	// Host opens the connections for http URLs, and Secure those for https.
	Host, Secure Host
	// Names resolves the host names in URLs.
	Names map[string]netip.Addr
	// OnRedirect, if set when a request is sent, is called for each redirect that this request follows.
	OnRedirect RedirectFunc
	idle       []*httpConn
}

// RedirectFunc receives the status and the target of a redirect.
type RedirectFunc func(status int, to netip.Addr)

// redirects reports whether the request should be repeated elsewhere. After 302 and 303 a write may have happened.
func (r Response) redirects() bool {
	return r.Header.Get("Location") != "" && (r.Status == http.StatusMovedPermanently ||
		r.Status == http.StatusTemporaryRedirect || r.Status == http.StatusPermanentRedirect)
}

// Resolve returns the address for host:port.
func (t *Transport) Resolve(hostPort string) (netip.AddrPort, error) {
	numeric := hostPort
	if name, port, ok := strings.Cut(hostPort, ":"); ok && t.Names[name].IsValid() {
		numeric = t.Names[name].String() + ":" + port
	}
	address, err := netip.ParseAddrPort(numeric)
	if err != nil {
		return address, fmt.Errorf("%w to %s: expected the address or name of a node, and a port", ErrNotSent, hostPort)
	}
	return address, nil
}

func (t *Transport) roundTrip(
	req *http.Request, body []byte, hops int, redirected RedirectFunc, done func(Response, error),
) {
	address, err := t.Resolve(req.URL.Host)
	if err != nil {
		done(Response{}, err)
		return
	}
	if len(body) > 0 {
		req.Body, req.ContentLength = io.NopCloser(bytes.NewReader(body)), int64(len(body))
	}
	var wire bytes.Buffer
	if err := req.Write(&wire); err != nil {
		done(Response{}, err)
		return
	}
	c := t.connect(address, req.URL.Scheme == "https")
	c.cancel = t.Host.After(httpTimeout, func() { c.closed(errors.New("no response")) })
	c.done = func(r Response, err error) {
		if hops > 0 {
			r.Redirected = address.Addr()
		}
		if err != nil || !r.redirects() || hops == maxRedirects {
			done(r, err)
			return
		}
		if req.URL, err = req.URL.Parse(r.Header.Get("Location")); err != nil {
			done(r, err)
			return
		}
		req.Host = req.URL.Host
		if to, err := t.Resolve(req.Host); err == nil && redirected != nil { // the next round trip reports the error
			redirected(r.Status, to.Addr())
		}
		t.roundTrip(req, body, hops+1, redirected, done)
	}
	c.conn.Send(wire.Bytes())
}

func (t *Transport) connect(address netip.AddrPort, secure bool) *httpConn {
	for i, c := range t.idle {
		if c.address == address && c.secure == secure {
			t.idle = slices.Delete(t.idle, i, i+1)
			return c
		}
	}
	c, host := &httpConn{transport: t, address: address, secure: secure}, t.Host
	if secure {
		host = t.Secure
	}
	c.conn = host.Dial(address, c.received, c.closed)
	return c
}

// httpConn carries one request at a time. done is nil while it is idle.
type httpConn struct {
	transport *Transport
	address   netip.AddrPort
	secure    bool
	conn      Conn
	input     []byte
	done      func(Response, error)
	cancel    func()
}

func (c *httpConn) received(data []byte) {
	c.input = append(c.input, data...)
	if c.done == nil || len(c.input) > maxResponse {
		c.closed(errors.New("oversized or unsolicited response"))
		return
	}
	r, reusable, err := parseResponse(c.input, false)
	if errors.Is(err, io.ErrUnexpectedEOF) {
		return
	}
	if reusable {
		c.transport.idle = append(c.transport.idle, c)
	} else {
		c.conn.Close()
	}
	c.finish(r, err)
}

func (c *httpConn) closed(err error) {
	c.conn.Close()
	if c.done == nil {
		c.transport.idle = slices.DeleteFunc(c.transport.idle, func(other *httpConn) bool { return other == c })
		return
	}
	var r Response
	if errors.Is(err, io.EOF) {
		r, _, err = parseResponse(c.input, true)
	}
	c.finish(r, err)
}

func (c *httpConn) finish(r Response, err error) {
	done := c.done
	c.cancel()
	c.done, c.input = nil, c.input[:0]
	done(r, err)
}

// parseResponse returns io.ErrUnexpectedEOF until input holds a whole response.
func parseResponse(input []byte, atEOF bool) (r Response, reusable bool, err error) {
	if !bytes.Contains(input, []byte("\n\r\n")) && !bytes.Contains(input, []byte("\n\n")) {
		return r, false, io.ErrUnexpectedEOF
	}
	reader := bufio.NewReaderSize(bytes.NewReader(input), len(input))
	response, err := http.ReadResponse(reader, nil)
	if err != nil {
		return r, false, err
	}
	if response.StatusCode < http.StatusOK { // informational; the final response follows
		return parseResponse(input[len(input)-reader.Buffered():], atEOF)
	}
	body, err := io.ReadAll(response.Body)
	endsAtEOF := response.ContentLength < 0 && len(response.TransferEncoding) == 0
	if errors.Join(err, response.Body.Close()) != nil || endsAtEOF && !atEOF {
		return r, false, io.ErrUnexpectedEOF
	}
	r = Response{Status: response.StatusCode, Body: body, Header: response.Header}
	return r, !response.Close && reader.Buffered() == 0, nil
}
