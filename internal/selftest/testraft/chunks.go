package main

import (
	"encoding/json"
	"fmt"
)

var (
	chunked             = options.add("chunks", "a snapshot is sent in chunks, each after the reply to the previous one")
	largeChunks         = options.add("large-chunks", "like chunks, with 8 KiB in each")
	strayChunkConfirmed = options.add("stray-chunk-confirmed", "a bug: a chunk that does not fit is acknowledged")
)

// chunksPerSnapshot leaves a chunk between the first and the last.
const chunksPerSnapshot = 4

func sendsChunks() bool {
	return chunked.on || largeChunks.on || chunksMixed.on || offsetIgnored.on || firstChunkInstalls.on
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
	values := map[string][]byte{} // a lab's snapshot is binary, which a JSON string would corrupt
	for key, value := range s.Data {
		values[key] = []byte(value)
	}
	encoded, err := json.Marshal(values)
	s.Data = nil
	return &outgoingSnapshot{snapshot: s, encoded: encoded}, err
}

func (o *outgoingSnapshot) nextChunk() *Chunk {
	size := len(o.encoded)/chunksPerSnapshot + 1
	if largeChunks.on {
		size = 8 << 10
	}
	end := min(o.offset+size, len(o.encoded))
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
	var values map[string][]byte
	if err := json.Unmarshal(encoded, &values); err != nil {
		return nil, fmt.Errorf("cannot decode a snapshot: %w", err)
	}
	data = map[string]string{}
	for key, value := range values {
		data[key] = string(value)
	}
	return data, nil
}
