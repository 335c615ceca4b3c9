package checker

import (
	"cmp"
	"math/big"
	"slices"
	"time"

	"github.com/anishathalye/porcupine"
)

// Operations whose times touch are concurrent, unless they belong to one sequential client: its next call follows the
// return, even at the same reading of the clock. If two clients do that at one time, no adjustment of the times
// expresses both orders without also ordering the clients. The witness and the search therefore take these ties as
// explicit constraints. The zone check ignores them, so only its violations are final for a key that has any.

// IgnoreClientOrder declares that client IDs do not name sequential clients, so that only times order the operations.
// Without it, that is assumed only for an ID that has overlapping operations.
func (h *History) IgnoreClientOrder() { h.anonymous = true }

// tiedTo reports whether a client has called next at the time at which this operation returned. If either might have
// come first by their times, the order of recording decides.
func (it *item) tiedTo(next *item) bool {
	a, b := it.op, next.op
	return a.Client == b.Client && !a.Unknown && a.Return == b.Call && (!it.sameInstant(next) || it.handle < next.handle)
}

// sameInstant reports whether two operations were called at one time, and neither is known to have lasted beyond it.
func (it *item) sameInstant(other *item) bool {
	a, b := it.op, other.op
	return a.Call == b.Call && a.end() == a.Call && b.end() == b.Call
}

// clientKind says how far a history shows the order of a client's operations.
type clientKind uint8

const (
	// recordedInOrder is a sequential client whose operations are recorded in the order of their times.
	recordedInOrder clientKind = iota
	// recordedOutOfOrder is any other sequential client. The order of recording says nothing about it.
	recordedOutOfOrder
	// overlapping is an ID that has had several operations in flight.
	overlapping
)

// classifyClients returns the kind of each client, over all keys.
func (h *History) classifyClients() map[uint64]clientKind {
	kinds, ends := map[uint64]clientKind{}, map[uint64]time.Duration{}
	for _, r := range h.records.kept() {
		if end, seen := ends[r.Client]; seen && r.Call < end {
			kinds[r.Client] = recordedOutOfOrder
		}
		ends[r.Client] = r.end()
	}
	type span struct {
		client    uint64
		call, end time.Duration
	}
	var spans []span
	for _, r := range h.records.kept() {
		if kinds[r.Client] != recordedInOrder {
			spans = append(spans, span{r.Client, r.Call, r.end()})
		}
	}
	slices.SortFunc(spans, func(a, b span) int {
		return cmp.Or(cmp.Compare(a.client, b.client), cmp.Compare(a.call, b.call), cmp.Compare(a.end, b.end))
	})
	for i := 1; i < len(spans); i++ {
		if spans[i].client == spans[i-1].client && spans[i].call < spans[i-1].end {
			kinds[spans[i].client] = overlapping
		}
	}
	return kinds
}

// ties holds the constraints among the items of one search. Its slices are indexed like the items, or nil.
type ties struct {
	// after lists the items that must take effect before an item.
	after [][]int32
	// followed marks the items that appear in after.
	followed []bool
}

// findTies returns the ties among items, which are in call order.
func (w *work) findTies(items []item) (t ties) {
	if !w.ordersClients() {
		return t
	}
	order := make([]int32, len(items))
	for i := range order {
		order[i] = int32(i)
	}
	slices.SortFunc(order, func(i, j int32) int {
		a, b := &items[i], &items[j]
		return cmp.Or(cmp.Compare(a.op.Call, b.op.Call), cmp.Compare(a.op.end(), b.op.end()),
			cmp.Compare(a.handle, b.handle))
	})
	// A client's completed operations form a sequence of groups. The order within a group is unknown.
	type groups struct{ previous, latest []int32 }
	clients := map[uint64]*groups{}
	for k, i := range order {
		it := &items[i]
		g := clients[it.op.Client]
		if g == nil {
			g = &groups{}
			clients[it.op.Client] = g
		}
		var after []int32
		grouped := false
		if len(g.latest) > 0 && items[g.latest[0]].tiedTo(it) && w.kindOf(it.op.Client) != overlapping {
			after = g.latest
			grouped = items[after[0]].sameInstant(it) && w.kindOf(it.op.Client) == recordedOutOfOrder
		}
		if grouped {
			after = g.previous
		}
		t.add(i, after, len(items))
		switch {
		case it.op.Unknown:
		case grouped:
			g.latest = append(g.latest, i)
		default:
			g.previous, g.latest = after, order[k:k+1:k+1]
		}
	}
	return t
}

func (t *ties) add(i int32, after []int32, items int) {
	if len(after) == 0 {
		return
	}
	if t.after == nil {
		t.after, t.followed = make([][]int32, items), make([]bool, items)
	}
	t.after[i] = after
	for _, earlier := range after {
		t.followed[earlier] = true
	}
}

// restrict makes a model obey the ties, which porcupine cannot tell from the times. An operation's output is its index.
// porcupine compares two states only after the same operations, so Equal and Hash can ignore which those are.
func (t ties) restrict(m porcupine.Model) porcupine.Model {
	if t.after == nil {
		return m
	}
	type state struct {
		value any
		done  *big.Int
	}
	return porcupine.Model{
		Init: func() any { return state{m.Init(), new(big.Int)} },
		Step: func(before, input, output any) (bool, any) {
			s, i := before.(state), output.(int)
			ok, value := m.Step(s.value, input, nil)
			if !ok || slices.ContainsFunc(t.after[i], func(j int32) bool { return s.done.Bit(int(j)) == 0 }) {
				return false, before
			}
			return true, state{value, new(big.Int).SetBit(s.done, i, 1)}
		},
		Equal: func(a, b any) bool { return m.Equal(a.(state).value, b.(state).value) },
		Hash:  func(s any) uint64 { return m.Hash(s.(state).value) },
	}
}

func (w *work) ordersClients() bool { return w.history != nil && !w.history.anonymous }

func (w *work) kindOf(client uint64) clientKind {
	if w.clients == nil {
		w.clients = w.history.classifyClients()
	}
	return w.clients[client]
}

// checkTies searches a key again with its ties, if it has any. out is its outcome without them, which is no violation,
// and w.segments holds its segments.
func (w *work) checkTies(out Outcome, items []item, start keyState, budget int) Outcome {
	x := &w.explorer
	x.ties = w.findTies(items)
	if x.after == nil {
		return out
	}
	// The zone check needs no budget, so the length of a history alone must not exhaust it.
	found, steps := w.search(segment{items, start}, max(budget-out.Steps, stepsPerTiedItem*len(items)))
	x.ties = ties{}
	out = Outcome{Verdict: VerdictLinearizable, Tier: TierSearch, Steps: out.Steps + steps}
	if found == possible {
		return out
	}
	out.Verdict = VerdictNotLinearizable
	if found == spent {
		out.Verdict = VerdictInconclusive
	}
	// Segments do not overlap, so narrowing leaves each item within the indexes of its segment.
	last := 0
	for stuck := int(x.ends[x.furthest]); stuck >= len(w.segments[last].items); last++ {
		stuck -= len(w.segments[last].items)
	}
	_, first := withContext(w.segments[:last+1])
	out.Operations, out.view = len(w.segments[last].items), w.view(w.segments[first:last+1])
	out.From, out.To = bounds(w.segments[last].items)
	return out
}

const stepsPerTiedItem = 8

// blocked reports whether an operation in flight still waits for an earlier one of its client.
func (x *explorer) blocked(i int32) bool { return x.after != nil && x.anyLeft(x.after[i]) }

func (x *explorer) anyLeft(ops []int32) bool { return slices.ContainsFunc(ops, x.left) }

// urgent reports whether an open operation is the next to return, or may block another.
func (x *explorer) urgent(i int32) bool {
	return x.end[i] == x.here.end || x.after != nil && x.followed[i] && x.items[i].ret == x.items[x.ends[x.here.end]].ret
}

// exchangeable reports whether rule 2 of the search holds for two operations with the same effect. If they return at
// the same time, the exchange could move one behind the next operation of its client.
func (x *explorer) exchangeable(i, j int32) bool {
	return x.after == nil || x.items[i].ret != x.items[j].ret || !x.followed[i] && !x.followed[j]
}
