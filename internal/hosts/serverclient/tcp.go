package serverclient

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/netip"
	"net/rpc"
	"strings"

	"raftsim/internal/hosts/serverfile"
	"raftsim/internal/wire/framing"
	"raftsim/internal/wire/record"
	"raftsim/raft/kv"
)

// TCP is the client that a server file describes under line, redis, rpc or gob. Each request has a
// connection of its own, so a reply cannot be taken for that to another request.
type TCP struct {
	Interpreter
	Host    Host
	Address netip.AddrPort
	// open is a call with an incomplete response, or else the latest one.
	open *tcpCall
}

// Unfinished returns the bytes that have arrived for a request, but are not a whole response.
func (c *TCP) Unfinished() []byte {
	if c.open == nil || c.open.ended {
		return nil
	}
	return c.open.input
}

// tcpCall is a request in flight.
type tcpCall struct {
	// connect, if set, is sent first, and request only after the response to it.
	connect, request []byte
	// connected checks the response to connect. It returns io.ErrUnexpectedEOF until that is whole.
	connected func(input []byte) error
	// parse returns io.ErrUnexpectedEOF until the input holds a whole response.
	parse func(input []byte, atEOF bool) (Response, error)
	input []byte
	ended bool
}

// Do implements [Client].
func (c *TCP) Do(q kv.Request, done func(Reply)) {
	op, ok := c.begin(&q)
	if !ok {
		done(rejected(ErrUnsupported))
		return
	}
	call, err := newTCPCall(c.Spec, op)
	if err != nil {
		done(rejected(err))
		return
	}
	if len(c.Unfinished()) == 0 {
		c.open = call
	}
	call.start(c.Host, c.Address, c.finish(op, done))
}

// CheckMessages returns an error, which starts with a line of the server file, if a request cannot be encoded.
func CheckMessages(spec *serverfile.Client) error {
	operations := spec.Operations()
	for _, name := range serverfile.OperationNames() {
		if o := operations[name]; o != nil && o.Message != nil {
			vars := serverfile.SampleVars()
			vars["key"], vars["value"], vars["expect"], vars["number"] = "k1", "c1-2", "c1-1", "1"
			if _, err := newTCPCall(spec, operation{o, vars}); err != nil {
				return fmt.Errorf("%d: the args of %s: %w", o.Message.Args.Line, name, err)
			}
		}
	}
	return nil
}

func newTCPCall(spec *serverfile.Client, op operation) (*tcpCall, error) {
	if spec.Redis != nil {
		return newRedisCall(spec.Redis, op)
	}
	if op.Line != nil {
		end := "\n"
		if spec.Lines.CRLF {
			end = "\r\n"
		}
		parse := func(input []byte, atEOF bool) (Response, error) {
			return parseLine(spec.Lines, op.Read != nil, input, atEOF)
		}
		return &tcpCall{request: []byte(op.Line.Expand(op.vars) + end), parse: parse}, nil
	}
	var args any = op.Message.Args.Expand(op.vars)
	if looksLikeJSON.MatchString(op.Message.Args.Text) {
		var err error
		if args, err = decodeJSON([]byte(op.Message.Args.ExpandEscaped(op.vars, escapeJSON))); err != nil {
			return nil, err
		}
	}
	var stream gobStream
	call := &tcpCall{parse: parseGob}
	if spec.RPC != nil {
		switch method := op.Message.Method.Text; spec.RPC.Transport.Text {
		case serverfile.TransportJSON:
			return newJSONCall(method, args)
		case serverfile.TransportHTTP:
			call.connect, call.connected = []byte("CONNECT "+rpc.DefaultRPCPath+" HTTP/1.0\n\n"), connectedToRPC
			fallthrough
		default:
			call.parse = parseRPC
			if err := stream.send(object{"ServiceMethod": method, "Seq.uint": "0"}); err != nil {
				return nil, err
			}
		}
	}
	err := stream.send(args)
	call.request = stream.bytes
	return call, err
}

func decodeJSON(text []byte) (value any, err error) {
	decoder := json.NewDecoder(bytes.NewReader(text))
	decoder.UseNumber()
	err = decoder.Decode(&value)
	return value, err
}

func newJSONCall(method string, args any) (*tcpCall, error) {
	request, err := json.Marshal(object{"method": method, "params": []any{withTypes(args, "")}, "id": 0})
	return &tcpCall{request: append(request, '\n'), parse: parseJSONRPC}, err
}

// withTypes applies the types that the names of fields end in, and removes them from the names.
func withTypes(value any, suffix string) any {
	switch value := value.(type) {
	case object:
		typed := object{}
		// determinism: it fills a map
		for key, field := range value {
			name, suffix, _ := strings.Cut(key, ".")
			typed[name] = withTypes(field, suffix)
		}
		return typed
	case []any:
		typed := []any{}
		for _, element := range value {
			typed = append(typed, withTypes(element, suffix))
		}
		return typed
	case string:
		switch suffix {
		case "int", "uint":
			return json.Number(value)
		case "bytes":
			return []byte(value)
		}
	}
	return value
}

// start sends the request, and calls done once.
func (c *tcpCall) start(host Host, address netip.AddrPort, done func(Response, error)) {
	var conn Conn
	var cancel func()
	finish := func(r Response, err error) {
		c.ended = true
		cancel()
		conn.Close()
		done(r, err)
	}
	cancel = host.After(httpTimeout, func() { finish(Response{}, errors.New("no response")) })
	conn = host.Dial(address, func(data []byte) {
		c.input = append(c.input, data...)
		if r, err := c.advance(conn); !errors.Is(err, io.ErrUnexpectedEOF) {
			finish(r, err)
		}
	}, func(err error) {
		var r Response
		if errors.Is(err, io.EOF) && c.connect == nil {
			r, err = c.parse(c.input, true)
		}
		finish(r, err)
	})
	if c.connect != nil {
		conn.Send(c.connect)
	} else {
		conn.Send(c.request)
	}
}

// advance handles the input so far. It returns io.ErrUnexpectedEOF while the call goes on.
func (c *tcpCall) advance(conn Conn) (Response, error) {
	if len(c.input) > maxResponse {
		return Response{}, errors.New("oversized response")
	}
	if c.connect == nil {
		return c.parse(c.input, false)
	}
	if err := c.connected(c.input); err != nil {
		return Response{}, err
	}
	c.connect, c.input = nil, nil
	conn.Send(c.request)
	return Response{}, io.ErrUnexpectedEOF
}

func connectedToRPC(input []byte) error {
	status, _, complete := bytes.Cut(input, []byte("\n"))
	if complete && !bytes.HasSuffix(status, []byte("200 Connected to Go RPC")) {
		return fmt.Errorf("CONNECT %s was answered with %.100q", rpc.DefaultRPCPath, status)
	}
	if !bytes.HasSuffix(input, []byte("\n\n")) {
		return io.ErrUnexpectedEOF
	}
	return nil
}

// parseLine returns the first line that is a reply. Its status is 0 for a success, and otherwise 1.
func parseLine(spec *serverfile.Lines, isRead bool, input []byte, atEOF bool) (Response, error) {
	for line := range bytes.Lines(input) {
		if !atEOF && !bytes.HasSuffix(line, []byte("\n")) {
			break
		}
		line = bytes.TrimRight(line, "\r\n")
		if spec.Ignore != nil && spec.Ignore.Match(line) {
			continue
		}
		r := Response{Status: 1, Body: line, protocol: "line"}
		if isRead && spec.Value != nil {
			if match := spec.Value.FindSubmatch(line); match != nil {
				r.Status, r.value = 0, new(string(match[1]))
			}
		} else if match := spec.OK.FindIndex(line); match != nil {
			r.Status, r.value = 0, new(string(bytes.TrimSpace(line[match[1]:])))
		}
		return r, nil
	}
	return Response{}, io.ErrUnexpectedEOF
}

func parseGob(input []byte, _ bool) (Response, error) {
	values, err := framing.DecodeGob(input, 1)
	if err != nil {
		return Response{}, err
	}
	return messageResponse("gob", jsonValue(values[0]), "")
}

func parseRPC(input []byte, _ bool) (Response, error) {
	values, err := framing.DecodeGob(input, 2)
	if err != nil {
		return Response{}, err
	}
	return messageResponse("rpc", jsonValue(values[1]), values[0].Get("Error").Text)
}

func parseJSONRPC(input []byte, _ bool) (Response, error) {
	value, err := decodeJSON(input)
	if errors.Is(err, io.EOF) {
		err = io.ErrUnexpectedEOF
	}
	fields, _ := value.(object)
	if _, answers := fields["id"]; !answers {
		return Response{}, cmp.Or(err, fmt.Errorf("%.100q is no JSON-RPC response", input))
	}
	if fields["error"] == nil {
		return messageResponse("rpc", fields["result"], "")
	}
	text, isText := fields["error"].(string)
	if !isText {
		text = compactJSON(fields["error"])
	}
	const invalidRequest = "-32600" // JSON-RPC 2.0, section 5.1
	if lookup(fields, "error.code") == invalidRequest {
		text += " (transport: json sends JSON-RPC 1.0; for 2.0, use a line client)"
	}
	return messageResponse("rpc", nil, cmp.Or(text, "an empty error"))
}

// messageResponse returns the status 1 with the text of an error, or else 0 with a string or with a value as JSON.
func messageResponse(protocol string, value any, failure string) (Response, error) {
	if failure != "" {
		return Response{Status: 1, Body: []byte(failure), protocol: protocol}, nil
	}
	if text, ok := value.(string); ok {
		return Response{Body: []byte(text), protocol: protocol}, nil
	}
	body, err := json.Marshal(value)
	return Response{Body: body, protocol: protocol}, err
}

func jsonValue(v record.Value) any {
	switch v.Kind {
	case record.Bool:
		return v.Int != 0
	case record.Int:
		return v.Int
	case record.Text:
		return v.Text
	case record.List:
		list := []any{}
		for _, f := range v.Fields {
			list = append(list, jsonValue(f.Value))
		}
		return list
	case record.Object:
		fields := object{}
		for _, f := range v.Fields {
			fields[f.Name] = jsonValue(f.Value)
		}
		return fields
	}
	return nil
}
