//go:build linux

package tracer

import (
	"bytes"
	"cmp"
	"debug/elf"
	"io"
	"slices"

	"golang.org/x/arch/arm64/arm64asm"

	"raftsim/internal/linux/abi"
)

// Two kinds of instructions give results that vary between runs: reads of some system registers, and a store-exclusive,
// which fails if a real interrupt has occurred since its load. The tracer overwrites them with an undefined
// instruction, in the process's private copy of the code. A store-exclusive whose failure only repeats its load stays,
// because that leaves no trace.
//
// Code sections also hold tables, such as OpenSSL's constants, and their assembly functions are in no unwind table. One
// random word in 340 looks like a store-exclusive, so a match counts only if the words around it fit.

var (
	trapRoutine abi.Routine
	trapCode    = trapRoutine.Code()
)

// archSites holds the instructions of a file that the tracer replaces, in the order of their offsets.
type archSites struct{ traps []trapSite }

type trapSite struct {
	offset   uint64
	original instruction
}

// scanSize is the part of a file that is searched at once. reach is the number of instructions on each side of a match
// that are examined.
const scanSize, reach = 128 << 10, 512

func findSites(file io.ReaderAt) *fileSites {
	sites := &fileSites{}
	image, err := elf.NewFile(file)
	if err != nil {
		return sites
	}
	sites.addGo(image)
	// An executable segment also holds read-only data, so it serves only for a file without sections.
	for _, section := range image.Sections {
		if section.Type == elf.SHT_PROGBITS && section.Flags&elf.SHF_EXECINSTR != 0 {
			sites.scan(file, section.Offset, section.FileSize)
		}
	}
	for _, segment := range image.Progs {
		if len(image.Sections) == 0 && segment.Type == elf.PT_LOAD && segment.Flags&elf.PF_X != 0 {
			sites.scan(file, segment.Off, segment.Filesz)
		}
	}
	slices.SortFunc(sites.traps, func(a, b trapSite) int { return cmp.Compare(a.offset, b.offset) })
	return sites
}

// scan searches a range of a file. Zeros stand in for the words beyond its ends.
func (s *fileSites) scan(file io.ReaderAt, start, size uint64) {
	const margin, words = reach * instructionSize, scanSize / instructionSize
	code := new([reach + words + reach]instruction)
	text := io.NewSectionReader(file, int64(start), int64(size))
	for offset := int64(0); start%instructionSize == 0; offset += scanSize {
		copy(code[:reach], code[words:])
		length, err := text.ReadAt(Bytes(code)[margin:], offset)
		clear(code[reach+length/instructionSize:])
		for i := range min(words, length/instructionSize) {
			if around := code[i : i+2*reach+1]; needsTrap(around) {
				s.traps = append(s.traps, trapSite{start + uint64(offset) + uint64(i)*instructionSize, around[reach]})
			}
		}
		if err != nil && length <= scanSize { // usually the end of the range
			return
		}
	}
}

// needsTrap examines the instruction at index reach.
func needsTrap(code []instruction) bool {
	if w := code[reach]; w.isStoreExclusive() {
		return hasLoad(code) && !onlyRetries(code)
	}
	return code[reach].systemRegister().varies() && looksLikeCode(code[reach-4:reach+5])
}

// hasLoad reports whether a load-exclusive of the same size and base register is near the store. Compilers may place it
// after the store. A pair has fewer fixed bits, so its load must be nearer.
func hasLoad(code []instruction) bool {
	const sizePairAndBase, pairReach = 0xc02003e0, 32
	store := code[reach]
	if store.isPair() {
		code = code[reach-pairReach : reach+pairReach]
	}
	return slices.ContainsFunc(code, func(w instruction) bool {
		return w.isLoadExclusive() && w.is(sizePairAndBase, uint32(store)&sizePairAndBase)
	})
}

// onlyRetries reports whether the failure of the store leads straight back to its load.
func onlyRetries(code []instruction) bool {
	distance, ok := code[reach+1].retries(code[reach].status())
	return ok && distance < 0 && distance >= -reach && code[reach+1+distance].isLoadExclusive()
}

// looksLikeCode allows for padding, and for two instructions that are too new for the decoder.
func looksLikeCode(code []instruction) bool {
	unknown := 0
	for _, w := range code {
		if _, err := arm64asm.Decode(Bytes(&w)); err != nil && w != 0 {
			unknown++
		}
	}
	return unknown <= 2
}

func (t *Thread) patchMapping(m *codeMapping) {
	for _, site := range m.sites.traps {
		if site.offset-m.offset < m.size {
			t.patch(m.address+site.offset-m.offset, trapCode)
		}
	}
}

// instructionAt returns the instruction at an address, or the original one if it has been replaced by a trap.
func (t *Thread) instructionAt(address uint64) (w instruction, ok bool) {
	if !t.readCode(address, Bytes(&w)) {
		return 0, false
	}
	if m := t.redirects.mappingAt(address); m != nil && bytes.Equal(Bytes(&w), trapCode) {
		i, found := slices.BinarySearchFunc(m.sites.traps, address-m.address+m.offset, func(s trapSite, at uint64) int {
			return cmp.Compare(s.offset, at)
		})
		if found {
			return m.sites.traps[i].original, true
		}
	}
	return w, true
}
