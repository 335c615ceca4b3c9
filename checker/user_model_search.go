package checker

import (
	"cmp"
	"math"
	"slices"
	"time"
)

// modelSearch is the search of Wing and Gong, with Lowe's memoization, on one partition. Porcupine has the same search,
// but it calls the model from another goroutine, cannot follow a hint or leave out an operation, and keeps a state and
// one bit per operation for every step.
type modelSearch struct {
	model *meteredModel
	// members holds the operations by call time. They are named by their position in it.
	members []partOperation
	// byCall tries operations in the order of their calls. reordered reports whether the search has used another order.
	byCall, reordered bool
	// path holds the current prefix and its ancestors, by depth. open counts their untried operations.
	path []*modelFrame
	open int
	// stride is the distance between the frames that keep their state far behind the end of path.
	stride int
	// next and prev link the pending operations in a ring, whose head is len(members).
	next, prev []int
	// required counts the pending operations that have returned.
	required int
	// ordered is the hash of the set of operations that are not pending.
	ordered [2]uint64
	// failed holds the states from which the pending operations have no valid order.
	failed map[modelKey][]any
	// stuck is the deepest dead end so far, and stuckState its state.
	stuck      *modelFrame
	stuckState any
	verdict    Verdict
}

type modelKey struct {
	ordered [2]uint64
	state   uint64
}

// modelFrame is a prefix of an order.
type modelFrame struct {
	parent *modelFrame
	// last is the last operation of the prefix, and state the state after it, unless that was released.
	last, depth int
	state       any
	released    bool
	// untried lists the operations that may come next, and urgent is the pending operation that returns first.
	untried []int
	urgent  int
	// forced counts the consecutive frames up to this one that had only one operation to try.
	forced int
}

func newModelSearch(model *meteredModel, members []partOperation, byCall bool) *modelSearch {
	s := &modelSearch{model: model, members: members, byCall: byCall, stride: 16, failed: map[modelKey][]any{}}
	for 4*s.stride*s.stride < len(members) {
		s.stride++
	}
	ring := len(members) + 1
	s.next, s.prev = make([]int, ring), make([]int, ring)
	for i := range ring {
		s.next[i], s.prev[i] = (i+1)%ring, (i+ring-1)%ring
	}
	for i := range members {
		if !members[i].Unknown {
			s.required++
		}
	}
	return s
}

func (s *modelSearch) op(i int) *ModelOperation { return &s.members[i].ModelOperation }

// run looks for an order of all operations that have returned, and of any of the others.
func (s *modelSearch) run() Verdict {
	s.push(&modelFrame{state: s.model.Init()})
	for s.required > 0 {
		if s.open == 0 {
			return VerdictNotLinearizable
		}
		f := s.top()
		if len(f.untried) == 0 {
			s.pop()
			continue
		}
		i := f.untried[0]
		f.untried = f.untried[1:]
		s.open--
		ok, state := s.model.step(f.state, s.op(i))
		if ok && !s.model.exhausted() {
			s.remove(i)
			if s.hasFailed(state) {
				s.restore(i)
			} else {
				s.push(&modelFrame{parent: f, last: i, depth: f.depth + 1, state: state})
			}
		}
		if s.model.exhausted() {
			return VerdictInconclusive
		}
	}
	return VerdictLinearizable
}

// push extends the prefix. A path of n operations keeps only about 3√n states, because a state may grow with n. The
// last two strides stay whole, so the search never repeats more steps than it has paid for.
func (s *modelSearch) push(f *modelFrame) {
	s.expand(f)
	if f.parent != nil && len(f.untried) == 1 {
		f.forced = f.parent.forced + 1
	}
	s.path = append(s.path, f)
	s.open += len(f.untried)
	if s.stuck == nil || f.depth > s.stuck.depth {
		s.stuck, s.stuckState = f, f.state
	}
	if old := f.depth - 2*s.stride; old > 0 && old%s.stride != 0 {
		s.path[old].state, s.path[old].released = nil, true
	}
}

// top returns the current prefix, and recomputes its state if that was released.
func (s *modelSearch) top() *modelFrame {
	kept := len(s.path) - 1
	for s.path[kept].released {
		kept--
	}
	for _, f := range s.path[kept+1:] {
		f.state, f.released = s.model.repeat(f.parent.state, s.op(f.last)), false
	}
	return s.path[len(s.path)-1]
}

// pop records that the current prefix is a dead end, and returns to its parent.
func (s *modelSearch) pop() {
	f := s.top()
	// Far into a sequential stretch, one record per stride is enough to stop a search that has reached the same state.
	if f.forced < s.stride || f.depth%s.stride == 0 {
		key := s.key(f.state)
		s.failed[key] = append(s.failed[key], f.state)
	}
	s.restore(f.last)
	f.state = nil
	s.path = s.path[:f.depth]
}

// expand lists the operations that may follow a prefix: those called before any pending operation has returned.
func (s *modelSearch) expand(f *modelFrame) {
	head, deadline := len(s.members), time.Duration(math.MaxInt64)
	for i := s.next[head]; i != head && s.op(i).Call <= deadline; i = s.next[i] {
		f.untried = append(f.untried, i)
		if o := s.op(i); !o.Unknown && o.Return <= deadline {
			f.urgent, deadline = i, o.Return
		}
	}
	if s.byCall {
		return
	}
	// Hints come first; an Order of 0 wraps around. An operation that may never have happened is the last resort.
	slices.SortStableFunc(f.untried, func(i, j int) int {
		a, b := s.op(i), s.op(j)
		return cmp.Or(cmp.Compare(a.Order-1, b.Order-1), cmp.Compare(a.due(), b.due()))
	})
	s.reordered = s.reordered || !slices.IsSorted(f.untried)
}

func (s *modelSearch) key(state any) modelKey { return modelKey{s.ordered, s.model.hash(state)} }

func (s *modelSearch) hasFailed(state any) bool {
	return len(s.failed) > 0 && s.model.contains(s.failed[s.key(state)], state)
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
		s.ordered[half] ^= splitmix(uint64(2*i + half))
	}
}

// longestPrefix returns the order that led to the deepest dead end, as indexes into the history.
func (s *modelSearch) longestPrefix() []int {
	prefix := make([]int, s.stuck.depth)
	for f := s.stuck; f.parent != nil; f = f.parent {
		prefix[f.depth-1] = s.members[f.last].origin
	}
	return prefix
}
