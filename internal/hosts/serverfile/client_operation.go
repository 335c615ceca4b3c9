package serverfile

import (
	"cmp"
	"maps"
	"reflect"
	"slices"

	"raftsim/internal/model/script"
)

// OperationName is the key of an operation, which is the same for every kind of client that a file describes.
type OperationName string

// The operations.
const (
	OpWrite     OperationName = "write"
	OpRead      OperationName = "read"
	OpCAS       OperationName = "cas"
	OpDelete    OperationName = "delete"
	OpAppend    OperationName = "append"
	OpIncrement OperationName = "increment"
	OpCounter   OperationName = "counter"
)

// OperationNames lists the operations.
func OperationNames() []OperationName {
	return []OperationName{OpWrite, OpRead, OpCAS, OpDelete, OpAppend, OpIncrement, OpCounter}
}

// Operation is a request and the meaning of its responses.
type Operation struct {
	At script.Position
	// One of these is set.
	HTTP    *Request
	Call    *Call
	Message *Message
	Line    *Template
	// Read is set for a read or a counter, and CAS for a compare-and-swap. Missing is set only for a delete.
	Read    *ReadResponse
	CAS     *CASResponse
	Missing *Match
}

func (r *Request) operation() Operation  { return Operation{At: r.Position, HTTP: r} }
func (c *Call) operation() Operation     { return Operation{At: c.Position, Call: c} }
func (m *Message) operation() Operation  { return Operation{At: m.Position, Message: m} }
func (t *Template) operation() Operation { return Operation{At: t.Position, Line: t} }

func (r *ReadResponse) describe(o *Operation)   { o.Read = r }
func (r *CASResponse) describe(o *Operation)    { o.CAS = r }
func (r *DeleteResponse) describe(o *Operation) { o.Missing = r.Missing }

// lacksRequest reports whether the file describes only the responses, and leaves the request to be guessed.
func (o *Operation) lacksRequest() bool {
	return o.HTTP != nil && o.HTTP.URL == nil && o.HTTP.Body == nil && o.HTTP.Method.Line == 0 ||
		o.Call != nil && o.Call.Method.Line == 0 || o.Message != nil && o.Message.Args.Line == 0
}

// Uses reports whether the request contains the named placeholder.
func (o *Operation) Uses(name string) bool {
	var parts []*Template
	switch {
	case o.HTTP != nil:
		parts = []*Template{o.HTTP.URL, o.HTTP.Body}
		for _, header := range sortedValues(o.HTTP.Headers) {
			parts = append(parts, &header)
		}
	case o.Call != nil:
		parts = []*Template{&o.Call.Request.Template}
	case o.Message != nil:
		parts = []*Template{&o.Message.Args.Template}
	}
	return slices.ContainsFunc(append(parts, o.Line), func(t *Template) bool { return t != nil && t.Uses(name) })
}

// described returns the key and the value of a client whose requests the file spells out, or "" and nil.
func (c *Client) described() (string, any) {
	switch {
	case c.HTTP != nil:
		return "http", c.HTTP
	case c.GRPC != nil:
		return "grpc", c.GRPC
	case c.Lines != nil:
		return "line", c.Lines
	case c.Redis != nil:
		return "redis", c.Redis
	case c.RPC != nil:
		return "rpc", c.RPC
	case c.Gob != nil:
		return "gob", c.Gob
	}
	return "", nil
}

// Kind returns http, grpc, line, redis, rpc or gob if the file spells out the client's requests, and otherwise "".
func (c *Client) Kind() string {
	kind, _ := c.described()
	return kind
}

// Operations returns the operations that the file spells out.
func (c *Client) Operations() map[OperationName]*Operation {
	_, spec := c.described()
	if spec == nil {
		return nil
	}
	all, v := map[OperationName]*Operation{}, reflect.ValueOf(spec).Elem()
	for _, f := range fieldsOf(v.Type()) {
		name, field := OperationName(f.key), reflect.Indirect(v.FieldByIndex(f.Index))
		if !field.IsValid() || field.IsZero() || !slices.Contains(OperationNames(), name) {
			continue
		}
		request := field.Addr().Interface()
		o := request.(interface{ operation() Operation }).operation()
		if response, ok := request.(interface{ describe(*Operation) }); ok {
			response.describe(&o)
		}
		if o.Line != nil && (name == OpRead || name == OpCounter) {
			o.Read = &ReadResponse{}
			if c.Lines != nil {
				o.Read.Missing = c.Lines.Missing
			}
		}
		if c.Redis != nil && name == OpCAS {
			o.CAS = &CASResponse{Mismatch: c.Redis.mismatch()}
		}
		if name != OpRead || !o.lacksRequest() {
			all[name] = &o
		}
	}
	if o, read := all[OpDelete], all[OpRead]; o != nil && read != nil {
		o.Missing = cmp.Or(o.Missing, read.Read.Missing)
	}
	return all
}

// WithClient returns a copy of the file whose client has the keys in a JSON object, besides those that it has already.
// The keys may use {port}, and extend its lists. A new HTTP request inherits the headers of the write.
func (f *File) WithClient(keys string) (*File, error) {
	d, extended := &decoder{path: "the guessed client", extending: true}, *f
	if root := d.document([]byte(keys)); root != nil {
		d.decode(root, reflect.ValueOf(&extended.Client).Elem(), "client")
	}
	if len(d.errs) == 0 {
		validator{decoder: d, file: &extended, inHost: true}.requests(&extended.Client)
	}
	if len(d.errs) > 0 {
		return nil, d.errs
	}
	before, after := f.Client.Operations(), extended.Client.Operations()
	for _, name := range OperationNames() {
		if o, write := after[name], before[OpWrite]; o != nil && o.HTTP != nil && write != nil && before[name] == nil {
			headers := map[string]Template{}
			maps.Copy(headers, write.HTTP.Headers)
			maps.Copy(headers, o.HTTP.Headers)
			o.HTTP.Headers = headers
		}
	}
	return &extended, nil
}

// operations checks the requests that the file spells out.
func (v validator) operations(c *Client) {
	all := c.Operations()
	for _, name := range OperationNames() {
		o := all[name]
		if o == nil {
			continue
		}
		available, required := readVars, []string{"key"}
		switch {
		case name == OpWrite && all[OpRead] == nil: // any request that appends an entry will do
			available, required = writeVars, nil
		case name == OpWrite && all[OpCAS] == nil && o.Uses("number"): // without {value}, the number is the value
			available = writeVars
		case name == OpWrite || name == OpAppend:
			available, required = writeVars, []string{"key", "value"}
		case name == OpCAS:
			available, required = casVars, []string{"key", "value", "expect"}
			v.templates(available, o.CAS.Value)
		case o.Read != nil:
			v.templates(available, o.Read.Value)
		}
		switch {
		case o.HTTP != nil:
			v.request(o.HTTP, available)
		case o.Call != nil:
			v.templates(available, o.Call.Request.Template)
		case o.Message != nil:
			v.message(o.Message, c.RPC != nil, available)
		default:
			v.line(o.Line, available)
		}
		for _, placeholder := range required {
			if !o.Uses(placeholder) {
				v.errorf(o.At, "the request does not use {%s}", placeholder)
			}
		}
		switch {
		case name != OpWrite && all[OpRead] == nil:
			v.errorf(o.At, "%s needs a read", name)
		case name == OpCounter && all[OpIncrement] == nil:
			v.errorf(o.At, "counter needs an increment")
		}
	}
}
