package shape

import (
	"fmt"
	"slices"
	"strings"
)

// Group is the name under which commands run all [Pairs].
const Group = "shapes"

// Marker separates the name of a test from its shape.
const Marker = ":shape="

// Shape is the shape of a generated test, which chooses the odd node itself. The zero value changes nothing.
type Shape struct {
	Traits Traits
	Role   Role
	// Nodes is an even size, or 0 for the test's own.
	Nodes int
}

// sizes names the even sizes, from two on.
func sizes() []string { return []string{"two-nodes", "four-nodes"} }

// Names returns the words of the shape, except its role.
func (s Shape) Names() []string {
	if s.Nodes == 0 {
		return s.Traits.Names()
	}
	return append(s.Traits.Names(), sizes()[s.Nodes/2-1])
}

// Suffix encodes the shape for the name of a test, as in "interrupt/write:shape=leader,syncs-slowly".
func (s Shape) Suffix() string {
	switch {
	case s == Shape{}:
		return ""
	case s.Role == "":
		return Marker + strings.Join(s.Names(), ",")
	}
	return Marker + string(s.Role) + "," + strings.Join(s.Names(), ",")
}

// CutSuffix splits a name into that of a test and the shape that [Shape.Suffix] has appended, if any.
func CutSuffix(name string) (test string, s Shape, err error) {
	test, list, found := strings.Cut(name, Marker)
	if !found {
		return name, Shape{}, nil
	}
	for word := range strings.SplitSeq(list, ",") {
		isRole, size := slices.Contains(Roles(), word), slices.Index(sizes(), word)
		switch {
		case isRole && s.Role != "", size >= 0 && s.Nodes != 0:
			return "", Shape{}, fmt.Errorf("a shape has at most one role and one size; remove %s", word)
		case isRole:
			s.Role = Role(word)
		case size >= 0:
			s.Nodes = 2 * (size + 1)
		case Named(word) != 0:
			s.Traits |= Named(word)
		default:
			known := slices.Concat(Roles(), All.Names(), sizes())
			return "", Shape{}, fmt.Errorf("unknown shape %q; want some of %s", word, strings.Join(known, ", "))
		}
	}
	if s.Role != "" && s.Traits == 0 {
		return "", Shape{}, fmt.Errorf("say how the %s differs, as in %s", s.Role, Shape{SyncsSlowly, s.Role, 0}.Suffix())
	}
	return test, s, s.Traits.Check()
}
