package script

import (
	"fmt"
	"slices"

	"raftsim/internal/model/shape"
	"raftsim/raft/raftdef"
)

var shapeKeys = []string{"node", "traits", "as"}

// EndsInTest reports whether the test of a rule or an interruption follows the scenario's timeline.
func EndsInTest(s *Scenario) bool {
	return slices.ContainsFunc(s.Expect, func(e Expectation) bool {
		switch e.Want.(type) {
		case Rule, Interrupt:
			return true
		}
		return false
	})
}

// AltersClocks reports whether the timeline or the shape makes a clock drift or jump.
func AltersClocks(s *Scenario) bool {
	return s.Shape.Traits.Has(shape.Timing) ||
		slices.ContainsFunc(s.Timeline, func(e Entry) bool { return e.AltersClocks() })
}

// shape must follow the expectations, because the odd node may be one that a test adds.
func (r *reader) shape(n *node) {
	if n == nil {
		return
	}
	f, ok := r.mapping(n, "shape", shapeKeys)
	if !ok {
		return
	}
	odd := &r.to.Shape
	odd.Node = raftdef.NodeID(r.to.Cluster.Nodes)
	if n := f.get("node"); n != nil {
		odd.Node = r.oddNode(n)
	}
	if n := f.get("as"); n != nil {
		odd.Role = r.oddRole(n)
	}
	if traits := f.get("traits"); traits != nil {
		odd.Traits = r.traits(traits)
	} else if !f.odd {
		r.on(n, "say how the node differs, as in traits: [syncs-slowly]")
	}
}

func (r *reader) oddNode(n *node) raftdef.NodeID {
	if id, ok := nodeNumber(n.text); ok && int(id) > r.to.Cluster.Names && int(id) <= AllNodes(r.to) {
		return id
	}
	id, _ := r.namedNode(n, "a node like n3")
	return id
}

func (r *reader) oddRole(n *node) shape.Role {
	role, ok := r.word(n, "role", shape.Roles())
	if ok && len(r.errs) == 0 && !EndsInTest(r.to) {
		r.on(n, "as gives the node its role in a rule or an interruption; expect one of those, or remove as")
	}
	return shape.Role(role)
}

func (r *reader) traits(n *node) shape.Traits {
	names, _ := r.names(n, "trait", "traits", shape.All.Names())
	traits := shape.Named(names...)
	if err := traits.Check(); err != nil {
		r.on(n, "%v", err)
	}
	return traits
}

func (w *writer) shape(odd shape.Odd) {
	if odd.Traits == 0 {
		return
	}
	role := ""
	if odd.Role != "" {
		role = ", as: " + string(odd.Role)
	}
	w.key(0, "shape", fmt.Sprintf("{node: %v, traits: [%s]%s}", odd.Node, join(odd.Traits.Names()), role))
}
