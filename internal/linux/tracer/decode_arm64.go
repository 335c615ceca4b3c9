//go:build linux

package tracer

import "raftsim/internal/linux/tracer/inproc"

// instruction is an A64 instruction. The encodings are those of the Arm Architecture Reference Manual, chapter C4.
type instruction uint32

// zeroOrSP is the register number that means the stack pointer in an address, and otherwise zero.
const zeroOrSP = 31

func (w instruction) bits(high, low int) uint32 { return uint32(w) >> low & (1<<(high-low+1) - 1) }

func (w instruction) is(mask, value uint32) bool { return uint32(w)&mask == value }

func (w instruction) target() uint32 { return w.bits(4, 0) }

func (w instruction) base(r *inproc.Registers) uint64 {
	if n := w.bits(9, 5); n != zeroOrSP {
		return r.X[n]
	}
	return r.SP
}

func valueOf(r *inproc.Registers, n uint32) uint64 {
	if n == zeroOrSP {
		return 0
	}
	return r.X[n]
}

func setValue(r *inproc.Registers, n uint32, value uint64) {
	if n != zeroOrSP {
		r.X[n] = value
	}
}

func (w instruction) isPair() bool { return w.bits(21, 21) == 1 }

// isExclusive covers one register and pairs. CASP has the bits of a pair, but a smaller size. Unused register fields
// are all ones.
func (w instruction) isExclusive() bool {
	if !w.is(0x3f800000, 0x08000000) {
		return false
	}
	if w.isPair() {
		return w.bits(31, 31) == 1
	}
	return w.bits(14, 10) == zeroOrSP
}

func (w instruction) isLoadExclusive() bool {
	return w.isExclusive() && w.bits(22, 22) == 1 && w.status() == zeroOrSP
}

func (w instruction) isStoreExclusive() bool { return w.isExclusive() && w.bits(22, 22) == 0 }

// status returns the register in which a store-exclusive reports failure.
func (w instruction) status() uint32 { return w.bits(20, 16) }

// retries returns the distance, in instructions, of a CBNZ that tests a register.
func (w instruction) retries(register uint32) (distance int, ok bool) {
	return int(signExtend(w.bits(23, 5), 19)), w.is(0x7f000000, 0x35000000) && w.target() == register
}

// systemRegister returns the register that an MRS instruction reads, or 0.
func (w instruction) systemRegister() systemRegister {
	if !w.is(0xfff00000, 0xd5300000) {
		return 0
	}
	return systemRegister(w.bits(20, 5))
}

// access returns a range that includes all memory that the instruction may change. ok is false if that is not known, or
// if the instruction cannot be part of a spin loop.
func (w instruction) access(r *inproc.Registers) (address uint64, size int, ok bool) {
	const postIndexed = 1
	base, vector := w.base(r), w.bits(26, 26) == 1
	switch {
	case w.is(0x18000000, 0): // reserved, SME and SVE
		return 0, 0, false
	case w.is(0xfe000000, 0xd4000000): // of the system instructions, only hints, barriers and most reads are harmless
		register := w.systemRegister()
		return 0, 0, w.is(0xffffe01f, 0xd503201f) || register != 0 && !register.varies()
	case !w.is(0x0a000000, 0x08000000), w.is(0x3b000000, 0x18000000): // no load or store, or the load of a literal
		return 0, 0, true
	case w.is(0x3f000000, 0x08000000): // exclusive, ordered, compare-and-swap
		return base, max(8, int(w.bits(21, 21))*16), true
	case w.is(0xbe000000, 0x0c000000): // vector structures
		return base, 64, true
	case w.is(0x3f200c00, 0x19000000): // ordered, with an offset
		return base + uint64(signExtend(w.bits(20, 12), 9)), 8, true
	case w.is(0x38000000, 0x28000000): // pairs
		scale := 2 + w.bits(31, 31)
		if vector {
			scale = 2 + w.bits(31, 30)
		}
		if w.bits(24, 23) != postIndexed {
			base += uint64(signExtend(w.bits(21, 15), 7) << scale)
		}
		return base, 2 << scale, true
	case !w.is(0x38000000, 0x38000000): // memory tags and block copies
		return 0, 0, false
	}
	scale := w.bits(31, 30)
	if vector && w.bits(23, 23) == 1 {
		scale = 4
	}
	const registerOffset = 2
	switch mode := w.bits(11, 10); {
	case w.bits(24, 24) == 1:
		base += uint64(w.bits(21, 10)) << scale
	case w.bits(21, 21) == 0 && mode != postIndexed:
		base += uint64(signExtend(w.bits(20, 12), 9))
	case w.bits(21, 21) == 1 && mode == registerOffset:
		base += w.index(r) << (scale * w.bits(12, 12))
	}
	return base, 1 << scale, true
}

// index returns the extended offset register of a load or store.
func (w instruction) index(r *inproc.Registers) uint64 {
	const unsignedWord, signedWord = 2, 6
	switch value := valueOf(r, w.bits(20, 16)); w.bits(15, 13) {
	case unsignedWord:
		return uint64(uint32(value))
	case signedWord:
		return uint64(int32(value))
	default:
		return value
	}
}
