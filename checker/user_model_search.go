package checker

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/anishathalye/porcupine"
)

// modelSearch is the search of Wing and Gong, with Lowe's memoization, on one partition. Porcupine has the same search,
// but it cannot follow a hint or leave out an operation, and it copies one bit per operation in every step.
type modelSearch struct {
	model   *porcupine.Model
	history []ModelOperation
	// members holds indexes into history, by call time. Operations are named by their position in it.
	members []int
	// next and prev link the pending operations in a ring, whose head is len(members).
	next, prev []int
	// required counts the pending operations that have returned.
	required int
	// ordered is the hash of the set of operations that are not pending.
	ordered [2]uint64
	// failed holds the states from which the pending operations have no valid order.
	failed map[modelKey][]any
	steps  int
	// stuck is the deepest dead end so far.
	stuck *modelFrame
}

type modelKey struct {
	ordered [2]uint64
	state   uint64
}

// modelFrame is a prefix of an order.
type modelFrame struct {
	parent *modelFrame
	// last is the last operation of the prefix, and state the state after it.
	last, depth int
	state       any
	// untried lists the operations that may come next, and urgent is the pending operation that returns first.
	untried []int
	urgent  int
}

func newModelSearch(model *porcupine.Model, history []ModelOperation, members []int) *modelSearch {
	s := &modelSearch{model: model, history: history, members: members, failed: map[modelKey][]any{}}
	ring := len(members) + 1
	s.next, s.prev = make([]int, ring), make([]int, ring)
	for i := range ring {
		s.next[i], s.prev[i] = (i+1)%ring, (i+ring-1)%ring
	}
	for _, i := range members {
		if !history[i].Unknown {
			s.required++
		}
	}
	return s
}

func (s *modelSearch) op(i int) *ModelOperation { return &s.history[s.members[i]] }

// run looks for an order of all operations that have returned, and of any of the others.
func (s *modelSearch) run(budget int) Verdict {
	f := s.expand(&modelFrame{state: s.model.Init()})
	s.stuck = f
	for s.required > 0 {
		if len(f.untried) == 0 {
			if f.parent == nil {
				return VerdictNotLinearizable
			}
			key := s.key(f.state)
			s.failed[key] = append(s.failed[key], f.state)
			s.restore(f.last)
			f = f.parent
			continue
		}
		if s.steps-len(s.members) >= budget {
			return VerdictInconclusive
		}
		i := f.untried[0]
		f.untried = f.untried[1:]
		s.steps++
		ok, state := s.model.Step(f.state, s.op(i).Input, s.op(i).Output)
		if !ok {
			continue
		}
		s.remove(i)
		if s.hasFailed(state) {
			s.restore(i)
			continue
		}
		f = s.expand(&modelFrame{parent: f, last: i, depth: f.depth + 1, state: state})
		if f.depth > s.stuck.depth {
			s.stuck = f
		}
	}
	return VerdictLinearizable
}

// expand lists the operations that may follow a prefix: those called before any pending operation has returned.
func (s *modelSearch) expand(f *modelFrame) *modelFrame {
	head, deadline := len(s.members), time.Duration(math.MaxInt64)
	for i := s.next[head]; i != head && s.op(i).Call <= deadline; i = s.next[i] {
		f.untried = append(f.untried, i)
		if o := s.op(i); !o.Unknown && o.Return <= deadline {
			f.urgent, deadline = i, o.Return
		}
	}
	// Hints come first; an Order of 0 wraps around. An operation that may never have happened is the last resort.
	due := func(o *ModelOperation) time.Duration {
		if o.Unknown {
			return math.MaxInt64
		}
		return o.Return
	}
	slices.SortStableFunc(f.untried, func(i, j int) int {
		a, b := s.op(i), s.op(j)
		return cmp.Or(cmp.Compare(a.Order-1, b.Order-1), cmp.Compare(due(a), due(b)))
	})
	return f
}

func (s *modelSearch) key(state any) modelKey { return modelKey{s.ordered, s.model.Hash(state)} }

func (s *modelSearch) hasFailed(state any) bool {
	return len(s.failed) > 0 && slices.ContainsFunc(s.failed[s.key(state)], func(other any) bool {
		s.steps++
		return s.model.Equal(state, other)
	})
}

// remove takes an operation out of the ring. Calls of restore must undo removals in reverse order.
func (s *modelSearch) remove(i int) {
	s.next[s.prev[i]], s.prev[s.next[i]] = s.next[i], s.prev[i]
	s.toggle(i, -1)
}

func (s *modelSearch) restore(i int) {
	s.next[s.prev[i]], s.prev[s.next[i]] = i, i
	s.toggle(i, +1)
}

// toggle updates the summaries of the pending set. Two sets share a hash with a probability of about 2^-128.
func (s *modelSearch) toggle(i, change int) {
	if !s.op(i).Unknown {
		s.required += change
	}
	for half := range s.ordered {
		x := uint64(2*i+half+1) * 0x9e3779b97f4a7c15 // splitmix64
		x = (x ^ x>>30) * 0xbf58476d1ce4e5b9
		x = (x ^ x>>27) * 0x94d049bb133111eb
		s.ordered[half] ^= x ^ x>>31
	}
}

// longestPrefix returns the order that led to the deepest dead end, as indexes into the history.
func (s *modelSearch) longestPrefix() []int {
	prefix := make([]int, s.stuck.depth)
	for f := s.stuck; f.parent != nil; f = f.parent {
		prefix[f.depth-1] = s.members[f.last]
	}
	return prefix
}
