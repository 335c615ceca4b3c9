// Package record holds decoded messages as trees of named fields. It connects package framing, which produces records,
// with package mapping, which must not depend on framing's protocol libraries.
package record

import (
	"encoding/base64"
	"time"
)

// Protocol names a protocol as the start-up check prints it.
type Protocol string

// The protocols that framing detects.
const (
	GRPC      Protocol = "gRPC"
	HTTP      Protocol = "JSON over HTTP"
	HTTPProto Protocol = "protobuf over HTTP"
	JSON      Protocol = "JSON over TCP"
	Datagram  Protocol = "JSON over UDP"
	NetRPC    Protocol = "net/rpc"
	Gob       Protocol = "gob over TCP"
	Etcd      Protocol = "etcd's peer protocol"
	Hashicorp Protocol = "hashicorp/raft's TCP transport"
	Raftd     Protocol = "raftd's peer protocol"
	Maelstrom Protocol = "Maelstrom's JSON"
)

// Connected reports whether replies follow their requests on a connection. Otherwise, only an ID can pair them.
func (p Protocol) Connected() bool { return p != Maelstrom && p != Datagram }

// Record is a request or a reply.
type Record struct {
	Protocol Protocol
	// Method is the RPC's name or the URL's path, in replies too. It is empty if the protocol has neither.
	Method string
	// Reply reports whether the side that accepted the connection wrote the record. On a stream, that side may send
	// requests too.
	Reply bool
	// Call identifies the RPC or stream within its connection. It is 0 if the connection is a single stream.
	Call uint64
	Body Value
	// Timeout is how long the caller of a request will wait for the reply, or 0 if the request does not say.
	Timeout time.Duration
	// Problem says why the body could not be decoded. The connection's later records are unaffected.
	Problem string
	// Undescribed means that the problem is a missing schema. Body is then the encoded message, as [Text].
	Undescribed bool
	// Error is the error with which the RPC failed, as its reply states it. Such a record has no body.
	Error string
	// Outdated is the path of the .proto file in use, if that is the problem and a copy of it fits the message.
	Outdated string
	// End is the offset in the sender's byte stream from which the receiver can decode the record.
	End int64
	// Start is the offset of the record's first byte, or 0 if it is not known.
	Start int64
	// Scripted means that a decoder was written for the protocol, so the record is what its type says. OneWay means
	// that the connection does not pair requests and replies. Exact means that the keys and numbers are Raft's own.
	Scripted, OneWay, Exact bool
}

// Reading is a body as one message of a schema decodes it. A body that does not name its message may have several.
type Reading struct {
	// Message is the name of the message, with its package.
	Message string
	Body    Value
}

// Kind is the type of a [Value].
type Kind uint8

// The kinds of value.
const (
	Null Kind = iota
	Bool
	Int
	// Text is a string, a byte string, the name of an enum value, or the decimal form of a fraction.
	Text
	List
	Object
)

// Value is a decoded value. Where a format omits zero values but has a schema, as protobuf and gob do, the scalar and
// list fields are all present, and an unset object is [Null].
type Value struct {
	Kind Kind
	// Int is an integer, or 1 for true. Unsigned integers of 2^63 and above wrap around.
	Int  int64
	Text string
	// Fields holds an object's fields, or a list's elements without names.
	Fields []Field
}

// Field is a named value.
type Field struct {
	Name string
	Value
}

// Limits on one decoded value, which bound the memory and the stack that a message can take.
const (
	MaxDepth  = 64
	MaxValues = 1 << 20
)

// EachText visits the strings in a value, and the decoded form of those in base64.
func (v Value) EachText(visit func(string)) {
	for i := range v.Fields {
		v.Fields[i].EachText(visit)
	}
	if v.Kind != Text {
		return
	}
	visit(v.Text)
	// determinism: an encoding is never modified
	if decoded, err := base64.StdEncoding.DecodeString(v.Text); err == nil {
		visit(string(decoded))
	}
}

// Integer returns a value of kind [Int].
func Integer(n int64) Value { return Value{Kind: Int, Int: n} }

// String returns a value of kind [Text].
func String(s string) Value { return Value{Kind: Text, Text: s} }

// Boolean returns a value of kind [Bool].
func Boolean(b bool) Value {
	if b {
		return Value{Kind: Bool, Int: 1}
	}
	return Value{Kind: Bool}
}

// Get returns the field with exactly this name, or a [Null] value.
func (v Value) Get(name string) Value {
	for i := range v.Fields {
		if v.Fields[i].Name == name {
			return v.Fields[i].Value
		}
	}
	return Value{}
}
