package sim

import (
	"math/bits"
	"time"

	//lint:ignore SA1019 Its streams are part of the promise: a seed gives the same run for good.
	"golang.org/x/exp/rand"
)

// stream is one sequence of random numbers, for one purpose and one owner.
type stream struct{ source rand.PCGSource }

// owner is whom a stream is for: a class and up to two numbers.
type owner uint64

const (
	ofWorld owner = iota << 60
	ofNode
	ofHost
	ofLink
	ofRequests
	ofAnswers
	ofOutside
)

func (o owner) of(a, b uint64) owner { return o | owner(a<<30|b) }

// newStream seeds a stream. PCGSource.Seed alone spreads a small seed badly, and seeds
// of neighbours must not give like streams, so that each part is mixed in by itself.
func newStream(seed uint64, o owner, purpose string) stream {
	return family(seed, purpose).stream(o)
}

// streamFamily is what all streams of a seed for a purpose have in common.
type streamFamily uint64

func family(seed uint64, purpose string) streamFamily {
	return streamFamily(scramble(scramble(seed) ^ hash(purpose)))
}

// stream returns that of one owner.
func (f streamFamily) stream(o owner) stream {
	var s stream
	s.source.Seed(scramble(uint64(f) ^ uint64(o)))
	return s
}

// Stream is a deterministic random number stream for scenario generators. It is independent of all streams inside a
// simulation.
type Stream struct{ s stream }

// NewStream returns the stream for a seed and purpose. It is identical on every machine.
func NewStream(seed uint64, purpose string) *Stream {
	return &Stream{newStream(seed, ofOutside, purpose)}
}

// Below returns the stream's next number in [0,n), or 0 when n is 0.
func (s *Stream) Below(n uint64) uint64 { return s.s.below(n) }

// below returns a number in [0,n), or 0 when n is 0. A draw of 0 gives 0. The bias is below n/2^64.
func (s *stream) below(n uint64) uint64 {
	hi, _ := bits.Mul64(s.source.Uint64(), n)
	return hi
}

// within draws a duration from a normalized range.
func (s *stream) within(r Range) time.Duration {
	return r.Min + time.Duration(s.below(uint64(r.Max-r.Min)+1))
}

// sample is like within, but draws no number if the range is a single value.
func (s *stream) sample(r Range) time.Duration {
	if r.Min == r.Max {
		return r.Min
	}
	extra, _ := bits.Mul64(s.source.Uint64(), uint64(r.Max-r.Min)+1)
	return r.Min + time.Duration(extra)
}

// happens draws whether a thing of some chance happens; see threshold.
func (s *stream) happens(threshold uint64) bool {
	return threshold != impossible && s.below(1<<32) >= threshold
}

// impossible is the threshold of what has no chance: no draw reaches it, and none is needed.
const impossible = 1 << 32

// threshold turns parts per million into the least 32-bit draw at which a thing
// happens, so that a draw of 0 means that it does not, whatever its chance but certainty.
func threshold(ppm uint32) uint64 {
	return impossible - uint64(min(ppm, Certain))<<32/Certain
}

// scramble is the output function of splitmix64 (Steele, Lea and Flood, 2014).
func scramble(x uint64) uint64 {
	x += 0x9e3779b97f4a7c15
	x = (x ^ x>>30) * 0xbf58476d1ce4e5b9
	x = (x ^ x>>27) * 0x94d049bb133111eb
	return x ^ x>>31
}

// hash is FNV-1a.
func hash(s string) uint64 {
	h := uint64(0xcbf29ce484222325)
	for i := range len(s) {
		h = (h ^ uint64(s[i])) * 0x100000001b3
	}
	return h
}

// streams are an owner's streams by purpose. There are few, so that a list is
// faster than a map.
type streams struct {
	seed  uint64
	owner owner
	list  []namedStream
}

type namedStream struct {
	purpose string
	stream  stream
}

func (s *streams) draw(purpose string, n uint64) uint64 {
	for i := range s.list {
		if s.list[i].purpose == purpose {
			return s.list[i].stream.below(n)
		}
	}
	if s.list == nil {
		s.list = make([]namedStream, 0, 4)
	}
	s.list = append(s.list, namedStream{purpose, newStream(s.seed, s.owner, purpose)})
	return s.list[len(s.list)-1].stream.below(n)
}
