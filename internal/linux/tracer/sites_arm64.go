//go:build linux

package tracer

import (
	"bytes"
	"cmp"
	"debug/elf"
	"io"
	"slices"

	"raftsim/internal/linux/abi"
)

// Two kinds of instructions give results that vary between runs: reads of some system registers, and a store-exclusive,
// which fails if a real interrupt has occurred since its load. The tracer overwrites them with an undefined instruction,
// in the process's private copy of the code. A store-exclusive whose failure only repeats its load stays, because that
// leaves no trace.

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

// scanSize is the part of a file that is searched at once. maxRetry is the length, in instructions, of the longest
// retry loop that is recognized.
const scanSize, maxRetry = 128 << 10, 32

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

// scan searches a range of a file. Each chunk includes the instructions around it that a retry loop can span.
func (s *fileSites) scan(file io.ReaderAt, start, size uint64) {
	chunk := new([maxRetry + scanSize/instructionSize + 1]instruction)
	text := io.NewSectionReader(file, int64(start), int64(size))
	for offset := int64(0); start%instructionSize == 0; offset += scanSize {
		length, err := text.ReadAt(Bytes(chunk)[maxRetry*instructionSize:], offset)
		code := chunk[:maxRetry+length/instructionSize]
		for i := maxRetry; i < min(len(code), len(chunk)-1); i++ {
			if w := code[i]; w.systemRegister().varies() || w.isStoreExclusive() && !onlyRetries(code, i) {
				s.traps = append(s.traps, trapSite{start + uint64(offset) + uint64(i-maxRetry)*instructionSize, w})
			}
		}
		if err != nil { // usually the end of the range
			return
		}
		copy(chunk[:], chunk[len(chunk)-1-maxRetry:])
	}
}

// onlyRetries reports whether the failure of the store-exclusive at an index leads straight back to its load.
func onlyRetries(code []instruction, store int) bool {
	if store+1 == len(code) {
		return false
	}
	distance, ok := code[store+1].retries(code[store].status())
	return ok && distance < 0 && distance >= -maxRetry && code[store+1+distance].isLoadExclusive()
}

func (t *Thread) patchMapping(m *codeMapping) {
	for _, site := range m.sites.traps {
		if site.offset-m.offset < m.size {
			t.poke(m.address+site.offset-m.offset, trapCode)
		}
	}
}

// instructionAt returns the instruction at an address, or the original one if it has been replaced by a trap.
func (t *Thread) instructionAt(address uint64) (w instruction, ok bool) {
	if !t.Read(address, Bytes(&w)) {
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
