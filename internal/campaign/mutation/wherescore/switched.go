package main

import (
	"bytes"
	"context"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"slices"
	"strings"

	"raftsim/internal/campaign/mutation"
	"raftsim/internal/campaign/rebuild"
	"raftsim/internal/util/goprobe"
	"raftsim/internal/util/gosyntax"
)

// switchVariable names the mutant that is switched on.
const switchVariable = "RAFTSIM_SWITCHED_MUTANT"

// switched returns the built-in Raft with probes and with all mutants. A mutated function starts with a branch that
// holds its mutated body. That body has the probes of the mutant's own build, so a trace shows nothing of the switch.
func switched(ctx context.Context, root string, mutants []*mutation.Mutant) (rebuild.Overlay, error) {
	program, files, err := raftOf(root, nil).Instrument(ctx)
	if err != nil {
		return nil, err
	}
	edits := make([]map[string][]byte, len(mutants))
	for i, m := range mutants {
		if edits[i], err = m.Apply(root); err != nil {
			return nil, err
		}
	}
	for _, f := range program.Files {
		pkg, merged, err := declarations(files[f.Path])
		if err != nil {
			return nil, err
		}
		for i, m := range mutants {
			f.Text = edits[i][strings.TrimPrefix(filepath.ToSlash(f.Path), filepath.ToSlash(root)+"/")]
			if f.Text == nil {
				continue
			}
			if merged, err = merge(merged, m.Name, f); err != nil {
				return nil, fmt.Errorf("mutant %s: %w", m.Name, err)
			}
		}
		text := bytes.NewBufferString("package " + pkg + "\n")
		for _, d := range merged {
			fmt.Fprintln(text, d.head+d.branches+d.body)
		}
		files[f.Path] = text.Bytes()
		files[filepath.Join(filepath.Dir(f.Path), "raftsim_switch.go")] = fmt.Appendf(nil,
			"package %s\nimport \"os\"\nvar _raftsimMutant = os.Getenv(%q)\n", pkg, switchVariable)
	}
	return files, nil
}

// declaration is the text of a top-level declaration. The head of a function or a struct ends with its opening brace.
type declaration struct {
	name, head, branches, body string
	node                       ast.Decl
}

func declarations(text []byte) (pkg string, all []declaration, err error) {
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
func merge(merged []declaration, mutant string, f goprobe.File) ([]declaration, error) {
	text, err := new(goprobe.Program).Instrument(f)
	if err != nil {
		return nil, err
	}
	_, mutated, err := declarations(text)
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
	return merged, err
}
