// This file replaces the course's package labrpc. Calls travel over TCP in the format of net/rpc, which raftsim
// decodes. A connection carries one call at a time, so calls are delayed, reordered and lost independently.

package labrpc

import (
	"bytes"
	"encoding/gob"
	"errors"
	"fmt"
	"io"
	"net"
	"reflect"
	"strings"
	"sync"
	"time"
)

const (
	// callTimeout is the time after which a lost call returns false. The course allows up to 7 s.
	callTimeout = 3 * time.Second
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
	mu      sync.Mutex
	idle    []*stream
}

// Call reports whether the reply has arrived. It never sends a request twice. It encodes args before it first waits,
// because they may share memory with the caller's log.
func (e *ClientEnd) Call(method string, args, reply any) bool {
	s := &stream{}
	e.mu.Lock()
	if last := len(e.idle) - 1; last >= 0 {
		s, e.idle = e.idle[last], e.idle[:last]
	}
	e.mu.Unlock()
	s.calls++
	s.encode(header{method, s.calls}, args)

	var err error
	deadline := time.Now().Add(callTimeout)
	if s.conn == nil {
		s.conn, err = (&net.Dialer{Deadline: deadline, KeepAlive: -1}).Dial("tcp", e.Address)
	}
	ok := err == nil && s.conn.SetDeadline(deadline) == nil && s.flush() && s.decode(new(header)) && s.decode(reply)

	e.mu.Lock()
	if ok {
		e.idle = append(e.idle, s)
		e.mu.Unlock()
		return true
	}
	broken := []*stream{s}
	if time.Now().Before(deadline) { // the peer has restarted, so each idle connection would lose a further call
		broken, e.idle = append(broken, e.idle...), nil
	}
	e.mu.Unlock()
	for _, s := range broken {
		s.close()
	}
	time.Sleep(failureDelay)
	return false
}

// Serve answers the calls on a connection with the methods of receiver. It passes each handler to run.
func Serve(conn net.Conn, receiver any, run func(name string, handler func())) {
	s := &stream{conn: conn}
	defer s.close()
	for h := (header{}); s.decode(&h); {
		name := h.ServiceMethod[strings.LastIndex(h.ServiceMethod, ".")+1:]
		method := reflect.ValueOf(receiver).MethodByName(name)
		if !method.IsValid() || method.Type().NumIn() != 2 || method.Type().In(1).Kind() != reflect.Pointer {
			panic(fmt.Sprintf("a peer calls %q, but %T has no exported method %s(args, *reply)",
				h.ServiceMethod, receiver, name))
		}
		args, reply := reflect.New(method.Type().In(0)), reflect.New(method.Type().In(1).Elem())
		if !s.decode(args.Interface()) {
			return
		}
		run(name, func() { method.Call([]reflect.Value{args.Elem(), reply}) })
		s.encode(h, reply.Interface())
		if !s.flush() {
			return
		}
	}
}
