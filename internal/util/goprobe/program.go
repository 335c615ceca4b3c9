package goprobe

import (
	"hash/crc32"
	"strconv"

	"raftsim/internal/util/lists"
)

// Program describes the instrumented files of a build. The zero value is empty.
type Program struct {
	Files     []File
	Functions []Function
	Sites     []Site
	// Variables holds names. A field's starts with a dot, and a local variable's ends with @ and its function's index.
	Variables []string

	sites     map[uint32]int32
	variables map[string]int32
}

// File is a source file without its probes.
type File struct {
	// Name starts with the package's import path. Path is absolute.
	Name, Path string
	Text       []byte
	// Edits lists the lines that differ from the last commit, if they are known.
	Edits []Lines
}

// Function is a declared function or a function literal.
type Function struct {
	Name, Doc string
	File      int32
	Lines     Lines
}

// Kind classifies a site.
type Kind uint8

const (
	// Statement is any statement of no other kind.
	Statement Kind = iota
	// Entry is the start of a function, which assigns its parameters.
	Entry
	// Return is a return statement.
	Return
	// Branch chooses a path: an operand of the condition of an if, a for or a case, a switch's tag, or a range clause.
	Branch
	// Operand is an operand of && or || in another statement, which it follows.
	Operand
)

// Site is the place of a probe.
type Site struct {
	Kind           Kind
	Function, Line int32
	// LastLine ends the statement or expression, without the body of a loop.
	LastLine int32
	// Reads and Writes index [Program].Variables.
	Reads, Writes []int32
	// The sites after a Branch, and before the index Encloses, are in its statement. Those before Governs depend on it,
	// which includes the statements that an early exit skips.
	Encloses, Governs int32
}

// Site returns the index of the site with an ID, and reports whether there is one.
func (p *Program) Site(id uint32) (int32, bool) {
	index, ok := p.sites[id]
	return index, ok
}

// addSite returns the ID of a new site. Unless hashes collide, that depends only on the declaration's name and on the
// site's ordinal in it, so an edit changes neither other functions nor the cached builds of other packages.
func (p *Program) addSite(s Site, declaration string, ordinal int) uint32 {
	if p.sites == nil {
		p.sites = map[uint32]int32{}
	}
	for id := crc32.ChecksumIEEE([]byte(declaration + " " + strconv.Itoa(ordinal))); ; id++ {
		if _, taken := p.sites[id&idMask]; !taken {
			p.sites[id&idMask], p.Sites = int32(len(p.Sites)), append(p.Sites, s)
			return id & idMask
		}
	}
}

func (p *Program) variable(name string) int32 { return lists.Intern(&p.Variables, &p.variables, name) }
