package formats

import (
	"cmp"
	"maps"
	"slices"
	"sort"
)

// etcdIndex holds what the responses of a report say about each revision and key. A gap is a revision that no
// acknowledged write created: a request with an unknown outcome, or a lease revocation, must account for it.
type etcdIndex struct {
	// ops are in call order.
	ops   []*etcdOperation
	keys  map[string]*etcdKey
	names []string
	// revisions are those of all responses, sorted.
	revisions []int64
	// gapAfter maps the revision of each acknowledged write to the next gap.
	gapAfter map[int64]int64
	// gapWriters are the requests that can account for a gap, in call order.
	gapWriters []*etcdOperation
}

type etcdKey struct {
	// writes are the acknowledged puts and deletes, sorted by revision.
	writes []etcdWrite
	// values has the value of each modification revision that is mentioned anywhere, or unreadValue.
	values map[int64]string
	// orphans lists, by value, the sorted modification revisions that are gaps.
	orphans map[string][]int64
	// unknownPuts counts the puts with an unknown outcome, by value.
	unknownPuts map[string]int
	// uncertain is set if the key can change in a gap.
	uncertain bool
}

// unreadValue stands for the value at a revision that only a condition or a keys-only read mentions.
const unreadValue = "(unread value)"

// etcdWrite is an acknowledged write. Its version is 0 for a delete, and -1 if a gap makes it uncertain.
type etcdWrite struct{ revision, version int64 }

func newEtcdIndex(ops []*etcdOperation) *etcdIndex {
	x := &etcdIndex{ops: ops, keys: map[string]*etcdKey{}, gapAfter: map[int64]int64{}}
	slices.SortStableFunc(ops, func(a, b *etcdOperation) int { return cmp.Compare(a.Call, b.Call) })
	returned := slices.DeleteFunc(slices.Clone(ops), func(o *etcdOperation) bool { return !o.succeeded() })
	slices.SortFunc(returned, func(a, b *etcdOperation) int { return cmp.Compare(a.Return, b.Return) })
	floor := int64(1)
	for _, o := range ops {
		for ; len(returned) > 0 && returned[0].Return < o.Call; returned = returned[1:] {
			floor = max(floor, returned[0].Output.Revision)
		}
		o.floor = floor
		x.add(o)
	}
	slices.Sort(x.revisions)
	x.revisions = slices.Compact(x.revisions)
	for _, revision := range slices.Backward(x.revisions) {
		if !x.isGap(revision) {
			x.gapAfter[revision] = x.nextGap(revision)
		}
	}
	x.names = slices.Sorted(maps.Keys(x.keys))
	for _, name := range x.names {
		x.finish(name)
	}
	return x
}

func (x *etcdIndex) key(name string) *etcdKey {
	if x.keys[name] == nil {
		x.keys[name] = &etcdKey{values: map[int64]string{}, orphans: map[string][]int64{}, unknownPuts: map[string]int{}}
	}
	return x.keys[name]
}

// mention records a value for a modification revision, unless one is known.
func (k *etcdKey) mention(revision int64, value string) {
	if known := k.values[revision]; revision != 0 && (known == "" || known == unreadValue) {
		k.values[revision] = value
	}
}

func (x *etcdIndex) add(o *etcdOperation) {
	revision := o.Output.Revision
	if o.succeeded() {
		x.revisions = append(x.revisions, revision)
	}
	if o.wrote() {
		x.gapAfter[revision] = 0
	}
	if o.Input.Txn != nil {
		for _, c := range o.Input.Txn.Conditions {
			x.key(c.Key).mention(c.ExpectedRevision, unreadValue)
		}
	}
	gapWriter := o.Input.LeaseRevoke != nil
	steps, results := o.steps()
	for i, s := range steps {
		if s.Type == etcdRead {
			if !o.unknown() {
				x.addRead(&s.Range, &results[i])
			}
			continue
		}
		k := x.key(s.key())
		k.uncertain = k.uncertain || o.unknown() || s.Put.LeaseID != 0
		gapWriter = o.unknown()
		switch {
		case o.unknown() && s.Type == etcdPut:
			k.unknownPuts[s.Put.Value.String()]++
		case o.unknown():
		case s.Type == etcdPut:
			k.values[revision] = s.Put.Value.String()
			k.writes = append(k.writes, etcdWrite{revision, -1})
		case results[i].Deleted > 0:
			k.writes = append(k.writes, etcdWrite{revision, 0})
		}
	}
	if gapWriter {
		x.gapWriters = append(x.gapWriters, o)
	}
}

func (x *etcdIndex) addRead(asked *etcdRange, got *etcdResult) {
	if asked.End == "" {
		x.key(asked.Start)
	}
	for _, found := range got.KVs {
		value := found.Value.String()
		if asked.KeysOnly {
			value = unreadValue
		}
		x.key(found.Key).mention(found.ModRevision, value)
	}
}

// finish computes a key's versions and orphans.
func (x *etcdIndex) finish(name string) {
	k := x.keys[name]
	slices.SortStableFunc(k.writes, func(a, b etcdWrite) int { return cmp.Compare(a.revision, b.revision) })
	for i, w := range k.writes {
		repeated := i > 0 && k.writes[i-1].revision == w.revision
		if before, ok := x.stateAt(name, w.revision-1); ok && w.version != 0 && before.version >= 0 && !repeated {
			k.writes[i].version = before.version + 1
		}
	}
	for _, revision := range slices.Sorted(maps.Keys(k.values)) {
		if value := k.values[revision]; x.isGap(revision) && revision <= maxRevision {
			k.orphans[value] = append(k.orphans[value], revision)
		}
	}
}

func (x *etcdIndex) isGap(revision int64) bool {
	_, written := x.gapAfter[revision]
	return !written
}

// nextGap returns the first gap above a revision.
func (x *etcdIndex) nextGap(revision int64) int64 { return cmp.Or(x.gapAfter[revision+1], revision+1) }

// writesThrough counts the acknowledged writes up to and including a revision.
func (k *etcdKey) writesThrough(revision int64) int {
	return sort.Search(len(k.writes), func(i int) bool { return k.writes[i].revision > revision })
}

// stateAt returns the put that is current at a revision, or zero if the key is absent. It reports false if the key may
// have changed in a gap.
func (x *etcdIndex) stateAt(name string, revision int64) (current etcdWrite, certain bool) {
	k, last := x.keys[name], etcdWrite{revision: 1}
	if n := k.writesThrough(revision); n > 0 {
		last = k.writes[n-1]
	}
	if last.version != 0 {
		current = last
	}
	return current, !k.uncertain || x.nextGap(last.revision) > revision
}

// evaluate reports whether all conditions hold at a revision, and whether that is certain.
func (x *etcdIndex) evaluate(conditions []etcdCondition, revision int64) (hold, certain bool) {
	certain = true
	for _, c := range conditions {
		state, ok := x.stateAt(c.Key, revision)
		got, want := state.revision, c.ExpectedRevision
		if c.ExpectedVersion > 0 {
			got, want = state.version, c.ExpectedVersion
		}
		if !ok || got < 0 {
			certain = false
		} else if got != want {
			return false, true
		}
	}
	return true, certain
}

// keysIn returns the sorted keys of the report that lie in a range.
func (x *etcdIndex) keysIn(r *etcdRange) []string {
	from, _ := slices.BinarySearch(x.names, r.Start)
	names := x.names[from:]
	return names[:sort.Search(len(names), func(i int) bool { return !r.contains(names[i]) })]
}
