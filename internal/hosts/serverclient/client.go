// Package serverclient translates the workload's key-value requests into the protocols of real servers.
//
// The clients run inside the simulation's event loop. They never block or start goroutines: a [Host] delivers
// bytes and timeouts through callbacks.
package serverclient

import (
	"errors"
	"fmt"
	"net/netip"
	"time"

	"raftsim/raft/kv"
	"raftsim/raft/nodeenv"
)

// Host is the simulated machine that a client runs on. It never invokes a callback from within one of its methods.
type Host interface {
	// Dial opens a TCP connection. Writes are buffered until it is established. The connection ends with one call of
	// closed, whose error is io.EOF after an orderly shutdown and wraps ErrNotSent if it was never established.
	Dial(address netip.AddrPort, received func([]byte), closed func(error)) Conn
	// After calls f after a delay in virtual time, unless it is canceled first.
	After(delay time.Duration, f func()) (cancel func())
}

// Conn is the sending side of a connection.
type Conn interface {
	// Send queues a copy of data.
	Send(data []byte)
	// Close ends the connection. No callback follows.
	Close()
}

// Client sends requests to one node.
type Client interface {
	// Do starts a request and calls done at most once.
	Do(q kv.Request, done func(Reply))
}

// Reply is the outcome of a request. The caller fills in Session and Seq.
type Reply struct {
	nodeenv.Response
	// Err is the reason for a status other than kv.OK or kv.Refused.
	Err error
	// Raw is the server's response, for the clients that a server file describes.
	Raw *Response
	// Presumed names the error, such as "-MOVED", if only the protocol's default says that the request had no effect.
	Presumed string
}

// ErrNotSent marks errors that occurred before the server could have seen the request.
var ErrNotSent = errors.New("cannot connect")

// ErrUnsupported marks an operation that the client does not implement.
var ErrUnsupported = fmt.Errorf("the client: %w", errors.ErrUnsupported)

// maxResponse bounds the bytes that are buffered for one response.
const maxResponse = 16 << 20

func succeeded(result kv.Result) Reply {
	return Reply{Response: nodeenv.Response{Status: kv.OK, Result: result}}
}

// rejected is the reply for a request that certainly had no effect, so that the workload may retry it elsewhere.
func rejected(err error) Reply {
	return Reply{Response: nodeenv.Response{Status: kv.NotLeader}, Err: err}
}

// failed is the reply for any other error. The outcome is unknown unless the request was never sent.
func failed(err error) Reply {
	if errors.Is(err, ErrNotSent) {
		return rejected(err)
	}
	return Reply{Response: nodeenv.Response{Status: kv.Unknown}, Err: err}
}
