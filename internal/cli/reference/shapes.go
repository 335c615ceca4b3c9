package reference

import (
	"cmp"
	"strings"

	"raftsim/internal/model/shape"
)

// Shapes lists the runs of a subject that supports every shape.
func Shapes() Table {
	t := Table{
		Name: "shapes", Header: []string{"test", "role of the odd node", "shape"},
		Title: "The tests that run with unequal nodes. A name such as rules/snapshots:shape=leader,syncs-slowly selects any.",
	}
	for _, p := range shape.Pairs(shape.All) {
		t.Rows = append(t.Rows, []string{p.Test, cmp.Or(string(p.Role), "none"), strings.Join(p.Names(), ", ")})
	}
	return t
}
