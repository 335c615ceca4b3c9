package preempt

import (
	"bytes"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"maps"
	"slices"
)

// source is a Go file with pending insertions. Insertions contain no newline, so line numbers are preserved.
type source struct {
	path       string
	text       []byte
	syntax     *ast.File
	insertions map[int]string // by byte offset
}

func parseSource(path string, text []byte) (*source, error) {
	text = bytes.TrimPrefix(text, []byte("\uFEFF"))
	syntax, err := parser.ParseFile(token.NewFileSet(), path, text, parser.ParseComments)
	return &source{path: path, text: text, syntax: syntax, insertions: map[int]string{}}, err
}

func (s *source) insert(at token.Pos, text string) { s.insertions[int(at-s.syntax.FileStart)] += text }

func (s *source) prepend(body *ast.BlockStmt, statement string) { s.insert(body.Lbrace+1, statement) }

func (s *source) render() []byte {
	out := fmt.Appendf(nil, "//line %s:1:1\n", s.path)
	done := 0
	for _, at := range slices.Sorted(maps.Keys(s.insertions)) {
		out = append(out, s.text[done:at]...)
		out = append(out, s.insertions[at]...)
		done = at
	}
	return append(out, s.text[done:]...)
}

// The statements that call the runtime.
const (
	point      = "_raftsimPoint();"
	startEpoch = "_raftsimStartEpoch();"
)

// declarations returns the file that makes those statements compile in a package.
func declarations(name string) string {
	return "package " + name + `

import _ "unsafe"

//go:linkname _raftsimPoint runtime.raftsimPoint
func _raftsimPoint()

//go:linkname _raftsimStartEpoch runtime.raftsimStartEpoch
func _raftsimStartEpoch()
`
}
