package meter

const (
	// joinGap is how many zeros may lie between two pieces of data that become one.
	joinGap = 1 << 10
	// mostLooked is how many earlier pieces a new one is compared with.
	mostLooked = 1 << 10
)

// piece is data that a new instance finds in its memory.
type piece struct {
	at, end uint64
	// free is up to where nothing earlier lies behind the piece, so that zeros can fill what is between it and the next.
	free uint64
	// parts is of how many pieces of the original it is made.
	parts int
}

// appendJoined adds a section of data with neighbouring pieces as one. Go's linker leaves out zeros, which makes tens of thousands of pieces,
// and each takes every new instance time. A section with pieces of another kind stays as it is.
func appendJoined(out, section []byte) []byte {
	pieces, ok := join(section)
	if !ok {
		return append(out, section...)
	}
	r := &reader{data: section}
	r.u32()
	out = appendU32(out, uint32(len(pieces)))
	for _, p := range pieces {
		out = append(appendI32(append(out, 0, opI32Const), int32(p.at)), opEnd)
		out = appendU32(out, uint32(p.end-p.at))
		end := p.at
		for range p.parts {
			at, data, _ := readPiece(r)
			out = append(append(out, make([]byte, at-end)...), data...)
			end = at + uint64(len(data))
		}
	}
	return out
}

// join says which pieces of a section become one; ok is false when it has some that cannot.
func join(section []byte) (pieces []piece, ok bool) {
	r := &reader{data: section}
	for range r.u32() {
		at, data, ok := readPiece(r)
		if !ok {
			return nil, false
		}
		end := at + uint64(len(data))
		if n := len(pieces); n > 0 {
			last := &pieces[n-1]
			if at == last.end || at > last.end && at-last.end <= joinGap && at <= last.free {
				last.end = end
				last.parts++
				continue
			}
		}
		pieces = append(pieces, piece{at: at, end: end, free: room(pieces, at), parts: 1})
	}
	return pieces, r.done() && r.err == nil
}

// readPiece reads a piece that goes to an address known beforehand. It is not ok if the next one is of another kind, or damaged; whoever compiles
// the module will say what is wrong.
func readPiece(r *reader) (at uint64, data []byte, ok bool) {
	if r.byte() != 0 || r.byte() != opI32Const {
		return 0, nil, false
	}
	at = uint64(uint32(r.i32()))
	if r.byte() != opEnd {
		return 0, nil, false
	}
	data = r.bytes(int(r.u32()))
	return at, data, r.err == nil
}

// room is up to where none of the pieces lies behind an address.
func room(pieces []piece, at uint64) uint64 {
	if len(pieces) > mostLooked {
		return 0
	}
	free := uint64(1 << 32)
	for k := range pieces {
		if p := &pieces[k]; p.end > at {
			free = min(free, p.at)
		}
	}
	return free
}

func appendI32(to []byte, v int32) []byte {
	for ; v < -64 || v > 63; v >>= 7 {
		to = append(to, byte(v)|0x80)
	}
	return append(to, byte(v)&0x7f)
}
