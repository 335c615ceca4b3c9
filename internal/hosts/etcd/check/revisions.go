package check

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"sort"
	"strings"

	"raftsim/internal/failure"
	"raftsim/internal/hosts/etcd/api"
	"raftsim/raft/raftdef"
)

// account is one member's account of a revision: the events on a watch of all keys, or an acknowledged write.
type account struct {
	node   raftdef.NodeID
	at     Moment
	events []api.Event
	op     *Op
}

func (a *account) String() string {
	if a.op != nil {
		return fmt.Sprintf("%v acknowledged it at %v for %v", a.node, a.at, a.op.Request)
	}
	return fmt.Sprintf("a watch on %v received it at %v as %s", a.node, a.at, describeEvents(a.events))
}

// puts returns the keys and values that the revision has written.
func (a *account) puts() (puts []api.Put) {
	for _, e := range a.events {
		if !e.Deleted {
			puts = append(puts, api.Put{Key: e.Key, Value: e.Value})
		}
	}
	if a.op != nil {
		for step := range executedSteps(a.op.Request, &a.op.Response) {
			if p, ok := step.(*api.Put); ok && !p.IgnoreValue {
				puts = append(puts, api.Put{Key: p.Key, Value: p.Value})
			}
		}
	}
	return puts
}

func describeEvents(events []api.Event) string {
	texts := make([]string, len(events))
	for i, e := range events {
		if texts[i] = e.KeyValue.String(); e.Deleted {
			texts[i] = "the deletion of " + e.Key
		}
	}
	return cmp.Or(strings.Join(texts, ", "), "no change")
}

// revision is what is known about one revision.
type revision struct {
	number int64
	// watched is the fullest account from a watch, and acknowledged the one from a response. Either may be nil.
	watched, acknowledged *account
	// doubtful is set if the only watches that saw the revision began with it, so a compaction may have hidden a part.
	doubtful bool
	// seen is the moment of the first account.
	seen Moment
	// changes is the result of the replay. Unless exact is set, the revision may have changed more.
	changes []api.Event
	exact   bool
}

// sighting proves that a revision existed at a moment.
type sighting struct {
	revision int64
	node     raftdef.NodeID
	at       Moment
}

// revisionLog is the store's history as the clients saw it.
type revisionLog struct {
	byNumber map[int64]*revision
	ordered  []*revision
	// sightings holds each new highest revision, in order.
	sightings []sighting
}

// highestBefore returns the highest revision that any client had seen before a moment.
func (l *revisionLog) highestBefore(m Moment) sighting {
	if i := sort.Search(len(l.sightings), func(i int) bool { return !l.sightings[i].at.before(m) }); i > 0 {
		return l.sightings[i-1]
	}
	return sighting{}
}

// intactUntil returns a moment before which a broken revision cannot have affected any response. If a member has lost
// a revision, the conflict may show only at the next one, so the moment is when the one before it was first seen.
func (l *revisionLog) intactUntil(broken *finding) Moment {
	for _, s := range l.sightings {
		if s.revision >= int64(broken.Fields.Count)-1 && s.at.before(broken.at) {
			return s.at
		}
	}
	return broken.at
}

// from returns the revisions that are at least first.
func (l *revisionLog) from(first int64) []*revision {
	return l.ordered[sort.Search(len(l.ordered), func(i int) bool { return l.ordered[i].number >= first }):]
}

// collectRevisions fills the log, and returns the first revision on which two accounts disagree.
func (c *checker) collectRevisions() *finding {
	accounts, doubtful := map[int64][]*account{}, map[*account]bool{}
	for _, w := range c.Watches {
		if w.Span != api.AllKeys() || w.NoPut || w.NoDelete {
			continue
		}
		for _, a := range w.accounts() {
			number := a.events[0].Mod
			accounts[number], doubtful[a] = append(accounts[number], a), number == w.Start
		}
	}
	for _, o := range c.Ops {
		if number := o.Response.Revision; o.wrote() {
			accounts[number] = append(accounts[number], &account{node: o.Node, at: o.Return, op: o})
		}
	}
	c.collectSightings()
	c.log.byNumber = map[int64]*revision{}
	rejected := c.rejectedPuts()
	for _, number := range slices.Sorted(maps.Keys(accounts)) {
		all := accounts[number]
		slices.SortStableFunc(all, func(a, b *account) int { return cmp.Compare(a.at.Seq, b.at.Seq) })
		if f := appliedDespiteRejection(number, all, rejected); f != nil {
			return f
		}
		r := &revision{number: number, seen: all[0].at, doubtful: true}
		for _, a := range all {
			if other := r.merge(a); other != nil {
				return disagreement(number, other, a, accounts)
			}
			r.doubtful = r.doubtful && (a.op != nil || doubtful[a])
		}
		c.log.byNumber[number], c.log.ordered = r, append(c.log.ordered, r)
	}
	return nil
}

// accounts groups a watch's events by revision. It leaves out those that repeat or go back.
func (w *Watch) accounts() (all []*account) {
	var last *account
	for _, m := range w.Messages {
		for _, e := range m.Events {
			switch {
			case last == nil || e.Mod > last.events[0].Mod:
				last = &account{node: w.Node, at: m.Moment, events: []api.Event{e.Event}}
				all = append(all, last)
			case e.Mod == last.events[0].Mod && !slices.Contains(last.events, e.Event):
				last.events = append(last.events, e.Event)
			}
		}
	}
	return all
}

func (c *checker) collectSightings() {
	var all []sighting
	for _, o := range c.Ops {
		if o.Outcome == Succeeded && (o.accessesKeys() || o.linearizable()) {
			all = append(all, sighting{o.Response.Revision, o.Node, o.Return})
		}
	}
	for _, w := range c.Watches {
		for _, m := range w.Messages {
			if n := len(m.Events); n > 0 {
				all = append(all, sighting{m.Events[n-1].Mod, w.Node, m.Moment})
			}
		}
	}
	slices.SortFunc(all, func(a, b sighting) int { return cmp.Compare(a.at.Seq, b.at.Seq) })
	var highest int64
	for _, s := range all {
		if s.revision > highest {
			highest, c.log.sightings = s.revision, append(c.log.sightings, s)
		}
	}
}

// rejectedPuts returns the rejected requests by the keys and values that they would have written.
func (c *checker) rejectedPuts() map[api.Put]*Op {
	puts := map[api.Put]*Op{}
	for _, o := range c.Ops {
		if o.Outcome != Rejected {
			continue
		}
		for step := range allSteps(o.Request) {
			if p, ok := step.(*api.Put); ok && !p.IgnoreValue {
				puts[api.Put{Key: p.Key, Value: p.Value}] = o
			}
		}
	}
	return puts
}

func appliedDespiteRejection(number int64, accounts []*account, rejected map[api.Put]*Op) *finding {
	for _, a := range accounts {
		for _, p := range a.puts() {
			if o := rejected[p]; o != nil {
				return found(rejectedWrite, o.Node, a.at, number, "%v rejected a write with %q, but %v applied it as "+
					"revision %d", o.Node, o.Rejection, a.node, number).because("the request was %v, and %v", o, a)
			}
		}
	}
	return nil
}

// merge adds an account, unless it contradicts an earlier one, which it then returns. An account that only lacks events
// is left to the checks of watches.
func (r *revision) merge(a *account) (contradicted *account) {
	if a.op != nil {
		if r.acknowledged != nil {
			return r.acknowledged
		}
		if r.acknowledged = a; r.watched != nil && !mayCause(a, r.watched) {
			return r.watched
		}
		return nil
	}
	switch {
	case r.acknowledged != nil && !mayCause(r.acknowledged, a):
		return r.acknowledged
	case r.watched == nil || len(a.events) > len(r.watched.events) && isSubsequence(r.watched.events, a.events):
		r.watched = a
	case !isSubsequence(a.events, r.watched.events):
		return r.watched
	}
	return nil
}

// mayCause reports whether any event of a watch belongs to an acknowledged write. The replay compares the details.
func mayCause(write, watched *account) bool {
	for step := range executedSteps(write.op.Request, &write.op.Response) {
		for _, e := range watched.events {
			switch q := step.(type) {
			case *api.Put:
				if !e.Deleted && e.Key == q.Key && (q.IgnoreValue || e.Value == q.Value) {
					return true
				}
			case *api.Delete:
				if e.Deleted && q.Contains(e.Key) {
					return true
				}
			}
		}
	}
	return false
}

func isSubsequence(part, whole []api.Event) bool {
	for _, e := range whole {
		if len(part) > 0 && part[0] == e {
			part = part[1:]
		}
	}
	return len(part) == 0
}

// disagreement describes two accounts of a revision that contradict each other.
func disagreement(number int64, first, second *account, accounts map[int64][]*account) *finding {
	var f *finding
	ofPut := otherRevision(number, accounts, first, second)
	switch other := cmp.Or(ofPut, laterDeletion(number, accounts, first), laterDeletion(number, accounts, second)); {
	case slices.Equal(first.puts(), second.puts()) && len(first.puts()) > 0:
		f = found(membersDiffer, second.node, second.at, number,
			"%v and %v differ in the result of the write at revision %d", first.node, second.node, number)
	case other != 0:
		f = found(revisionsDiverge, second.node, second.at, number,
			"%v and %v disagree about revision %d, because one write has both that revision and %d",
			first.node, second.node, number, other)
		if ofPut == 0 {
			f.Fields = failure.Formerly(f.Fields, revisionReused)
		}
	default:
		f = found(revisionReused, second.node, second.at, number,
			"%v gave revision %d to another write than %v had", second.node, number, first.node)
	}
	f.Fields.Peer = first.node
	return f.because("%v, but %v", first, second)
}

// otherRevision returns a later revision under which a member has reported one of two writes, or 0.
func otherRevision(number int64, accounts map[int64][]*account, first, second *account) int64 {
	puts := slices.Concat(first.puts(), second.puts())
	either := func(p api.Put) bool { return slices.Contains(puts, p) }
	for _, other := range slices.Sorted(maps.Keys(accounts)) {
		for _, a := range accounts[other] {
			if other > number && slices.ContainsFunc(a.puts(), either) {
				return other
			}
		}
	}
	return 0
}

// laterDeletion returns a later revision under which another member has reported an account's deletion, or 0. A
// deletion has no unique value. Two are the same only if no put of the key lies between them, and they do not answer
// two requests.
func laterDeletion(number int64, accounts map[int64][]*account, of *account) int64 {
	for _, key := range of.deletedKeys(accounts) {
		answers := func(a *account) bool { return a.op != nil && a.deletes(key) }
		elsewhere := func(a *account) bool { return a.node != of.node && a.deletes(key) }
		restores := func(a *account) bool {
			return a.node != of.node && slices.ContainsFunc(a.puts(), func(p api.Put) bool { return p.Key == key })
		}
		for other := number + 1; len(accounts[other]) > 0 && !slices.ContainsFunc(accounts[other-1], restores); other++ {
			if slices.ContainsFunc(accounts[number], answers) && slices.ContainsFunc(accounts[other], answers) {
				break
			}
			if slices.ContainsFunc(accounts[other], elsewhere) {
				return other
			}
		}
	}
	return 0
}

// deletedKeys returns the keys that the revision may have deleted. A request names a range, so they are taken from the
// events of all accounts.
func (a *account) deletedKeys(accounts map[int64][]*account) (keys []string) {
	for _, number := range slices.Sorted(maps.Keys(accounts)) {
		for _, other := range accounts[number] {
			for _, e := range other.events {
				if e.Deleted && !slices.Contains(keys, e.Key) && a.deletes(e.Key) {
					keys = append(keys, e.Key)
				}
			}
		}
	}
	return keys
}

func (a *account) deletes(key string) bool {
	if a.op != nil {
		return mayCause(a, &account{events: []api.Event{{KeyValue: api.KeyValue{Key: key}, Deleted: true}}})
	}
	return slices.ContainsFunc(a.events, func(e api.Event) bool { return e.Deleted && e.Key == key })
}

// checkRealTime compares each linearizable response with the revisions that clients had seen before its request.
func (c *checker) checkRealTime() {
	for _, o := range c.Ops {
		if !o.linearizable() {
			continue
		}
		known, got := c.log.highestBefore(o.Call), o.Response.Revision
		var f *finding
		switch _, newest := revisionsNamed(o.Request); {
		case o.Rejection == api.FutureRevision && newest <= known.revision:
			f = found(staleRead, o.Node, o.Return, newest, "%v called revision %d a future revision", o.Node, newest)
		case o.Outcome != Succeeded:
		case o.wrote() && got <= known.revision:
			f = found(revisionGoesBack, o.Node, o.Return, got,
				"%v gave revision %d to a write, although revision %d existed", o.Node, got, known.revision)
		case got < known.revision:
			f = found(staleRead, o.Node, o.Return, got,
				"%v answered at revision %d, although revision %d existed", o.Node, got, known.revision)
		}
		if f != nil {
			c.report(f.because("the request was %v, and %v had shown revision %d at %v", o, known.node, known.revision,
				known.at))
		}
	}
}

// revisionsNamed returns the lowest and highest revision that a request reads or compacts, or 0.
func revisionsNamed(request api.Request) (oldest, newest int64) {
	for step := range allSteps(request) {
		var named int64
		switch q := step.(type) {
		case *api.Range:
			named = q.Revision
		case *api.Compact:
			named = q.Revision
		}
		if named > 0 {
			oldest, newest = min(cmp.Or(oldest, named), named), max(newest, named)
		}
	}
	return oldest, newest
}
