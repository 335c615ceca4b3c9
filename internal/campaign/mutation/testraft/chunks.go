package main

import (
	"encoding/json"
	"fmt"
)

var chunked = options.add("chunks", "a snapshot is sent in chunks, each after the reply to the previous one")

// chunksPerSnapshot leaves a chunk between the first and the last.
const chunksPerSnapshot = 4

func sendsChunks() bool {
	return chunked.on || chunksMixed.on || offsetIgnored.on || firstChunkInstalls.on
}

// Chunk is a part of a snapshot's encoded data. The type is exported so that encoding/json can allocate it.
type Chunk struct {
	Offset int    `json:"offset"`
	Bytes  []byte `json:"chunk"`
	Done   bool   `json:"done"`
}

// outgoingSnapshot is a transfer in progress. The follower has acknowledged the bytes before offset.
type outgoingSnapshot struct {
	snapshot
	encoded []byte
	offset  int
}

func newOutgoingSnapshot(s snapshot) (*outgoingSnapshot, error) {
	encoded, err := json.Marshal(s.Data)
	s.Data = nil
	return &outgoingSnapshot{snapshot: s, encoded: encoded}, err
}

func (o *outgoingSnapshot) nextChunk() *Chunk {
	end := min(o.offset+len(o.encoded)/chunksPerSnapshot+1, len(o.encoded))
	return &Chunk{Offset: o.offset, Bytes: o.encoded[o.offset:end], Done: end == len(o.encoded)}
}

// receiveChunk adds a chunk to the snapshot of an index, and reports whether it fits. A repeated chunk does.
func (n *node) receiveChunk(index int, c *Chunk) bool {
	if c.Offset == 0 {
		n.incomingIndex = index
	}
	if c.Offset == 0 && !chunksMixed.on {
		n.incoming = nil
	}
	have := len(n.incoming)
	switch {
	case c.Offset > have || index != n.incomingIndex:
		return false
	case offsetIgnored.on:
		n.incoming = append(n.incoming, c.Bytes...)
	case c.Offset+len(c.Bytes) > have:
		n.incoming = append(n.incoming, c.Bytes[have-c.Offset:]...)
	}
	return true
}

// takeIncoming decodes the data of a snapshot whose last chunk has arrived.
func (n *node) takeIncoming(last *Chunk) (data map[string]string, err error) {
	encoded := n.incoming
	n.incoming = nil
	if size := last.Offset + len(last.Bytes); len(encoded) != size {
		return nil, fmt.Errorf("a snapshot has %d bytes instead of %d", len(encoded), size)
	}
	if err := json.Unmarshal(encoded, &data); err != nil {
		return nil, fmt.Errorf("cannot decode a snapshot: %w", err)
	}
	return data, nil
}
