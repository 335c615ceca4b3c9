package lab

import (
	"fmt"
	"go/ast"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"raftsim/internal/util/cmdline"
)

// Solution is a Raft package with the lab's interface, and optionally the key-value service on top of it.
type Solution struct {
	// Dir is the Raft package's directory, and Root that of its module, or the src of its GOPATH. Both are absolute.
	Dir, Root string

	// given is the directory as the user has named it, and real its absolute path without links.
	given, real string
	// module is the import path of Root, and goMod the text of its go.mod. Without that file, the path is made up.
	module, goMod string
	// rpcDir and persisterDir hold the packages that the harness replaces. The latter may be Dir.
	rpcDir, persisterDir string
	// neverReadsNil is set if that persister returns an empty slice where nothing was saved, as most do since 2021.
	neverReadsNil bool
	// own holds the student's files, including those of imported packages. course holds the tester's files in those
	// packages, and codec those of labgob.
	own, course, codec []*file
	// packages holds the name of the package in each directory of those files.
	packages map[string]string
	raftType string
	tester   tester
	missing  []missingPart
	// ownSnapshots is set if the Raft has snapshots, but not through Snapshot and SnapshotValid.
	ownSnapshots bool

	// service is nil if the Raft is tested alone. otherServices then lists the directories of its services.
	service       *service
	otherServices []string
	hasSharding   bool
}

const (
	makeSignature  = "func Make(peers []*labrpc.ClientEnd, me int, persister *Persister, applyCh chan ApplyMsg)"
	makeParameters = 4
	// maxDepth bounds the search below the given directory.
	maxDepth = 6
)

// Find reads the key-value service in a directory, or else the one Raft in or below it.
func Find(dir string) (*Solution, error) {
	s := &Solution{given: dir, packages: map[string]string{}}
	var err error
	if s.real, err = realDir(dir); err != nil {
		return nil, fmt.Errorf("want the directory of a solution: %w", err)
	}
	v, err := findService(s.real)
	switch {
	case err != nil:
	case v != nil:
		s.Dir, err = v.findRaft()
	default:
		s.Dir, err = findPackage(dir, s.real)
	}
	if err != nil {
		return nil, err
	}
	loaded, err := s.loadRaft()
	if err != nil {
		return nil, err
	}
	s.findTester()
	if v != nil {
		if err := s.addService(v, loaded); err != nil {
			return nil, err
		}
	}
	s.findMissingParts()
	return s, s.findOtherLabs()
}

// loadRaft reads the package in Dir and its imports, and returns their directories.
func (s *Solution) loadRaft() (loaded map[string]bool, err error) {
	files, err := parseDir(s.Dir)
	if err != nil {
		return nil, fmt.Errorf("the solution does not compile:\n%w", err)
	}
	if !slices.ContainsFunc(files, hasMake) {
		return nil, fmt.Errorf("%s has no %s", s.Dir, makeSignature)
	}
	if s.rpcDir, err = s.findModule(slices.DeleteFunc(files, isTester)); err != nil {
		return nil, err
	}
	loaded = map[string]bool{s.rpcDir: true}
	if err := s.load(s.Dir, loaded); err != nil {
		return nil, fmt.Errorf("the solution does not compile:\n%w", err)
	}
	if s.persisterDir == "" {
		return nil, fmt.Errorf("neither %s nor a package that it imports has the course's persister.go", s.Dir)
	}
	if s.raftType = findRaftType(s.own); s.raftType == "" {
		return nil, fmt.Errorf("%s has no type with the methods Start(command) and GetState()", s.Dir)
	}
	if s.isSkeleton() {
		return nil, fmt.Errorf("%s has an empty RequestVote; implement elections first", s.Dir)
	}
	return loaded, nil
}

// nearGiven returns the path of a directory in the form in which the user has named the solution.
func (s *Solution) nearGiven(dir string) string {
	relative, err := filepath.Rel(s.real, dir)
	if err != nil {
		return cmdline.Quote(dir)
	}
	near := filepath.Join(s.given, relative)
	if resolved, err := realDir(near); err != nil || resolved != dir { // ".." has followed a link
		return cmdline.Quote(dir)
	}
	return cmdline.Quote(near)
}

// Files returns the student's source files and settings, starting with those in Dir.
func (s *Solution) Files() (paths []string) {
	for _, f := range s.own {
		paths = append(paths, f.path)
	}
	return append(paths, filepath.Join(s.Dir, settingsName))
}

func hasMake(f *file) bool { return find(f.File, isMake) != nil }

// isMake reports whether the tester can call a function as Make. It may have a further, variadic parameter, and the
// type of its channel may have a name.
func isMake(d *ast.FuncDecl) bool {
	count := d.Type.Params.NumFields()
	if d.Name.Name != "Make" || d.Recv != nil || d.Body == nil || count < makeParameters {
		return false
	}
	_, variadic := d.Type.Params.List[len(d.Type.Params.List)-1].Type.(*ast.Ellipsis)
	return count == makeParameters || count == makeParameters+1 && variadic
}

func findRaftType(files []*file) (name string) {
	found := contains(files, func(state *ast.FuncDecl) bool {
		name = receiver(state)
		return state.Name.Name == "GetState" &&
			contains(files, func(d *ast.FuncDecl) bool { return d.Name.Name == "Start" && receiver(d) == name })
	})
	if !found {
		return ""
	}
	return name
}

// realDir returns the absolute path of a directory, without links.
func realDir(dir string) (string, error) {
	real, err := filepath.Abs(dir)
	if err == nil {
		real, err = filepath.EvalSymlinks(real)
	}
	if err == nil {
		_, err = os.ReadDir(real)
	}
	return real, err
}

// findPackage returns the package with Make in or below root, the real path of dir.
func findPackage(dir, root string) (string, error) {
	// A stray copy of raft.go has neither the persister nor a tester beside it. It counts only if there is no other.
	var found, stray []string
	err := fs.WalkDir(os.DirFS(root), ".", func(name string, entry fs.DirEntry, err error) error {
		if err == nil && !entry.IsDir() {
			return nil
		}
		hidden := name != "." && strings.HasPrefix(path.Base(name), ".")
		if err != nil || hidden || path.Base(name) == "vendor" || strings.Count(name, "/") >= maxDepth {
			return fs.SkipDir
		}
		files, err := parseDir(filepath.Join(root, name))
		// A syntax error may hide Make from the parser.
		broken := func(f *file) bool { return err != nil && strings.Contains(f.text, "\nfunc Make(peers []*labrpc.") }
		switch {
		case !slices.ContainsFunc(files, hasMake) && !slices.ContainsFunc(files, broken):
		case slices.ContainsFunc(files, isTester):
			found = append(found, name)
			return fs.SkipDir
		default:
			stray = append(stray, name)
		}
		return nil
	})
	if found == nil {
		found = stray
	}
	switch {
	case err != nil:
		return "", err
	case len(found) == 0 && isSharded(root):
		return "", fmt.Errorf("%s is a sharding lab, which raftsim does not test; name the directory of the key-value "+
			"service or of the Raft", dir)
	case len(found) == 0:
		return "", fmt.Errorf("no Go package in or below %s has the lab's %s", dir, makeSignature)
	case len(found) > 1:
		return "", fmt.Errorf("%s has several solutions; name one of these directories: %s",
			dir, strings.Join(found, ", "))
	}
	return filepath.Join(root, found[0]), nil
}

var (
	moduleLine = regexp.MustCompile(`(?m)^\s*module\s+"?([^\s"]+)`)
	goLine     = regexp.MustCompile(`(?m)^go \S+`)
)

// findModule finds the module of the package in Dir by its import of labrpc, and returns the directory of labrpc.
func (s *Solution) findModule(files []*file) (rpcDir string, err error) {
	for _, f := range files {
		for _, spec := range f.Imports {
			if path.Base(importPath(spec)) != "labrpc" {
				continue
			}
			s.findRoot(importPath(spec))
			if rpcDir = s.resolve(s.Dir, importPath(spec)); rpcDir == "" {
				return "", fmt.Errorf("%s imports %s, which is not in %s; use the whole tree of the course",
					f.path, spec.Path.Value, s.Root)
			}
			return rpcDir, nil
		}
	}
	return "", fmt.Errorf("%s does not import labrpc; test any other Raft with --server", s.Dir)
}

// findRoot takes the go.mod that accounts for the import path of labrpc. Without one, the package's parent directory
// becomes a module.
func (s *Solution) findRoot(rpcPath string) {
	for dir := s.Dir; dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		text, err := os.ReadFile(filepath.Join(dir, "go.mod"))
		if m := moduleLine.FindSubmatch(text); err == nil && m != nil && strings.HasPrefix(rpcPath, string(m[1])+"/") {
			s.Root, s.module, s.goMod = dir, string(m[1]), string(text)
			return
		}
	}
	s.Root, s.module = filepath.Dir(s.Dir), path.Dir(rpcPath)
	if strings.HasPrefix(s.module, ".") {
		s.module = "lab"
	}
}

// resolve returns the directory in Root that a package in another imports, or "".
func (s *Solution) resolve(from, imported string) string {
	rest, inModule := strings.CutPrefix(imported, s.module+"/")
	dir := filepath.Join(s.Root, rest)
	if strings.HasPrefix(imported, ".") {
		dir = filepath.Join(from, imported)
	} else if !inModule && s.goMod != "" {
		return ""
	}
	sources, err := fs.Glob(os.DirFS(dir), "*.go")
	if err != nil || sources == nil || !strings.HasPrefix(dir, s.Root+string(filepath.Separator)) {
		return ""
	}
	return dir
}

// isDependency reports whether an import may be of another module.
func (s *Solution) isDependency(spec *ast.ImportSpec) bool {
	host, _, _ := strings.Cut(importPath(spec), "/")
	return strings.Contains(host, ".") && s.resolve(s.Dir, importPath(spec)) == ""
}

func (s *Solution) importPathOf(dir string) string {
	return s.module + filepath.ToSlash(strings.TrimPrefix(dir, s.Root))
}

// load sorts the files of a package, and of the packages that the student's files import.
func (s *Solution) load(dir string, seen map[string]bool) error {
	if dir == "" || seen[dir] {
		return nil
	}
	seen[dir] = true
	files, err := parseDir(dir)
	if err != nil {
		return err
	}
	if s.persisterDir == "" && slices.ContainsFunc(files, isPersister) {
		s.persisterDir = dir
		s.neverReadsNil = files[slices.IndexFunc(files, isPersister)].declares("clone")
	}
	var imported []string
	for _, f := range files {
		s.packages[dir] = f.Name.Name
		switch {
		case filepath.Base(dir) == "labgob":
			s.codec = append(s.codec, f)
		case dir != s.Dir && dir == s.persisterDir, filepath.Base(dir) == "kvtest1", isTester(f):
			s.course = append(s.course, f)
		default:
			s.own = append(s.own, f)
			for _, spec := range f.Imports {
				imported = append(imported, s.resolve(dir, importPath(spec)))
			}
		}
	}
	for _, next := range imported {
		if err := s.load(next, seen); err != nil {
			return err
		}
	}
	return nil
}

func isPersister(f *file) bool { return f.declares("MakePersister") }

// isTester reports whether a file beside the solution is the course's. Its name does not tell, because students also
// call files config.go or server.go.
func isTester(f *file) bool {
	usesTesting := slices.ContainsFunc(f.Imports, func(i *ast.ImportSpec) bool { return importPath(i) == "testing" })
	declaresAny := func(names ...string) bool { return slices.ContainsFunc(names, f.declares) }
	return !declaresAny("Raft", "KVServer", "Clerk", "RSM") && !hasMake(f) &&
		(usesTesting || isPersister(f) || declaresAny("rfsrv", "Rfproxy", "rsmSrv", "RSMproxy"))
}
