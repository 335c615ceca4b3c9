package auto

import (
	"cmp"
	"go/ast"
	"go/token"
	"go/types"
	"path"
	"slices"
	"strings"

	"raftsim/internal/campaign/mutation"
)

// Woven holds the changes of some packages, and sources that contain all of them behind run-time switches.
type Woven struct {
	Changes []Change
	// Files are the sources by their path relative to the checkout, with slashes.
	Files map[string][]byte
}

// Packages lists the packages mutated by default: the core and the rest of a node.
func Packages() []string {
	return []string{"raft", "raft/raftdef", "raft/wal", "raft/kv", "raft/snapshot", "raft/replica"}
}

// Find returns the changes for the packages in the given directories.
func Find(k *mutation.Compiler, packages []string) (*Woven, error) {
	w := &Woven{Files: map[string][]byte{}}
	for _, dir := range packages {
		p, err := k.Load(dir)
		if err != nil {
			return nil, err
		}
		changed := len(w.Changes)
		for i, f := range p.Files {
			finder := &finder{w: w, p: p, name: p.Names[i], source: string(p.Sources[i]), seen: map[string]int{}}
			for _, d := range f.Decls {
				if fn, ok := d.(*ast.FuncDecl); ok && fn.Body != nil && fn.Name.Name != "String" && fn.Name.Name != "Error" {
					finder.function = nameOf(fn)
					ast.Inspect(fn.Body, finder.visit)
				}
			}
			if len(finder.edits) > 0 {
				w.Files[finder.name] = []byte(finder.weave())
			}
		}
		if len(w.Changes) > changed {
			w.Files[path.Join(dir, "woven.go")] = []byte("package " + p.Types.Name() + "\n" + woven)
		}
	}
	return w, nil
}

// nameOf is a function's name, with its receiver's type: "Core.step".
func nameOf(fn *ast.FuncDecl) string {
	if fn.Recv == nil {
		return fn.Name.Name
	}
	t := fn.Recv.List[0].Type
	for {
		switch x := t.(type) {
		case *ast.StarExpr:
			t = x.X
		case *ast.IndexExpr:
			t = x.X
		case *ast.Ident:
			return x.Name + "." + fn.Name.Name
		default:
			return fn.Name.Name
		}
	}
}

// finder finds the changes of one file.
type finder struct {
	w *Woven
	p *mutation.Package
	// name is the file's path.
	name, source, function string
	seen                   map[string]int
	edits                  []edit
}

func (f *finder) at(p token.Pos) int { return f.p.Fset.Position(p).Offset }

func (f *finder) text(n ast.Node) string { return f.source[f.at(n.Pos()):f.at(n.End())] }

// change adds one, which puts is in the place of what is between two positions, and returns its number. Inert is the same for the compiler's sake, "" for is.
func (f *finder) change(from, to token.Pos, is, inert string) int {
	c := Change{Number: len(f.w.Changes) + 1, File: f.name, Line: f.p.Fset.Position(from).Line, Func: f.function,
		Was: f.source[f.at(from):f.at(to)], Is: is, from: f.at(from), to: f.at(to), inert: cmp.Or(inert, is)}
	key := f.function + ": " + c.Text()
	f.seen[key]++
	c.Nth = f.seen[key]
	f.w.Changes = append(f.w.Changes, c)
	return c.Number
}

func (f *finder) visit(n ast.Node) bool {
	switch n := n.(type) {
	case *ast.IfStmt:
		if f.logs(n) {
			return false
		}
		f.condition(n.Cond)
	case *ast.SwitchStmt:
		if n.Tag == nil {
			for _, c := range n.Body.List {
				for _, e := range c.(*ast.CaseClause).List {
					f.condition(e)
				}
			}
		}
	case *ast.ReturnStmt:
		for _, e := range n.Results {
			if b, ok := ast.Unparen(e).(*ast.BinaryExpr); isTruth(e) || ok && (b.Op == token.EQL || b.Op == token.NEQ) {
				f.condition(e)
			}
		}
	case *ast.BinaryExpr:
		f.binary(n)
	case *ast.BlockStmt:
		f.statements(n.List)
	case *ast.CaseClause:
		f.statements(n.Body)
	}
	return true
}

func isTruth(e ast.Expr) bool {
	id, ok := e.(*ast.Ident)
	return ok && (id.Name == "true" || id.Name == "false")
}

// condition turns one round. Where it has several parts, these are left out one by one instead; see binary.
func (f *finder) condition(e ast.Expr) {
	if b, ok := ast.Unparen(e).(*ast.BinaryExpr); ok && (b.Op == token.LAND || b.Op == token.LOR) || !f.is(e, types.IsBoolean) {
		return
	}
	is := "!(" + f.text(e) + ")"
	if u, ok := e.(*ast.UnaryExpr); ok && u.Op == token.NOT {
		is = f.text(u.X)
	} else if isTruth(e) {
		is = map[string]string{"true": "false", "false": "true"}[f.text(e)]
	}
	f.call(e, "wovenNot", f.change(e.Pos(), e.End(), is, ""), e)
}

// is says whether an expression is of a plain type, and decided only when the program runs, but for true and false.
func (f *finder) is(e ast.Expr, info types.BasicInfo) bool {
	t := f.p.Info.Types[e]
	b, ok := t.Type.(*types.Basic)
	return ok && b.Info()&info != 0 && (t.Value == nil || isTruth(e))
}

// Where a bound moves.
var bounds = map[token.Token]struct{ is, by string }{
	token.LSS: {"<=", "wovenLess"}, token.LEQ: {"<", "wovenLessEqual"}, token.GTR: {">=", "wovenGreater"}, token.GEQ: {">", "wovenGreaterEqual"},
}

func (f *finder) binary(b *ast.BinaryExpr) {
	if f.p.Info.Types[b].Value != nil {
		return
	}
	switch b.Op {
	case token.LAND, token.LOR:
		for _, side := range []ast.Expr{b.X, b.Y} {
			if s, ok := ast.Unparen(side).(*ast.BinaryExpr); ok && s.Op == b.Op || !f.is(side, types.IsBoolean) {
				continue // its own sides are left out
			}
			by, always := "wovenTrue", " || true)"
			if b.Op == token.LOR {
				by, always = "wovenFalse", " && false)"
			}
			op := " " + b.Op.String() + " "
			other, inert := f.text(b.Y), "("+f.text(side)+always+op+f.text(b.Y)
			if side == b.Y {
				other, inert = f.text(b.X), f.text(b.X)+op+"("+f.text(side)+always
			}
			f.call(side, by, f.change(b.Pos(), b.End(), other, inert), side)
		}
	case token.LSS, token.LEQ, token.GTR, token.GEQ:
		to := bounds[b.Op]
		f.call(b, to.by, f.change(b.Pos(), b.End(), f.text(b.X)+" "+to.is+" "+f.text(b.Y), ""), b.X, b.Y)
	case token.ADD, token.SUB:
		if one, ok := b.Y.(*ast.BasicLit); ok && one.Value == "1" {
			by := "wovenPlus"
			if b.Op == token.SUB {
				by = "wovenMinus"
			}
			f.call(b, by, f.change(b.Pos(), b.End(), f.text(b.X), ""), b.X, b.Y)
		}
	}
}

// statements leaves out those of a list, and swaps neighbours.
func (f *finder) statements(list []ast.Stmt) {
	swapped, before := 0, ast.Stmt(nil)
	for i, s := range list {
		if !f.simple(s) {
			if early(s) && !f.logs(s) {
				f.guard(s, []int{f.leaveOut(s)}, "")
			}
			swapped = 0
			continue
		}
		out := []int{f.leaveOut(s)}
		after := ""
		if swapped > 0 {
			after = "; if woven(" + number(swapped) + ") { " + f.text(before) + " }"
		}
		swapped, before = 0, s
		if i+1 < len(list) && f.simple(list[i+1]) && f.depend(s, list[i+1]) {
			next := list[i+1]
			between := f.source[f.at(s.End()):f.at(next.Pos())]
			swapped = f.change(s.Pos(), next.End(), f.text(next)+between+f.text(s), "")
			out = append(out, swapped)
		}
		f.guard(s, out, after)
	}
}

func (f *finder) leaveOut(s ast.Stmt) int {
	return f.change(s.Pos(), s.End(), "", "if false { "+f.text(s)+" }")
}

// simple says whether a statement can be left out, as far as the compiler is concerned.
func (f *finder) simple(s ast.Stmt) bool {
	switch s := s.(type) {
	case *ast.IncDecStmt:
		return true
	case *ast.AssignStmt:
		return s.Tok != token.DEFINE && !slices.ContainsFunc(s.Lhs, func(e ast.Expr) bool { id, ok := e.(*ast.Ident); return ok && id.Name == "_" })
	case *ast.ExprStmt:
		call, ok := s.X.(*ast.CallExpr)
		if !ok || f.logs(s) {
			return false
		}
		id, ok := call.Fun.(*ast.Ident)
		return !ok || id.Name != "panic"
	}
	return false
}

// logs says whether a statement is there to tell people something: it asks whether there is a log, or writes to it.
func (f *finder) logs(s ast.Stmt) bool {
	if i, ok := s.(*ast.IfStmt); ok {
		return strings.Contains(f.text(i.Cond), ".Logging()")
	}
	return strings.Contains(f.text(s), ".Log(")
}

// early says whether a statement is a guard: if something is so, the function or the turn of a loop ends here.
func early(s ast.Stmt) bool {
	i, ok := s.(*ast.IfStmt)
	return ok && i.Else == nil && len(i.Body.List) > 0 && leaves(i.Body.List[len(i.Body.List)-1])
}

func leaves(s ast.Stmt) bool {
	switch s := s.(type) {
	case *ast.ReturnStmt:
		return true
	case *ast.BranchStmt:
		return s.Tok == token.CONTINUE || s.Tok == token.BREAK
	}
	return false
}

// depend says whether the order of two statements may matter: one writes what the other mentions, or both call something.
func (f *finder) depend(a, b ast.Stmt) bool {
	return f.mentions(b, written(a)) || f.mentions(a, written(b)) || f.calls(a) && f.calls(b)
}

func written(s ast.Stmt) []ast.Expr {
	switch s := s.(type) {
	case *ast.AssignStmt:
		return s.Lhs
	case *ast.IncDecStmt:
		return []ast.Expr{s.X}
	}
	return nil
}

// mentions says whether one of these places is named in a statement, or is part of what is.
func (f *finder) mentions(s ast.Stmt, places []ast.Expr) (found bool) {
	for _, place := range places {
		name := f.text(place)
		ast.Inspect(s, func(n ast.Node) bool {
			if e, ok := n.(ast.Expr); ok {
				text := f.text(e)
				found = found || text == name || strings.HasPrefix(name, text+".") || strings.HasPrefix(name, text+"[")
			}
			return !found
		})
	}
	return found
}

// calls says whether a statement calls a function that may do something.
func (f *finder) calls(s ast.Stmt) (found bool) {
	ast.Inspect(s, func(n ast.Node) bool {
		if c, ok := n.(*ast.CallExpr); ok {
			t := f.p.Info.Types[c.Fun]
			found = found || !t.IsBuiltin() && !t.IsType()
		}
		return !found
	})
	return found
}
