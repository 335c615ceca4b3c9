package checker

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"sort"
	"strings"
	"time"

	"raftsim/raft/kv"
)

// Culprit is the first operation on a key, in order of return, whose result is impossible: the key's history is
// linearizable until just before this operation returns. It is a get or a cas.
type Culprit struct {
	Operation Operation
	// File and Line locate the operation in a history that was read from a file. See [Labels].
	File string
	Line int
	// Client names the client, and Value is the value that it observed. For a cas that failed without reporting a
	// value, Value is the value that it compared with. Both use the notation of the history's [Labels].
	Client, Value string
	// Possible lists the values that the operation could have observed, in the same notation.
	Possible []string
	// Partial reports whether values other than those listed may be possible too.
	Partial bool
}

// Culprit returns the operation that makes the history non-linearizable. It returns nil for other verdicts, and if
// the search ran out of budget before it had isolated one operation.
func (o Outcome) Culprit() *Culprit { return o.culprit }

func (o Outcome) culpritPosition() string {
	return cmp.Or(o.labels.place(o.culpritHandle), "at "+o.labels.time(o.culprit.Operation.Return))
}

// labeledCulprit returns the description that the history's labels give, or "".
func (o Outcome) labeledCulprit() string {
	if o.labels.Culprit == nil {
		return ""
	}
	return o.labels.Culprit(o.Key, o.culprit, o.culpritPosition())
}

// describeCulprit returns a sentence such as `client 2 read "a" (line 6), expected "b"`.
func (o Outcome) describeCulprit() string {
	const maxListed = 8
	c, op := o.culprit, &o.culprit.Operation
	focus := 0
	if len(c.Possible) > 0 {
		focus = commonPrefix([]rune(c.Value), []rune(c.Possible[0]))
	}
	var listed []string
	for _, v := range c.Possible[:min(len(c.Possible), maxListed)] {
		listed = append(listed, elide(v, focus))
	}
	possible := strings.Join(listed, " or ")
	if c.Partial || len(c.Possible) > maxListed {
		possible = "for example " + possible
	}
	where := o.culpritPosition()
	action, link := " read "+elide(c.Value, focus), "expected"
	if op.Op == kv.CAS {
		action = fmt.Sprintf("'s cas from %s to %s ", o.labels.brief(op.Expect), o.labels.brief(op.Value))
		link = "but the value was"
		switch {
		case op.Untold && op.Value == op.Expect:
			action = " found a value other than " + elide(c.Value, focus)
		case op.Untold:
			action += "failed"
		case !op.Result.Swapped:
			action += "failed and returned " + elide(c.Value, focus)
		case op.Result.Value != op.Expect:
			action += "succeeded and returned " + elide(c.Value, focus)
		default:
			action += "succeeded"
		}
	}
	if o.contention != nil {
		return fmt.Sprintf("client %s%s (%s), but %s", c.Client, action, where, o.describeContention())
	}
	if len(listed) == 0 {
		return fmt.Sprintf("client %s%s (%s), which no order of the operations allows", c.Client, action, where)
	}
	return fmt.Sprintf("client %s%s (%s), %s %s", c.Client, action, where, link, possible)
}

func commonPrefix(a, b []rune) (n int) {
	for n < min(len(a), len(b)) && a[n] == b[n] {
		n++
	}
	return n
}

// handled is a copy of an operation with its handle and its position in the witness.
type handled struct {
	Operation
	handle int
	order  uint64
}

// itemsOf overwrites buffer with the items of ops, in call order. The items point into ops.
func itemsOf(ops []handled, buffer []item) []item {
	items := slices.Grow(buffer[:0], len(ops))
	for i := range ops {
		o := &ops[i]
		items = append(items,
			item{op: &o.Operation, call: o.Call, ret: o.deadline(), order: o.order, handle: uint32(o.handle)})
	}
	byCall(items)
	return items
}

// diagnosis finds the culprit among the operations of one key. Linearizability is prefix-closed, so a binary search
// over prefixes finds the shortest that fails.
type diagnosis struct {
	*work
	// ops are sorted by deadline.
	ops   []handled
	start string
	// budget is the number of steps left for all probes together.
	budget int
}

// listingWork is a number of steps, or of checked operations, that takes a fraction of a second.
const listingWork = 250_000

// wholeKey is the since argument of diagnose for a key's complete history.
const wholeKey time.Duration = math.MinInt64

// diagnose has porcupine confirm the violation just found in ops, and adds the culprit. It reorders ops. If they are an
// excerpt, since is its start: an earlier write may have taken effect before the excerpt, so its value is not
// listed as possible.
func (w *work) diagnose(out *Outcome, ops []handled, start string, since time.Duration, budget int) {
	hint := out.To
	if x := &w.explorer; out.Tier == TierSearch {
		if w.porcupineFindsOrder(ops, start) {
			out.Verdict = VerdictInconclusive
			out.Fault = "checker bug: the search found a violation, but porcupine found a valid order"
			return
		}
		if len(x.ends) > 0 {
			hint = max(out.From, x.items[x.ends[x.furthest]].ret)
		}
	}
	slices.SortStableFunc(ops, func(a, b handled) int {
		return cmp.Or(cmp.Compare(a.deadline(), b.deadline()), cmp.Compare(a.Call, b.Call))
	})
	d := diagnosis{work: w, ops: ops, start: start, budget: min(max(budget, DefaultBudget), math.MaxInt/2)}
	d.budget += 16 * len(ops) // even an easy probe takes steps
	at, ok := d.firstFailure(hint)
	if !ok {
		return
	}
	op, l := ops[at], &out.labels
	c := &Culprit{Operation: op.Operation, Client: l.client(op.Client), Value: l.value(op.Result.Value)}
	if op.Untold {
		c.Value = l.value(op.Expect)
	}
	c.File, c.Line = l.position(op.handle)
	// Each value takes another check of the key. Listing them may cost about as much as the verdict, or listingWork.
	d.budget = max(2*out.Steps, listingWork)
	candidates, exhaustive := d.candidates(at, since, 1+listingWork/(at+1))
	c.Partial = !exhaustive
	var possible []string
	for _, v := range candidates {
		ops[at].Operation = Operation{
			Client: op.Client, Op: kv.Get, Result: kv.Result{Value: v}, Call: op.Call, Return: op.Return,
		}
		switch d.probe(at) {
		case VerdictLinearizable:
			possible, c.Possible = append(possible, v), append(c.Possible, l.value(v))
		case VerdictInconclusive:
			c.Partial = true
		}
	}
	ops[at] = op
	if op.Op == kv.CAS && op.Result.Swapped && op.Result.Value == op.Expect && slices.Contains(possible, op.Expect) {
		d.budget = max(d.budget, DefaultBudget/2)
		out.contention = d.contentionOf(at)
	}
	out.culprit, out.culpritHandle, out.timeline = c, op.handle, timelineAround(ops, at, possible)
}

// firstFailure returns the index of the culprit, which is expected to return near hint.
func (d *diagnosis) firstFailure(hint time.Duration) (int, bool) {
	passes := -1
	fails := sort.Search(len(d.ops), func(i int) bool { return d.ops[i].deadline() == forever }) - 1
	next := sort.Search(fails+1, func(i int) bool { return d.ops[i].Return > hint }) - 1
	certain := true
	for stride := 1; passes+1 < fails; stride = min(8*stride, len(d.ops)) {
		next = min(max(next, passes+1), fails-1)
		if verdict := d.probe(next); verdict == VerdictNotLinearizable {
			fails = next
			next = max(fails-stride, (passes+fails)/2)
		} else {
			passes, certain = next, verdict == VerdictLinearizable
			next = min(passes+stride, (passes+fails)/2)
		}
	}
	return fails, certain && fails >= 0 && (d.ops[fails].Op == kv.Get || d.ops[fails].Op == kv.CAS)
}

// probe checks the history as it stood when ops[last] returned.
func (d *diagnosis) probe(last int) Verdict {
	d.items = itemsOf(d.ops[:last+1], d.items)
	for i := last + 1; i < len(d.ops); i++ {
		if o := &d.ops[i]; o.Call <= d.ops[last].Return && o.mayWrite() {
			inFlight := o.unanswered()
			d.items = append(d.items,
				item{op: &inFlight, call: o.Call, ret: forever, order: o.order, handle: uint32(o.handle)})
		}
	}
	byCall(d.items)
	out := d.key(d.items, d.start, max(d.budget/2, 1))
	d.budget -= out.Steps
	return out.Verdict
}

// candidates returns the values that ops[at] might have observed, and reports whether there can be no others. If
// there are more than affordable, it returns those of the latest calls, which are the likeliest.
func (d *diagnosis) candidates(at int, since time.Duration, affordable int) (values []string, exhaustive bool) {
	const maxCandidates = 64
	culprit := &d.ops[at]
	// An operation that returned before horizon is superseded by one that certainly precedes the culprit.
	horizon := wholeKey
	for i := range d.ops[:at] {
		if _, ok := d.ops[i].leaves(); ok && d.ops[i].Return < culprit.Call {
			horizon = max(horizon, d.ops[i].Call)
		}
	}
	var bases, appends []*Operation
	if horizon == wholeKey {
		bases = append(bases, &Operation{Op: kv.Put, Value: d.start, Call: wholeKey})
	}
	for i := range d.ops {
		o := &d.ops[i].Operation
		switch _, ok := o.leaves(); {
		case i == at || o.deadline() < horizon || o.Call > culprit.Return || o.Call < since:
		case o.Op == kv.Append:
			appends = append(appends, o)
		case ok:
			bases = append(bases, o)
		}
	}
	if affordable < min(maxCandidates, 2*len(bases)) {
		slices.SortStableFunc(bases, func(a, b *Operation) int { return cmp.Compare(b.Call, a.Call) })
	}
	for _, base := range bases {
		value, _ := base.leaves()
		// Concurrent appends have too many orders to list. Try the completed ones in order of return.
		extended := value
		for _, a := range appends {
			included := a.Call <= base.deadline() && strings.Contains(value, a.Value)
			precedes := a.deadline() < culprit.Call || a.deadline() == culprit.Call && a.Client == culprit.Client
			if precedes && a.Return >= base.Call && !included {
				extended += a.Value
			}
		}
		for _, v := range []string{extended, value} {
			if !slices.Contains(values, v) {
				values = append(values, v)
			}
		}
		if len(values) > min(maxCandidates, affordable) {
			return values[:min(len(values), affordable)], false
		}
	}
	return values, len(appends) == 0 && since == wholeKey
}
