package lab

import (
	"cmp"
	"embed"
	"fmt"
	"go/ast"
	"go/token"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"raftsim/internal/hosts/server"
	"raftsim/internal/model/capability"
)

//go:embed _guest/*.go
var guest embed.FS

// mainPackage is a directory that exists only in the overlay.
const mainPackage = "raftsimlab"

// overlay maps paths to the text that the compiler sees instead. An empty text hides a file.
type overlay map[string]string

// addGenerated adds a file that is not the student's. Source lines and coverage leave out files with this suffix.
func (o overlay) addGenerated(dir, name, text string) {
	o[filepath.Join(dir, strings.TrimSuffix(name, ".go")+"_gen.go")] = text
}

func (s *Solution) overlay() (overlay, error) {
	o := overlay{}
	if s.goMod == "" || !contains(s.own, s.isDependency) {
		// The requirements of the tester and of other labs need not be downloaded. GOPATH mode has the language of
		// Go 1.21, in which the iterations of a loop share its variables.
		version := cmp.Or(goLine.FindString(s.goMod), "go 1.21")
		o[filepath.Join(s.Root, "go.mod")] = "module " + s.module + "\n" + version + "\n"
	}
	for _, f := range s.own {
		if text := s.adapt(f); text != f.text {
			o[f.path] = text
		}
	}
	for _, f := range s.codec {
		o[f.path] = ""
		o.addGenerated(filepath.Dir(f.path), filepath.Base(f.path), s.adapt(f))
	}
	s.reduceTester(o)
	network, err := fs.Glob(os.DirFS(s.rpcDir), "*.go")
	if err != nil {
		return nil, err
	}
	for _, name := range network {
		o[filepath.Join(s.rpcDir, name)] = ""
	}
	return o, s.addHarness(o)
}

func (s *Solution) addHarness(o overlay) error {
	mainDir, t := filepath.Join(s.Root, mainPackage), &s.tester
	o.addGenerated(mainDir, "solution.go", fmt.Sprintf(constants, s.module, s.takesSnapshots(),
		t.readsBeforeMake, t.intCommands, t.offersSnapshots, t.ignoresCovered, t.convertsArguments,
		server.ApplyPaceFile, server.ApplyPaceSize, server.ApplyPaceRequest,
		s.watchesService(), capability.NeverSnapshot, capability.HandlerLimit,
		t.decodesSaved, strings.Join(t.offered, " "), s.neverReadsNil))
	type placement struct{ name, dir, pkg string }
	places := []placement{
		{"rpc", s.rpcDir, "labrpc"}, {"dispatch", s.rpcDir, "labrpc"},
		{"persister", s.persisterDir, s.packages[s.persisterDir]}, {"sends", s.Dir, s.packages[s.Dir]},
	}
	if s.persisterDir != s.Dir {
		places = append(places, placement{"clnt", s.persisterDir, s.packages[s.persisterDir]})
	}
	for _, name := range s.mainFiles() {
		places = append(places, placement{name, mainDir, "main"})
	}
	for _, f := range slices.Concat(s.own, s.codec) {
		places = append(places, placement{"pace", filepath.Dir(f.path), f.Name.Name})
	}
	paths := []string{
		"LAB/raft", s.importPathOf(s.Dir), "LAB/labrpc", s.importPathOf(s.rpcDir),
		"LAB/persister", s.importPathOf(s.persisterDir),
	}
	if s.service != nil {
		paths = append(paths, "LAB/service", s.importPathOf(s.service.dir))
		s.addServiceHooks(o)
	}
	for _, p := range places {
		text, err := guest.ReadFile("_guest/" + p.name + ".go")
		if err != nil {
			return err
		}
		names := strings.NewReplacer(append(paths, "\npackage "+p.name, "\npackage "+p.pkg)...)
		// The constraint raises the language version of this file alone.
		o.addGenerated(p.dir, "raftsim_"+p.name, "//go:build go1.23\n\n"+names.Replace(string(text)))
	}
	return nil
}

// constants describes the solution and its [tester] to the harness.
const constants = `package main

const (
	module, takesSnapshots = %q, %v
	readsBeforeMake, intCommands, offersSnapshots, ignoresCovered, convertsArguments = %v, %v, %v, %v, %v
	applyPaceFile, applyPaceSize, applyPaceRequest = %q, %d, %q
	checksApplies, neverSnapshot, handlerLimit = %v, %d, %d
	decodesSaved, offeredFields, neverReadsNil = %v, %q, %v
)
`

// mainFiles names the files in _guest that make up the program's main package.
func (s *Solution) mainFiles() []string {
	common := []string{"main", "disk", "watchdog", "lag"}
	switch {
	case s.service == nil:
		return append(common, "store", "commands", "claims", "methods", "snapshots")
	case s.service.versioned:
		return append(common, "service", "clerk", "applies", "handlers", "growth", "versions")
	}
	return append(common, "service", "clerk", "applies", "handlers", "growth", "appends")
}

// addServiceHooks gives the harness access to Make's channel, to the calls of Start and Snapshot, and to the
// service's global counters.
func (s *Solution) addServiceHooks(o overlay) {
	add := func(dir, name, text string) {
		o.addGenerated(dir, name, fmt.Sprintf("package %s\n\nimport raftsimRPC %q\n\n%s\n",
			s.packages[dir], s.importPathOf(s.rpcDir), text))
	}
	add(s.Dir, "raftsim_watch", "func raftsimWatch(applyCh interface{}) { raftsimRPC.Watch(applyCh) }")
	add(s.Dir, "raftsim_started", `func raftsimStarted(command interface{}, index *int, leads *bool) {
	raftsimRPC.Started(command, *index, *leads)
}

func raftsimSnapshot(index, data interface{}) { raftsimRPC.TookSnapshot(index, data) }`)
	for _, dir := range slices.Sorted(maps.Keys(s.packages)) {
		if names := s.service.counters(dir); len(names) > 0 {
			add(dir, "raftsim_counters",
				"func init() { raftsimRPC.Counters = append(raftsimRPC.Counters, &"+strings.Join(names, ", &")+") }")
		}
	}
}

// adapt returns a file's text with a module's import paths, with its loops and sends paced, and with hooks in Make,
// Start and Snapshot if it has a service. It leaves out the course's persister. Line numbers stay the same.
func (s *Solution) adapt(f *file) string {
	var text strings.Builder
	done := f.FileStart
	replace := func(from, to token.Pos, with string) {
		if from >= done { // otherwise it is a loop inside the condition of another
			lost := strings.Count(f.between(from, to), "\n") - strings.Count(with, "\n")
			text.WriteString(f.between(done, from) + strings.Repeat("\n", lost) + with)
			done = to
		}
	}
	dropped := s.persisterParts(f)
	for _, spec := range f.Imports {
		if dropped[spec] {
			replace(spec.Pos(), spec.Path.Pos(), "_ ")
		}
		replace(spec.Path.Pos(), spec.Path.End(), s.moduleImport(f, spec))
	}
	hooks := sendHooks(f)
	for node := range ast.Preorder(f.File) {
		if dropped[node] {
			replace(node.Pos(), node.End(), "")
		}
		if hook := hooks[node]; hook != "" && filepath.Dir(f.path) == s.Dir {
			replace(node.Pos(), node.Pos(), hook)
		}
		if d, ok := node.(*ast.FuncDecl); ok && s.service != nil && filepath.Dir(f.path) == s.Dir {
			if isMake(d) {
				replace(d.Body.Lbrace, d.Body.Lbrace+1, "{ "+watchCall(d))
			} else if hook := s.startHook(f, d); hook != "" {
				replace(d.Type.Results.Pos(), d.Body.Lbrace+1, hook)
			} else if hook := s.snapshotHook(d); hook != "" {
				replace(d.Body.Lbrace, d.Body.Lbrace+1, "{ "+hook)
			}
		}
		if loop, ok := node.(*ast.ForStmt); ok && loop.Init == nil && loop.Post == nil {
			condition := ""
			if loop.Cond != nil {
				condition = f.source(loop.Cond)
			}
			replace(loop.For, loop.Body.Lbrace, "for raftsimTurn := raftsimPace(); "+condition+"; raftsimTurn() ")
		}
	}
	return text.String() + f.between(done, f.FileEnd)
}

// watchCall returns the statement that passes the channel of Make to the harness, or "" if Make ignores it.
func watchCall(create *ast.FuncDecl) string {
	names := parameterNames(create)
	if len(names) < makeParameters || names[makeParameters-1] == "" {
		return ""
	}
	return "raftsimWatch(&" + names[makeParameters-1] + "); "
}

func (s *Solution) moduleImport(f *file, spec *ast.ImportSpec) string {
	if dir := s.resolve(filepath.Dir(f.path), importPath(spec)); dir != "" {
		return strconv.Quote(s.importPathOf(dir))
	}
	return spec.Path.Value
}
