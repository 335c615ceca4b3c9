package lab

import (
	"go/ast"
	"path/filepath"
	"slices"
)

// tester is the behavior of the course's tests in some years. The harness behaves like the tester in the tree.
type tester struct {
	years string
	// recognize reports whether the tester's files beside the Raft are of these years or later ones.
	recognize func(files []*file) bool

	// readsBeforeMake is set if the apply channel has a reader while Make runs.
	readsBeforeMake bool
	// intCommands is set if every command is an int, so that a solution may rely on it.
	intCommands bool
	// knowsSnapshots is set if the tests use Snapshot and SnapshotValid. Otherwise the solution's source decides how
	// snapshots are delivered.
	knowsSnapshots bool
	// offersSnapshots is set if a snapshot is installed only once CondInstallSnapshot has accepted it.
	offersSnapshots bool
	// ignoresCovered is set if entries that an installed snapshot covers are ignored, instead of being out of order.
	ignoresCovered bool
	// decodesSaved is set if the tests decode the persister's snapshot. Otherwise a solution may wrap it.
	decodesSaved bool
	// offered names the fields of an ApplyMsg that the tests pass to CondInstallSnapshot. Students change that call.
	offered []string
	// convertsArguments is set if labrpc decodes arguments into the handler's type. Otherwise the caller's type must
	// fit the handler. In all years, a call must name the service, and a handler must return nothing.
	convertsArguments bool
}

const condInstall = "CondInstallSnapshot"

// testers is ordered so that the first match is right. Its last row allows whatever any year allows.
var testers = []tester{
	{years: "2026", recognize: declaring("Rfproxy"), knowsSnapshots: true, decodesSaved: true, convertsArguments: true},
	{
		years: "2022", recognize: using(condInstall, "ingestSnap"), knowsSnapshots: true, offersSnapshots: true,
		decodesSaved: true,
	},
	{years: "2021", recognize: using(condInstall), knowsSnapshots: true, offersSnapshots: true, ignoresCovered: true},
	{years: "2023 to 2025", recognize: using("SnapshotValid"), knowsSnapshots: true, decodesSaved: true},
	{years: "until 2018", recognize: submitting(isInt), readsBeforeMake: true, intCommands: true},
	{years: "2020", recognize: submitting(func(ast.Expr) bool { return true }), readsBeforeMake: true},
	{years: "unknown", recognize: using(), readsBeforeMake: true, intCommands: true, convertsArguments: true},
}

func declaring(name string) func([]*file) bool {
	return func(files []*file) bool {
		return slices.ContainsFunc(files, func(f *file) bool { return f.declares(name) })
	}
}

func using(names ...string) func([]*file) bool {
	return func(files []*file) bool {
		return !slices.ContainsFunc(names, func(name string) bool { return !uses(files, name) })
	}
}

// submitting recognizes the type of the command in the tester's method one, which submits it.
func submitting(matches func(ast.Expr) bool) func([]*file) bool {
	return func(files []*file) bool {
		return contains(files, func(d *ast.FuncDecl) bool {
			return d.Name.Name == "one" && d.Type.Params.NumFields() > 0 && matches(d.Type.Params.List[0].Type)
		})
	}
}

func isInt(e ast.Expr) bool {
	name, ok := e.(*ast.Ident)
	return ok && name.Name == "int"
}

// offeredFields returns the fields in the tester's call of CondInstallSnapshot, or else those of the course's.
func offeredFields(files []*file) (names []string) {
	passesFields := func(call *ast.CallExpr) bool {
		names = nil
		for _, argument := range call.Args {
			if field, ok := argument.(*ast.SelectorExpr); ok {
				names = append(names, field.Sel.Name)
			}
		}
		method, ok := call.Fun.(*ast.SelectorExpr)
		return ok && method.Sel.Name == condInstall && names != nil && len(names) == len(call.Args)
	}
	if contains(files, passesFields) {
		return names
	}
	return []string{"SnapshotTerm", "SnapshotIndex", "Snapshot"}
}

// findTester selects the row of the tester in the tree, and fills in what that row leaves to the solution.
func (s *Solution) findTester() {
	beside := slices.DeleteFunc(slices.Clone(s.course), func(f *file) bool { return filepath.Dir(f.path) != s.Dir })
	s.tester = testers[slices.IndexFunc(testers, func(t tester) bool { return t.recognize(beside) })]
	t := &s.tester
	t.offered = offeredFields(beside)
	if !t.knowsSnapshots { // a solution that calls the method keeps it for its own use
		t.offersSnapshots = s.implements(condInstall, 3) && !uses(s.own, condInstall)
		t.ignoresCovered = t.offersSnapshots
	}
	// Strings show the written values on the wire, so only a solution that needs ints gets them.
	t.intCommands = t.intCommands && contains(s.own, func(e *ast.TypeAssertExpr) bool { return isInt(e.Type) })
	t.intCommands = t.intCommands || contains(s.own, func(d *ast.FuncDecl) bool {
		return d.Name.Name == "Start" && receiver(d) == s.raftType && d.Type.Params.NumFields() == 1 &&
			isInt(d.Type.Params.List[0].Type)
	})
}
