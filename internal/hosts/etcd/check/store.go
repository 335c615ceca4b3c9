package check

import (
	"cmp"
	"slices"
	"sort"

	"raftsim/internal/hosts/etcd/api"
)

// version is the state of a key from a revision on.
type version struct {
	from    int64
	kv      api.KeyValue
	unknown bool
}

// store is the model of the keys in [Keys], with all their past versions.
type store struct {
	// keys lists every key that a request may have created, in order.
	keys     []string
	versions map[string][]version
}

func newStore(ops []*Op) *store {
	s := &store{versions: map[string][]version{}}
	for _, o := range ops {
		for step := range allSteps(o.Request) {
			if p, ok := step.(*api.Put); ok {
				s.keys = append(s.keys, p.Key)
			}
		}
	}
	slices.Sort(s.keys)
	s.keys = slices.Compact(s.keys)
	return s
}

// at returns a key as it was at a revision.
func (s *store) at(key string, revision int64) (kv api.KeyValue, known bool) {
	versions := s.versions[key]
	i := sort.Search(len(versions), func(i int) bool { return versions[i].from > revision })
	if i == 0 {
		return api.KeyValue{Key: key}, true
	}
	return versions[i-1].kv, !versions[i-1].unknown
}

// set records the state of a key at a revision, which is not below any that has been recorded.
func (s *store) set(kv api.KeyValue, revision int64) {
	s.versions[kv.Key] = append(s.versions[kv.Key], version{from: revision, kv: kv})
}

// forget makes the keys of a span unknown from a revision on.
func (s *store) forget(span api.Span, revision int64) {
	for _, key := range s.keys {
		if span.Contains(key) {
			unknown := version{from: revision, kv: api.KeyValue{Key: key}, unknown: true}
			s.versions[key] = append(s.versions[key], unknown)
		}
	}
}

// after returns the key that an event leaves.
func after(e *api.Event) api.KeyValue {
	if e.Deleted {
		return api.KeyValue{Key: e.Key}
	}
	return e.KeyValue
}

// attached returns the keys that are known to have a lease at a revision.
func (s *store) attached(lease, revision int64) (keys []string) {
	for _, key := range s.keys {
		if kv, known := s.at(key, revision); known && kv.Lease == lease {
			keys = append(keys, key)
		}
	}
	return keys
}

// execution is one request on the model.
type execution struct {
	store *store
	// base is the revision that the request starts from.
	base     int64
	response api.Response
	changes  []api.Event
	// rejection is set if the request must fail. uncertain is set if it depends on an unknown key.
	rejection api.Rejection
	uncertain bool
}

func (s *store) execute(request api.Request, base int64) *execution {
	x := &execution{store: s, base: base}
	x.response = x.step(request)
	return x
}

// current as a revision includes the request's own changes.
const current = 0

func (x *execution) get(key string, revision int64) api.KeyValue {
	if revision == current {
		if i := slices.IndexFunc(x.changes, func(e api.Event) bool { return e.Key == key }); i >= 0 {
			return after(&x.changes[i])
		}
		revision = x.base
	}
	kv, known := x.store.at(key, revision)
	x.uncertain = x.uncertain || !known
	return kv
}

// existing returns the keys of a span that exist, in order.
func (x *execution) existing(span api.Span, revision int64) (kvs []api.KeyValue) {
	for _, key := range x.store.keys {
		if !span.Contains(key) {
			continue
		}
		if kv := x.get(key, revision); kv.Version > 0 {
			kvs = append(kvs, kv)
		}
	}
	return kvs
}

func (x *execution) step(request api.Request) (r api.Response) {
	switch q := request.(type) {
	case *api.Range:
		return x.read(q)
	case *api.Put:
		return x.put(q)
	case *api.Delete:
		kvs := x.existing(q.Span, current)
		for _, kv := range kvs {
			tombstone := api.KeyValue{Key: kv.Key, Mod: x.base + 1}
			x.changes = append(x.changes, api.Event{KeyValue: tombstone, Deleted: true})
		}
		if r.Count = int64(len(kvs)); q.PrevKV {
			r.KVs = kvs
		}
	case *api.Txn:
		r.Succeeded = !slices.ContainsFunc(q.If, func(c api.Compare) bool { return !x.holds(&c) })
		for _, step := range q.Branch(r.Succeeded) {
			r.Steps = append(r.Steps, x.step(step))
		}
	}
	return r
}

// read returns all keys that pass the filters. The limit is applied by [sameRange], because ties make it ambiguous.
func (x *execution) read(q *api.Range) api.Response {
	if q.Revision > x.base {
		x.rejection = api.FutureRevision
		return api.Response{}
	}
	kvs := x.existing(q.Span, q.Revision)
	r := api.Response{Count: int64(len(kvs))}
	if q.CountOnly {
		return r
	}
	r.KVs = slices.DeleteFunc(kvs, func(kv api.KeyValue) bool {
		return kv.Mod < q.MinMod || q.MaxMod > 0 && kv.Mod > q.MaxMod ||
			kv.Create < q.MinCreate || q.MaxCreate > 0 && kv.Create > q.MaxCreate
	})
	slices.SortStableFunc(r.KVs, func(a, b api.KeyValue) int {
		if q.Order == api.Descending {
			a, b = b, a
		}
		return compareField(q.SortBy, &a, &b)
	})
	r.More = q.Limit > 0 && int64(len(r.KVs)) > q.Limit
	return r
}

func (x *execution) put(q *api.Put) (r api.Response) {
	old := x.get(q.Key, current)
	kv := api.KeyValue{
		Key: q.Key, Value: q.Value, Lease: q.Lease,
		Create: cmp.Or(old.Create, x.base+1), Mod: x.base + 1, Version: old.Version + 1,
	}
	if old.Version == 0 && (q.IgnoreValue || q.IgnoreLease) {
		x.rejection = api.KeyNotFound
	}
	if q.IgnoreValue {
		kv.Value = old.Value
	}
	if q.IgnoreLease {
		kv.Lease = old.Lease
	}
	if q.PrevKV && old.Version > 0 {
		r.KVs = []api.KeyValue{old}
	}
	x.changes = append(x.changes, api.Event{KeyValue: kv})
	return r
}

// holds evaluates a comparison. Those of nested transactions do not see the request's own changes either.
func (x *execution) holds(c *api.Compare) bool {
	kvs := x.existing(c.Span, x.base)
	if len(kvs) == 0 {
		if c.Field == api.Value {
			return false
		}
		kvs = []api.KeyValue{{}}
	}
	operand := api.KeyValue{Value: c.Text, Create: c.Number, Mod: c.Number, Version: c.Number, Lease: c.Number}
	return !slices.ContainsFunc(kvs, func(kv api.KeyValue) bool {
		order := compareField(c.Field, &kv, &operand)
		return ![...]bool{
			api.Equal: order == 0, api.Greater: order > 0, api.Less: order < 0, api.NotEqual: order != 0,
		}[c.Relation]
	})
}

func compareField(f api.Field, a, b *api.KeyValue) int {
	switch f {
	case api.Version:
		return cmp.Compare(a.Version, b.Version)
	case api.CreateRevision:
		return cmp.Compare(a.Create, b.Create)
	case api.ModRevision:
		return cmp.Compare(a.Mod, b.Mod)
	case api.Value:
		return cmp.Compare(a.Value, b.Value)
	case api.Lease:
		return cmp.Compare(a.Lease, b.Lease)
	}
	return cmp.Compare(a.Key, b.Key)
}

// sameRange reports whether a response is one that the model's result allows. Keys that tie may come in any order.
func sameRange(q *api.Range, got, want *api.Response) bool {
	size := len(want.KVs)
	if want.More {
		size = int(q.Limit)
	}
	if got.Count != want.Count || got.More != want.More || len(got.KVs) != size {
		return false
	}
	for i, kv := range got.KVs {
		sameKey := func(other api.KeyValue) bool { return other.Key == kv.Key }
		k := slices.IndexFunc(want.KVs, sameKey)
		if k < 0 || slices.ContainsFunc(got.KVs[:i], sameKey) ||
			compareField(q.SortBy, &want.KVs[k], &want.KVs[i]) != 0 {
			return false
		}
		expected := want.KVs[k]
		if q.KeysOnly {
			// Since 3.7, such a range is answered from the index, which has no leases.
			expected.Value, expected.Lease, kv.Lease = "", 0, 0
		}
		if kv != expected {
			return false
		}
	}
	return true
}
