package source

import (
	"cmp"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"raftsim/internal/util/gosyntax"
)

// Text is a source file on this machine.
type Text struct {
	// Path is absolute.
	Path  string
	lines []string
	// syntax caches the result of Go, once parsed is set.
	syntax *gosyntax.File
	parsed bool
}

// Line returns the text of a line, or "". The receiver may be nil.
func (t *Text) Line(number int) string {
	if t == nil || number < 1 || number > len(t.lines) {
		return ""
	}
	return strings.TrimRight(t.lines[number-1], " \t\r")
}

// Go returns the file's syntax, or nil unless it is valid Go. The receiver may be nil.
func (t *Text) Go() *gosyntax.File {
	if t == nil {
		return nil
	}
	if !t.parsed && filepath.Ext(t.Path) == ".go" {
		if syntax, err := gosyntax.Parse(strings.Join(t.lines, "\n")); err == nil {
			t.syntax = syntax
		}
	}
	t.parsed = true
	return t.syntax
}

// Enclosing returns the short name of the Go function that contains a line, or "". A table does not name the functions
// that were inlined.
func (t *Text) Enclosing(number int) string {
	if syntax := t.Go(); syntax != nil && syntax.Line(number).Function != nil {
		return syntax.Line(number).Function.Name
	}
	return ""
}

// Finder looks for the source files of programs, which may have been built elsewhere. A file counts only if it declares
// the program's functions at the recorded lines, so most edits since the build make it count as missing.
type Finder struct {
	// Dirs are searched with their subdirectories.
	Dirs []string

	found map[foundKey]*Text
	// index lists the files below Dirs by their base names.
	index      map[string][]string
	shortNames map[string]string
}

// ShortName caches the results of [ShortName].
func (f *Finder) ShortName(function string) string {
	if f.shortNames == nil {
		f.shortNames = map[string]string{}
	}
	if f.shortNames[function] == "" {
		f.shortNames[function] = ShortName(function)
	}
	return f.shortNames[function]
}

type foundKey struct {
	table uint64
	file  string
}

// Limits of the search.
const maxSearched, maxTextSize = 20_000, 8 << 20

// Find returns the text of one of a table's files, or nil.
func (f *Finder) Find(t *Table, file string) *Text {
	key := foundKey{t.ID, file}
	text, ok := f.found[key]
	if ok {
		return text
	}
	if path.IsAbs(file) {
		text = readText(t, file, file)
	}
	if text == nil {
		text = f.search(t, file)
	}
	return f.keep(key, text)
}

// Add supplies the text of one of a table's files, which need not equal the file at its path.
func (f *Finder) Add(t *Table, file, realPath string, data []byte) *Text {
	return f.keep(foundKey{t.ID, file}, &Text{Path: realPath, lines: strings.Split(string(data), "\n")})
}

func (f *Finder) keep(key foundKey, text *Text) *Text {
	if f.found == nil {
		f.found = map[foundKey]*Text{}
	}
	f.found[key] = text
	return text
}

// search tries the files with the same base name, those that share the most directories with it first.
func (f *Finder) search(t *Table, file string) *Text {
	if f.index == nil {
		f.index = map[string][]string{}
		for _, dir := range f.Dirs {
			f.addToIndex(dir)
		}
	}
	candidates := slices.Clone(f.index[path.Base(file)])
	slices.SortStableFunc(candidates, func(a, b string) int {
		return cmp.Compare(commonSuffix(b, file), commonSuffix(a, file))
	})
	if isRaftLibrary(file) {
		candidates = append(dependencyPlaces(file, f.Dirs), candidates...)
	}
	for _, candidate := range candidates {
		if text := readText(t, file, candidate); text != nil {
			return text
		}
	}
	return nil
}

// addToIndex lists a directory breadth first, so that the limit cuts off the deepest files.
func (f *Finder) addToIndex(root string) {
	root, err := filepath.Abs(root)
	if err != nil {
		return
	}
	for queue, seen := []string{root}, 0; len(queue) > 0 && seen < maxSearched; queue = queue[1:] {
		entries, err := os.ReadDir(queue[0])
		if err != nil {
			continue
		}
		seen += len(entries)
		for _, e := range entries {
			name := filepath.Join(queue[0], e.Name())
			if !e.IsDir() {
				f.index[e.Name()] = append(f.index[e.Name()], name)
			} else if !strings.HasPrefix(e.Name(), ".") && !slices.Contains(unsearched, e.Name()) {
				queue = append(queue, name)
			}
		}
	}
}

var unsearched = []string{"vendor", "node_modules", "target", "proc", "sys"}

// commonSuffix counts the equal elements at the ends of two paths.
func commonSuffix(a, b string) (count int) {
	x, y := strings.Split(filepath.ToSlash(a), "/"), strings.Split(b, "/")
	for count < min(len(x), len(y)) && x[len(x)-1-count] == y[len(y)-1-count] {
		count++
	}
	return count
}

// readText returns the file at a real path if it is the source of one of a table's files.
func readText(t *Table, file, realPath string) *Text {
	info, err := os.Stat(realPath)
	if err != nil || info.Mode()&fs.ModeType != 0 || info.Size() > maxTextSize {
		return nil
	}
	data, err := os.ReadFile(realPath)
	if err != nil {
		return nil
	}
	text := &Text{Path: realPath, lines: strings.Split(string(data), "\n")}
	if !text.declares(t, int32(slices.Index(t.Files, file))) {
		return nil
	}
	return text
}

// declares reports whether the text has the functions of a file at their lines. Where those lines are not exact, macros
// and decorators may hide a few.
func (t *Text) declares(table *Table, file int32) bool {
	const reach = 2
	all, missing := 0, 0
	for _, f := range table.Functions {
		if f.File != file || isClosure(f.Name) {
			continue
		}
		name := ShortName(f.Name)
		name = name[strings.LastIndex(name, ".")+1:]
		found := strings.Contains(t.Line(int(f.Line)), name)
		if f.Exact && !found {
			return false
		}
		for line := int(f.Line) - reach; line <= int(f.Line)+reach; line++ {
			found = found || strings.Contains(t.Line(line), name)
		}
		if all++; !found {
			missing++
		}
	}
	return 4*missing <= all
}

// closureName matches the functions that the source does not name: closures, initializers and compilers' wrappers.
var closureName = regexp.MustCompile(
	`\.(func|gowrap|deferwrap)\d+|-range\d+|-fm$|\.init(\.\d+)?$|^[<{?]|^operator\(\)|^_GLOBAL_|^__static_init`)

func isClosure(function string) bool { return closureName.MatchString(function) }

var typeArguments = regexp.MustCompile(`\[.*\]|\b<.*>$`)

// ShortName returns a function's name without its package and type arguments, such as "node.onVote".
func ShortName(function string) string {
	name := typeArguments.ReplaceAllString(function, "")
	name = name[strings.LastIndex(name, "/")+1:]
	if _, rest, ok := strings.Cut(name, "."); ok {
		name = strings.NewReplacer("(*", "", ")", "").Replace(rest)
	}
	return cmp.Or(name, function)
}
