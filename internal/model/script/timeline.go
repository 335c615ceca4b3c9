package script

import (
	"slices"
	"strings"
	"time"
)

var (
	triggerKeys = []string{"at", "during", "when", "after"}
	verbKeys    = VerbsWith(0)
	entryKeys   = slices.Concat(triggerKeys, verbKeys,
		[]string{"for", "delay", "until", "on", "once_at", "activity", "repeat"})
)

// placed is an entry with what messages about it point at.
type placed struct {
	Entry
	trigger *node
	// awaitName is the name of an await as it was written. A repeat gives each round another.
	awaitName string
}

func (r *reader) timeline(n *node) {
	if n == nil {
		return
	}
	if n.kind == list && len(n.items) == 0 {
		return
	}
	items, ok := r.list(n, "entries")
	if !ok {
		return
	}
	r.verbs = map[string]bool{}
	r.awaits.defined = map[string]Position{}
	entries := r.entries(items, 0)
	r.checkAwaitUses()
	r.within(entries)
	slices.SortStableFunc(entries, func(a, b placed) int { return CompareEntries(a.Entry, b.Entry) })
	for _, e := range entries {
		if e.Added() { // [Rewrite] puts it into the line of another entry
			e.Position.Line = 0
		}
		r.to.Timeline = append(r.to.Timeline, e.Entry)
	}
}

// latest returns the latest time at which an entry without a milestone starts or ends.
func (t *Trigger) latest() time.Duration { return max(t.From+t.Spread+t.lengths().Max, t.To) }

// lengths and delays return the values of `for` and `delay`.
func (t *Trigger) lengths() DurationRange { return DurationRange{t.For, t.For + t.ForSpread} }
func (t *Trigger) delays() DurationRange  { return DurationRange{t.Delay, t.Delay + t.DelaySpread} }

// within reports the entries that end after the duration, each repeated one only once. An added entry other than a
// burst may do so, and is marked as late instead.
func (r *reader) within(entries []placed) {
	told := map[Position]bool{}
	for i, e := range entries {
		t := e.Trigger
		end := t.latest()
		burst, isBurst := e.Action.(Burst)
		if t.Kind == At {
			end += burst.Within
		}
		if t.Kind == When || end <= r.to.Duration || told[e.Position] {
			continue
		}
		if e.Added() && !isBurst {
			entries[i].Late = true
			continue
		}
		told[e.Position] = true
		switch {
		case e.Added():
			r.on(e.trigger, "the clients stop at the scenario's duration of %v; start the burst earlier", r.to.Duration)
		case e.Round > 0:
			r.on(e.trigger, "round %d of the repeat ends at %v, after the scenario's duration of %v",
				e.Round+1, end, r.to.Duration)
		case t.Spread+t.ForSpread > 0:
			r.on(e.trigger, "the entry may end at %v, after the scenario's duration of %v", end, r.to.Duration)
		case t.From <= r.to.Duration && t.Kind == At:
			r.on(e.trigger, "the burst ends at %v, after the scenario's duration of %v", end, r.to.Duration)
		case t.Kind == During:
			r.on(e.trigger, "%v..%v ends after the scenario's duration of %v", t.From, t.To, r.to.Duration)
		default:
			r.on(e.trigger, "%v is after the scenario's duration of %v", end, r.to.Duration)
		}
	}
}

// entries reads timeline entries, with repeats unrolled.
func (r *reader) entries(items []*node, depth int) []placed {
	var all []placed
	for _, n := range items {
		if r.full {
			return nil
		}
		if n.kind == mapping && has(n, "repeat") {
			all = append(all, r.repeat(n, depth)...)
		} else if e, ok := r.entry(n, depth); ok {
			all = append(all, e)
		}
		if len(all) > mostEntries {
			r.at(n.pos, "the timeline has %d entries with repeats expanded; the limit is %d", len(all), mostEntries)
			r.full = true
		}
	}
	return all
}

func (r *reader) entry(n *node, depth int) (placed, bool) {
	f, ok := r.mapping(n, inEntry, entryKeys)
	if !ok {
		return placed{}, false
	}
	e := placed{Entry: Entry{Position: n.pos, On: Selector{Kind: SelAll}}}
	sound := true

	triggers := f.among(triggerKeys)
	switch {
	case len(triggers) == 0 && !f.odd:
		r.at(n.pos, "the entry has no trigger; add at, during, when or after")
		sound = false
	case len(triggers) > 1:
		r.at(triggers[1].pos, "%s and %s cannot be combined; write two entries", triggers[0].key, triggers[1].key)
		sound = false
	case len(triggers) == 1:
		e.trigger = triggers[0].value
		e.Trigger, ok = r.trigger(triggers[0], depth)
		sound = sound && ok
	default:
		sound = false
	}

	actions := f.among(verbKeys)
	switch {
	case len(actions) == 0 && !f.odd:
		r.at(n.pos, "the entry has no action; add one of %s", join(verbKeys))
		return e, false
	case len(actions) > 1:
		r.at(actions[1].pos, "%s and %s are two actions; write two entries", actions[0].key, actions[1].key)
		return e, false
	case len(actions) == 0:
		return e, false
	}
	verb, row := actions[0], verbByKey[actions[0].key]
	r.verbs[verb.key] = true
	if len(triggers) == 1 && triggers[0].key == "during" && !row.Has(Undoable) {
		r.at(triggers[0].pos, "%s cannot be undone, so it has no end; use at", verb.key)
		sound = false
	}
	if e.Action, ok = row.read(r, verb.value); !ok {
		sound = false
	}
	if lasts := f.among([]string{"for"}); len(lasts) == 1 && len(triggers) == 1 {
		if !r.lasts(&e.Trigger, lasts[0], triggers[0].key, verb.key) {
			sound = false
		}
	}
	r.relativeTimes(f, &e.Trigger)
	if label := f.get("activity"); label != nil {
		e.Activity = r.activity(label)
	}
	if a, is := e.Action.(Await); is {
		e.awaitName = a.Name
	}
	if verb.key == "hold" && len(triggers) == 1 && triggers[0].key != "during" && f.get("for") == nil {
		r.at(triggers[0].pos, "hold needs an end, at which the messages are delivered; use during")
		sound = false
	}
	if disk, _ := e.Action.(SetDisk); disk.Stall != "" && sound && !e.Trigger.Ends() {
		r.at(verb.pos, "stall needs an end, at which the syncs proceed; use during")
		sound = false
	}
	if _, rot := e.Action.(RotDisk); rot && e.Trigger.Ends() {
		r.at(triggers[0].pos, "corruption cannot be undone; use at")
		sound = false
	}
	if on := f.among([]string{"on"}); len(on) == 1 {
		if !row.Has(TakesOn) {
			r.at(on[0].pos, "on cannot be used with %s, only with %s", verb.key, join(VerbsWith(TakesOn)))
			sound = false
		} else if a, is := e.Action.(SetNetwork); is && a.From != nil {
			r.at(on[0].pos, "from and to already select the links; leave out on")
			sound = false
		} else if e.On, ok = r.selector(on[0].value); !ok {
			sound = false
		}
	}
	if at := f.among([]string{"once_at"}); len(at) == 1 {
		sound = r.onceAt(&e.Entry, at[0], verb.key) && sound
	}
	return e, sound
}

// lasts reads `for`, the time after which an action is undone.
func (r *reader) lasts(t *Trigger, p pair, trigger, verb string) (ok bool) {
	switch {
	case trigger == "during":
		r.at(p.pos, "during already has an end; use for with at or when")
		return false
	case !verbByKey[verb].Has(Undoable):
		r.at(p.pos, "%s cannot be undone, so it has no end; leave out for", verb)
		return false
	}
	t.For, t.ForSpread, ok = r.timeAndSpread(p.value, time.Microsecond)
	if ok && t.Kind == At && t.Spread+t.ForSpread == 0 {
		*t = Trigger{Kind: During, From: t.From, To: t.From + t.For}
	}
	return ok
}

// timeAndSpread reads a time of at least low, or a range as its start and its width. A range from 0s starts at low.
func (r *reader) timeAndSpread(n *node, low time.Duration) (least, spread time.Duration, ok bool) {
	if !strings.Contains(n.text, "..") {
		least, ok = r.time(n, "ms", low)
		return least, 0, ok
	}
	t, ok := r.times(n, 0)
	if ok && t.Max < low {
		r.on(n, "%v is shorter than %v", t.Max, low)
		ok = false
	}
	least = max(t.Min, low)
	return least, max(t.Max-least, 0), ok
}

func (r *reader) trigger(p pair, depth int) (Trigger, bool) {
	switch p.key {
	case "at":
		if strings.Contains(p.value.text, "..") {
			t, ok := r.times(p.value, 0)
			return Trigger{Kind: At, From: t.Min, Spread: t.Max - t.Min}, ok
		}
		t, ok := r.time(p.value, "s", 0)
		return Trigger{Kind: At, From: t}, ok
	case "during":
		w, ok := r.window(p.value)
		return Trigger{Kind: During, From: w.Min, To: w.Max}, ok
	}
	if p.key == "after" {
		return r.after(p.value)
	}
	if depth > 0 {
		r.at(p.pos, "the %s trigger fires only once; move the entry out of the repeat", p.key)
		return Trigger{}, false
	}
	c, ok := r.milestone(p.value)
	return Trigger{Kind: When, Milestone: c}, ok
}

func (r *reader) transfer(n *node) (Action, bool) {
	s, ok := r.selector(n)
	one := s.Kind == SelFollower || s.Kind == SelNode || s.Kind == SelAwaited || s.Kind == SelRandom && s.Count == 1
	if ok && !one {
		r.on(n, "the target must be one node: follower, random(1) or a name")
		return nil, false
	}
	return Transfer{s}, ok
}

func (r *reader) cut(n *node) (Action, bool) {
	from, to, messages, ok := r.ends(n, "cut")
	return Cut{from, to, messages}, ok
}

func (r *reader) hold(n *node) (Action, bool) {
	from, to, messages, ok := r.ends(n, "hold")
	return Hold{from, to, messages}, ok
}

func (r *reader) heal(n *node) (Action, bool) { return Heal{}, r.only(n, "all") }

func (r *reader) applyTime(n *node) (Action, bool) {
	t, ok := r.times(n, 0)
	return SetApply{t}, ok
}

func (r *reader) partition(n *node) (Action, bool) {
	items, ok := r.list(n, "groups, like [[leader, follower], rest]")
	if !ok {
		return nil, false
	}
	if len(items) < 2 {
		r.on(n, "a partition needs at least two groups, like [[leader, follower], rest]")
		return nil, false
	}
	var p Partition
	var groups [][]pick
	var clients [][]int
	for _, item := range items {
		nodes, own := r.splitClients(item)
		clients = append(clients, own)
		if nodes == nil {
			p.Groups, groups = append(p.Groups, Selector{Kind: SelList}), append(groups, nil)
			continue
		}
		group, picks, sound := r.picks(nodes)
		ok = ok && sound
		p.Groups = append(p.Groups, group)
		groups = append(groups, picks)
	}
	p.placeClients(clients, r.to.ClientRegions() != nil)
	if single := (Selector{Kind: SelList, List: p.Groups}); ok && r.partsSingleNodes(p.Groups) {
		r.notice(n, "%v also separates these nodes from each other; to keep them together, write [%v, rest]", single, single)
	}
	return p, ok && r.overlap(items, groups)
}

// overlap validates the groups of a partition. They may share nodes, but a group within another separates nothing.
func (r *reader) overlap(items []*node, groups [][]pick) bool {
	if len(groups) > mostNodes {
		r.on(items[mostNodes], "a partition has at most %d groups", mostNodes)
		return false
	}
	var picked []pick
	holders := map[string][]int{}
	for g, group := range groups {
		shared := make([]int, g) // with each earlier group
		for _, p := range group {
			earlier := holders[p.String()]
			if !p.Shareable() || slices.Contains(earlier, g) {
				picked = append(picked, p)
				continue
			}
			if len(earlier) == 0 {
				picked = append(picked, p)
			}
			for _, other := range earlier {
				shared[other]++
			}
			holders[p.String()] = append(earlier, g)
		}
		for other, count := range shared {
			if count > 0 && count == min(len(group), len(groups[other])) {
				r.on(items[g], "one of groups %d and %d contains the other, so nothing separates them; "+
					"for a bridge n3, write [[n1, n3], [n2, n3]]", other+1, g+1)
				return false
			}
		}
	}
	// A single pick is beside a group of clients alone, where rest may stand for every node.
	return len(picked) == 1 || r.distinct(picked)
}

// partsSingleNodes says whether a partition names single nodes, and not all there are.
func (r *reader) partsSingleNodes(groups []Selector) bool {
	return len(groups) < r.to.Cluster.Nodes+len(r.joining) && !slices.ContainsFunc(groups, func(s Selector) bool {
		return s.Kind != SelNode && s.Kind != SelLeader && s.Kind != SelFollower && s.Kind != SelCandidate && s.Kind != SelLearner
	})
}

var (
	cutKeys = []string{"from", "to", "messages"}
	endKeys = cutKeys[:2]
)

// ends reads which links an action is about, and which messages on them.
func (r *reader) ends(n *node, verb string) (from, to Selector, messages []string, ok bool) {
	if n.kind == list || n.kind == scalar {
		r.on(n, "a %s has a direction; write {from: n1, to: n2}, and a second entry for the reverse", verb)
		return from, to, nil, false
	}
	f, ok := r.mapping(n, verb, cutKeys)
	if !ok {
		return from, to, nil, false
	}
	if n := f.get("messages"); n != nil {
		if messages, ok = r.names(n, "RPC", "RPCs", MessageNames()); !ok {
			return from, to, nil, false
		}
	}
	if isClients(f.get("from")) || isClients(f.get("to")) {
		from, to, ok = r.clientEnds(f, verb)
		return from, to, messages, ok
	}
	from, to, ok = r.nodeEnds(n, f, verb)
	return from, to, messages, ok
}

func isClients(n *node) bool { return n != nil && n.kind == scalar && n.text == clientsWord }

// clientEnds reads the ends of a cut between clients and nodes.
func (r *reader) clientEnds(f fields, verb string) (from, to Selector, ok bool) {
	clients := Selector{Kind: SelClients}
	at, other := f.get("from"), f.get("to")
	if !isClients(at) {
		at, other = other, at
	}
	switch {
	case verb != "cut":
		r.on(at, "%s applies only between nodes; use cut to disconnect clients", verb)
	case f.get("messages") != nil:
		r.on(f.get("messages"), "only RPCs between nodes can be selected; client links are cut entirely")
	case isClients(other):
		r.on(other, "clients do not talk to each other")
	default:
		s, ok := r.selector(orAll(other, at))
		if at == f.get("from") {
			return clients, s, ok
		}
		return s, clients, ok
	}
	return from, to, false
}

// orAll returns an end of a link, or the selector all if that end is left out.
func orAll(end, parent *node) *node {
	if end == nil {
		return &node{kind: scalar, pos: parent.pos, name: parent.name, text: "all"}
	}
	return end
}

// nodeEnds reads the ends of links between nodes.
func (r *reader) nodeEnds(n *node, f fields, verb string) (from, to Selector, ok bool) {
	if len(n.pairs) == 0 {
		r.on(n, "from or to is missing; a %s is {from: leader, to: followers}", verb)
		return from, to, false
	}
	from, fromPicks, fromOK := r.picks(orAll(f.get("from"), n))
	to, toPicks, toOK := r.picks(orAll(f.get("to"), n))
	if !fromOK || !toOK || f.odd {
		return from, to, false
	}
	isRest := func(picks []pick) bool { return len(picks) == 1 && picks[0].Kind == SelRest }
	switch {
	case isRest(fromPicks) && (isRest(toPicks) || to.Kind == SelAll), isRest(toPicks) && f.get("from") == nil:
		r.on(n, "rest means the nodes that the other end leaves; write {from: rest, to: leader}, or all for every node")
		return from, to, false
	case isRest(fromPicks):
		return fromPicks[0].Selector, to, r.distinct(slices.Concat(toPicks, fromPicks))
	case !r.distinct(fromPicks):
		return from, to, false
	}
	// The ends may share nodes, as in all the links into n1, unless rest is who `from` leaves.
	if slices.ContainsFunc(toPicks, func(p pick) bool { return p.Kind == SelRest }) {
		return from, to, r.distinct(slices.Concat(fromPicks, toPicks))
	}
	if !r.distinct(toPicks) {
		return from, to, false
	}
	a, b := fromPicks[0], toPicks[0]
	if len(fromPicks) == 1 && len(toPicks) == 1 && a.String() == b.String() && (a.Kind == SelNode || a.Kind == SelLeader) {
		r.on(b.at, "%s has no link to itself", b.String())
		return from, to, false
	}
	return from, to, true
}

// changeMapping reads the settings of an action, which needs at least one.
func (r *reader) changeMapping(n *node, action string, keys []string) (fields, bool) {
	f, ok := r.mapping(n, action, keys)
	if ok && len(n.pairs) == 0 {
		r.on(n, "nothing is changed; give one of %s", join(keys))
		return f, false
	}
	return f, ok
}

var timeoutsKeys = []string{"election", "heartbeat"}

func (r *reader) timeouts(n *node) (Action, bool) {
	f, ok := r.changeMapping(n, "timeouts", timeoutsKeys)
	if !ok {
		return nil, false
	}
	var t SetTimeouts
	if n := f.get("election"); n != nil {
		v, sound := r.times(n, lowestTimeout)
		t.Election, ok = &v, ok && sound
	}
	if n := f.get("heartbeat"); n != nil {
		v, sound := r.time(n, "ms", lowestTimeout)
		t.Heartbeat, ok = v, ok && sound
	}
	return t, ok
}

var timersKeys = []string{"late", "early"}

func (r *reader) timers(n *node) (Action, bool) {
	f, ok := r.changeMapping(n, "timers", timersKeys)
	if !ok {
		return nil, false
	}
	var t SetTimers
	for _, by := range []struct {
		key string
		to  **DurationRange
	}{{"late", &t.Late}, {"early", &t.Early}} {
		if n := f.get(by.key); n != nil {
			v, sound := r.times(n, 0)
			*by.to, ok = &v, ok && sound
		}
	}
	return t, ok
}

var burstKeys = []string{"requests", "within"}

func (r *reader) burst(n *node) (Action, bool) {
	var b Burst
	sound := true
	if n.kind == mapping {
		f, _ := r.mapping(n, "burst", burstKeys)
		sound = !f.odd
		if f.get("requests") == nil && !f.odd {
			r.on(n, "requests is missing; write {requests: 500, within: 500ms}")
			sound = false
		}
		if n := f.get("requests"); n != nil {
			v, ok := r.integer(n, 1, mostRequests)
			b.Requests, sound = v, sound && ok
		}
		if n := f.get("within"); n != nil {
			v, ok := r.time(n, "ms", time.Microsecond)
			b.Within, sound = v, sound && ok
		}
	} else {
		b.Requests, sound = r.integer(n, 1, mostRequests)
	}
	if r.to.Clients.Count == 0 {
		r.on(n, "a burst needs clients; add clients: {count: 1}")
		sound = false
	}
	return b, sound
}
