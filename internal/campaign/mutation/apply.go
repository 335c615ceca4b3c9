package mutation

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
)

// change is an edit and where in its file it goes.
type change struct {
	*Edit
	at int
}

// Apply returns the mutated files of the checkout at root, keyed by relative path, without writing them. It fails
// unless each edit matches exactly once: in its file, or failing that in its package.
func (m *Mutant) Apply(root string) (map[string][]byte, error) {
	return m.apply(root, func(e *Edit) string { return e.New })
}

// Locate returns an edit's file and its text. That is the named file if it has the original lines, or else the other
// non-test file of its package that has them. Missing or ambiguous lines are an error.
func Locate(root string, m *Mutant, e *Edit) (file, source string, err error) {
	tree := os.DirFS(filepath.Clean(root))
	siblings, err := fs.Glob(tree, path.Join(path.Dir(e.File), "[^._]*.go"))
	if err != nil {
		return "", "", fmt.Errorf("mutant %s: %w", m.Name, err)
	}
	siblings = slices.DeleteFunc(siblings, func(name string) bool { return strings.HasSuffix(name, "_test.go") })
	var found []string // the file of each match
	missing := "the original lines were not found"
	for _, name := range append([]string{e.File}, siblings...) {
		text, err := fs.ReadFile(tree, name)
		if errors.Is(err, fs.ErrNotExist) && name == e.File {
			missing = "no such file, and " + missing
		} else if err != nil {
			return "", "", fmt.Errorf("mutant %s: %w", m.Name, err)
		}
		for range places(string(text), e.Old) {
			found, source = append(found, name), string(text)
		}
		if slices.Contains(found, e.File) {
			break
		}
	}
	switch n := len(found); n {
	case 0:
		return "", "", m.stale(e, missing+" in its package")
	case 1:
		return found[0], source, nil
	default:
		files := strings.Join(slices.Compact(found), ", ")
		return "", "", m.stale(e, fmt.Sprintf("the original lines occur %d times in %s; add context lines", n, files))
	}
}

// apply puts what comes says of an edit in the place of its old lines.
func (m *Mutant) apply(root string, comes func(*Edit) string) (map[string][]byte, error) {
	byFile := map[string][]change{}
	source := map[string]string{}
	for k := range m.Edits {
		e := &m.Edits[k]
		file, text, err := Locate(root, m, e)
		if err != nil {
			return nil, err
		}
		source[file] = text
		byFile[file] = append(byFile[file], change{e, places(text, e.Old)[0]})
	}
	mutated := map[string][]byte{}
	for file, changes := range byFile {
		slices.SortFunc(changes, func(a, b change) int { return cmp.Compare(a.at, b.at) })
		var text strings.Builder
		done := 0
		for _, c := range changes {
			if c.at < done {
				return nil, m.stale(c.Edit, "two edits overlap; merge them")
			}
			text.WriteString(source[file][done:c.at])
			text.WriteString(comes(c.Edit))
			done = c.at + len(c.Old)
		}
		text.WriteString(source[file][done:])
		mutated[file] = []byte(text.String())
	}
	return mutated, nil
}

func (m *Mutant) stale(e *Edit, why string) error {
	return fmt.Errorf("mutant %s no longer applies: %s, edit at %s:%d: %s", m.Name, e.File, m.Path, e.Line, why)
}

// places returns where whole lines stand in a text.
func places(text, lines string) []int {
	var at []int
	for from := 0; ; {
		i := strings.Index(text[from:], lines)
		if i < 0 {
			return at
		}
		i += from
		if i == 0 || text[i-1] == '\n' {
			at = append(at, i)
		}
		from = i + 1
	}
}
