package scripted

import (
	"errors"
	"fmt"

	"go.starlark.net/starlark"

	"raftsim/internal/wire/framing"
	"raftsim/internal/wire/record"
	"raftsim/raft"
)

// Run is the state of the decoders in one simulation. It is not safe for concurrent use.
type Run struct {
	decoders []*Decoder
	clusters []*starlark.Dict
	budget   *budget
}

// NewRun returns the state for a simulation. print receives the output of the decoders, and may be nil.
func NewRun(decoders []*Decoder, print func(line string)) *Run {
	r := &Run{decoders: decoders, budget: newBudget(print)}
	for range decoders {
		r.clusters = append(r.clusters, new(starlark.Dict))
	}
	return r
}

// Protocols returns the decoders for a new connection from a client to a server's port.
func (r *Run) Protocols(client, server raft.NodeID, port uint16) []framing.Custom {
	var all []framing.Custom
	for i, d := range r.decoders {
		var streams *[2]stream
		decode := func(dir framing.Direction, b []byte) (int, []record.Record, error) {
			if streams == nil {
				both := stream{port: port, connection: new(starlark.Dict), cluster: r.clusters[i]}
				streams = &[2]stream{both, both}
				streams[framing.FromClient].setEnds(client, server, true)
				streams[framing.FromServer].setEnds(server, client, false)
			}
			return r.step(d, &streams[dir], b)
		}
		all = append(all, framing.Custom{Prefixes: d.prefixes, Decode: decode})
	}
	return all
}

// step calls decode. A call that runs out of bytes is abandoned, and repeated once more have arrived.
func (r *Run) step(d *Decoder, s *stream, b []byte) (int, []record.Record, error) {
	if len(b) < s.needs {
		return 0, nil, nil
	}
	s.data, s.at, s.needs = b, 0, 0
	r.budget.reset()
	result, err := starlark.Call(r.budget.thread, d.decode, starlark.Tuple{s}, nil)
	consumed := s.at
	s.data, s.at = nil, 0
	switch {
	case errors.Is(err, errIncomplete):
		return 0, nil, nil
	case err != nil:
		return 0, nil, locate(d.file, err)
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
	return consumed, records, nil
}

// records converts the result of decode: None, a dict, or a list of dicts.
func (d *Decoder) records(result starlark.Value, fromServer bool) ([]record.Record, error) {
	values := 0
	v, err := toRecord(result, 0, &values)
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
			Protocol: d.protocol, Body: body.Value, Scripted: true, OneWay: !d.paired, Reply: d.paired && fromServer,
		}
	}
	return records, nil
}

// stream is the argument of decode: a reader for one direction of a connection.
type stream struct {
	reader
	sender, receiver           starlark.Value
	fromClient                 bool
	port                       uint16
	state, connection, cluster *starlark.Dict
}

func (s *stream) setEnds(sender, receiver raft.NodeID, fromClient bool) {
	s.sender, s.receiver = starlark.String(sender.String()), starlark.String(receiver.String())
	s.fromClient, s.open, s.state = fromClient, true, new(starlark.Dict)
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
	return s.reader.Attr(name)
}
