//go:build linux

package tracer

import (
	"bytes"
	"cmp"
	"debug/elf"
	"encoding/binary"
	"io"
	"iter"
	"slices"

	"golang.org/x/arch/x86/x86asm"

	"raftsim/internal/linux/abi"
)

// Many CPUs and hypervisors cannot trap rdtsc and cpuid, which libraries such as Abseil and libstdc++ use for timing
// and to find rdrand. The tracer therefore overwrites their first byte with a privileged instruction, in the process's
// private copy of the code.
var (
	rdtscRoutine, rdtscpRoutine, cpuidRoutine, trapRoutine abi.Routine

	codeRDTSC, codeRDTSCP = string(rdtscRoutine.Code()), string(rdtscpRoutine.Code())
	codeCPUID, trapCode   = string(cpuidRoutine.Code()), trapRoutine.Code()
)

// decode returns the first instruction of code. ok is false if it is invalid or unknown.
func decode(code []byte) (inst x86asm.Inst, ok bool) {
	const endbr64 = "\xf3\x0f\x1e\xfa" // which the decoder does not know
	if bytes.HasPrefix(code, []byte(endbr64)) {
		return x86asm.Inst{Op: x86asm.NOP, Len: len(endbr64)}, true
	}
	if size := vzeroSize(code); size > 0 {
		return x86asm.Inst{Op: x86asm.VZEROUPPER, Len: size}, true
	}
	var padded [32]byte // the decoder does not check the bounds of every encoding
	n := copy(padded[:], code)
	inst, err := x86asm.Decode(padded[:], 64)
	return inst, err == nil && inst.Op != 0 && inst.Len <= n
}

// vzeroSize returns the length of a vzeroupper or vzeroall at the start of code, or 0. The decoder would take the next
// bytes for their operands.
func vzeroSize(code []byte) int {
	const shortVEX, longVEX, opcode = 0xc5, 0xc4, 0x77
	switch {
	case len(code) >= 3 && code[0] == shortVEX && code[2] == opcode:
		return 3
	case len(code) >= 4 && code[0] == longVEX && code[1]&0x1f == 1 && code[3] == opcode:
		return 4
	}
	return 0
}

// function is the part of a function that has been decoded. Large ones hold many matches, and are decoded only once.
type function struct {
	code []byte
	// starts holds the offsets of the instructions, and then the offset at which decoding goes on.
	starts []int
}

// before returns the whole instructions among the maxLeadSize bytes before an offset. ok reports whether an instruction
// starts there.
func (f *function) before(offset int) (code []byte, ok bool) {
	for at := f.starts[len(f.starts)-1]; at < offset; {
		inst, valid := decode(f.code[at:])
		if !valid {
			return nil, false
		}
		at += inst.Len
		f.starts = append(f.starts, at)
	}
	if _, found := slices.BinarySearch(f.starts, offset); !found {
		return nil, false
	}
	first, _ := slices.BinarySearch(f.starts, offset-maxLeadSize)
	return f.code[f.starts[first]:offset], true
}

// unwindTable is the sorted index of functions in .eh_frame_hdr. Stripped files have it too.
type unwindTable struct {
	image   *elf.File
	address uint64
	entries []unwindEntry
	// decoded is keyed by the address of a function.
	decoded map[uint64]*function
}

// unwindEntry holds the addresses of a function and its frame description, relative to the table.
type unwindEntry struct{ Start, Frame int32 }

// readUnwindTable returns nil if the file has no table in the encoding that linkers use on x86-64.
func readUnwindTable(image *elf.File) *unwindTable {
	const header, headerSize, entrySize = "\x01\x1b\x03\x3b", 12, 8
	for _, segment := range image.Progs {
		if segment.Type != elf.PT_GNU_EH_FRAME {
			continue
		}
		data := readSegment(segment)
		if len(data) < headerSize || string(data[:len(header)]) != header {
			return nil
		}
		table := &unwindTable{image: image, address: segment.Vaddr, decoded: map[uint64]*function{}}
		for rest := data[headerSize:]; len(rest) >= entrySize; rest = rest[entrySize:] {
			start, frame := binary.LittleEndian.Uint32(rest), binary.LittleEndian.Uint32(rest[4:])
			table.entries = append(table.entries, unwindEntry{int32(start), int32(frame)})
		}
		return table
	}
	return nil
}

// function returns the extent of the function that contains an address.
func (u *unwindTable) function(addr uint64) (start, size uint64, ok bool) {
	i, _ := slices.BinarySearchFunc(u.entries, int64(addr-u.address)+1, func(e unwindEntry, after int64) int {
		return cmp.Compare(int64(e.Start), after)
	})
	if i == 0 {
		return 0, 0, false
	}
	start, at := u.address+uint64(u.entries[i-1].Start), u.address+uint64(u.entries[i-1].Frame)
	var frame struct{ length, common, start, size int32 }
	for _, segment := range u.image.Progs {
		if segment.Type == elf.PT_LOAD && at-segment.Vaddr < segment.Filesz {
			_, err := segment.ReadAt(Bytes(&frame), int64(at-segment.Vaddr))
			size = uint64(frame.size)
			return start, size, err == nil && at+8+uint64(frame.start) == start && addr-start < size
		}
	}
	return 0, 0, false
}

// scanSize is the part of a file that is searched at once. maxFunctionSize guards against a damaged unwind table.
const scanSize, maxFunctionSize = 128 << 10, 16 << 20

// archSites holds the instructions of a file that the tracer patches, by their offsets.
type archSites struct {
	traps []uint64
	calls map[uint64]callSite
	// cputicks is the link address of the end of that function of Go's runtime, or 0.
	cputicks uint64
	// pthreadLocks has the offsets of a C library's lock functions. locks is read when locks are first watched.
	pthreadLocks []uint64
	locks        fileLocks
	// soname is the name that a shared library gives itself, or "".
	soname string
}

// findSites searches a file. The same bytes also occur inside other instructions and in tables, so a match counts only
// if it is an instruction of a function that the unwind table lists.
func findSites(file io.ReaderAt) *fileSites {
	sites := &fileSites{archSites: archSites{calls: map[uint64]callSite{}}}
	image, err := elf.NewFile(file)
	if err != nil {
		return sites
	}
	sites.addGo(image)
	if names, err := image.DynString(elf.DT_SONAME); err == nil && len(names) > 0 {
		sites.soname = names[0]
	}
	sites.pthreadLocks = findPthreadLocks(image, sites.soname)
	table := readUnwindTable(image)
	for _, segment := range image.Progs {
		if table == nil || segment.Type != elf.PT_LOAD || segment.Flags&elf.PF_X == 0 {
			continue
		}
		// Reading in chunks spares the page faults of a copy of the whole code.
		chunk := make([]byte, scanSize+len(codeRDTSCP)-1)
		for offset := uint64(0); ; offset += scanSize {
			size, err := segment.ReadAt(chunk, int64(offset))
			for code, at := range matches(chunk[:size]) {
				sites.add(table, segment, code, offset+uint64(at))
			}
			if err != nil { // usually the end of the segment
				break
			}
		}
	}
	slices.Sort(sites.traps)
	return sites
}

// matches iterates over the byte sequences of interest that start within scanSize.
func matches(chunk []byte) iter.Seq2[string, int] {
	return func(yield func(string, int) bool) {
		for _, code := range []string{codeRDTSC, codeRDTSCP, codeCPUID, codeSyscall} {
			for at := 0; ; at++ {
				next := bytes.Index(chunk[at:], []byte(code))
				if at += next; next < 0 || at >= scanSize {
					break
				}
				if !yield(code, at) {
					return
				}
			}
		}
	}
}

// add examines a match at an offset of a segment.
func (s *fileSites) add(table *unwindTable, segment *elf.Prog, code string, at uint64) {
	address, size, ok := table.function(segment.Vaddr + at)
	start := address - segment.Vaddr
	if !ok || start > at || size > maxFunctionSize {
		return
	}
	f := table.decoded[address]
	if f == nil {
		text, err := io.ReadAll(io.NewSectionReader(segment, int64(start), int64(size)))
		if err != nil {
			return
		}
		f = &function{text, []int{0}}
		table.decoded[address] = f
	}
	before, ok := f.before(int(at - start))
	if !ok {
		return
	}
	if code != codeSyscall {
		s.traps = append(s.traps, segment.Off+at)
	} else if site, ok := leadOf(before); ok {
		s.calls[segment.Off+at] = site
	}
}

func (t *Thread) patchMapping(m *codeMapping) {
	for _, site := range m.sites.traps {
		if site-m.offset < m.size {
			t.patch(m.address+site-m.offset, trapCode)
		}
	}
}
