// Package raftpb holds the generated wire protocol for peers and clients. The .proto files document it.
//
// Fields never change their meaning or number, and readers ignore unknown fields. An incompatible change requires a new
// protocol version in [Hello].
package raftpb

//go:generate go run ./generate
