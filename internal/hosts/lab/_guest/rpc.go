// This file replaces the course's package labrpc. Calls travel over TCP in the format of net/rpc, which raftsim
// decodes. A connection carries one call at a time, so calls are delayed, reordered and lost independently. A lost
// packet is not repaired: the simulated kernel resets its connection instead.

package labrpc

import (
	"bytes"
	"encoding/gob"
	"errors"
	"fmt"
	"io"
	"net"
	"strings"
	"sync"
	"time"
)

const (
	// CallTimeout is the time after which a lost call returns false. The course allows up to 7 s.
	CallTimeout = 3 * time.Second
	// failureDelay keeps a caller that retries at once from spinning while its peer refuses connections.
	failureDelay = 50 * time.Millisecond
)

type header struct {
	ServiceMethod string
	Seq           uint64
}

// stream is one end of a connection. It can encode a message before it is connected.
type stream struct {
	conn    net.Conn
	unsent  bytes.Buffer
	encoder *gob.Encoder
	decoder *gob.Decoder
	calls   uint64
}

func (s *stream) encode(h header, body any) {
	if s.encoder == nil {
		s.encoder = gob.NewEncoder(&s.unsent)
	}
	if err := errors.Join(s.encoder.Encode(h), s.encoder.Encode(body)); err != nil {
		panic(fmt.Sprintf("cannot encode the %T of %s: %v", body, h.ServiceMethod, err))
	}
}

// decode reports whether a value has arrived. A value of the wrong type is a bug in the solution.
func (s *stream) decode(value any) bool {
	if s.decoder == nil {
		s.decoder = gob.NewDecoder(s.conn)
	}
	err := s.decoder.Decode(value)
	if err != nil && err != io.EOF && err != io.ErrUnexpectedEOF && !errors.As(err, new(net.Error)) {
		panic(fmt.Sprintf("cannot decode a message into %T: %v", value, err))
	}
	return err == nil
}

func (s *stream) flush() bool {
	_, err := s.unsent.WriteTo(s.conn)
	return err == nil
}

func (s *stream) close() {
	if s.conn != nil {
		if err := s.conn.Close(); err != nil {
			println("cannot close a connection:", err.Error())
		}
	}
}

// Network lets the tester's types compile, if a solution refers to them.
type Network struct{}

// ClientEnd sends calls to one peer.
type ClientEnd struct {
	Address string
	// Route, if set, replaces the connections. The ends of a clerk have one.
	Route func(request string) (reply string, ok bool)

	mu   sync.Mutex
	idle []*stream
}

// Call reports whether the reply has arrived. It never sends a request twice. It encodes args before it first waits,
// because they may share memory with the caller's log.
func (e *ClientEnd) Call(method string, args, reply any) bool {
	checkCall(method, args)
	if e.Route != nil {
		answer, ok := e.Route(pack(method, args))
		return ok && decodeReply(method, reply, func(value any) bool {
			unpack(answer, new(string), value)
			return true
		})
	}
	s := &stream{}
	e.mu.Lock()
	if last := len(e.idle) - 1; last >= 0 {
		s, e.idle = e.idle[last], e.idle[:last]
	}
	e.mu.Unlock()
	s.calls++
	s.encode(header{method, s.calls}, args)

	var err error
	deadline := time.Now().Add(CallTimeout)
	if s.conn == nil {
		s.conn, err = (&net.Dialer{Deadline: deadline, KeepAlive: -1}).Dial("tcp", e.Address)
	}
	ok := err == nil && s.conn.SetDeadline(deadline) == nil && s.flush() && s.decode(new(header)) &&
		decodeReply(method, reply, s.decode)

	e.mu.Lock()
	if ok {
		e.idle = append(e.idle, s)
		e.mu.Unlock()
		return true
	}
	broken := []*stream{s}
	if time.Now().Before(deadline) { // if the peer has restarted, each idle connection would lose a further call
		broken, e.idle = append(broken, e.idle...), nil
	}
	e.mu.Unlock()
	for _, s := range broken {
		s.close()
	}
	time.Sleep(failureDelay)
	return false
}

// Serve answers the calls on a connection. It passes each handler to run.
func Serve(conn net.Conn, run func(receiver any, name string, handler func())) {
	s := &stream{conn: conn}
	defer s.close()
	for h := (header{}); s.decode(&h); {
		call := prepare(h.ServiceMethod)
		if !s.decode(call.args.Interface()) {
			return
		}
		run(call.receiver, call.name, call.run)
		s.encode(h, call.reply.Interface())
		if !s.flush() {
			return
		}
	}
}

// Handle answers a request that [ClientEnd.Route] has received.
func Handle(request string) (reply string) {
	method := MethodOf(request)
	call := prepare(method)
	unpack(request, &method, call.args.Interface())
	call.run()
	return pack(method, call.reply.Interface())
}

// MethodOf returns the method of such a request.
func MethodOf(request string) (method string) {
	unpack(request, &method)
	return method
}

// pack encodes a clerk's request or its reply. The prefix keeps raftsim from decoding it as one of Raft's messages.
func pack(method string, body any) string {
	var packed strings.Builder
	packed.WriteString(packPrefix)
	encoder := gob.NewEncoder(&packed)
	if err := errors.Join(encoder.Encode(method), encoder.Encode(body)); err != nil {
		panic(fmt.Sprintf("cannot encode the %T of %s: %v", body, method, err))
	}
	return packed.String()
}

const packPrefix = "clerk:"

func unpack(packed string, values ...any) {
	decoder := gob.NewDecoder(strings.NewReader(packed[len(packPrefix):]))
	for _, value := range values {
		if err := decoder.Decode(value); err != nil {
			panic(fmt.Sprintf("cannot decode a message into %T: %v", value, err))
		}
	}
}
