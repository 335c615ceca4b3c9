package mutation

import (
	"go/ast"
	goparser "go/parser"
	"go/token"
	"go/types"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// withOldBodies returns a workshop in which each edited function also contains its old body, in a branch that never
// runs. The compiler exports which parameters a function stores or modifies. A mutant that removes a statement often
// changes that, and can then only be relinked in this form.
func (w *workshop) withOldBodies() (*workshop, error) {
	padded := *w
	padded.mutated = map[string][]byte{}
	for file, mutated := range w.mutated {
		original, err := os.ReadFile(filepath.Join(w.Root, filepath.FromSlash(file)))
		if err != nil {
			return nil, err
		}
		if padded.mutated[file], err = insertOldBodies(original, mutated); err != nil {
			return nil, err
		}
	}
	return &padded, nil
}

// neverTrue is not a constant, so the compiler removes its branch only after escape analysis.
const neverTrue = "([1]bool{}[0])"

// insertOldBodies puts the original body at the start of each function that differs. No line changes its number.
func insertOldBodies(original, mutated []byte) ([]byte, error) {
	before, err := bodies(original)
	if err != nil {
		return nil, err
	}
	after, err := bodies(mutated)
	if err != nil {
		return nil, err
	}
	for _, b := range slices.Backward(after) {
		i := slices.IndexFunc(before, func(old body) bool { return old.function == b.function })
		if i >= 0 && before[i].text != b.text {
			branch := " if " + neverTrue + " " + strings.TrimSpace(oneLine(before[i].text)) + ";"
			mutated = slices.Concat(mutated[:b.offset+1], []byte(branch), mutated[b.offset+1:])
		}
	}
	return mutated, nil
}

// body is a function's body, including its braces.
type body struct {
	function, text string
	offset         int
}

func bodies(source []byte) ([]body, error) {
	fset := token.NewFileSet()
	file, err := goparser.ParseFile(fset, "", source, goparser.SkipObjectResolution)
	if err != nil {
		return nil, err
	}
	var all []body
	for _, decl := range file.Decls {
		if fn, ok := decl.(*ast.FuncDecl); ok && fn.Body != nil {
			name := fn.Name.Name
			if fn.Recv != nil && len(fn.Recv.List) > 0 {
				name = types.ExprString(fn.Recv.List[0].Type) + "." + name
			}
			from, to := fset.Position(fn.Body.Pos()).Offset, fset.Position(fn.Body.End()).Offset
			all = append(all, body{function: name, text: string(source[from:to]), offset: from})
		}
	}
	return all, nil
}
