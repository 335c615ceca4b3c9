// Package source relates the instructions of an unmodified program to the lines of its source code. It reads line
// tables, tells the user's code from libraries, collects line coverage, finds source text, and writes core files.
//
// The package controls no process. Package tracer sets a trap at each [Site] that a [Listener] asks for.
package source

import (
	"cmp"
	"debug/elf"
	"errors"
	"fmt"
	"hash/fnv"
	"io"
	"slices"

	"raftsim/internal/util/lists"
)

// Language says how a program's lines were found.
type Language uint8

const (
	// Go programs keep a line table for stack traces, which survives stripping.
	Go Language = iota + 1
	// DWARF is any other compiled language.
	DWARF
	// Python reports its lines through the interpreter's tracing, which may change a run.
	Python
)

// Table lists the lines of a program's own code. The table of a compiled program is immutable. That of a Python process
// grows as the process reaches new lines.
type Table struct {
	Language Language
	// Files holds paths as the compiler recorded them.
	Files     []string
	Functions []Function
	// Sites is sorted by address.
	Sites []Site
	// HasLibrary reports whether a Go program depends on a Raft library.
	HasLibrary bool
	// ID is equal for the tables of equal programs.
	ID uint64

	// withLibrary is set if the table includes that library.
	withLibrary bool
	// stacks is nil unless the language is Go.
	stacks        *goStacks
	fileIndex     map[string]int32
	functionIndex map[Function]int32
}

// Function is a function that contains sites.
type Function struct {
	Name string
	// File is -1 for a library's function into which the user's code was inlined.
	File int32
	// Line is the line of the declaration if Exact is set, and otherwise near it.
	Line  int32
	Exact bool
}

// Site is the start of a run of instructions that belong to one line. A line may have several sites.
type Site struct {
	// Address is the link address.
	Address              uint64
	File, Line, Function int32
	// Entry marks the function's first site, and Inlined a line of a function that it calls.
	Entry, Inlined bool
}

// Line is a position in a source file.
type Line struct {
	File   string
	Number int
}

// LineOf returns the line of a site.
func (t *Table) LineOf(site int) Line {
	return Line{t.Files[t.Sites[site].File], int(t.Sites[site].Line)}
}

// Machine holds what the table of a Go program needs to know about its instructions.
type Machine struct {
	// Anchor is the link address of the function AnchorName. The addresses in Go's table are relative to a base that
	// depends on the linker, and a trap at a wrong address would corrupt the program.
	AnchorName string
	Anchor     uint64
	// Decode describes the first instruction of some code.
	Decode func(code []byte) Instruction
}

// Reasons why a program has no table. Each completes a sentence that starts with the program's name.
var (
	ErrNoDebugInfo = errors.New("has no line table; " +
		"compile it with debug information (-g, or debug = true in Cargo's profile), and do not strip it")
	ErrOnlyLibrary = errors.New("has lines only for libraries and generated code; " +
		"compile your own code with debug information (-g, or debug = true in Cargo's profile)")
	ErrSplitDWARF = errors.New("has split debug information whose .dwo or .dwp files are missing or of another build; " +
		"put them beside the program, or " +
		`build it without -gsplit-dwarf, or with split-debuginfo = "off" in Cargo's profile`)
	ErrNoDebugFile = errors.New("has its debug information in a separate file that is missing or of another build; " +
		"put that file beside the program or, in an image, use the unstripped program")
	ErrUnknownGo = errors.New("was built by a Go release whose line table raftsim cannot read (it needs 1.18 or later)")
)

// Read returns the table of an ELF executable.
func Read(file io.ReaderAt, m Machine) (*Table, error) { return read(file, m, false) }

// ReadWithLibrary is like [Read], and counts a Go program's Raft library as its own code.
func ReadWithLibrary(file io.ReaderAt, m Machine) (*Table, error) { return read(file, m, true) }

func read(file io.ReaderAt, m Machine, withLibrary bool) (*Table, error) {
	image, err := elf.NewFile(file)
	if err != nil {
		return nil, fmt.Errorf("is not a valid ELF file: %w", err)
	}
	if err := checkRuntime(image); err != nil {
		return nil, err
	}
	t := &Table{Language: DWARF, withLibrary: withLibrary}
	if image.Section(".go.buildinfo") != nil {
		t.Language, err = Go, t.readGo(file, image, m)
	} else {
		path := ""
		if named, ok := file.(interface{ Name() string }); ok {
			path = named.Name()
		}
		err = t.readDWARF(image, path)
	}
	if err != nil {
		return nil, err
	}
	t.Sites = slices.DeleteFunc(t.Sites, func(s Site) bool { return !isCode(image, s.Address) })
	if len(t.Sites) == 0 {
		return nil, ErrOnlyLibrary
	}
	t.finish()
	return t, nil
}

func isCode(image *elf.File, address uint64) bool {
	return slices.ContainsFunc(image.Sections, func(s *elf.Section) bool {
		return s.Flags&elf.SHF_EXECINSTR != 0 && address-s.Addr < s.Size
	})
}

// finish sorts the sites, keeps one per address, and computes the ID.
func (t *Table) finish() {
	slices.SortStableFunc(t.Sites, func(a, b Site) int { return cmp.Compare(a.Address, b.Address) })
	t.Sites = slices.CompactFunc(t.Sites, func(a, b Site) bool { return a.Address == b.Address })
	hash := fnv.New64a()
	for _, name := range t.Files {
		hash.Write([]byte(name))
	}
	t.ID = hash.Sum64()
	entered := make([]bool, len(t.Functions))
	for i := range t.Sites {
		s := &t.Sites[i]
		s.Entry, entered[s.Function] = !entered[s.Function], true
		const prime = 0x100000001b3
		t.ID = ((t.ID^s.Address)*prime ^ uint64(s.File)<<32 ^ uint64(s.Line)) * prime
	}
	t.fileIndex, t.functionIndex = nil, nil
}

func (t *Table) file(name string) int32 { return lists.Intern(&t.Files, &t.fileIndex, name) }

func (t *Table) function(f Function) int32 { return lists.Intern(&t.Functions, &t.functionIndex, f) }
