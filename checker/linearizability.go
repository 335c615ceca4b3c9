package checker

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/anishathalye/porcupine"

	"raftsim/raft/kv"
)

// Linearizability (Herlihy and Wing, Linearizability: A Correctness Condition for Concurrent Objects, TOPLAS 12(3), 1990): every
// operation seems to take effect at one moment between its call and its return, on one store. It is local: a history is
// linearizable when that of every key is, so keys are checked one by one, in order.
//
// A key is settled by the first of three tiers that can:
//
//   - A witness, an order that is said to explain the history, such as that of the log, is verified. If it holds, it is
//     proof, whoever made it up. Gets that did not go through the log need no place in it (linearizability_witness.go).
//   - Where it is known which write each operation saw, the zone check of Gibbons and Korach (1997) decides in O(n log n)
//     (linearizability_zones.go).
//   - What is left is searched (linearizability_search.go), and if that takes long, searched again with what follows from the whole history for
//     when each operation took effect (linearizability_narrow.go).
//
// porcupine gets every violation: the few operations of the zone check's conflict (linearizability_conflict.go), or the
// searched key. If it finds a valid order, the checker has a bug, and the verdict is inconclusive.
//
// Before the last two tiers, values are replaced by the few states that matter, which also tells what each append did
// (linearizability_effects.go), and the history is cut where nothing is under way and the state is known
// (linearizability_segments.go). Both keep the answer as it is.
//
// An operation without a known outcome may have taken effect at any time after its call, or never; all tiers take it so.
//
// A client's operations on a key keep their order even where their times touch (linearizability_clients.go). Nothing
// is checked across keys, and times are trusted.

// DefaultBudget is the default number of search steps per key. It is ample for the built-in scenarios, and takes a
// few seconds to exhaust.
const DefaultBudget = 1_000_000

// Verdict is the result of a linearizability check.
type Verdict uint8

// Verdicts on a history.
const (
	VerdictLinearizable Verdict = iota + 1
	VerdictNotLinearizable
	// VerdictInconclusive means that the search ran out of budget, or that the checker has a bug ([Outcome.Fault]).
	VerdictInconclusive
)

// String returns the verdict in lower case.
func (v Verdict) String() string {
	switch v {
	case VerdictLinearizable:
		return "linearizable"
	case VerdictNotLinearizable:
		return "not linearizable"
	case VerdictInconclusive:
		return "inconclusive"
	}
	return "verdict?"
}

// Tier identifies the algorithm that reached a verdict.
type Tier uint8

// Tiers, from the cheapest to the most expensive.
const (
	// TierWitness verifies a given order, such as the log order.
	TierWitness Tier = iota + 1
	// TierZones is the zone check of Gibbons and Korach. Porcupine confirms each violation that it finds.
	TierZones
	// TierSearch searches for a valid order. Porcupine confirms each violation that it can within a step budget.
	TierSearch
)

// String returns the tier in lower case.
func (t Tier) String() string {
	switch t {
	case TierWitness:
		return "witness"
	case TierZones:
		return "zones"
	case TierSearch:
		return "search"
	}
	return "tier?"
}

// Outcome is a verdict with its evidence. The same history and budget give the same outcome on every machine.
type Outcome struct {
	Verdict Verdict
	// Tier is the algorithm that decided or gave up. For a linearizable history it is the most expensive one used.
	Tier Tier
	// Key is the first key, in sorted order, with this verdict. It is "" for a linearizable history.
	Key string
	// Steps is the number of search steps taken to reach the verdict, over all keys. Steps that examine more than about
	// 500 operations on average count as several.
	Steps int
	// Operations is the number of operations on Key, between From and To, that conflict or that exhausted the budget. To
	// includes the return of the last one.
	Operations int
	From, To   time.Duration
	// Fault describes a bug in the checker: porcupine contradicts a violation, or cannot confirm the zone check's. The
	// verdict is then inconclusive. Fault is normally "".
	Fault string

	view          view
	labels        Labels
	culprit       *Culprit
	culpritHandle int
	contention    *contention
	timeline      []timelineRow
}

// String describes the outcome in one line.
func (o Outcome) String() string {
	key := ""
	if o.Key != "" { // a register has none
		key = fmt.Sprintf("key %q: ", o.Key)
	}
	switch {
	case o.Fault != "":
		return fmt.Sprintf("%s%s, in %s; please report this with the history", key, o.Fault, o.where())
	case o.culprit != nil:
		return cmp.Or(o.labeledCulprit(), key+o.describeCulprit())
	case o.Verdict == VerdictNotLinearizable:
		return fmt.Sprintf("%sno valid order exists for %s", key, o.where())
	case o.Verdict == VerdictInconclusive:
		return fmt.Sprintf("%sthe search exhausted its step budget on %s", key, o.where())
	}
	return o.Verdict.String()
}

func (o Outcome) where() string {
	what := "1 operation"
	if o.Operations != 1 {
		what = fmt.Sprintf("%d operations", o.Operations)
	}
	return fmt.Sprintf("%s from %s to %s", what, o.labels.time(o.From), o.labels.time(o.To))
}

// Linearizable checks a history, using any order recorded by [History.SetOrder] as a hint. The budget limits the
// search steps per key; 0 or less means [DefaultBudget]. If one key exhausts the budget, the others are still
// checked, and a violation among them takes precedence. The outcome stays valid if h changes afterwards.
func Linearizable(h *History, budget int) Outcome {
	w := work{history: h}
	return w.check(budget, func(_ int, r *record) uint64 { return r.order })
}

// LinearizableWith is [Linearizable] with an explicit hint: witness[handle] is an operation's position in the
// execution order, or 0 if unknown. The witness may be short or nil. A wrong witness only costs time.
func LinearizableWith(h *History, witness []uint64, budget int) Outcome {
	w := work{history: h}
	return w.check(budget, func(i int, _ *record) uint64 {
		if i < len(witness) {
			return witness[i]
		}
		return 0
	})
}

// orderFunc returns an operation's position in the witness, or 0.
type orderFunc func(handle int, r *record) uint64

// check decides the whole history, key by key.
func (w *work) check(budget int, order orderFunc) Outcome {
	if budget <= 0 {
		budget = DefaultBudget
	}
	h, out := w.history, Outcome{Verdict: VerdictLinearizable, Tier: TierWitness}
	out.labels = h.notation()
	if len(h.records.packed) > 0 {
		w.checkLong(h, budget, order, longLimits{window: 1 << 13, batch: 1 << 18}, out.merge)
		return out
	}
	for _, k := range splitKeys(h) {
		w.items = k.items(h, order, w.items)
		found := w.key(w.items, h.initial, budget)
		found.Key, found.labels = k.name, h.notation()
		if found.Verdict == VerdictNotLinearizable {
			ops := make([]handled, len(k.handles))
			for i, handle := range k.handles {
				r := h.records.at(int(handle))
				ops[i] = handled{r.Operation, int(handle), order(int(handle), r)}
			}
			w.diagnose(&found, ops, h.initial, wholeKey, budget)
		}
		if !out.merge(found) {
			break
		}
	}
	return out
}

// merge adds the outcome of one key, and reports whether further keys can change the verdict.
func (o *Outcome) merge(key Outcome) bool {
	key.Steps += o.Steps
	switch {
	case key.Verdict == VerdictLinearizable && o.Verdict == VerdictLinearizable:
		o.Tier = max(o.Tier, key.Tier)
	case key.Verdict == VerdictNotLinearizable || o.Verdict == VerdictLinearizable:
		*o = key
	}
	o.Steps = key.Steps
	return o.Verdict != VerdictNotLinearizable
}

// item is an operation as the check sees it.
type item struct {
	op        *Operation
	call, ret time.Duration
	order     uint64
	// told is for an item that is not shown as it was recorded, else nil.
	told   *told
	effect effect
	// handle is the position in the order of recording.
	handle uint32
}

// optional says that the operation need not have taken effect.
func (it *item) optional() bool { return it.op.Unknown && it.ret == forever }

// oneKey is a key and the handles of its operations.
type oneKey struct {
	name    string
	handles []uint32
}

// splitKeys returns the keys of the history, sorted.
func splitKeys(h *History) []oneKey {
	places := make(map[string]uint32)
	var keys []oneKey
	var counts []int
	place := make([]uint32, h.records.count)
	total := 0
	for i := range h.records.count {
		r := h.records.at(i)
		if r.fate == discarded {
			continue
		}
		p, ok := places[r.Key]
		if !ok {
			p = uint32(len(keys))
			places[r.Key] = p
			keys = append(keys, oneKey{name: r.Key})
			counts = append(counts, 0)
		}
		place[i] = p
		counts[p]++
		total++
	}
	all := make([]uint32, total)
	for p := range keys {
		keys[p].handles, all = all[:0:counts[p]], all[counts[p]:]
	}
	for i := range h.records.count {
		if h.records.at(i).fate != discarded {
			k := &keys[place[i]]
			k.handles = append(k.handles, uint32(i))
		}
	}
	slices.SortFunc(keys, func(a, b oneKey) int { return cmp.Compare(a.name, b.name) })
	return keys
}

// items returns the key's operations in the order of calls, in place of what is in the buffer.
func (k *oneKey) items(h *History, order orderFunc, buffer []item) []item {
	items := slices.Grow(buffer[:0], len(k.handles))
	for _, i := range k.handles {
		r := h.records.at(int(i))
		ret := r.Return
		if r.Unknown {
			ret = forever
		}
		items = append(items, item{op: &r.Operation, call: r.Call, ret: ret, order: order(int(i), r), handle: i})
	}
	byCall(items)
	return items
}

// byCall sorts by the time of the call; a history that was recorded as it happened is sorted already.
func byCall(items []item) {
	order := func(a, b item) int { return cmp.Compare(a.call, b.call) }
	if !slices.IsSortedFunc(items, order) {
		slices.SortStableFunc(items, order)
	}
}

// work holds what one key after the other is checked in.
type work struct {
	history *History
	// clients caches [History.classifyClients].
	clients  map[uint64]clientKind
	returns  []time.Duration
	items    []item
	order    []item
	active   []*item
	values   values
	segments []segment
	zones    zoneCheck
	explorer explorer
	windows  windows
	// tuning replaces [defaultTuning] unless it is zero.
	tuning tuning
	// doubt is for tests: it makes porcupine disagree.
	doubt bool
}

// key checks one key's operations, which are in the order of calls, and alters them.
func (w *work) key(items []item, start string, budget int) Outcome {
	out := Outcome{Verdict: VerdictLinearizable, Tier: TierWitness}
	if w.witnessed(items, start) {
		return out
	}
	items, begin := w.values.effects(items, start)
	w.segments = cut(w.segments[:0], items, begin)
	for i, seg := range w.segments {
		found := w.segment(seg, budget-out.Steps)
		found.Tier = max(found.Tier, out.Tier)
		found.Steps += out.Steps
		out = found
		if out.Verdict == VerdictLinearizable {
			continue
		}
		shown, before := withContext(w.segments[:i+1])
		switch {
		case out.Tier != TierZones || shown <= 2*viewContext:
			out.view = w.view(w.segments[before : i+1])
		case w.zones.check(items[:through(w.segments[:i+1])], begin, &w.values) == violated:
			// The segment says too little without what came before, which is too much to show: the conflict is of both.
			again := w.confirm(w.zones.conflict.items, start)
			again.Steps += out.Steps
			out = again
		}
		return out
	}
	return w.checkTies(out, items, begin, budget)
}

// through is how many operations the segments have.
func through(segments []segment) (n int) {
	for _, s := range segments {
		n += len(s.items)
	}
	return n
}

// segment checks one segment.
func (w *work) segment(seg segment, budget int) Outcome {
	switch w.zones.check(seg.items, seg.start, &w.values) {
	case explained:
		return Outcome{Verdict: VerdictLinearizable, Tier: TierZones}
	case violated:
		return w.confirm(w.zones.conflict.items, w.values.name(seg.start))
	}
	out := Outcome{Verdict: VerdictLinearizable, Tier: TierSearch}
	found, steps := w.search(seg, budget)
	if out.Steps = steps; found != possible {
		out.Verdict = VerdictNotLinearizable
		out.Operations = len(seg.items)
		out.From, out.To = bounds(seg.items)
		if found == spent {
			out.Verdict = VerdictInconclusive
		}
	}
	return out
}

// confirm asks porcupine about what the zone check found. The budget is not the caller's: conflicts are small.
func (w *work) confirm(conflict []item, start string) Outcome {
	byCall(conflict)
	s := trial{start: start, budget: 100_000 + 100*len(conflict)}
	explained := w.run(&s, conflict) != w.doubt
	out := Outcome{Verdict: VerdictNotLinearizable, Tier: TierZones, Steps: s.steps, Operations: len(conflict), view: newView(conflict, start)}
	out.From, out.To = bounds(conflict)
	switch {
	case explained:
		out.Fault = "checker bug: the zone check found a violation, but porcupine found a valid order"
	case s.spent:
		out.Fault = "checker bug: the zone check found a violation that porcupine could not confirm within its budget"
	}
	if out.Fault != "" {
		out.Verdict = VerdictInconclusive
	}
	return out
}

// opinionBudget bounds porcupine's time and memory for a violation that the search has found.
const opinionBudget = 300_000

// porcupineFindsOrder reports whether porcupine finds a valid order of a key's operations within its budget. It gets
// them as recorded, so that it shares none of the search's preparations.
func (w *work) porcupineFindsOrder(ops []handled, start string) bool {
	// An unanswered read constrains nothing, but doubles porcupine's search.
	items := slices.DeleteFunc(itemsOf(ops, nil), func(it item) bool { return it.op.Unknown && it.op.Op == kv.Get })
	size := len(items) / 4 // each step copies two bits per operation, and an append copies the value
	for _, it := range items {
		size = max(size, len(it.op.Result.Value), len(it.op.Value))
	}
	s := trial{start: start, budget: opinionBudget / (1 + size/256), ties: w.findTies(items)}
	return w.run(&s, items) != w.doubt && !s.spent
}

// run asks porcupine whether some order explains the items.
func (w *work) run(s *trial, items []item) bool {
	asked := make([]porcupine.Operation, len(items))
	for i, it := range items {
		asked[i] = porcupine.Operation{Input: new(newInput(&it)), Output: i, Call: int64(it.call), Return: int64(it.ret)}
	}
	return porcupine.CheckOperations(s.ties.restrict(s.model()), asked)
}

func newInput(it *item) input {
	in := input{op: it.op}
	switch it.op.Op {
	case kv.Put, kv.CAS:
		in.writes = it.op.Value
	case kv.Delete:
		in.writes = ""
	}
	if it.told != nil {
		in.text = it.told.text
	}
	return in
}
