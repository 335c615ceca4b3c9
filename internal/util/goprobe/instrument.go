package goprobe

import (
	"cmp"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"slices"

	"raftsim/internal/util/gosyntax"
)

// Instrument adds a file to the program, and returns its text with probes. Every line keeps its number. A generated
// file gets no probes. It returns an error if the file does not parse.
func (p *Program) Instrument(f File) ([]byte, error) {
	positions := token.NewFileSet()
	tree, err := parser.ParseFile(positions, f.Path, f.Text, parser.ParseComments|parser.SkipObjectResolution)
	if err != nil || ast.IsGenerated(tree) {
		return f.Text, err
	}
	p.Files = append(p.Files, f)
	w := &walker{Program: p, file: positions.File(tree.Pos())}
	for _, decl := range tree.Decls {
		w.declared = Function{Name: "init", File: int32(len(p.Files) - 1)}
		w.locals, w.firstSite, w.firstFunction, w.function = gosyntax.Locals(decl), len(p.Sites), len(p.Functions), -1
		if d, ok := decl.(*ast.FuncDecl); !ok {
			w.nested(decl)
		} else if d.Body != nil {
			w.declared.Name, w.declared.Doc = gosyntax.FunctionName(d), d.Doc.Text()
			w.body(w.declared, d.Type, d.Body)
		}
	}
	slices.SortStableFunc(w.insertions, func(a, b insertion) int { return cmp.Compare(a.offset, b.offset) })
	var text []byte
	done := 0
	for _, in := range w.insertions {
		text, done = append(append(text, f.Text[done:in.offset]...), in.text...), in.offset
	}
	return append(text, f.Text[done:]...), nil
}

type insertion struct {
	offset int
	text   string
}

// walker instruments one file.
type walker struct {
	*Program
	file       *token.File
	insertions []insertion

	// These describe the current top-level declaration.
	declared                 Function
	locals                   map[string]bool
	firstSite, firstFunction int

	// function is the innermost function, or -1. open lists the branches that enclose the current statement. returning
	// and jumping list those that can skip the rest of the function, and of the innermost loop.
	function                 int32
	open, returning, jumping []int
}

func (w *walker) insert(at token.Pos, format string, args ...any) {
	w.insertions = append(w.insertions, insertion{w.file.Offset(at), fmt.Sprintf(format, args...)})
}

func (w *walker) line(at token.Pos) int32 { return int32(w.file.PositionFor(at, false).Line) }

// site adds a site with the uses in a node, except those that belong to other sites.
func (w *walker) site(kind Kind, node ast.Node) uint32 {
	s := Site{Kind: kind, Function: w.function, Line: w.line(node.Pos()), LastLine: w.line(node.End())}
	if loop, ok := node.(*ast.RangeStmt); ok {
		s.LastLine = w.line(loop.Body.Lbrace)
	}
	separate := func(n ast.Node) bool {
		_, block := n.(*ast.BlockStmt)
		return block || isLogical(n)
	}
	for _, use := range gosyntax.Uses(node, separate) {
		name := use.Key()
		if w.locals[name] {
			name = fmt.Sprintf("%s@%d", name, w.firstFunction)
		}
		switch {
		case kind == Entry && !w.locals[use.Key()]: // a parameter's type
		case use.Access == gosyntax.Call: // a function is no variable
		case use.Access == gosyntax.Read && kind != Entry:
			s.Reads = append(s.Reads, w.variable(name))
		default:
			s.Writes = append(s.Writes, w.variable(name))
		}
	}
	if kind == Branch {
		w.open = append(w.open, len(w.Sites))
	}
	return w.addSite(s, w.Files[w.declared.File].Name+" "+w.declared.Name, len(w.Sites)-w.firstSite)
}

func (w *walker) body(f Function, signature *ast.FuncType, body *ast.BlockStmt) {
	outer := *w
	w.function, w.open, w.returning, w.jumping = int32(len(w.Functions)), nil, nil, nil
	f.Lines = Lines{w.line(signature.Pos()), w.line(body.Rbrace)}
	w.Functions = append(w.Functions, f)
	w.insert(body.Lbrace+1, "defer _raftsimLeave(_raftsimAt(%d));", w.site(Entry, signature))
	w.statements(body.List)
	w.govern(w.returning)
	w.function, w.open, w.returning, w.jumping = outer.function, outer.open, outer.returning, outer.jumping
}

// govern extends the reach of some branches to all sites so far.
func (w *walker) govern(branches []int) {
	for _, b := range branches {
		w.Sites[b].Governs = int32(len(w.Sites))
	}
}

func (w *walker) statements(list []ast.Stmt) {
	for _, s := range list {
		w.statement(s, s.Pos())
	}
}

// statement puts a statement's probe at start, which precedes its labels, because a loop must keep them.
func (w *walker) statement(statement ast.Stmt, start token.Pos) {
	depth := len(w.open)
	switch s := statement.(type) {
	case nil, *ast.EmptyStmt:
	case *ast.LabeledStmt:
		w.statement(s.Stmt, start)
	case *ast.BlockStmt:
		w.statements(s.List)
	case *ast.IfStmt:
		w.statement(s.Init, start)
		w.condition(Branch, s.Cond)
		w.statements(s.Body.List)
		if s.Else != nil { // the block makes space for the probe of an else-if's initialization
			w.insert(s.Else.Pos(), "{")
			w.statement(s.Else, s.Else.Pos())
			w.insert(s.Else.End(), "}")
		}
	case *ast.ForStmt:
		w.statement(s.Init, start)
		w.condition(Branch, s.Cond)
		w.loop(s.Body)
	case *ast.RangeStmt:
		w.simple(Branch, s, start)
		w.loop(s.Body)
	case *ast.SwitchStmt:
		w.statement(s.Init, start)
		if s.Tag != nil {
			w.simple(Branch, s.Tag, start)
		}
		w.clauses(s.Body, s.Tag == nil)
	case *ast.TypeSwitchStmt:
		w.statement(s.Init, start)
		w.simple(Branch, s.Assign, start)
		w.clauses(s.Body, false)
	case *ast.SelectStmt:
		w.clauses(s.Body, false)
	case *ast.ReturnStmt:
		w.returning = append(w.returning, w.open...)
		w.simple(Return, s, start)
	case *ast.BranchStmt:
		w.jumping = append(w.jumping, w.open...)
		w.simple(Statement, s, start)
	default:
		w.simple(Statement, s, start)
	}
	w.govern(w.open[depth:])
	for _, b := range w.open[depth:] {
		w.Sites[b].Encloses = int32(len(w.Sites))
	}
	w.open = w.open[:depth]
}

func (w *walker) simple(kind Kind, node ast.Node, start token.Pos) {
	w.insert(start, "_raftsimAt(%d);", w.site(kind, node))
	w.nested(node)
}

func (w *walker) loop(body *ast.BlockStmt) {
	outer := len(w.jumping)
	w.statements(body.List)
	w.govern(w.jumping[outer:])
	w.jumping = w.jumping[:outer]
}

func (w *walker) clauses(body *ast.BlockStmt, conditions bool) {
	for _, clause := range body.List {
		switch c := clause.(type) {
		case *ast.CaseClause:
			for _, e := range c.List {
				if conditions {
					w.condition(Branch, e)
				}
			}
			w.statements(c.Body)
		case *ast.CommClause:
			w.statements(c.Body)
		}
	}
}

func isLogical(node ast.Node) bool {
	b, ok := node.(*ast.BinaryExpr)
	return ok && (b.Op == token.LAND || b.Op == token.LOR)
}

// condition gives each operand a site, so that one that is not evaluated reads nothing. The comparisons with true
// convert from and to any boolean type.
func (w *walker) condition(kind Kind, e ast.Expr) {
	if b, ok := ast.Unparen(e).(*ast.BinaryExpr); ok && isLogical(b) {
		w.condition(kind, b.X)
		w.condition(kind, b.Y)
	} else if e != nil {
		w.insert(e.Pos(), " (_raftsimIs(_raftsimAt(%d), (", w.site(kind, e))
		w.nested(e)
		w.insert(e.End(), ") == true) == true)")
	}
}

// nested instruments the function literals and the logical expressions in a node, except those in its blocks.
func (w *walker) nested(root ast.Node) {
	ast.Inspect(root, func(node ast.Node) bool {
		switch n := node.(type) {
		case *ast.BlockStmt:
			return false
		case *ast.GenDecl:
			return n.Tok == token.VAR
		case *ast.FuncLit:
			literal := w.declared
			literal.Name += fmt.Sprintf(".func%d", len(w.Functions)-w.firstFunction)
			w.body(literal, n.Type, n.Body)
			return false
		case *ast.BinaryExpr:
			if isLogical(n) && w.function >= 0 {
				w.condition(Operand, n)
				return false
			}
		}
		return true
	})
}
