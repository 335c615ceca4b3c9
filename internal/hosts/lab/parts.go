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
	part     capability.Part
	evidence string
}

func (s *Solution) lacks(part capability.Part) bool {
	return slices.ContainsFunc(s.missing, func(m missingPart) bool { return m.part == part })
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
	switch {
	case !s.implements("Snapshot", 2):
		add(capability.PartSnapshots, "Snapshot is missing or ignores its arguments")
	case !contains(s.own, func(name *ast.Ident) bool { return name.Name == "SnapshotValid" }):
		// Before 2021, each solution had its own way to hand a snapshot to the service.
		add(capability.PartSnapshots, "ApplyMsg has no SnapshotValid")
	}
}

// implements reports whether Raft has a method with that many parameters, and the method uses any of them.
func (s *Solution) implements(method string, parameters int) bool {
	return contains(s.own, func(f *ast.FuncDecl) bool {
		if f.Name.Name != method || receiver(f) != s.raftType || f.Type.Params.NumFields() != parameters || f.Body == nil {
			return false
		}
		for _, field := range f.Type.Params.List {
			for _, parameter := range field.Names {
				if find(f.Body, func(name *ast.Ident) bool { return name.Name == parameter.Name }) != nil {
					return true
				}
			}
		}
		return false
	})
}
