package main

import (
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/hashicorp/raft"
)

var errTruncated = errors.New("truncated data")

// codec is a compact binary encoding for RPCs and log records. Any encoding would do, but one that uses reflection
// dominates the CPU time of a simulation. A single field list per type serves both directions.
type codec struct {
	data     []byte
	decoding bool
	err      error
}

func encode(v any) []byte {
	c := codec{data: make([]byte, 0, 32)}
	c.value(v)
	return c.data
}

// decode fills v, which then shares memory with data, and returns the remaining bytes.
func decode(data []byte, v any) ([]byte, error) {
	c := codec{data: data, decoding: true}
	c.value(v)
	return c.data, c.err
}

func (c *codec) value(v any) {
	switch v := v.(type) {
	case *raft.AppendEntriesRequest:
		c.header(&v.RPCHeader)
		integers(c, &v.Term, &v.PrevLogEntry, &v.PrevLogTerm, &v.LeaderCommitIndex)
		c.entries(&v.Entries)
	case *raft.AppendEntriesResponse:
		c.header(&v.RPCHeader)
		integers(c, &v.Term, &v.LastLog)
		c.bools(&v.Success, &v.NoRetryBackoff)
	case *raft.RequestVoteRequest:
		c.header(&v.RPCHeader)
		integers(c, &v.Term, &v.LastLogIndex, &v.LastLogTerm)
		c.bools(&v.LeadershipTransfer)
	case *raft.RequestVoteResponse:
		c.header(&v.RPCHeader)
		integers(c, &v.Term)
		c.bools(&v.Granted)
	case *raft.RequestPreVoteRequest:
		c.header(&v.RPCHeader)
		integers(c, &v.Term, &v.LastLogIndex, &v.LastLogTerm)
	case *raft.RequestPreVoteResponse:
		c.header(&v.RPCHeader)
		integers(c, &v.Term)
		c.bools(&v.Granted)
	case *raft.InstallSnapshotRequest:
		c.header(&v.RPCHeader)
		integers(c, &v.Term, &v.LastLogIndex, &v.LastLogTerm, &v.ConfigurationIndex)
		integers(c, &v.SnapshotVersion)
		integers(c, &v.Size)
		c.bytes(&v.Configuration)
	case *raft.InstallSnapshotResponse:
		c.header(&v.RPCHeader)
		integers(c, &v.Term)
		c.bools(&v.Success)
	case *raft.TimeoutNowRequest:
		c.header(&v.RPCHeader)
	case *raft.TimeoutNowResponse:
		c.header(&v.RPCHeader)
	case *operation:
		c.bytes(&v.kind, &v.key, &v.from, &v.to)
	case *change:
		c.entries(&v.entries)
		integers(c, &v.deleteFrom, &v.deleteTo)
		c.bytes(&v.key, &v.value)
	default:
		panic(fmt.Sprintf("codec: unsupported type %T", v))
	}
}

func (c *codec) header(h *raft.RPCHeader) {
	integers(c, &h.ProtocolVersion)
	c.bytes(&h.ID, &h.Addr)
}

func (c *codec) entries(entries *[]*raft.Log) {
	for i := range c.length(len(*entries)) {
		if c.decoding {
			*entries = append(*entries, &raft.Log{})
		}
		e := (*entries)[i]
		integers(c, &e.Index, &e.Term)
		integers(c, &e.Type)
		c.bytes(&e.Data, &e.Extensions)
	}
}

func (c *codec) bytes(fields ...*[]byte) {
	for _, field := range fields {
		n := c.length(len(*field))
		if !c.decoding {
			c.data = append(c.data, *field...)
		} else if n > 0 {
			*field, c.data = c.data[:n:n], c.data[n:]
		}
	}
}

func (c *codec) bools(fields ...*bool) {
	for _, field := range fields {
		bit := 0
		if *field {
			bit = 1
		}
		integers(c, &bit)
		if c.decoding {
			*field = bit == 1
		}
	}
}

func (c *codec) length(n int) int {
	integers(c, &n)
	if c.decoding && (n < 0 || n > len(c.data)) {
		c.err = errTruncated
		return 0
	}
	return n
}

func integers[T ~int | ~int64 | ~uint8 | ~uint64](c *codec, fields ...*T) {
	for _, field := range fields {
		if !c.decoding {
			c.data = binary.AppendUvarint(c.data, uint64(*field))
			continue
		}
		n, size := binary.Uvarint(c.data)
		if size <= 0 {
			c.err = errTruncated
			return
		}
		*field, c.data = T(n), c.data[size:]
	}
}
