package checker

import (
	"encoding/binary"
	"iter"
	"time"

	"raftsim/raft/kv"
)

const (
	// piece is the number of records in every piece but the last.
	piece = 1 << 8
	// recentPieces is the number of newest pieces that are never packed. Most histories are shorter than that.
	recentPieces = 1 << 9
	// maxInlined is the length of the longest string that packing copies. Longer strings stay shared between records.
	maxInlined = 64
)

// records stores a history in pieces, so that growing never copies it. Old pieces are packed into about 20 bytes per
// record, without loss.
type records struct {
	// pieces[i] is nil if packed[i] holds the piece.
	pieces [][]record
	packed []packedPiece
	count  int
}

// at returns a record that may be modified. If its piece is packed, the piece is unpacked for good.
func (r *records) at(i int) *record {
	p := i / piece
	if r.pieces[p] == nil {
		r.pieces[p] = r.packed[p].unpack(make([]record, piece))
		r.packed[p] = packedPiece{}
	}
	return &r.pieces[p][i%piece]
}

// add appends a record and returns its handle.
func (r *records) add(rec record) int {
	last := r.count / piece
	if last == len(r.pieces) {
		size := piece
		if last == 0 { // most histories are short
			size = min(piece, 64)
		}
		r.pieces = append(r.pieces, make([]record, 0, size))
	}
	r.pieces[last] = append(r.pieces[last], rec)
	r.count++
	return r.count - 1
}

// kept yields the records that were not discarded, with their handles. A record is valid until the next is yielded.
func (r *records) kept() iter.Seq2[int, *record] {
	return func(yield func(int, *record) bool) {
		var scratch []record
		if len(r.packed) > 0 {
			scratch = make([]record, piece)
		}
		for p, recs := range r.pieces {
			if recs == nil {
				recs = r.packed[p].unpack(scratch)
			}
			for i := range recs {
				if recs[i].fate != discarded && !yield(p*piece+i, &recs[i]) {
					return
				}
			}
		}
	}
}

// packAllBut packs all pieces except the newest n, which must be at least 1.
func (r *records) packAllBut(n int) {
	for p := len(r.packed); p < len(r.pieces)-n; p++ {
		r.packed = append(r.packed, pack(r.pieces[p]))
		r.pieces[p] = nil
	}
}

// packedPiece is a full piece encoded as varints. Call times and orders are deltas from the previous record. A string
// is its index among the piece's distinct strings, followed by its length on first use.
type packedPiece struct {
	numbers []byte
	inlined string
	shared  []string
}

// The first byte of a packed record holds these flags above the two bits of its fate.
const (
	packedUnknown = 4 << iota
	packedUntold
	packedSwapped
	packedRefused
)

func (r *record) strings() [4]*string {
	return [...]*string{&r.Key, &r.Value, &r.Expect, &r.Result.Value}
}

func (r *record) flags() byte {
	flags := byte(r.fate)
	if r.Unknown {
		flags |= packedUnknown
	}
	if r.Untold {
		flags |= packedUntold
	}
	if r.Result.Swapped {
		flags |= packedSwapped
	}
	if r.Result.Refused {
		flags |= packedRefused
	}
	return flags
}

func pack(recs []record) packedPiece {
	var p packedPiece
	numbers, inlined := make([]byte, 0, 32*piece), make([]byte, 0, 16*piece)
	indexes := make(map[string]int, piece)
	previous := &record{}
	for i := range recs {
		r := &recs[i]
		numbers = append(numbers, r.flags(), byte(r.Op))
		numbers = binary.AppendUvarint(numbers, r.Client)
		numbers = binary.AppendVarint(numbers, int64(r.Call-previous.Call))
		numbers = binary.AppendVarint(numbers, int64(r.Return-r.Call))
		numbers = binary.AppendVarint(numbers, int64(r.order-previous.order))
		for _, s := range r.strings() {
			if index, ok := indexes[*s]; ok {
				numbers = binary.AppendUvarint(numbers, uint64(index))
				continue
			}
			index := len(indexes)
			indexes[*s] = index
			numbers = binary.AppendUvarint(numbers, uint64(index))
			numbers = binary.AppendUvarint(numbers, uint64(len(*s)))
			if len(*s) > maxInlined {
				p.shared = append(p.shared, *s)
			} else {
				inlined = append(inlined, *s...)
			}
		}
		previous = r
	}
	p.numbers, p.inlined = append(p.numbers, numbers...), string(inlined)
	return p
}

// unpack decodes the piece into recs and returns recs. It consumes its own copy of p.
func (p packedPiece) unpack(recs []record) []record {
	distinct := make([]string, 0, 2*piece)
	previous := &record{}
	for i := range recs {
		r, flags := &recs[i], p.numbers[0]
		*r = record{fate: fate(flags % packedUnknown)}
		r.Unknown, r.Untold = flags&packedUnknown != 0, flags&packedUntold != 0
		r.Result.Swapped, r.Result.Refused = flags&packedSwapped != 0, flags&packedRefused != 0
		r.Op = kv.Op(p.numbers[1])
		p.numbers = p.numbers[2:]
		r.Client = p.unsigned()
		r.Call = previous.Call + time.Duration(p.signed())
		r.Return = r.Call + time.Duration(p.signed())
		r.order = previous.order + uint64(p.signed())
		for _, s := range r.strings() {
			index := int(p.unsigned())
			if index == len(distinct) {
				distinct = append(distinct, p.text())
			}
			*s = distinct[index]
		}
		previous = r
	}
	return recs
}

func (p *packedPiece) unsigned() uint64 {
	v, n := binary.Uvarint(p.numbers)
	p.numbers = p.numbers[n:]
	return v
}

func (p *packedPiece) signed() int64 {
	v, n := binary.Varint(p.numbers)
	p.numbers = p.numbers[n:]
	return v
}

func (p *packedPiece) text() (s string) {
	if n := p.unsigned(); n > maxInlined {
		s, p.shared = p.shared[0], p.shared[1:]
	} else {
		s, p.inlined = p.inlined[:n], p.inlined[n:]
	}
	return s
}
