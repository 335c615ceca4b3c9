package lab

import (
	"go/ast"
	"slices"
	"strings"

	"raftsim/internal/model/capability"
)

// missingPart is a part of the lab that has not been begun. Only the source is evidence for that: in a run, a part
// that is missing looks like one that has a bug.
type missingPart struct {
	part capability.Part
	// evidence is empty for snapshots that exist, but that the harness cannot call.
	evidence string
}

func (s *Solution) lacks(part capability.Part) bool {
	return slices.ContainsFunc(s.missing, func(m missingPart) bool { return m.part == part })
}

// isSkeleton reports whether not even elections have been begun.
func (s *Solution) isSkeleton() bool {
	return !s.implements("Start", 1) && contains(s.own, func(f *ast.FuncDecl) bool {
		return f.Name.Name == "RequestVote" && f.Body != nil && len(f.Body.List) == 0
	})
}

func (s *Solution) findMissingParts() {
	add := func(part capability.Part, evidence string) {
		s.missing = append(s.missing, missingPart{part, evidence})
	}
	if !s.implements("Start", 1) {
		add(capability.PartReplication, "Start ignores its command")
	}
	if !contains(s.own, func(e *ast.SelectorExpr) bool { return strings.HasPrefix(e.Sel.Name, "Save") }) {
		add(capability.PartPersistence, "nothing is saved to the persister")
	}
	// Without a tester for snapshots, as before 2021, each solution has its own way to hand one to the service.
	standard := s.implements("Snapshot", 2) && uses(slices.Concat(s.own, s.course), "SnapshotValid")
	switch {
	case s.service != nil && !s.service.takesSnapshots():
		add(capability.PartSnapshots, "the service ignores maxraftstate")
	case s.service != nil:
		s.ownSnapshots = !standard
	case standard:
	case s.implements("Snapshot", 2) || contains(s.own, savesSnapshot):
		s.ownSnapshots = true
		add(capability.PartSnapshots, "")
	default:
		add(capability.PartSnapshots, "Snapshot is missing or ignores its arguments")
	}
}

// savesSnapshot reports whether a call saves a snapshot in the way of the labs before 2023.
func savesSnapshot(call *ast.CallExpr) bool {
	return mentions(call.Fun, "SaveStateAndSnapshot") || mentions(call.Fun, "SaveSnapshot")
}

// takesSnapshots reports whether the harness or the solution's service compacts the log.
func (s *Solution) takesSnapshots() bool { return !s.lacks(capability.PartSnapshots) }

// watchesService reports whether the harness can check the apply channel of the solution's own service. It cannot tell
// a snapshot from a gap if the two have an interface of their own for snapshots.
func (s *Solution) watchesService() bool { return s.service != nil && !s.ownSnapshots }

// uses reports whether any function body mentions an identifier.
func uses(files []*file, name string) bool {
	return contains(files, func(f *ast.FuncDecl) bool { return f.Body != nil && mentions(f.Body, name) })
}

func mentions(root ast.Node, name string) bool {
	return find(root, func(ident *ast.Ident) bool { return ident.Name == name }) != nil
}

// implements reports whether Raft has a method with that many parameters, and the method uses any of them.
func (s *Solution) implements(method string, parameters int) bool {
	return contains(s.own, func(f *ast.FuncDecl) bool {
		if f.Name.Name != method || receiver(f) != s.raftType || f.Type.Params.NumFields() != parameters {
			return false
		}
		for _, field := range f.Type.Params.List {
			for _, parameter := range field.Names {
				if f.Body != nil && mentions(f.Body, parameter.Name) {
					return true
				}
			}
		}
		return false
	})
}
