package goprobe

import (
	"go/ast"
	"go/importer"
	"go/parser"
	"go/token"
	"go/types"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

const awkward = `package p
type flag bool
const on = true && !false
var start = func() bool { return on || false }
func empty() {}
func(f flag)both(g flag)flag{if(f)&&g{return!f||g}else if h:=g;h{return h}else{return f}}
func loops[T any](all []T, each func(func(int) bool), c chan int, v any) int {
	const off = on && false
outer:
	for i := 0; i < len(all) && func() bool { return true }(); i++ {
		for range each { continue outer }
		switch n := i; { case n > 1, n < 0: fallthrough
		default: goto end }
	}
	switch x := v.(type) { case int: return x }
	select { case <-c: ; default: }
end:
	for { }
}
`

func TestInstrumentedCodeCompilesAndKeepsItsLines(t *testing.T) {
	text, err := new(Program).Instrument(File{Text: []byte(awkward)})
	require.NoError(t, err)
	require.Equal(t, strings.Count(awkward, "\n"), strings.Count(string(text), "\n"))
	positions := token.NewFileSet()
	var files []*ast.File
	for _, source := range [][]byte{text, Declarations("p")} {
		file, err := parser.ParseFile(positions, "", source, 0)
		require.NoError(t, err, string(source))
		files = append(files, file)
	}
	_, err = (&types.Config{Importer: importer.Default()}).Check("p", positions, files, nil)
	require.NoError(t, err, string(text))
}

func TestBranchGovernsTheStatementsThatItCanSkip(t *testing.T) {
	var p Program
	_, err := p.Instrument(File{Text: []byte(`package p
func f() {
	if a { x() }
	for {
		if b { continue }
		y()
	}
	if c { return }
	z()
}`)})
	require.NoError(t, err)
	lastLines := map[string]int32{}
	for _, s := range p.Sites {
		if s.Kind == Branch {
			lastLines[p.Variables[s.Reads[0]]] = p.Sites[s.Governs-1].Line
		}
	}
	require.Equal(t, map[string]int32{"a": 3, "b": 6, "c": 9}, lastLines)
}

func TestLeaveReportsAPanic(t *testing.T) {
	var ops []Op
	l := &Listener{Report: func(w Word) { ops = append(ops, w.Op()) }}
	l.Panics.Store(true)
	Listen(l)
	defer Listen(nil)
	require.Panics(t, func() {
		defer Leave(At(1))
		func() { defer Leave(At(2)) }()
		panic("failed")
	})
	require.Equal(t, []Op{Reached, Reached, Returned, Unwound}, ops)
}
