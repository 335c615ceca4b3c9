package checker

import (
	"cmp"
	"slices"
)

// The search looks for an order that explains the effects of operations on one key. It goes through their returns in order. An
// operation has to have taken effect when it returns, so before each return the search lets operations under way take effect until that one
// has (Lowe, Testing for Linearizability, Concurrency and Computation 29(4), 2017, calls this just-in-time linearization). Where several
// could be next it tries one after the other, and it never comes to the same situation twice: the same return, the same state, the same
// operations that have taken effect.
//
// In the worst case their number is exponential in how many operations are under way at once, though never in the length of the
// history. These rules keep the search from trying what cannot help. Each says that if there is an order that goes on from here in any way, there
// is one that goes on in this way.
//
//  1. What needs the state as it is and leaves it so takes effect at once. Move it to the front of the order: nothing after it notices.
//  2. Of operations with the same effect the one that returns first is next. If the order has another one here, exchange the two.
//  3. A state that no operation left can tell from others becomes unseen. See linearizability_effects.go.
//  4. At an unseen state, a write takes effect at once if nobody needs what it leaves but reads that are under way, and those with it.
//     Take them out of the order: what followed the write did not need its state, so it does not need the one
//     before either. A refused cas may need that the state is another one, so none may be left to come.
//  5. For the same reason, where there is such a write, any state can be left for an unseen one; it needs no other write to do that.
//  6. There is no way on if an operation needs a state that is gone, and none that could bring it back is called before it returns. From an unseen
//     state only a write can.
//
// An operation that waits for an earlier one of its client cannot be next. Rules 1, 4 and 5 treat it as not yet called.

// explorer holds what one search after the other is done in.
type explorer struct {
	items []item
	ties
	// ends are the operations that must take effect, in the order of their returns; end has the place of each in it.
	ends, end []int32
	// called is how many operations were called by each of the ends.
	called []int32
	// slot is the bit of each operation among those that have taken effect. It is free again after its return.
	slot []int32
	// occupant is the operation that has a slot now, and before the one that had it before each.
	occupant, before []int32
	// words is how many words the bits take.
	words int
	// at is the end that the occupants are those of, and admitted how many operations were called by then.
	at, admitted int32
	// uses has for each state who is left that cares.
	uses []use
	// needs are the operations that must find a state, and sources those that leave it, state by state and in the order of calls.
	needs, sources byState
	// refusals is the last operation that needs the state not to be a certain one, or -1.
	refusals int32
	// resets has for each call the next one of a write that leaves a state which matters, and soonest how many calls there are before the
	// first return of those from there on that need such a state.
	resets, soonest []int32
	// refused says that one under way waits for another state.
	refused bool
	// refusalAhead is set if a refused cas is yet to be called, or is blocked.
	refusalAhead bool
	round        uint32

	here     situation
	stack    []turn
	saved    []uint64
	choices  []choice
	seen     situations
	steps    int
	budget   int
	furthest int32
}

// byState has the operations in the order of calls that have to do with each state. All are counted first, and then put.
type byState struct {
	ops []int32
	// ends has for each state where its operations end, and the next one's begin.
	ends []int32
}

func (b *byState) reset(states int) { b.ends = append(b.ends[:0], make([]int32, states)...) }

// place makes room for what was counted.
func (b *byState) place() {
	total := int32(0)
	for s, n := range b.ends {
		b.ends[s] = total
		total += n
	}
	b.ops = slices.Grow(b.ops[:0], int(total))[:total]
}

// add counts an operation of the state, or puts it.
func (b *byState) add(s keyState, i int32, put bool) {
	if put {
		b.ops[b.ends[s]] = i
	}
	b.ends[s]++
}

// from returns the state's operations from the i-th call on.
func (b *byState) from(s keyState, i int32) []int32 {
	begin := int32(0)
	if s > 0 {
		begin = b.ends[s-1]
	}
	ops := b.ops[begin:b.ends[s]]
	first, _ := slices.BinarySearch(ops, i)
	return ops[first:]
}

// use says which operations care about a state.
type use struct {
	// lastUse is the last in the order of calls that can tell the state from others, or -1.
	lastUse int32
	// The others count those under way, in this round.
	round                  uint32
	reads, others, sources int32
}

// situation is where the search stands.
type situation struct {
	// end is the return that is next.
	end   int32
	state keyState
	// done has a bit for each operation under way that has taken effect.
	done []uint64
}

// turn is a situation in which several operations could be next.
type turn struct {
	end   int32
	state keyState
	// first, next and last are where its choices begin, where those begin that were not tried, and where they end.
	first, next, last int32
}

// choice is an operation that could be next, and the state that it leaves. The operation is -1 for rule 5.
type choice struct {
	op int32
	to keyState
}

func (u *use) at(round uint32) *use {
	if u.round != round {
		u.round, u.reads, u.others, u.sources = round, 0, 0, 0
	}
	return u
}

// searched is what a search comes to.
type searched uint8

const (
	impossible searched = iota
	possible
	spent
)

// search says whether some order explains the items, which are in the order of calls, from a state on. states is how many there are.
func (x *explorer) search(items []item, start keyState, states, budget int) searched {
	x.prepare(items, states)
	x.steps, x.budget, x.furthest = 0, budget, 0
	x.here.end, x.here.state = 0, start
	x.here.done = append(x.here.done[:0], make([]uint64, x.words)...)
	x.stack, x.saved, x.choices = x.stack[:0], x.saved[:0], x.choices[:0]
	x.seen.reset(x.words)
	for {
		if x.settle() {
			if int(x.here.end) == len(x.ends) {
				return possible
			}
			if x.seen.add(&x.here) {
				x.branch()
			}
		}
		if !x.next() {
			if x.steps >= x.budget && len(x.stack) > 0 {
				return spent
			}
			return impossible
		}
	}
}

// prepare finds out when operations return and who is under way with whom.
func (x *explorer) prepare(items []item, states int) {
	x.items = items
	n := len(items)
	x.ends, x.called = x.ends[:0], x.called[:0]
	x.end = slices.Grow(x.end[:0], n)[:n]
	x.slot = slices.Grow(x.slot[:0], n)[:n]
	x.before = slices.Grow(x.before[:0], n)[:n]
	x.uses = slices.Grow(x.uses[:0], states)[:states]
	for s := range x.uses {
		x.uses[s].lastUse, x.uses[s].round = -1, 0
	}
	x.needs.reset(states)
	x.sources.reset(states)
	x.refusals, x.round = -1, 0
	for i := range items {
		x.end[i] = int32(n)
		if !items[i].optional() {
			x.ends = append(x.ends, int32(i))
		}
		x.note(int32(i), false)
	}
	slices.SortStableFunc(x.ends, func(a, b int32) int {
		if items[a].ret == items[b].ret && items[a].lasts != items[b].lasts {
			if items[b].lasts {
				return -1
			}
			return 1
		}
		return cmp.Compare(items[a].ret, items[b].ret)
	})
	var free []int32
	slots, admitted := int32(0), int32(0)
	for place, i := range x.ends {
		x.end[i] = int32(place)
		for ; int(admitted) < n && items[admitted].call <= items[i].ret; admitted++ {
			if len(free) == 0 {
				free = append(free, slots)
				slots++
			}
			x.slot[admitted] = free[len(free)-1]
			free = free[:len(free)-1]
		}
		x.called = append(x.called, admitted)
		free = append(free, x.slot[i])
	}
	x.needs.place()
	x.sources.place()
	for i := range items {
		x.note(int32(i), true)
	}
	x.resets = append(x.resets[:0], make([]int32, n+1)...)
	x.soonest = append(x.soonest[:0], make([]int32, n+1)...)
	x.resets[n], x.soonest[n] = int32(n), int32(n+1)
	for i := n - 1; i >= 0; i-- {
		x.resets[i], x.soonest[i] = x.resets[i+1], x.soonest[i+1]
		switch e := &items[i].effect; {
		case e.kind == writes && e.to != unseen:
			x.resets[i] = int32(i)
		case (e.kind == sees || e.kind == swaps) && !items[i].optional():
			x.soonest[i] = min(x.soonest[i], x.called[x.end[i]])
		}
	}
	x.words = int(slots+63) / 64
	x.occupant = append(x.occupant[:0], make([]int32, slots)...)
	for s := range x.occupant {
		x.occupant[s] = -1
	}
	x.at, x.admitted = 0, 0
	x.admit(0)
}

// note notes, first counting and then putting, for whom the states matter that an operation needs and leaves.
func (x *explorer) note(i int32, put bool) {
	switch e := &x.items[i].effect; e.kind {
	case sees:
		x.uses[e.from].lastUse = i
		x.needs.add(e.from, i, put)
	case seesNot:
		if e.from >= 0 {
			x.uses[e.from].lastUse = i
			x.refusals = i
		}
	case writes:
		x.sources.add(e.to, i, put)
	case swaps:
		x.uses[e.from].lastUse = i
		if !x.items[i].optional() {
			x.needs.add(e.from, i, put)
		}
		x.sources.add(e.to, i, put)
	case appends:
		for _, g := range e.grows {
			x.uses[g.from].lastUse = i
			x.sources.add(g.to, i, put)
		}
	}
}

// back is the next call of an operation that leaves the state.
func (x *explorer) back(s keyState) int32 {
	if sources := x.sources.from(s, x.admitted); len(sources) > 0 {
		return sources[0]
	}
	return int32(len(x.items))
}

// missed says whether an operation that is still to be called needs the state and returns before anything can bring it back, once it is gone.
// Nothing that leaves it may be under way.
func (x *explorer) missed(s keyState) bool {
	back := x.back(s)
	for _, i := range x.needs.from(s, x.admitted) {
		if i >= back {
			break
		}
		if x.called[x.end[i]] <= back {
			return true
		}
	}
	return false
}

// admit makes the occupants those of another end.
func (x *explorer) admit(end int32) {
	if int(end) < len(x.ends) {
		for called := x.called[end]; x.admitted < called; x.admitted++ {
			slot := x.slot[x.admitted]
			x.before[x.admitted], x.occupant[slot] = x.occupant[slot], x.admitted
		}
		for called := x.called[end]; x.admitted > called; {
			x.admitted--
			x.occupant[x.slot[x.admitted]] = x.before[x.admitted]
		}
	}
	x.at = end
}

// left says whether an occupant of a slot is under way and has not taken effect.
func (x *explorer) left(slot int, i int32) bool {
	return i >= 0 && x.end[i] >= x.here.end && x.here.done[slot/64]&(1<<(slot%64)) == 0
}

func (x *explorer) do(slot int) { x.here.done[slot/64] |= 1 << (slot % 64) }

// settle lets everything take effect that the rules say should, and goes on to the next return at which there is a choice. It returns false where there is
// no way on.
func (x *explorer) settle() bool {
	for {
		if int(x.here.end) == len(x.ends) {
			return true
		}
		if x.at != x.here.end {
			x.admit(x.here.end)
		}
		unblocked := false
		for slot, i := range x.occupant {
			if !x.left(slot, i) || x.blocked(i) {
				continue
			}
			if e := &x.items[i].effect; e.kind <= seesNot && (e.kind == sees) == (e.from == x.here.state) {
				x.do(slot) // rule 1
				unblocked = unblocked || x.after != nil && x.followed[i]
			}
		}
		if unblocked {
			continue
		}
		due := x.ends[x.here.end]
		if slot := x.slot[due]; x.here.done[slot/64]&(1<<(slot%64)) != 0 {
			x.here.done[slot/64] &^= 1 << (slot % 64)
			x.here.end++
			x.furthest = max(x.furthest, x.here.end)
			continue
		}
		x.count()
		if s := x.here.state; s != unseen && !x.matters(s) {
			x.here.state = unseen
			continue
		}
		if x.here.state == unseen && !x.refusalAhead && x.discharge() {
			continue
		}
		return x.hopeful()
	}
}

// count counts who under way cares about which state.
func (x *explorer) count() {
	x.round++
	x.refused, x.refusalAhead = false, x.refusals >= x.admitted
	for slot, i := range x.occupant {
		if !x.left(slot, i) {
			continue
		}
		switch e := &x.items[i].effect; e.kind {
		case sees:
			if u := x.uses[e.from].at(x.round); x.blocked(i) {
				u.others++
			} else {
				u.reads++
			}
		case seesNot:
			if e.from < 0 { // it fits every state, and is left only because it is blocked
				continue
			}
			x.uses[e.from].at(x.round).others++
			x.refused, x.refusalAhead = true, x.refusalAhead || x.blocked(i)
		case writes:
			x.uses[e.to].at(x.round).sources++
		case swaps:
			x.uses[e.from].at(x.round).others++
			x.uses[e.to].at(x.round).sources++
		case appends:
			for _, g := range e.grows {
				x.uses[g.from].at(x.round).others++
				x.uses[g.to].at(x.round).sources++
			}
		}
	}
}

// matters says whether an operation that is left can tell the state from others.
func (x *explorer) matters(s keyState) bool {
	u := x.uses[s].at(x.round)
	return u.lastUse >= x.admitted || u.reads+u.others > 0
}

// settled says whether nobody who is left needs the state but reads that are under way (rule 4).
func (x *explorer) settled(s keyState) bool {
	if s == unseen {
		return true
	}
	u := x.uses[s].at(x.round)
	return u.lastUse < x.admitted && u.others == 0
}

// harmless says whether rule 4 is for the operation.
func (x *explorer) harmless(i int32) bool {
	if x.items[i].optional() || x.blocked(i) {
		return false
	}
	switch e := &x.items[i].effect; e.kind {
	case writes:
		return x.settled(e.to)
	case appends:
		for _, g := range e.grows {
			if x.matters(g.to) {
				return false
			}
		}
		return true
	}
	return false
}

// discharge is rule 4. It returns false if it is for none.
func (x *explorer) discharge() bool {
	found := false
	for slot, i := range x.occupant {
		if !x.left(slot, i) || !x.harmless(i) {
			continue
		}
		found = true
		x.do(slot)
		e := &x.items[i].effect
		if e.kind != writes || e.to == unseen || x.uses[e.to].reads == 0 {
			continue
		}
		for slot, i := range x.occupant {
			if f := &x.items[max(i, 0)].effect; x.left(slot, i) && f.kind == sees && f.from == e.to {
				x.do(slot)
			}
		}
		x.uses[e.to].reads = 0
	}
	return found
}

// hopeful is rule 6, once the state has to change.
func (x *explorer) hopeful() bool {
	if s := x.here.state; s != unseen {
		if x.uses[s].at(x.round).sources == 0 && x.missed(s) {
			return false
		}
	} else if !x.resettable() {
		return false
	}
	for slot, i := range x.occupant {
		if !x.left(slot, i) {
			continue
		}
		e := &x.items[i].effect
		if e.kind == never {
			return false
		}
		if e.kind != sees && (e.kind != swaps || x.items[i].optional()) || e.from == x.here.state {
			continue
		}
		if x.uses[e.from].at(x.round).sources == 0 && x.back(e.from) >= x.called[x.end[i]] {
			return false
		}
	}
	return true
}

// resettable says whether a write can leave a state that matters before one is needed. Nothing else can at an unseen state.
func (x *explorer) resettable() bool {
	next, first := x.resets[x.admitted], x.soonest[x.admitted]
	for slot, i := range x.occupant {
		if !x.left(slot, i) {
			continue
		}
		switch e := &x.items[i].effect; {
		case e.kind == writes && e.to != unseen:
			return true
		case (e.kind == sees || e.kind == swaps) && !x.items[i].optional():
			first = min(first, x.called[x.end[i]])
		}
	}
	return first > next
}

// branch notes what could be next.
func (x *explorer) branch() {
	first := int32(len(x.choices))
	here, due := x.here.state, x.ends[x.here.end]
	leave := false
	for slot, i := range x.occupant {
		if !x.left(slot, i) {
			continue
		}
		it := &x.items[i]
		to, ok := it.effect.after(here)
		if !ok || it.effect.kind <= seesNot || x.blocked(i) {
			continue
		}
		if !x.refusalAhead {
			switch {
			case here != unseen && x.harmless(i):
				leave = true
				continue
			case !x.refused && it.optional() && to == unseen:
				continue // it would only be in the way
			}
		}
		x.offer(first, choice{op: i, to: to})
	}
	if leave {
		// Any other write can follow from there.
		offers := x.choices[first:]
		x.choices = x.choices[:int(first)+len(slices.DeleteFunc(offers, func(c choice) bool {
			k := x.items[c.op].effect.kind
			return k == writes
		}))]
		x.choices = append(x.choices, choice{op: -1, to: unseen})
	}
	needs := keyState(-1)
	if e := &x.items[due].effect; e.kind == sees || e.kind == swaps {
		needs = e.from
	}
	rank := func(c choice) int32 {
		switch {
		case c.op == due:
			return -2
		case c.to == needs:
			return -1
		case c.op < 0:
			return int32(len(x.items))
		}
		return x.end[c.op]
	}
	slices.SortStableFunc(x.choices[first:], func(a, b choice) int { return cmp.Compare(rank(a), rank(b)) })
	x.stack = append(x.stack, turn{x.here.end, x.here.state, first, first, int32(len(x.choices))})
	x.saved = append(x.saved, x.here.done...)
}

// offer adds a choice, unless there is one with the same effect that returns earlier (rule 2).
func (x *explorer) offer(first int32, c choice) {
	e := &x.items[c.op].effect
	for n := int(first); n < len(x.choices); n++ {
		if o := &x.choices[n]; x.items[o.op].effect.same(e) && x.exchangeable(o.op, c.op) {
			if x.end[c.op] < x.end[o.op] || x.end[c.op] == x.end[o.op] && c.op < o.op {
				o.op = c.op
			}
			return
		}
	}
	x.choices = append(x.choices, c)
}

// next goes to the next choice that was not tried. It returns false if there is none, or no step left.
func (x *explorer) next() bool {
	for len(x.stack) > 0 {
		t := &x.stack[len(x.stack)-1]
		if t.next < t.last {
			if x.steps >= x.budget {
				return false
			}
			x.steps++
			c := x.choices[t.next]
			t.next++
			x.here.end, x.here.state = t.end, c.to
			copy(x.here.done, x.saved[len(x.saved)-x.words:])
			if c.op >= 0 {
				x.do(int(x.slot[c.op]))
			}
			return true
		}
		x.choices = x.choices[:t.first]
		x.stack = x.stack[:len(x.stack)-1]
		x.saved = x.saved[:len(x.saved)-x.words]
	}
	return false
}
