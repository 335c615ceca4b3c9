package formats

import (
	"cmp"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"raftsim/checker"
	"raftsim/internal/util/compressed"
	"raftsim/raft/kv"
)

// A report of etcd's robustness tests becomes two histories, in which a key holds a value with its modification
// revision, and a request is one operation on each key that it touches.
//
// The first history uses real time. It has an extra key for the store's revision, which every write increments. The
// second uses revisions as time, so a request sees all keys at exactly the revision of its response. That covers
// atomicity across keys, conditions, lease revocation and reads of past revisions.
//
// A write with an unknown outcome becomes one optional operation for each thing that it may have done. That allows
// slightly more than etcd's model does, so every violation is real.

const (
	// revisionKey is the key that holds the store's revision.
	revisionKey = "(store revision)"
	// ticks is the time between two revisions in the second history. The steps of the write that creates a revision
	// take the first half, and reads of that revision follow.
	ticks             = 1 << 16
	maxRevision int64 = 1 << 46
)

// ReadEtcdReport reads the client-N/operations.json files of one report of etcd's robustness tests, and checks the
// client-N/watch.json files of the same report. The memory limit works as in [Options].
func ReadEtcdReport(paths []string, memory uint64) (*History, error) {
	ops, err := readEtcdFiles[etcdOperation](paths, memory)
	if err != nil {
		return nil, err
	}
	watchPaths, err := watchFiles(paths)
	if err != nil {
		return nil, err
	}
	watches, err := readEtcdFiles[etcdWatch](watchPaths, memory)
	if err != nil {
		return nil, err
	}
	return etcdHistory(ops, watches), nil
}

// watchFiles returns the watch files of a report. A client that only watches has no operations.json.
func watchFiles(operations []string) ([]string, error) {
	if len(operations) == 0 {
		return nil, nil
	}
	report := filepath.Dir(filepath.Dir(operations[0]))
	clients, err := fs.Glob(os.DirFS(report), "client-*")
	var paths []string
	for _, client := range clients {
		if path := compressed.Find(filepath.Join(report, client, "watch.json")); path != "" {
			paths = append(paths, path)
		}
	}
	return paths, err
}

func readEtcdFiles[T any, R etcdRecord[T]](paths []string, memory uint64) (all []R, err error) {
	for _, path := range paths {
		name := filepath.Join(filepath.Base(filepath.Dir(path)), filepath.Base(path))
		records, err := readEtcdFile[T, R](path, name, memory)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", name, err)
		}
		all = append(all, records...)
	}
	return all, nil
}

func readEtcdFile[T any, R etcdRecord[T]](path, name string, memory uint64) ([]R, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer func() { _ = file.Close() }() // read-only
	in, err := newSource(file, Options{Memory: memory})
	if err != nil {
		return nil, err
	}
	return decodeEtcd[T, R](in, name)
}

func readEtcd(in *source) (*History, error) {
	ops, err := decodeEtcd[etcdOperation](in, "")
	if err != nil {
		return nil, err
	}
	return etcdHistory(ops, nil), nil
}

const etcdFormat = "etcd robustness report"

func etcdHistory(ops []*etcdOperation, watches []*etcdWatch) *History {
	x := newEtcdIndex(ops)
	h := &History{History: x.build(false), byRevision: x.build(true), Format: etcdFormat, Recorded: true}
	h.Watches, h.Watch = len(watches), x.checkWatches(watches)
	unchecked := 0
	var ignored ignoredData
	for _, o := range ops {
		for _, name := range slices.Compact(o.otherFields) {
			ignored.add("the field "+name, o.line)
		}
		if o.succeeded() {
			continue
		}
		h.failedWrite = h.failedWrite || o.Input.Txn != nil
		if !o.unknown() {
			unchecked++
		}
	}
	h.note(unchecked, "request", "not checked: compactions, defragmentations and rejected requests")
	ignored.report(h)
	return h
}

// etcdBuilder builds one of the two histories.
type etcdBuilder struct {
	*etcdIndex
	byRevision bool
	h          *checker.History
	// sources has the request behind each handle.
	sources []*etcdOperation
	// leased lists the puts under each lease.
	leased map[int64][]kv.Request
	// op is the request being converted, and tick the time of its next operation in the second history.
	op   *etcdOperation
	tick int64
}

func (x *etcdIndex) build(byRevision bool) *checker.History {
	b := &etcdBuilder{etcdIndex: x, byRevision: byRevision, h: &checker.History{}, leased: map[int64][]kv.Request{}}
	b.h.IgnoreClientOrder() // one request becomes several operations
	for _, b.op = range x.ops {
		if b.op.succeeded() {
			b.addCompleted()
		} else {
			b.addUnknown()
		}
	}
	for _, b.op = range x.ops {
		if b.op.Input.LeaseRevoke != nil {
			b.addRevocation()
		}
	}
	labels := checker.Labels{
		Value: func(v string) string { return cmp.Or(v, "(absent)") },
		Position: func(handle int) (string, int) {
			if handle >= len(b.sources) {
				return "", 0
			}
			return b.sources[handle].file, b.sources[handle].line
		},
	}
	if byRevision {
		labels.Time = func(at time.Duration) string { return fmt.Sprintf("revision %d", at/ticks) }
	} else {
		b.addRevisions()
		labels.Culprit = describeRevision
	}
	b.h.SetLabels(labels)
	return b.h
}

// describeRevision describes an impossible operation on the key that stands for the store's revision.
func describeRevision(key string, c *checker.Culprit, where string) string {
	if key != revisionKey {
		return ""
	}
	text := fmt.Sprintf("client %s's response has revision %s (%s)", c.Client, c.Value, where)
	if c.Operation.Op == kv.CAS {
		text = fmt.Sprintf("client %s's write created revision %s (%s)", c.Client, c.Operation.Value, where)
	}
	if len(c.Possible) == 0 || c.Partial || slices.Contains(c.Possible, c.Value) {
		return text + ", which no order of the writes allows"
	}
	return text + ", but the store was at revision " + strings.Join(c.Possible, " or ")
}

// call starts an operation of the current request. It stays optional unless the caller completes it at ret.
func (b *etcdBuilder) call(q kv.Request) (handle int, ret time.Duration) {
	from, to := b.op.Call, b.op.Return
	if b.byRevision {
		from, to = b.tick, b.tick
	}
	b.sources = append(b.sources, b.op)
	return b.h.Call(b.op.ClientID, &q, time.Duration(from)), time.Duration(to)
}

func (b *etcdBuilder) write(q kv.Request) {
	handle, ret := b.call(q)
	b.h.Return(handle, kv.Result{Value: q.Expect, Swapped: true}, ret)
}

func (b *etcdBuilder) observe(key, value string) {
	handle, ret := b.call(kv.Request{Op: kv.Get, Key: key})
	b.h.Return(handle, kv.Result{Value: value}, ret)
}

// exclude records that a key did not hold a value. In real time that would force a search and add nothing.
func (b *etcdBuilder) exclude(key, value string) {
	if b.byRevision {
		b.h.Refused(b.call(kv.Request{Op: kv.CAS, Key: key, Expect: value, Value: value}))
	}
}

// impossible records a response that contradicts the model, as a read of a value that no request can write.
func (b *etcdBuilder) impossible(key, format string, args ...any) {
	if b.byRevision {
		b.observe(key, "("+fmt.Sprintf(format, args...)+")")
	}
}

func versioned(value string, revision int64) string {
	return value + "@" + strconv.FormatInt(revision, 10)
}

// valueAt is the content of a key with the given modification revision.
func (b *etcdBuilder) valueAt(key string, revision int64) string {
	if revision == 0 {
		return ""
	}
	return versioned(b.keys[key].values[revision], revision)
}

func (b *etcdBuilder) addCompleted() {
	revision := b.op.Output.Revision
	before := revision
	b.tick = revision*ticks + ticks/2
	if b.op.wrote() {
		before, b.tick = revision-1, revision*ticks
	}
	if r := b.op.Input.Range; r != nil && r.Revision > 0 {
		if r.Revision > revision {
			b.impossible(r.Start, "future revision %d", r.Revision)
		}
		if r.Revision > revision || !b.byRevision {
			return
		}
		before, b.tick = r.Revision, r.Revision*ticks+ticks/2
	}
	if b.op.Input.Txn != nil {
		b.addConditions(before)
	}
	steps, results := b.op.steps()
	for i, s := range steps {
		b.tick += 2
		switch key := s.key(); {
		case s.Type == etcdRead:
			b.addRange(&s.Range, &results[i], before)
		case s.Type == etcdPut:
			q := kv.Request{Op: kv.Put, Key: key, Value: versioned(s.Put.Value.String(), revision)}
			b.write(q)
			b.lease(s.Put.LeaseID, q)
		case results[i].Deleted == 0:
			b.observe(key, "")
		case results[i].Deleted == 1:
			b.exclude(key, "")
			b.tick++
			b.write(kv.Request{Op: kv.Delete, Key: key})
		default:
			b.impossible(key, "%d keys deleted", results[i].Deleted)
		}
	}
}

func (b *etcdBuilder) lease(id int64, put kv.Request) {
	if id != 0 {
		b.leased[id] = append(b.leased[id], put)
	}
}

// addConditions records what the branch that a transaction took says about the state at a revision.
func (b *etcdBuilder) addConditions(revision int64) {
	conditions, failed := b.op.Input.Txn.Conditions, b.op.Output.Txn.Failure
	key := revisionKey
	for _, c := range conditions {
		switch key = c.Key; {
		case !failed && c.ExpectedVersion > 0:
			b.exclude(key, "")
		case !failed:
			b.observe(key, b.valueAt(key, c.ExpectedRevision))
		case len(conditions) == 1 && c.ExpectedVersion <= 0:
			b.exclude(key, b.valueAt(key, c.ExpectedRevision))
		}
	}
	if hold, certain := b.evaluate(conditions, revision); certain && hold == failed {
		b.impossible(key, "a state in which the transaction's condition is %t", !failed)
	}
}

// addRange records a read of every key in a range, up to the last key returned if the limit cut the result off.
func (b *etcdBuilder) addRange(asked *etcdRange, got *etcdResult, revision int64) {
	want := got.Count
	if asked.Limit > 0 {
		want = min(want, asked.Limit)
	}
	// least and most bound the number of keys in the range.
	rest, least, most := got.KVs, int64(len(got.KVs)), int64(len(got.KVs))
	for _, key := range b.keysIn(asked) {
		switch {
		case len(rest) > 0 && rest[0].Key == key:
			b.addFound(&rest[0], asked.KeysOnly)
			rest = rest[1:]
		case len(rest) > 0 || want == got.Count:
			b.observe(key, "")
		default:
			if state, certain := b.stateAt(key, revision); !certain || b.op.wrote() {
				most++
			} else if state.revision != 0 {
				least, most = least+1, most+1
			}
		}
	}
	if len(rest) > 0 {
		b.impossible(rest[0].Key, "this key out of order or outside the requested range")
	} else if int64(len(got.KVs)) != want || got.Count < least || got.Count > most {
		b.impossible(asked.Start, "%d keys with a wrong count of %d", len(got.KVs), got.Count)
	}
}

func (b *etcdBuilder) addFound(found *etcdKeyValue, keysOnly bool) {
	value := versioned(found.Value.String(), found.ModRevision)
	if keysOnly {
		value = versioned(b.keys[found.Key].values[found.ModRevision], found.ModRevision)
	}
	// Reports of older etcd releases have no versions.
	put, _ := b.stateAt(found.Key, found.ModRevision)
	if put.revision == found.ModRevision && put.version > 0 && found.Version > 0 && found.Version != put.version {
		value += fmt.Sprintf(" with version %d instead of %d", found.Version, put.version)
	}
	b.observe(found.Key, value)
	if now := b.tick; b.byRevision && b.isGap(found.ModRevision) && found.ModRevision < now/ticks {
		// The read also shows when an unacknowledged put took effect.
		b.tick = found.ModRevision*ticks + ticks/4
		b.observe(found.Key, value)
		b.tick = now
	}
}

// addUnknown records the writes that a transaction without a response may have made.
func (b *etcdBuilder) addUnknown() {
	steps, _ := b.op.steps()
	for i, s := range steps {
		if s.Type == etcdRead {
			continue
		}
		// The write can only have created a gap from first to last.
		q, k := kv.Request{Op: kv.Put, Key: s.key()}, b.keys[s.key()]
		first, last := b.nextGap(b.op.floor), int64(0)
		if len(b.revisions) > 0 {
			last = b.revisions[len(b.revisions)-1]
		}
		for _, c := range b.op.Input.Txn.Conditions {
			if c.Key != q.Key || c.ExpectedVersion > 0 || i >= len(b.op.Input.Txn.OperationsOnSuccess) {
				continue
			}
			q.Op, q.Expect = kv.CAS, b.valueAt(c.Key, c.ExpectedRevision)
			first = max(first, b.nextGap(c.ExpectedRevision))
			if n := k.writesThrough(c.ExpectedRevision); c.ExpectedRevision > 0 && n < len(k.writes) {
				last = k.writes[n].revision
			}
		}
		offer := func(value string, revision int64) {
			if revision >= first && revision <= last {
				q.Value, b.tick = value, revision*ticks
				b.call(q)
				b.lease(s.Put.LeaseID, q)
			}
		}
		if s.Type == etcdDelete {
			offer("", first)
			continue
		}
		// A put takes effect at most once, so n puts of a value account for at most n revisions with that value.
		value := s.Put.Value.String()
		revisions := k.orphans[value][:min(len(k.orphans[value]), k.unknownPuts[value])]
		if len(revisions) < k.unknownPuts[value] {
			offer(value+"@?", first)
			revisions = slices.Concat(revisions, k.orphans[unreadValue])
		}
		for _, revision := range revisions {
			offer(b.valueAt(q.Key, revision), revision)
		}
	}
}

// addRevocation records that revoking a lease deletes the keys that are still attached to it.
func (b *etcdBuilder) addRevocation() {
	revision := b.op.Output.Revision
	if !b.op.succeeded() {
		revision = b.nextGap(b.op.floor)
	}
	for _, put := range b.leased[b.op.Input.LeaseRevoke.LeaseID] {
		b.tick = revision * ticks
		if b.isGap(revision) {
			b.call(kv.Request{Op: kv.CAS, Key: put.Key, Expect: put.Value})
		}
		if b.op.succeeded() {
			b.tick += ticks / 4
			b.exclude(put.Key, put.Value)
		}
	}
}

// addRevisions records the history of the store's revision. The nth gap cannot be created before n requests that can
// account for a gap have been sent. The store may start at any revision up to the lowest that was seen.
func (b *etcdBuilder) addRevisions() {
	if len(b.revisions) == 0 {
		return
	}
	text := func(revision int64) string { return strconv.FormatInt(revision, 10) }
	increment := func(to int64) kv.Request {
		return kv.Request{Op: kv.CAS, Key: revisionKey, Expect: text(to - 1), Value: text(to)}
	}
	revision := b.revisions[0]
	if !b.isGap(revision) {
		revision = max(revision-1, 1)
	}
	b.op = &etcdOperation{Call: b.ops[0].Call - 1, Return: b.ops[0].Call - 1}
	b.write(kv.Request{Op: kv.Put, Key: revisionKey, Value: text(revision)})
	for _, b.op = range b.gapWriters {
		if revision = b.nextGap(revision); revision <= b.revisions[len(b.revisions)-1] {
			b.call(increment(revision))
		}
	}
	for _, b.op = range b.ops {
		if b.op.wrote() {
			b.write(increment(b.op.Output.Revision))
		} else if b.op.succeeded() {
			b.observe(revisionKey, text(b.op.Output.Revision))
		}
	}
}
