package scripted

import (
	"errors"
	"fmt"

	"go.starlark.net/starlark"

	"raftsim/internal/wire/framing"
	"raftsim/internal/wire/record"
	"raftsim/raft/raftdef"
)

// Run is the state of the decoders in one simulation. It is not safe for concurrent use.
type Run struct {
	decoders []*Decoder
	clusters []*starlark.Dict
	// used marks the decoders that have been given a connection.
	used   []bool
	budget *budget
	skips  skips
}

// NewRun returns the state for a simulation. print receives the output of the decoders, and may be nil.
func NewRun(decoders []*Decoder, print func(line string)) *Run {
	r := &Run{decoders: decoders, used: make([]bool, len(decoders)), budget: newBudget(print)}
	for range decoders {
		r.clusters = append(r.clusters, new(starlark.Dict))
	}
	return r
}

// InterruptWhen makes a call of a decoder fail soon after the function has begun to return true.
func (r *Run) InterruptWhen(interrupted func() bool) { r.budget.interrupted = interrupted }

// Used reports whether the decoder with the index has been given a connection.
func (r *Run) Used(decoder int) bool { return r.used[decoder] }

// Protocols returns the decoders for a new connection from a client to a server's port.
func (r *Run) Protocols(client, server raftdef.NodeID, port uint16) []framing.Custom {
	all := make([]framing.Custom, len(r.decoders))
	for i, d := range r.decoders {
		var streams *[2]stream
		side := func(dir framing.Direction) *stream {
			if streams == nil {
				both := stream{port: port, connection: new(starlark.Dict), cluster: r.clusters[i]}
				streams = &[2]stream{both, both}
				streams[framing.FromClient].setEnds(client, server, true)
				streams[framing.FromServer].setEnds(server, client, false)
			}
			return &streams[dir]
		}
		p := &all[i]
		p.Prefixes = d.prefixes
		p.Decode = func(dir framing.Direction, b []byte) (int, []record.Record, error) {
			r.used[i] = true
			return r.step(d, side(dir), b)
		}
		p.Waiting = func(dir framing.Direction) string { return side(dir).waiting(d.file) }
		if d.detect != nil {
			p.Detect = func(b []byte) (accepted, decided bool, err error) {
				result, _, err := r.call(d, d.detect, side(framing.FromClient), b)
				return result != nil && bool(result.Truth()), result != nil, err
			}
		}
		if !d.shipped {
			p.File = d.file
		}
	}
	return all
}

// call runs a function on the bytes so far, and returns its result and the number of bytes that it has read. A call
// that runs out of bytes is abandoned with a nil result, and must be repeated once more have arrived.
func (r *Run) call(d *Decoder, f *starlark.Function, s *stream, b []byte) (starlark.Value, int, error) {
	if s.arrived = len(b); s.arrived < s.needs {
		return nil, 0, nil
	}
	s.data, s.at, s.needs, s.abandoned = b, 0, 0, nil
	r.budget.reset()
	if err := r.budget.poll(); err != nil {
		return nil, 0, locate(d.file, err)
	}
	result, err := starlark.Call(r.budget.thread, f, s.asArguments, nil)
	consumed := s.at
	s.data, s.at = nil, 0
	switch {
	case errors.Is(err, errIncomplete):
		s.abandoned = err
		return nil, 0, nil
	case err != nil:
		return nil, 0, locate(d.file, err)
	}
	return result, consumed, nil
}

// step calls decode.
func (r *Run) step(d *Decoder, s *stream, b []byte) (int, []record.Record, error) {
	result, consumed, err := r.call(d, d.decode, s, b)
	if result == nil {
		return 0, nil, err
	}
	records, err := d.records(result, !s.fromClient)
	if err == nil && consumed == 0 {
		err = errors.New("decode returned without reading a byte")
	}
	if err == nil {
		err = r.budget.checkState(s.state, s.connection, s.cluster)
	}
	if err != nil {
		return 0, nil, fmt.Errorf("%s:%d: %w", d.file, d.decode.Position().Line, err)
	}
	r.skips.note(d, s, b[:consumed], result, len(records))
	return consumed, records, nil
}

// records converts the result of decode: None, a dict, or a list of dicts.
func (d *Decoder) records(result starlark.Value, fromServer bool) ([]record.Record, error) {
	v, err := new(conversion).toRecord(result, 0)
	if err != nil || v.Kind == record.Null {
		return nil, err
	}
	bodies := v.Fields
	if v.Kind != record.List {
		bodies = []record.Field{{Value: v}}
	}
	records := make([]record.Record, len(bodies))
	for i, body := range bodies {
		if body.Kind != record.Object {
			return nil, fmt.Errorf("decode must return a dict, a list of dicts or None, not this %s", result.Type())
		}
		records[i] = record.Record{
			Protocol: d.protocol, Body: body.Value, Reply: d.paired && fromServer,
			Scripted: true, OneWay: !d.paired, Exact: d.exact,
		}
	}
	return records, nil
}

// stream is the argument of decode: a reader for one direction of a connection.
type stream struct {
	reader
	sender, receiver           starlark.Value
	from, to                   raftdef.NodeID
	fromClient                 bool
	port                       uint16
	state, connection, cluster *starlark.Dict
	// asArguments holds the stream itself.
	asArguments starlark.Tuple
	// methods holds the bound methods that have been used, which are few.
	methods []*starlark.Builtin
	// abandoned is the error that ended the latest call, if that needed more than the bytes that have arrived.
	abandoned error
	arrived   int
	// hadMessage is set once decode has returned a message.
	hadMessage bool
}

func (s *stream) setEnds(sender, receiver raftdef.NodeID, fromClient bool) {
	s.sender, s.receiver = starlark.String(sender.String()), starlark.String(receiver.String())
	s.from, s.to = sender, receiver
	s.fromClient, s.open, s.state = fromClient, true, new(starlark.Dict)
	s.asArguments = starlark.Tuple{s}
}

func (s *stream) waiting(file string) string {
	if s.abandoned == nil {
		return ""
	}
	return fmt.Sprintf("%v: the call needs at least %d bytes, and %d have arrived",
		locate(file, s.abandoned), s.needs, s.arrived)
}

func (*stream) Type() string { return "stream" }

func (s *stream) AttrNames() []string {
	return append(s.reader.AttrNames(), "cluster", "connection", "from_client", "port", "receiver", "sender", "state")
}

func (s *stream) Attr(name string) (starlark.Value, error) {
	switch name {
	case "sender":
		return s.sender, nil
	case "receiver":
		return s.receiver, nil
	case "from_client":
		return starlark.Bool(s.fromClient), nil
	case "port":
		return starlark.MakeInt(int(s.port)), nil
	case "state":
		return s.state, nil
	case "connection":
		return s.connection, nil
	case "cluster":
		return s.cluster, nil
	}
	for _, method := range s.methods {
		if method.Name() == name {
			return method, nil
		}
	}
	method := readerMethods[name]
	if method == nil {
		return nil, nil
	}
	method = method.BindReceiver(&s.reader)
	s.methods = append(s.methods, method)
	return method, nil
}
