package etcd

import (
	"slices"
	"strconv"
	"strings"

	"raftsim/internal/hosts/etcd/api"
	"raftsim/internal/hosts/etcd/check"
)

// paddedSize is the size of values beside slow watches, which must fill the server's buffers.
const paddedSize = 400

// keys returns the keys of ordinary requests. They are few, so that requests conflict.
func keys() []string { return []string{"api/a1", "api/a2", "api/a3", "api/b1", "api/b2", "api/b3"} }

// choice is a kind of request with its weight in the mix.
type choice struct {
	weight  int64
	enabled bool
	send    func()
}

// act sends one random request.
func (c *client) act() {
	writes := c.now() >= c.lullUntil
	choices := []choice{
		{14, true, func() { c.send(c.read(c.dice("read"), true), nil) }},
		{3, true, func() { c.inspect(func(*check.Op) {}) }},
		{22, writes, func() { c.send(c.put(c.dice("put"), one(c.dice("put"), keys()...)), nil) }},
		{10, writes, func() { c.send(c.delete(c.dice("delete")), nil) }},
		{22, writes && c.has(transactions), func() { c.send(c.txn(c.dice("txn"), new(footprint), true), nil) }},
		{12, writes && c.has(leases, keepAlives), c.useLease},
		{5, c.has(compaction), c.compactWatched},
		{8, c.has(eagerCompaction), c.compactEagerly},
		{2, c.has(defragmentation), func() { c.send(&api.Defragment{}, nil) }},
	}
	choices = slices.DeleteFunc(choices, func(ch choice) bool { return !ch.enabled })
	var total int64
	for _, ch := range choices {
		total += ch.weight
	}
	n := c.dice("request").below(total)
	for _, ch := range choices {
		if n -= ch.weight; n < 0 {
			ch.send()
			return
		}
	}
}

// span returns one key, one of the two prefixes, or an interval that may cross them.
func span(d dice) api.Span {
	all := keys()
	first := d.below(int64(len(all)))
	switch d.below(6) {
	case 0:
		return one(d, api.Span{Key: "api/a", End: "api/b"}, api.Span{Key: "api/b", End: "api/c"})
	case 1:
		return api.Span{Key: all[first], End: one(d, append(all[first+1:], "api/c")...)}
	}
	return api.Span{Key: all[first]}
}

// pastRevision returns a revision that exists or has existed, often at the edge of the history window.
func (l *Load) pastRevision(d dice) int64 {
	window := l.revision - l.compacted
	return min(max(one(d, l.revision-d.below(4), l.compacted+d.below(window+1), l.compacted, l.compacted,
		l.compacted-1, l.compacted+1, d.below(l.revision)), 1), max(l.revision, 1))
}

// read returns a range. One within a transaction is never serializable, which would apply to the whole transaction.
func (l *Load) read(d dice, alone bool) *api.Range {
	r := &api.Range{Span: one(d, span(d), check.Keys()), Serializable: alone && d.chance(25)}
	if l.has(pastReads) && d.chance(40) {
		if r.Revision = l.pastRevision(d); alone && d.chance(10) {
			r.Revision = l.revision + 1 + d.below(3)
		}
	}
	if r.End == "" || d.chance(40) {
		return r
	}
	if d.chance(50) {
		r.Limit = 1 + d.below(3)
	}
	if d.chance(50) {
		r.Order = one(d, api.Ascending, api.Descending)
		r.SortBy = one(d, api.Key, api.Version, api.CreateRevision, api.ModRevision, api.Value)
	}
	if d.chance(30) {
		*one(d, &r.MinMod, &r.MaxMod, &r.MinCreate, &r.MaxCreate) = max(l.revision-d.below(12), 1)
	}
	r.KeysOnly, r.CountOnly = d.chance(15), d.chance(10)
	return r
}

func (l *Load) value() string {
	l.values++
	v := "v" + strconv.FormatInt(l.values, 10)
	if l.has(slowWatches) {
		v += strings.Repeat(".", paddedSize-len(v))
	}
	return v
}

func (l *Load) put(d dice, key string) *api.Put {
	p := &api.Put{Key: key, Value: l.value(), PrevKV: d.chance(30)}
	switch {
	case len(l.leases) > 0 && d.chance(30):
		p.Lease = one(d, l.leases...).id
	case d.chance(5):
		p.IgnoreLease = true
	case d.chance(5):
		p.Value, p.IgnoreValue = "", true
	}
	return p
}

func (l *Load) delete(d dice) *api.Delete {
	s := span(d)
	// Most deletions should find a key.
	if live := slices.DeleteFunc(keys(), func(key string) bool { return l.seen[key].Version == 0 }); s.End == "" &&
		len(live) > 0 && d.chance(80) {
		s.Key = one(d, live...)
	}
	return &api.Delete{Span: s, PrevKV: d.chance(40)}
}

// footprint holds the writes of a branch. etcd refuses a branch that puts a key twice, or puts and deletes it.
type footprint struct {
	puts    []string
	deletes []api.Span
}

func (f *footprint) mayPut(key string) bool {
	deleted := slices.ContainsFunc(f.deletes, func(s api.Span) bool { return s.Contains(key) })
	return !deleted && !slices.Contains(f.puts, key)
}

// txn returns a transaction. The branches of a nested one share the footprint of the branch around it.
func (l *Load) txn(d dice, around *footprint, outermost bool) *api.Txn {
	t := &api.Txn{}
	for range one(d, 1, 1, 1, 0, 2) {
		t.If = append(t.If, l.compare(d))
	}
	other := around
	if outermost {
		other = &footprint{}
	}
	readOnly := d.chance(15)
	t.Then = l.branch(d, around, 1+d.below(4), readOnly, outermost)
	if len(t.If) > 0 {
		t.Else = l.branch(d, other, d.below(3), readOnly, outermost)
	}
	if len(t.Then) == 0 {
		t.Then = append(t.Then, l.read(d, false)) // without any step, a transaction is serializable
	}
	return t
}

func (l *Load) branch(d dice, f *footprint, size int64, readOnly, outermost bool) (steps []api.Request) {
	for range size {
		switch kind := d.below(10); {
		case readOnly || kind < 3:
			steps = append(steps, l.read(d, false))
		case kind < 7:
			if key := one(d, keys()...); f.mayPut(key) {
				f.puts, steps = append(f.puts, key), append(steps, l.put(d, key))
			}
		case kind < 9:
			if q := l.delete(d); !slices.ContainsFunc(f.puts, q.Contains) {
				f.deletes, steps = append(f.deletes, q.Span), append(steps, q)
			}
		case outermost:
			steps = append(steps, l.txn(d, f, false))
		}
	}
	// A value of its own shows whether the branch took effect, even if the request fails.
	if outermost && !readOnly && len(f.puts)+len(f.deletes) > 0 && l.has(pastReads) {
		steps = append(steps, &api.Put{Key: "api/txn", Value: l.value()})
	}
	return steps
}

// compare returns a comparison with the latest known version of a key, so that both outcomes are common.
func (l *Load) compare(d dice) api.Compare {
	c := api.Compare{
		Span:     span(d),
		Field:    one(d, api.ModRevision, api.ModRevision, api.Version, api.CreateRevision, api.Value, api.Lease),
		Relation: one(d, api.Equal, api.Equal, api.Equal, api.Greater, api.Less, api.NotEqual),
	}
	kv := l.seen[c.Key]
	switch c.Field {
	case api.Value:
		c.Text = kv.Value
	case api.Version:
		c.Number = kv.Version
	case api.CreateRevision:
		c.Number = kv.Create
	case api.Lease:
		c.Number = kv.Lease
	default:
		c.Number = kv.Mod
	}
	return c
}
