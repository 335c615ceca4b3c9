package script

import (
	"math"
	"slices"
	"strings"
	"time"
)

const (
	// mostEntries bounds a timeline with its repeats unrolled.
	mostEntries = 10_000
	// mostNested bounds repeats within repeats.
	mostNested = 3
)

var repeatKeys = []string{"repeat", "every", "timeline"}

// repeat reads a group of entries that recurs, and returns the entries of all its rounds.
func (r *reader) repeat(n *node, depth int) []placed {
	f, _ := r.mapping(n, "a repeat", repeatKeys)
	if depth == mostNested {
		r.at(n.pos, "repeats are nested deeper than %d", mostNested)
		return nil
	}
	rounds, every, sound := 0, time.Duration(0), true
	if n := f.get("repeat"); n != nil {
		rounds, sound = r.integer(n, 1, mostEntries)
	}
	if n := f.get("every"); n != nil {
		v, ok := r.time(n, "ms", time.Microsecond)
		every, sound = v, sound && ok
	}
	body := f.get("timeline")
	if body == nil {
		if !f.odd {
			r.at(n.pos, "timeline is missing: the entries to repeat")
		}
		return nil
	}
	items, ok := r.list(body, "entries")
	if !ok {
		return nil
	}
	before := len(r.errs) + r.more
	entries := r.entries(items, depth+1)
	if !sound || rounds == 0 || len(r.errs)+r.more > before {
		return nil
	}
	if len(entries)*rounds > mostEntries {
		r.on(f.get("repeat"), "%d rounds of %d entries; a timeline has at most %d", rounds, len(entries), mostEntries)
		r.full = true
		return nil
	}
	g := &group{entries: entries, rounds: rounds, every: every, at: f.get("repeat")}
	if every == 0 && !slices.ContainsFunc(entries, isAwait) {
		g.every = span(entries)
		if g.every == 0 && rounds > 1 {
			r.on(g.at, "all entries start at the same time; set the interval between rounds with every")
			return nil
		}
	}
	all := r.unroll(g)
	if len(r.errs)+r.more > before {
		return nil
	}
	return all
}

// group is a repeat with the entries of its first round.
type group struct {
	entries []placed
	rounds  int
	// every is 0 if each round starts when the last await of the previous round completes.
	every time.Duration
	at    *node
}

// unroll returns the entries of all rounds. It stops at the first error.
func (r *reader) unroll(g *group) []placed {
	// An entry of a repeat within this one recurs several times in each round.
	perRound := map[Position]int{}
	for _, e := range g.entries {
		perRound[e.Position]++
	}
	all := make([]placed, 0, len(g.entries)*g.rounds)
	start, previousAwait := earliest(g.entries), ""
	for k := range g.rounds {
		round := slices.Clone(g.entries)
		for i := range round {
			round[i].Round += k * perRound[round[i].Position]
		}
		names, ok := r.roundNames(g, round, k)
		if !ok {
			return nil
		}
		lastAwait := ""
		for _, e := range round {
			_, followsOwnAwait := names[e.Trigger.After]
			e.renameAwaits(names)
			switch {
			case k == 0 || followsOwnAwait:
			case g.every > 0:
				ok = r.postpone(&e, time.Duration(k)*g.every)
			default:
				ok = r.follow(&e, previousAwait, start)
			}
			if !ok {
				return nil
			}
			if a, is := e.Action.(Await); is {
				lastAwait = a.Name
			}
			all = append(all, e)
		}
		previousAwait = lastAwait
	}
	return all
}

// postpone makes an entry start later, and reports whether it can.
func (r *reader) postpone(e *placed, by time.Duration) bool {
	t := &e.Trigger
	switch t.Kind {
	case When:
		t.Delay += by
	case During:
		t.From, t.To = t.From+by, t.To+by
	default:
		t.From += by
	}
	if t.delays().Max > r.to.Duration {
		r.on(e.trigger, "round %d of the repeat has a delay of %v, longer than the scenario's duration of %v",
			e.Round+1, t.delays().Max, r.to.Duration)
	}
	return t.delays().Max <= r.to.Duration
}

// follow makes an entry's time count from an await instead of from start, and reports whether it can.
func (r *reader) follow(e *placed, await string, start time.Duration) bool {
	t := e.Trigger
	if t.Kind == When || t.Spread > 0 {
		r.on(e.trigger, "this time cannot count from the await that ends the previous round; "+
			"give a single time, or set the interval between rounds with every")
		return false
	}
	e.Trigger = Trigger{
		Kind: When, After: await, Delay: t.From - start, For: t.For, ForSpread: t.ForSpread, Until: t.Until,
	}
	if t.Kind == During {
		e.Trigger.For = t.To - t.From
	}
	return true
}

// earliest returns the start of the first entry that has a time.
func earliest(entries []placed) time.Duration {
	first := time.Duration(math.MaxInt64)
	for _, e := range entries {
		if e.Trigger.Kind != When {
			first = min(first, e.Trigger.From)
		}
	}
	return first
}

// span returns the time from the start of the first entry to the end of the last. A delay counts as a time.
func span(entries []placed) time.Duration {
	var first, last time.Duration
	for i, e := range entries {
		t := &e.Trigger
		if i == 0 || t.From+t.Delay < first {
			first = t.From + t.Delay
		}
		last = max(last, t.latest()+t.delays().Max)
	}
	return last - first
}

func join(words []string) string { return strings.Join(words, ", ") }
