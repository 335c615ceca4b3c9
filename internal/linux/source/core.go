package source

import (
	"bytes"
	"debug/elf"
	"encoding/binary"
	"errors"
	"io"
	"path"
	"slices"
	"sort"
	"strings"
)

// ErrNoProcess reports that a computer runs no process to take a [Snapshot] of.
var ErrNoProcess = errors.New("no process is running")

// Snapshot describes a stopped process. It is valid until the process runs again.
type Snapshot struct {
	Machine  elf.Machine
	PageSize uint64
	PID      int
	Args     []string
	// Auxv is the auxiliary vector, as pairs of a key and a value.
	Auxv []uint64
	// Threads starts with the thread that ran last.
	Threads  []ThreadState
	Mappings []Mapping
	// Read fills a buffer with the process's memory as the program would have it without the tracer's patches. It reports
	// whether the whole range was readable.
	Read func(address uint64, b []byte) bool
	// Image holds the program. Executable is its path on this machine, or "" if it has none.
	Executable string
	Image      []byte
	IsGo       bool
}

// ThreadState holds the registers of a thread, in the layouts of Linux's register sets.
type ThreadState struct {
	ID              int
	General, Vector []byte
	// TLS is the thread pointer on arm64.
	TLS []byte
}

// Mapping is a readable range of memory.
type Mapping struct {
	Start, End uint64
	Flags      elf.ProgFlag
	// Path and Offset locate the file that is mapped, if any. Program is set instead of Path for the executable.
	Path    string
	Offset  uint64
	Program bool
}

// Types of note, from Linux's elf.h.
const noteStatus, noteVector, noteInfo, noteAuxv, noteTLS, noteFiles = 1, 2, 3, 6, 0x401, 0x46494c45

var little = binary.LittleEndian

// WriteCore writes an ELF core file to a new, empty file. executable is the path that a debugger will be given. Pages
// of zeros are left as holes.
func (s *Snapshot) WriteCore(w io.WriterAt, executable string) error {
	const headerSize, programHeaderSize, maxHeaders = 64, 56, 0xfffe
	if len(s.Mappings) >= maxHeaders {
		return errors.New("the process has too many mappings for a core file")
	}
	notes := s.notes(executable)
	offset := uint64(headerSize + programHeaderSize*(1+len(s.Mappings)))
	headers := []elf.Prog64{{Type: uint32(elf.PT_NOTE), Off: offset, Filesz: uint64(len(notes)), Align: 4}}
	offset = (offset + uint64(len(notes)) + s.PageSize - 1) &^ (s.PageSize - 1)
	for _, m := range s.Mappings {
		size := s.readableSize(m)
		headers = append(headers, elf.Prog64{
			Type: uint32(elf.PT_LOAD), Flags: uint32(m.Flags), Off: offset, Vaddr: m.Start, Filesz: size, Memsz: size,
			Align: s.PageSize,
		})
		offset += size
	}
	head, err := binary.Append(nil, little, elf.Header64{
		Ident: [elf.EI_NIDENT]byte{0x7f, 'E', 'L', 'F', byte(elf.ELFCLASS64), byte(elf.ELFDATA2LSB), 1},
		Type:  uint16(elf.ET_CORE), Machine: uint16(s.Machine), Version: 1, Phoff: headerSize, Ehsize: headerSize,
		Phentsize: programHeaderSize, Phnum: uint16(len(headers)),
	})
	if err == nil {
		head, err = binary.Append(head, little, headers)
	}
	if err == nil {
		_, err = w.WriteAt([]byte{0}, int64(offset)-1) // sets the size
	}
	if err == nil {
		_, err = w.WriteAt(append(head, notes...), 0)
	}
	for i := 1; i < len(headers) && err == nil; i++ {
		err = s.writeMemory(w, &headers[i])
	}
	return err
}

// readableSize leaves out the part of a mapping that lies beyond the end of its file. etcd maps 10 GB for a database of
// a few pages.
func (s *Snapshot) readableSize(m Mapping) uint64 {
	page, pages := make([]byte, s.PageSize), int((m.End-m.Start)/s.PageSize)
	unreadable := func(i int) bool { return !s.Read(m.Start+uint64(i)*s.PageSize, page) }
	if unreadable(pages - 1) {
		pages = sort.Search(pages, unreadable)
	}
	return uint64(pages) * s.PageSize
}

func (s *Snapshot) writeMemory(w io.WriterAt, segment *elf.Prog64) error {
	chunkSize := 16 * s.PageSize
	buffer, zeros := make([]byte, chunkSize), make([]byte, chunkSize)
	for at := uint64(0); at < segment.Filesz; at += chunkSize {
		chunk := buffer[:min(chunkSize, segment.Filesz-at)]
		if !s.Read(segment.Vaddr+at, chunk) { // it may have guard pages
			for page := uint64(0); page < uint64(len(chunk)); page += s.PageSize {
				if part := chunk[page:][:s.PageSize]; !s.Read(segment.Vaddr+at+page, part) {
					clear(part)
				}
			}
		}
		if bytes.Equal(chunk, zeros[:len(chunk)]) {
			continue
		}
		if _, err := w.WriteAt(chunk, int64(segment.Off+at)); err != nil {
			return err
		}
	}
	return nil
}

// notes returns the notes in Linux's order. A thread's further registers follow its status.
func (s *Snapshot) notes(executable string) (notes []byte) {
	for i, thread := range s.Threads {
		notes = appendNote(notes, "CORE", noteStatus, s.status(&thread))
		if i == 0 {
			notes = appendNote(notes, "CORE", noteInfo, s.info(executable))
			notes = appendNote(notes, "CORE", noteAuxv, appendWords(nil, slices.Concat(s.Auxv, []uint64{0, 0})...))
			notes = appendNote(notes, "CORE", noteFiles, s.files(executable))
		}
		notes = appendNote(notes, "CORE", noteVector, thread.Vector)
		if thread.TLS != nil {
			notes = appendNote(notes, "LINUX", noteTLS, thread.TLS)
		}
	}
	return notes
}

func appendNote(notes []byte, owner string, kind uint32, data []byte) []byte {
	for _, value := range []uint32{uint32(len(owner) + 1), uint32(len(data)), kind} {
		notes = little.AppendUint32(notes, value)
	}
	for _, part := range [][]byte{[]byte(owner + "\x00"), data} {
		notes = append(append(notes, part...), make([]byte, -len(part)&3)...)
	}
	return notes
}

func appendWords(b []byte, words ...uint64) []byte {
	for _, w := range words {
		b = little.AppendUint64(b, w)
	}
	return b
}

// status returns a struct elf_prstatus.
func (s *Snapshot) status(thread *ThreadState) []byte {
	const idOffset, registersOffset, hasVector = 32, 112, 1
	status := make([]byte, registersOffset)
	little.PutUint32(status[idOffset:], uint32(thread.ID))
	return appendWords(append(status, thread.General...), hasVector)
}

// info returns a struct elf_prpsinfo.
func (s *Snapshot) info(executable string) []byte {
	const idOffset, nameOffset, argsOffset, size = 24, 40, 56, 136
	info := make([]byte, size)
	little.PutUint32(info[idOffset:], uint32(s.PID))
	copy(info[nameOffset:argsOffset-1], path.Base(executable))
	copy(info[argsOffset:size-1], strings.Join(s.Args, " "))
	return info
}

// files returns the list of mapped files.
func (s *Snapshot) files(executable string) []byte {
	var ranges []uint64
	var names []byte
	for _, m := range s.Mappings {
		if m.Program {
			m.Path = executable
		}
		if m.Path != "" {
			ranges, names = append(ranges, m.Start, m.End, m.Offset/s.PageSize), append(names, m.Path+"\x00"...)
		}
	}
	return append(appendWords(appendWords(nil, uint64(len(ranges)/3), s.PageSize), ranges...), names...)
}
