package main_test

import (
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/hosts/native/nativetest"
	"raftsim/internal/linux/source"
)

// This file makes a copy of the server that has one bug and no switches. Their names would help the choice of lines,
// and the switches that are off would add branches that no real server has.

// folding is one source file. Edits keep every line at its number.
type folding struct {
	positions *token.FileSet
	text      string
	// bug is the variable of the switch that is on.
	bug string
}

// lostBreaks matches the marks for the line breaks that a condition has lost, which are only valid at the line's end.
var lostBreaks = regexp.MustCompile(`(\x00+)(.*)`)

var switchUse = regexp.MustCompile(`\b\w\w+\.on\b`)

func (f *folding) offset(p token.Pos) int   { return f.positions.Position(p).Offset }
func (f *folding) line(p token.Pos) int     { return f.positions.Position(p).Line }
func (f *folding) source(n ast.Node) string { return f.text[f.offset(n.Pos()):f.offset(n.End())] }

// simplify returns a condition without its switches, which may be "true" or "false".
func (f *folding) simplify(e ast.Expr) string {
	constant := func(text string) bool { return text == "true" || text == "false" }
	if !switchUse.MatchString(f.source(e)) {
		return f.source(e)
	}
	switch e := e.(type) {
	case *ast.ParenExpr:
		inner := f.simplify(e.X)
		if constant(inner) {
			return inner
		}
		return "(" + inner + ")"
	case *ast.UnaryExpr:
		inner := f.simplify(e.X)
		if constant(inner) {
			return strconv.FormatBool(inner == "false")
		}
		return "!" + inner
	case *ast.BinaryExpr:
		x, y, decisive := f.simplify(e.X), f.simplify(e.Y), strconv.FormatBool(e.Op == token.LOR)
		switch {
		case x == decisive || y == decisive:
			return decisive
		case constant(x):
			return y
		case constant(y):
			return x
		}
		return x + " " + e.Op.String() + " " + y
	}
	return strconv.FormatBool(f.source(e) == f.bug+".on")
}

// fold returns the text without switches, and the lines of the bug.
func (f *folding) fold(file *ast.File) (text string, faulty []int) {
	copied := 0
	ast.PreorderStack(file, nil, func(node ast.Node, stack []ast.Node) bool {
		switch e := node.(type) {
		case *ast.BinaryExpr, *ast.SelectorExpr, *ast.ParenExpr:
		case *ast.UnaryExpr:
			if e.Op != token.NOT {
				return true
			}
		default:
			return true
		}
		original, simple := f.source(node), f.simplify(node.(ast.Expr))
		if slices.Contains(switchUse.FindAllString(original, -1), f.bug+".on") {
			faulty = append(faulty, f.faultyLines(node, simple, stack)...)
		}
		text += f.text[copied:f.offset(node.Pos())] + simple
		text += strings.Repeat("\x00", strings.Count(original, "\n")-strings.Count(simple, "\n"))
		copied = f.offset(node.End())
		return false
	})
	return strings.ReplaceAll(lostBreaks.ReplaceAllString(text+f.text[copied:], "$2$1"), "\x00", "\n"), faulty
}

// faultyLines returns the line of a condition that the bug changes, and the branch that only the bug enters. Code that
// the bug removes has no line, so the statements before and after it stand in.
func (f *folding) faultyLines(condition ast.Node, simple string, stack []ast.Node) []int {
	lines, statement := []int{f.line(condition.Pos())}, stack[len(stack)-1]
	correct := folding{positions: f.positions, text: f.text}
	if correct.simplify(condition.(ast.Expr)) == "false" {
		for line := lines[0] + 1; line <= f.line(statement.End()); line++ {
			lines = append(lines, line)
		}
	}
	if simple == "false" {
		lines = append(lines, f.neighbors(statement, stack[len(stack)-2])...)
	}
	return lines
}

// neighbors returns the lines before and after a statement, past the adjacent branches of switches that are off.
func (f *folding) neighbors(statement, parent ast.Node) []int {
	first, last := statement, statement
	if block, ok := parent.(*ast.BlockStmt); ok {
		at := slices.IndexFunc(block.List, func(s ast.Stmt) bool { return s == statement })
		for i := at - 1; i >= 0 && f.isDead(block.List[i]); i-- {
			first = block.List[i]
		}
		for i := at + 1; i < len(block.List) && f.isDead(block.List[i]); i++ {
			last = block.List[i]
		}
	}
	return []int{f.line(first.Pos()) - 1, f.line(last.End()) + 1}
}

func (f *folding) isDead(s ast.Stmt) bool {
	branch, ok := s.(*ast.IfStmt)
	return ok && branch.Init == nil && branch.Else == nil && f.simplify(branch.Cond) == "false"
}

// foldedServer builds the copy, and returns its server file and the lines of the bug.
func foldedServer(t *testing.T, bug string) (file string, faulty []source.Line) {
	nativetest.Require(t)
	dir := filepath.Join(t.TempDir(), "folded") // named like its module, so that its files are found first
	require.NoError(t, os.Mkdir(dir, 0o700))
	read := func(name string) string {
		data, err := os.ReadFile(name)
		require.NoError(t, err)
		return string(data)
	}
	write := func(name, text string) {
		require.NoError(t, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600))
	}
	variable := regexp.MustCompile(`(\w+) += bugs.add\("` + bug + `"`).FindStringSubmatch(read("switches.go"))[1]
	names, err := filepath.Glob("*.go")
	require.NoError(t, err)
	names = slices.DeleteFunc(names, func(name string) bool { return strings.HasSuffix(name, "_test.go") })

	// The compiler gets constants and drops the dead code itself, because simplified text may leave variables unused.
	for _, name := range names {
		write(name, switchUse.ReplaceAllStringFunc(read(name), func(use string) string {
			return strconv.FormatBool(use == variable+".on")
		}))
	}
	write("go.mod", "module folded\n\ngo 1.26\n")
	write("server.yaml", read("server.yaml"))
	nativetest.Go(t, "-C", dir, "build", "-trimpath", "-buildvcs=false", "-o", "testraft", ".")
	for _, name := range names {
		f := &folding{positions: token.NewFileSet(), text: read(name), bug: variable}
		parsed, err := parser.ParseFile(f.positions, name, f.text, 0)
		require.NoError(t, err)
		text, lines := f.fold(parsed)
		_, err = parser.ParseFile(f.positions, name, text, 0)
		require.NoError(t, err)
		write(name, text)
		for _, line := range lines {
			faulty = append(faulty, source.Line{File: name, Number: line})
		}
	}
	return filepath.Join(dir, "server.yaml"), faulty
}
