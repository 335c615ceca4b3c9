package formats

import (
	"cmp"
	"slices"
	"time"

	"raftsim/checker"
	"raftsim/raft/kv"
)

// This file accounts for the versions of a key that no write has returned. Each needs a timed-out write of its own.

// versionChain is the sequence of one key's versions.
type versionChain struct {
	// returned lists the operations that have returned a version, in that order. uncertain lists the other writes.
	returned  []versionedOp
	uncertain []*versionedOp
	// first is the initial version.
	first int64
	slots map[int64]*slot
	gaps  []gap
}

// slot is the value of one version. written is set if a write has returned that version.
type slot struct {
	value          string
	known, written bool
}

// gap is a version that no write has returned, although some operation has returned it or a later one by the deadline.
type gap struct {
	version       int64
	deadline      time.Duration
	before, after *slot
	// write is the uncertain write that accounts for it, or nil.
	write *versionedOp
}

func (c *versionChain) at(version int64) *slot {
	if c.slots[version] == nil {
		c.slots[version] = &slot{}
	}
	return c.slots[version]
}

// learn keeps the first value that is shown. The check of the whole key finds any operation that disagrees.
func (s *slot) learn(value string) {
	if !s.known {
		s.value, s.known = value, true
	}
}

func newVersionChain(ops []versionedOp, startsAbsent bool) *versionChain {
	c := &versionChain{slots: map[int64]*slot{}}
	var swaps []*versionedOp
	for i := range ops {
		switch o := &ops[i]; {
		case o.returned:
			c.returned = append(c.returned, *o)
		case o.op == kv.Put:
			c.uncertain = append(c.uncertain, o)
		default:
			swaps = append(swaps, o)
		}
	}
	c.uncertain = append(c.uncertain, swaps...) // a plain write fits after any value, so it is tried first
	slices.SortFunc(c.returned, func(a, b versionedOp) int { return cmp.Compare(a.ret, b.ret) })
	if startsAbsent {
		c.at(0).learn("")
	} else if len(c.returned) > 0 {
		lowest := slices.MinFunc(c.returned, func(a, b versionedOp) int { return cmp.Compare(a.found(), b.found()) })
		c.first = lowest.found()
	}
	c.learnValues()
	c.findGaps()
	return c
}

// found returns the version that the register had when the operation took effect.
func (o *versionedOp) found() int64 {
	if o.op == kv.Get {
		return o.version
	}
	return o.version - 1
}

func (c *versionChain) learnValues() {
	for _, o := range c.returned {
		if o.op != kv.Get {
			c.at(o.version).learn(o.value)
			c.at(o.version).written = true
		}
	}
	for _, o := range c.returned {
		if o.op == kv.CAS {
			c.at(o.version - 1).learn(o.expect)
		} else if o.op == kv.Get && o.value != "" {
			c.at(o.version).learn(o.value)
		}
	}
}

// findGaps stops once there are more gaps than uncertain writes, because a wrong version may be huge.
func (c *versionChain) findGaps() {
	version := c.first
	for _, o := range c.returned {
		for version < o.version && len(c.gaps) <= len(c.uncertain) {
			version++
			s := c.at(version)
			if !s.written {
				c.gaps = append(c.gaps, gap{version: version, deadline: o.ret, before: c.at(version - 1), after: s})
			}
		}
	}
}

// fits reports whether a write can account for the gap, by the values that are known.
func (g *gap) fits(w *versionedOp) bool {
	leavesValue := !g.after.known || g.after.value == w.value
	findsValue := w.op != kv.CAS || !g.before.known || g.before.value == w.expect
	return w.call < g.deadline && leavesValue && findsValue
}

// gapSearch matches gaps with uncertain writes. That is exact unless a cas follows a gap whose value nothing has shown.
// If such a pair disagrees, the search tries each value for that gap.
type gapSearch struct {
	*versionChain
	// compared counts the pairs of a gap and a write that were examined, and budget limits the steps.
	compared, budget int
	// best holds the writes for the longest sequence of gaps, from the first, at which a branch has ended.
	best []*versionedOp
	// gaveUp is set if the budget has ended the search.
	gaveUp bool
}

// comparisonsPerStep makes a step about as costly as one of the search for a linearization.
const comparisonsPerStep = 256

func (s *gapSearch) steps() int { return s.compared / comparisonsPerStep }

// fillGaps assigns the writes of the gaps. If there is no valid assignment, it leaves out the gaps from one on that
// cannot be reached. If the search gives up, it fills all gaps, but some cas may expect the wrong value.
func fillGaps(c *versionChain, budget int) *gapSearch {
	s := &gapSearch{versionChain: c, budget: budget}
	if budget <= 0 {
		s.budget = checker.DefaultBudget
	}
	s.solve()
	for i, w := range s.best {
		c.gaps[i].write = w
		c.gaps[i].after.learn(w.value)
	}
	return s
}

// solve updates best, and reports whether the search is over.
func (s *gapSearch) solve() bool {
	writes := s.match()
	if len(writes) < len(s.gaps) {
		if len(writes) > len(s.best) {
			s.best = writes
		}
		return false
	}
	i := s.firstConflict(writes)
	if i < 0 || s.steps() > s.budget {
		s.best = writes
		s.gaveUp = i >= 0
		return true
	}
	open := s.gaps[i].before
	tried := map[string]bool{}
	defer func() { *open = slot{} }()
	for _, w := range append([]*versionedOp{{value: writes[i].expect}}, s.uncertain...) {
		if tried[w.value] {
			continue
		}
		tried[w.value] = true
		*open = slot{value: w.value, known: true}
		over := s.solve()
		if over {
			return true
		}
	}
	return false
}

// firstConflict returns the first gap whose cas expects another value than the gap before it gets, or -1.
func (s *gapSearch) firstConflict(writes []*versionedOp) int {
	for i := 1; i < len(writes); i++ {
		adjacent := s.gaps[i].before == s.gaps[i-1].after
		if adjacent && writes[i].op == kv.CAS && writes[i].expect != writes[i-1].value {
			return i
		}
	}
	return -1
}

// match returns distinct writes for as many gaps as possible, from the first. It is Kuhn's algorithm for bipartite
// matching: a gap takes a free write, or one whose gap can move to another.
func (s *gapSearch) match() []*versionedOp {
	writes := make([]*versionedOp, len(s.gaps))
	// owner holds the gap of each write, or -1.
	owner := slices.Repeat([]int{-1}, len(s.uncertain))
	visited := make([]bool, len(s.uncertain))
	var assign func(i int) bool
	assign = func(i int) bool {
		s.compared += len(s.uncertain)
		for _, displace := range []bool{false, true} {
			for k, w := range s.uncertain {
				if (owner[k] >= 0) != displace || visited[k] || !s.gaps[i].fits(w) {
					continue
				}
				visited[k] = true
				free := !displace || assign(owner[k])
				if free {
					owner[k], writes[i] = i, w
					return true
				}
			}
		}
		return false
	}
	for i := range s.gaps {
		clear(visited)
		assigned := assign(i)
		if !assigned {
			return writes[:i]
		}
	}
	return writes
}
