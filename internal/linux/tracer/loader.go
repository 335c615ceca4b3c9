//go:build linux && (amd64 || arm64)

package tracer

import (
	"debug/elf"
	"os"

	"golang.org/x/sys/unix"

	"raftsim/internal/linux/abi"
)

// The real kernel would look for a program's dynamic loader among this machine's files. To use another one, the tracer
// executes the loader itself, maps the program beside it, and rewrites the auxiliary vector. The loader then finds the
// state that the kernel would have left.

// relocatedBase is the address of a position-independent program. It lies below the loader's heap.
var relocatedBase = addressSpace / 0x80 * 0x55

// LoaderPath returns the path of an ELF program's dynamic loader, or "" if it has none.
func LoaderPath(file *os.File) string {
	image, err := parseProgram(file)
	if err != nil {
		return ""
	}
	for _, segment := range image.Progs {
		if segment.Type == elf.PT_INTERP && segment.Filesz <= unix.PathMax {
			return unix.ByteSliceToString(readSegment(segment))
		}
	}
	return ""
}

func parseProgram(file *os.File) (*elf.File, error) {
	image, err := elf.NewFile(file)
	if err != nil || image.Machine != abi.Native().ELF || image.Class != elf.ELFCLASS64 {
		return nil, unix.ENOEXEC
	}
	return image, nil
}

// parseLoader rejects a loader for which the real kernel would start another one.
func parseLoader(file *os.File) (*elf.File, error) {
	loader, err := parseProgram(file)
	if err != nil {
		return nil, unix.ELIBBAD
	}
	for _, segment := range loader.Progs {
		if segment.Type == elf.PT_INTERP {
			return nil, unix.ELIBBAD
		}
	}
	return loader, nil
}

// loadProgram maps the program into a process that holds only its loader, and returns the program's entry point. It
// reports false if the program's segments are invalid.
func (t *Thread) loadProgram(program *Program, image, loader *elf.File, loaderEntry uint64) (entry uint64, ok bool) {
	const atPHDR, atPHNUM, atBase, atEntry = 3, 5, 7, 9
	t.trapProgram(program.Loader, t.sitesOf(program.Loader), loader, loaderEntry)
	var header elf.Header64
	if _, err := program.File.ReadAt(Bytes(&header), 0); err != nil {
		return 0, false
	}
	var base, headers uint64
	if image.Type == elf.ET_DYN {
		base = relocatedBase
	}
	fd := t.reopen(program.File, unix.O_RDONLY)
	t.require("opening a program to map", fd)
	for _, segment := range image.Progs {
		switch {
		case segment.Type == elf.PT_GNU_STACK && segment.Flags&elf.PF_X != 0:
			t.Inject(unix.SYS_MPROTECT, t.saved.SP&^(pageSize-1), pageSize, protection(segment)|unix.PROT_GROWSDOWN)
		case segment.Type != elf.PT_LOAD || segment.Memsz == 0:
		case !t.mapSegment(segment, base, uint64(fd)):
			return 0, false
		case header.Phoff-segment.Off < segment.Filesz:
			headers = base + segment.Vaddr + header.Phoff - segment.Off
		}
	}
	t.require("close", t.Inject(unix.SYS_CLOSE, uint64(fd)))
	values := map[uint64]uint64{
		atPHDR: headers, atPHNUM: uint64(header.Phnum), atBase: loaderEntry - loader.Entry, atEntry: base + image.Entry,
	}
	t.eachAuxv(program, func(at, key, _ uint64) {
		if value, ok := values[key]; ok {
			t.poke(at, Bytes(&value))
		}
	})
	return base + image.Entry, true
}

func protection(segment *elf.Prog) (prot uint64) {
	for flag, bit := range [...]uint64{elf.PF_R: unix.PROT_READ, elf.PF_W: unix.PROT_WRITE, elf.PF_X: unix.PROT_EXEC} {
		if segment.Flags&elf.ProgFlag(flag) != 0 {
			prot |= bit
		}
	}
	return prot
}

// mapSegment reports whether it has mapped a segment, with zeros after the part that is in the file.
func (t *Thread) mapSegment(segment *elf.Prog, base, fd uint64) bool {
	const flags, limit = unix.MAP_PRIVATE | unix.MAP_FIXED, 1 << 40
	start, prot := base+segment.Vaddr, protection(segment)
	page, dataEnd, end := start&^(pageSize-1), start+segment.Filesz, roundUp(start+segment.Memsz, pageSize)
	if segment.Filesz > segment.Memsz || segment.Vaddr > limit || segment.Memsz > limit ||
		page < regionEnd && end > regionAddress {
		return false
	}
	if segment.Filesz > 0 {
		if t.Inject(unix.SYS_MMAP, page, dataEnd-page, prot, flags, fd, segment.Off-(start-page)) < 0 {
			return false
		}
		page = roundUp(dataEnd, pageSize)
		if segment.Memsz > segment.Filesz && prot&unix.PROT_WRITE != 0 && !t.Write(dataEnd, make([]byte, page-dataEnd)) {
			return false
		}
	}
	return page == end || t.Inject(unix.SYS_MMAP, page, end-page, prot, flags|unix.MAP_ANONYMOUS) >= 0
}
