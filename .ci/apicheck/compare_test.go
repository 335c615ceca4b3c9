package main

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// oneImport resolves every import to the same package.
type oneImport struct{ *types.Package }

func (i oneImport) Import(string) (*types.Package, error) { return i.Package, nil }

// moduleOf returns a module with the public package m/p, which may use the declarations of the internal package impl.
func moduleOf(t *testing.T, public, internal string) *module {
	check := func(path, source string, imported *types.Package) *types.Package {
		fset := token.NewFileSet()
		file, err := parser.ParseFile(fset, "x.go", source, 0)
		require.NoError(t, err)
		p, err := (&types.Config{Importer: oneImport{imported}}).Check(path, fset, []*ast.File{file}, nil)
		require.NoError(t, err)
		return p
	}
	if internal != "" {
		public = `import "m/internal/impl"; ` + public
	}
	p := check("m/p", "package p; "+public, check("m/internal/impl", "package impl; "+internal, nil))
	return &module{path: "m", public: map[string]*types.Package{"m/p": p}}
}

func TestChangesBehindAliases(t *testing.T) {
	const released = `
type T struct { A int; E; Next *T; Hidden func() secret }
type E struct { Promoted string }
type secret struct { Reachable bits }
type bits uint32
type Key struct { N int }
type I interface { M(...T) }
type List[X any] []X
type Kind uint8
const C Kind = 1
func (T) Value(map[Key]I) error { return nil }
func (*T) Pointer() {}
func F(List[T]) (k Kind) { return }`
	const aliases = `type T = impl.T; type E = impl.E; type Key = impl.Key; type I = impl.I; type Kind = impl.Kind
type List[X any] = impl.List[X]; const C = impl.C; func F(List[T]) (k Kind) { return }`
	for _, c := range []struct{ old, now, want string }{
		{"A int", "A int; Added bool", ""},
		{"secret", "renamed", ""},
		{"(*T) Pointer", "(T) Pointer", ""},
		{"uint32", "uint64", ""},
		{"uint32", "string", "m/p.bits: changed"},
		{"A int;", "", "m/p.T.A: removed"},
		{"A int", "A int64", "m/p.T.A: changed"},
		{"Next *T", "Next *E", "m/p.T.Next: changed"},
		{"Promoted", "promoted", "m/p.T.Promoted: removed"},
		{"Reachable", "Other", "m/p.secret.Reachable: removed"},
		{"struct { N int }", "struct { *inner }; type inner struct { N int }", "m/p.Key.N: moved to an embedded"},
		{"Promoted string", "Promoted string; list []int", "m/p.E: no longer comparable"},
		{"M(...T)", "M(...T); Added()", "m/p.I: other types can no longer implement it"},
		{"M(...T)", "M([]T)", "m/p.I.M: changed"},
		{"(T) Value", "(*T) Value", "m/p.T.Value: removed"},
		{"Pointer()", "Pointer(int)", "m/p.T.Pointer: changed"},
		{"map[Key]I", "map[Key]any", "m/p.T.Value: changed"},
		{"[]X", "[]*X", "m/p.List: changed"},
		{"uint8", "uint64", "m/p.Kind: changed"},
		{"= 1", "= 2", "m/p.C: value changed from 1 to 2"},
		{"C Kind", "C", "m/p.C: changed"},
	} {
		require.Contains(t, released, c.old)
		now := moduleOf(t, aliases, strings.ReplaceAll(released, c.old, c.now))
		problems := compare(moduleOf(t, released, ""), now, true).problems
		if c.want == "" {
			require.Empty(t, problems, c.now)
		} else {
			require.Contains(t, strings.Join(problems, "\n"), c.want)
		}
	}
}

func TestChangesOfPublicNames(t *testing.T) {
	for _, c := range []struct{ old, now, want string }{
		{"func F() {}", "", "m/p.F: removed"},
		{"var V = 1", "const V int = 1", "m/p.V: changed"},
		{"type A int; type B int", "type A int; type B = A", "m/p.B: changed"},
		{"type A int; type B = A", "type A int; type B int", "m/p.B: changed"},
		{"func F[X any](X) {}", "func F[X comparable](X) {}", "m/p.F: changed"},
		{"type N interface { ~int | ~uint }", "type N interface { ~int }", "m/p.N: other types"},
	} {
		problems := compare(moduleOf(t, c.old, ""), moduleOf(t, c.now, ""), true).problems
		require.Len(t, problems, 1, c.now)
		require.Contains(t, problems[0], c.want)
	}
}

func TestChangesOfPackages(t *testing.T) {
	p, command := moduleOf(t, "", ""), &module{path: "m", commands: []string{"m/cmd"}}
	require.Equal(t, []string{"m/p: the package was removed"}, compare(p, command, true).problems)
	require.Equal(t, []string{"m/cmd: the command was removed"}, compare(command, p, false).problems)
	require.Contains(t, compare(command, p, true).problems[1], "m/p: the public package is new")
}
