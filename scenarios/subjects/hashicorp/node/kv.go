package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"log"
	"maps"

	"github.com/hashicorp/raft"
)

// Maelstrom's error codes. All but codeCrash guarantee that the request had no effect.
const (
	codeUnavailable        = 11
	codeCrash              = 13
	codeKeyDoesNotExist    = 20
	codePreconditionFailed = 22
)

// operation is a client request as stored in the log. Keys and values are JSON.
type operation struct{ kind, key, from, to []byte }

// serveClient replicates a request and replies with its result. Reads go through the log too.
func (n *node) serveClient(m message) {
	op := operation{kind: []byte(m.Body.Type), key: m.Body.Key, from: m.Body.From, to: m.Body.To}
	if m.Body.Type == "write" {
		op.to = m.Body.Value
	}
	future := n.raft.Apply(encode(&op), n.timeout)
	var r reply
	switch err := future.Error(); {
	case err == nil:
		r = future.Response().(reply)
	case errors.Is(err, raft.ErrLeadershipTransferInProgress):
		log.Printf("%s: %v", m.Body.Type, err)
		fallthrough
	case errors.Is(err, raft.ErrNotLeader), errors.Is(err, raft.ErrEnqueueTimeout):
		r = reply{Type: "error", Code: codeUnavailable, Text: err.Error()}
	default: // the entry may be in the log, and may still commit
		r = reply{Type: "error", Code: codeCrash, Text: err.Error()}
	}
	r.InReplyTo = m.Body.MsgID
	n.reporter.report()
	n.out.sendJSON(m.Src, r)
}

// kvStore implements raft.FSM and raft.FSMSnapshot.
type kvStore map[string]json.RawMessage

func (s kvStore) Apply(entry *raft.Log) any {
	var op operation
	if _, err := decode(entry.Data, &op); err != nil {
		log.Fatalf("apply entry %d: %v", entry.Index, err)
	}
	kind := string(op.kind)
	switch value, exists := s[string(op.key)]; {
	case !exists && kind != "write":
		return reply{Type: "error", Code: codeKeyDoesNotExist}
	case kind == "read":
		return reply{Type: "read_ok", Value: value}
	case kind == "cas" && !bytes.Equal(value, op.from):
		return reply{Type: "error", Code: codePreconditionFailed}
	}
	s[string(op.key)] = op.to
	return reply{Type: kind + "_ok"}
}

func (s kvStore) Snapshot() (raft.FSMSnapshot, error) { return maps.Clone(s), nil }

// Persist leaves it to the library to close or cancel the sink.
func (s kvStore) Persist(sink raft.SnapshotSink) error { return json.NewEncoder(sink).Encode(s) }

func (s kvStore) Release() {}

func (s kvStore) Restore(snapshot io.ReadCloser) error {
	clear(s)
	return json.NewDecoder(snapshot).Decode(&s)
}
