package lab

import (
	"fmt"
	"go/ast"
	"go/token"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// service is a solution's own key-value service.
type service struct {
	dir string
	// versioned is set for the interface of kvraft1, and clear for that of kvraft.
	versioned bool
	// files holds the student's files above the Raft.
	files []*file
}

// findService returns the service in or directly above a directory, such as that of rsm, or nil.
func findService(dir string) (*service, error) {
	for _, candidate := range []string{dir, filepath.Dir(dir)} {
		files, err := parseDir(candidate)
		declares := func(f *file) bool { return strings.Contains(f.text, "\nfunc StartKVServer(") }
		if !slices.ContainsFunc(files, declares) || candidate != dir && filepath.Base(dir) != "rsm" {
			continue
		}
		if err != nil {
			return nil, fmt.Errorf("the solution does not compile:\n%w", err)
		}
		files = slices.DeleteFunc(files, isTester)
		isClerk := func(parameters int) bool {
			return contains(files, func(d *ast.FuncDecl) bool {
				return d.Name.Name == "MakeClerk" && d.Type.Params.NumFields() == parameters
			})
		}
		if !isClerk(1) && !isClerk(2) {
			return nil, fmt.Errorf("%s has StartKVServer, but not the lab's MakeClerk", candidate)
		}
		return &service{dir: candidate, versioned: isClerk(2), files: files}, nil
	}
	return nil, nil
}

// findRaft returns the directory of the Raft that the service imports, directly or not.
func (v *service) findRaft() (string, error) {
	tree := &Solution{Dir: v.dir}
	if _, err := tree.findModule(v.files); err != nil {
		return "", err
	}
	dirs := []string{v.dir}
	for i := 0; i < len(dirs); i++ {
		files, err := parseDir(dirs[i])
		if err != nil {
			return "", fmt.Errorf("the solution does not compile:\n%w", err)
		}
		if slices.ContainsFunc(files, hasMake) {
			return dirs[i], nil
		}
		for _, f := range slices.DeleteFunc(files, isTester) {
			for _, spec := range f.Imports {
				if next := tree.resolve(dirs[i], importPath(spec)); next != "" && !slices.Contains(dirs, next) {
					dirs = append(dirs, next)
				}
			}
		}
	}
	return "", fmt.Errorf("the service in %s imports no Raft; name the directory kvraft, kvraft1 or raft", v.dir)
}

// isBegun reports whether the clerk sends any request.
func (v *service) isBegun() bool {
	return contains(v.files, func(e *ast.SelectorExpr) bool { return e.Sel.Name == "Call" })
}

// addService loads the service's packages, once those of the Raft are known.
func (s *Solution) addService(v *service, loaded map[string]bool) error {
	raftFiles := len(s.own)
	if err := s.load(v.dir, loaded); err != nil {
		return fmt.Errorf("the solution does not compile:\n%w", err)
	}
	s.service, v.files = v, s.own[raftFiles:]
	if !v.isBegun() {
		return fmt.Errorf("the clerk in %s sends no request; implement it first, or test the Raft with --lab %s",
			v.dir, s.nearGiven(s.Dir))
	}
	s.tester.offersSnapshots = s.tester.offersSnapshots || uses(v.files, condInstall)
	return nil
}

// takesSnapshots reports whether the service does anything about snapshots or the size of the log.
func (v *service) takesSnapshots() bool {
	named := func(root ast.Node, part string) bool {
		return find(root, func(i *ast.Ident) bool { return strings.Contains(strings.ToLower(i.Name), part) }) != nil
	}
	return contains(v.files, func(e *ast.BinaryExpr) bool { return named(e, "maxraftstate") }) ||
		contains(v.files, func(e *ast.CallExpr) bool {
			_, isLiteral := e.Fun.(*ast.FuncLit)
			return !isLiteral && named(e.Fun, "snap")
		})
}

// counters returns the names of the global integers that a package of the service increments.
func (v *service) counters(dir string) (names []string) {
	files := slices.DeleteFunc(slices.Clone(v.files), func(f *file) bool { return filepath.Dir(f.path) != dir })
	for _, f := range files {
		for _, decl := range f.Decls {
			if d, ok := decl.(*ast.GenDecl); ok && d.Tok == token.VAR {
				names = append(names, declared(d)...)
			}
		}
	}
	return slices.DeleteFunc(names, func(name string) bool {
		is := func(e ast.Expr) bool {
			if address, ok := e.(*ast.UnaryExpr); ok {
				e = address.X
			}
			ident, ok := e.(*ast.Ident)
			return ok && ident.Name == name
		}
		return !contains(files, func(s *ast.IncDecStmt) bool { return s.Tok == token.INC && is(s.X) }) &&
			!contains(files, func(s *ast.AssignStmt) bool {
				sum, isSum := s.Rhs[0].(*ast.BinaryExpr)
				return is(s.Lhs[0]) && (s.Tok == token.ADD_ASSIGN || isSum && sum.Op == token.ADD && is(sum.X))
			}) &&
			!contains(files, func(c *ast.CallExpr) bool { // atomic.AddInt64(&name, 1) or name.Add(1)
				method, ok := c.Fun.(*ast.SelectorExpr)
				return ok && strings.HasPrefix(method.Sel.Name, "Add") && len(c.Args) > 0 &&
					(is(method.X) || is(c.Args[0]))
			})
	})
}

// findOtherLabs looks beside the Raft for the labs that build on it.
func (s *Solution) findOtherLabs() error {
	parent := filepath.Dir(s.Dir)
	entries, err := os.ReadDir(parent)
	for _, entry := range entries {
		dir := filepath.Join(parent, entry.Name())
		switch {
		case !entry.IsDir():
		case isSharded(dir):
			s.hasSharding = true
		case s.service == nil && s.isServiceOnRaft(dir):
			s.otherServices = append(s.otherServices, dir)
		}
	}
	return err
}

func isSharded(dir string) bool { return strings.HasPrefix(filepath.Base(dir), "shard") }

// isServiceOnRaft reports whether --lab accepts a directory as a service on top of the solution's Raft.
func (s *Solution) isServiceOnRaft(dir string) bool {
	v, err := findService(dir)
	if err != nil || v == nil || !v.isBegun() {
		return false
	}
	raftDir, err := v.findRaft()
	return err == nil && raftDir == s.Dir
}
