package api

import (
	"errors"
	"iter"

	"google.golang.org/protobuf/encoding/protowire"
)

// field is a decoded field, which has either a number or bytes.
type field struct {
	id     protowire.Number
	number int64
	bytes  []byte
}

// decoder keeps the first error of a message and the messages within it.
type decoder struct{ err error }

var errMalformed = errors.New("malformed protobuf message")

func (d *decoder) fields(data []byte) iter.Seq[field] {
	return func(yield func(field) bool) {
		for len(data) > 0 && d.err == nil {
			id, kind, n := protowire.ConsumeField(data)
			if n < 0 {
				d.err = errMalformed
				return
			}
			_, _, tag := protowire.ConsumeTag(data)
			f := field{id: id}
			switch kind {
			case protowire.VarintType:
				v, _ := protowire.ConsumeVarint(data[tag:])
				f.number = int64(v)
			case protowire.BytesType:
				f.bytes, _ = protowire.ConsumeBytes(data[tag:])
			}
			if data = data[n:]; !yield(f) {
				return
			}
		}
	}
}

// Decode parses the response to a request.
func Decode(request Request, data []byte) (Response, error) {
	var d decoder
	r := d.response(request, data)
	return r, d.err
}

func (d *decoder) response(request Request, data []byte) (r Response) {
	var steps [][]byte
	for f := range d.fields(data) {
		if f.id == 1 {
			r.Header = d.header(f.bytes)
			continue
		}
		switch request.(type) {
		case *Range:
			d.rangeField(&r, f)
		case *Put:
			if f.id == 2 {
				r.KVs = append(r.KVs, d.keyValue(f.bytes))
			}
		case *Delete:
			switch f.id {
			case 2:
				r.Count = f.number
			case 3:
				r.KVs = append(r.KVs, d.keyValue(f.bytes))
			}
		case *Txn:
			switch f.id {
			case 2:
				r.Succeeded = f.number != 0
			case 3:
				steps = append(steps, f.bytes)
			}
		case *Grant, *KeepAlive, *TimeToLive:
			switch f.id {
			case 3:
				r.TTL = f.number
			case 4:
				r.GrantedTTL = f.number
			}
		case *Status:
			switch f.id {
			case 5:
				r.Committed = f.number
			case 7:
				r.Applied = f.number
			}
		case *HashKV:
			switch f.id {
			case 2:
				r.Hash = uint32(f.number)
			case 3:
				r.CompactRevision = f.number
			}
		}
	}
	if txn, ok := request.(*Txn); ok {
		r.Steps = d.steps(txn.Branch(r.Succeeded), steps)
	}
	return r
}

func (d *decoder) rangeField(r *Response, f field) {
	switch f.id {
	case 2:
		r.KVs = append(r.KVs, d.keyValue(f.bytes))
	case 3:
		r.More = f.number != 0
	case 4:
		r.Count = f.number
	}
}

// steps leaves a surplus response empty, so that the checks can report the wrong number.
func (d *decoder) steps(requests []Request, encoded [][]byte) []Response {
	responses := make([]Response, len(encoded))
	for i := range min(len(requests), len(encoded)) {
		for f := range d.fields(encoded[i]) {
			responses[i] = d.response(requests[i], f.bytes)
		}
	}
	return responses
}

func (d *decoder) header(data []byte) (h Header) {
	for f := range d.fields(data) {
		switch f.id {
		case 3:
			h.Revision = f.number
		case 4:
			h.Term = uint64(f.number)
		}
	}
	return h
}

func (d *decoder) keyValue(data []byte) (kv KeyValue) {
	for f := range d.fields(data) {
		switch f.id {
		case 1:
			kv.Key = string(f.bytes)
		case 2:
			kv.Create = f.number
		case 3:
			kv.Mod = f.number
		case 4:
			kv.Version = f.number
		case 5:
			kv.Value = string(f.bytes)
		case 6:
			kv.Lease = f.number
		}
	}
	return kv
}

// DecodeWatch parses a message of a watch stream.
func DecodeWatch(data []byte) (*WatchResponse, error) {
	var d decoder
	r := &WatchResponse{}
	for f := range d.fields(data) {
		switch f.id {
		case 1:
			r.Header = d.header(f.bytes)
		case 2:
			r.ID = f.number
		case 3:
			r.Created = f.number != 0
		case 4:
			r.Canceled = f.number != 0
		case 5:
			r.CompactRevision = f.number
		case 11:
			r.Events = append(r.Events, d.event(f.bytes))
		}
	}
	return r, d.err
}

func (d *decoder) event(data []byte) (e WatchEvent) {
	for f := range d.fields(data) {
		switch f.id {
		case 1:
			e.Deleted = f.number != 0
		case 2:
			e.KeyValue = d.keyValue(f.bytes)
		case 3:
			e.Previous = d.keyValue(f.bytes)
		}
	}
	return e
}
