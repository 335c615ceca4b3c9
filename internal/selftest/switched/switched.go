// Package switched puts all mutants of the built-in Raft into one build, because a build for each takes half an hour.
package switched

import (
	"bytes"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"raftsim/internal/campaign/mutation"
	"raftsim/internal/campaign/rebuild"
	"raftsim/internal/util/gosyntax"
)

// Variable is the environment variable that names the mutant to switch on.
const Variable = "RAFTSIM_SWITCHED_MUTANT"

// Rewrite changes each version of a file before the versions are merged, for example by adding probes.
type Rewrite func(path string, text []byte) ([]byte, error)

// Overlay returns the files that the mutants edit. A mutated function starts with a branch that holds its mutated body.
func Overlay(root string, mutants []*mutation.Mutant, rewrite Rewrite) (rebuild.Overlay, error) {
	versions := map[string][]version{}
	for _, m := range mutants {
		edits, err := m.Apply(root)
		if err != nil {
			return nil, err
		}
		for name, text := range edits {
			path := filepath.Join(root, name)
			versions[path] = append(versions[path], version{m.Name, text})
		}
	}
	files := rebuild.Overlay{}
	for path, mutated := range versions {
		original, err := os.ReadFile(path)
		if err != nil {
			return nil, err
		}
		pkg, merged, err := declarations(path, original, rewrite)
		if err != nil {
			return nil, err
		}
		for _, v := range mutated {
			_, all, err := declarations(path, v.text, rewrite)
			if err != nil {
				return nil, fmt.Errorf("mutant %s: %w", v.mutant, err)
			}
			merged = merge(merged, v.mutant, all)
		}
		text := bytes.NewBufferString("package " + pkg + "\n")
		for _, d := range merged {
			fmt.Fprintln(text, d.head+d.branches+d.body)
		}
		files[path] = text.Bytes()
		files[filepath.Join(filepath.Dir(path), "raftsim_switch.go")] = fmt.Appendf(nil,
			"package %s\nimport \"os\"\nvar _raftsimMutant = os.Getenv(%q)\n", pkg, Variable)
	}
	return files, nil
}

// version is the text of a file with the edits of one mutant.
type version struct {
	mutant string
	text   []byte
}

// declaration is the text of a top-level declaration. The head of a function or a struct ends with its opening brace.
type declaration struct {
	name, head, branches, body string
	node                       ast.Decl
}

func declarations(path string, text []byte, rewrite Rewrite) (pkg string, all []declaration, err error) {
	text, err = rewrite(path, text)
	if err != nil {
		return "", nil, err
	}
	tree, err := parser.ParseFile(token.NewFileSet(), "", text, parser.SkipObjectResolution)
	if err != nil {
		return "", nil, err
	}
	between := func(from, to token.Pos) string { return string(text[from-tree.FileStart : to-tree.FileStart]) }
	for _, node := range tree.Decls {
		name, split := between(node.Pos(), node.End()), node.End()
		if f, ok := node.(*ast.FuncDecl); ok {
			name, split = gosyntax.FunctionName(f), f.Body.Lbrace+1
		} else if head, _, _ := strings.Cut(name, "\n"); strings.HasSuffix(head, " struct {") {
			name, split = head, node.Pos()+token.Pos(len(head))
		}
		all = append(all, declaration{name: name, head: between(node.Pos(), split), body: between(split, node.End()),
			node: node})
	}
	return tree.Name.Name, all, nil
}

// merge adds a mutant's version of a file. It may change function bodies, and add declarations and fields. The compiler
// rejects any other change.
func merge(merged []declaration, mutant string, mutated []declaration) []declaration {
	for _, d := range mutated {
		i := slices.IndexFunc(merged, func(o declaration) bool { return o.name == d.name && o.head == d.head })
		switch function, ok := d.node.(*ast.FuncDecl); {
		case i < 0:
			merged = append(merged, d)
		case d.body == merged[i].body:
		case ok && function.Type.Results == nil:
			merged[i].branches += fmt.Sprintf("if _raftsimMutant == %q { {%s; return };", mutant, d.body)
		case ok:
			merged[i].branches += fmt.Sprintf("if _raftsimMutant == %q {%s;", mutant, d.body)
		default:
			for field := range strings.Lines(d.body) {
				if !strings.Contains(merged[i].branches+merged[i].body, field) {
					merged[i].branches += "\n" + field
				}
			}
		}
	}
	return merged
}
