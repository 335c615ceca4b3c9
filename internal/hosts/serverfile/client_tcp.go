package serverfile

import (
	"strings"

	"raftsim/internal/model/script"
)

// Lines maps the operations of a key-value store to lines of text. Each has a TCP connection of its own.
type Lines struct {
	script.Position
	Address   Template  `key:"address" doc:"Address of the service, such as {ip}:7000."`
	Write     Template  `key:"write" doc:"Sets {key} to {value}."`
	Read      *Template `key:"read" doc:"Returns the value of {key}."`
	Delete    *Template `key:"delete" doc:"Removes {key}."`
	Append    *Template `key:"append" doc:"Appends {value} to {key}, which may be missing."`
	Increment *Template `key:"increment" doc:"Adds 1 to the counter {key}, which starts at 0."`
	Counter   *Template `key:"counter" doc:"Returns the counter {key}. Default: read."`

	OK      Pattern  `key:"ok" doc:"The reply to a success. A read's value is the rest of the line."`
	Value   *Pattern `key:"value" doc:"Replaces ok for reads. Its first group is the value."`
	Missing *Match   `key:"missing" doc:"The response for a key that does not exist."`
	Ignore  *Pattern `key:"ignore" doc:"Lines that are no reply, such as a greeting."`
	CRLF    bool     `key:"crlf" doc:"Whether requests end with CR and LF. Default: LF."`
}

// Messages maps the operations of a key-value store to gob values. Each has a TCP connection of its own.
type Messages struct {
	script.Position
	Address   Template       `key:"address" doc:"Address of the service, such as {ip}:7000."`
	Write     Message        `key:"write" doc:"Sets {key} to {value}."`
	Read      *ReadMessage   `key:"read" doc:"Returns the value of {key}."`
	CAS       *CASMessage    `key:"cas" doc:"Sets {key} to {value} if it holds {expect}."`
	Delete    *DeleteMessage `key:"delete" doc:"Removes {key}."`
	Append    *Message       `key:"append" doc:"Appends {value} to {key}, which may be missing."`
	Increment *Message       `key:"increment" doc:"Adds 1 to the counter {key}, which starts at 0."`
	Counter   *ReadMessage   `key:"counter" doc:"Returns the counter {key}. Default: read."`
}

// Values of client.rpc.transport.
const (
	TransportTCP  = "tcp"
	TransportHTTP = "http"
	TransportJSON = "json"
)

// RPC maps the operations of a key-value store to calls of Go's net/rpc.
type RPC struct {
	Messages
	Transport Text `key:"transport" doc:"tcp (rpc.Dial, the default), http (rpc.DialHTTP) or json (JSON-RPC 1.0)."`
}

// Message is a gob value, or a call of net/rpc.
type Message struct {
	script.Position
	Method Text `key:"method" doc:"For rpc, the method, such as Store.Set."`
	Args   JSON `key:"args,required" doc:"A struct's fields, or a string. Names may end in .int, .uint, .bytes, .any."`
}

// ReadMessage is a message that returns a value.
type ReadMessage struct {
	Message
	ReadResponse
}

// CASMessage is a message for a compare-and-swap.
type CASMessage struct {
	Message
	CASResponse
}

// DeleteMessage is a message that removes a key.
type DeleteMessage struct {
	Message
	DeleteResponse
}

// TCPAddress returns the address of a line, redis, rpc or gob client, and otherwise nil.
func (c *Client) TCPAddress() *Template {
	switch {
	case c.Lines != nil:
		return &c.Lines.Address
	case c.Redis != nil:
		return &c.Redis.Address
	case c.RPC != nil:
		return &c.RPC.Address
	case c.Gob != nil:
		return &c.Gob.Address
	}
	return nil
}

func (v validator) lines(l *Lines) {
	if l.Write.Line > 0 && l.OK.Line == 0 {
		v.errorf(l.Position, "ok is missing in line")
	}
	if l.Value != nil && l.Value.NumSubexp() == 0 {
		v.errorf(l.Value.Position, `value needs a group for the value, as in '^VALUE (.*)'`)
	}
	if l.Missing != nil && l.Missing.Pattern == nil {
		v.errorf(l.Position, "a line has no status, so missing must be a pattern, such as '^-1$'")
	}
}

func (v validator) line(t *Template, available string) {
	v.templates(available, *t)
	if strings.ContainsAny(t.Text, "\r\n") {
		v.errorf(t.Position, "a request is one line, without its end; for CR and LF, set client: {line: {crlf: true}}")
	}
}

func (v validator) message(m *Message, isRPC bool, available string) {
	v.templates(available, m.Args.Template)
	switch {
	case isRPC && !strings.Contains(m.Method.Text, "."):
		v.errorf(m.Position, "expected a method with its service, such as method: Store.Set")
	case !isRPC && m.Method.Line > 0:
		v.errorf(m.Method.Position, "a gob value has no method; for net/rpc, use client.rpc")
	}
}
