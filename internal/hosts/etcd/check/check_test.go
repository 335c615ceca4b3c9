package check

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/failure"
	"raftsim/internal/hosts/etcd/api"
	"raftsim/internal/model/script"
	"raftsim/raft/raftdef"
)

const keyA, keyB = "api/a", "api/b"

// recording builds a history, in which each call, return and message takes a millisecond.
type recording struct {
	History
	now Moment
}

func (r *recording) tick() Moment {
	r.now = Moment{Seq: r.now.Seq + 1, At: r.now.At + time.Millisecond}
	return r.now
}

func (r *recording) wait(d time.Duration) { r.now.At += d }

// lose records a request without a response.
func (r *recording) lose(node raftdef.NodeID, request api.Request) *Op {
	o := &Op{Node: node, Request: request, Call: r.tick()}
	r.Ops = append(r.Ops, o)
	return o
}

func (r *recording) answer(node raftdef.NodeID, request api.Request, revision int64, response api.Response) *Op {
	o := r.lose(node, request)
	response.Header = api.Header{Revision: revision, Term: 2}
	o.Outcome, o.Response, o.Return, o.ByLeader = Succeeded, response, r.tick(), node == 1
	return o
}

func (r *recording) reject(node raftdef.NodeID, request api.Request, why api.Rejection) {
	o := r.lose(node, request)
	o.Outcome, o.Rejection, o.Return = Rejected, why, r.tick()
}

func (r *recording) put(kv api.KeyValue) {
	r.answer(1, &api.Put{Key: kv.Key, Value: kv.Value, Lease: kv.Lease}, kv.Mod, api.Response{})
}

func (r *recording) get(q api.Range, revision int64, kvs ...api.KeyValue) {
	r.answer(2, &q, revision, api.Response{KVs: kvs, Count: int64(len(kvs))})
}

func (r *recording) compact(revision, now int64) {
	r.answer(1, &api.Compact{Revision: revision}, now, api.Response{})
}

func (r *recording) grant(ttl int64) {
	r.answer(1, &api.Grant{ID: 7, TTL: ttl}, 1, api.Response{TTL: ttl})
}

func (r *recording) keepAlive(ttl int64) *Op {
	return r.answer(1, &api.KeepAlive{ID: 7}, 2, api.Response{TTL: ttl})
}

func (r *recording) watch(node raftdef.NodeID, request api.Watch) *Watch {
	w := &Watch{Watch: request, Node: node}
	r.Watches = append(r.Watches, w)
	r.message(w, api.WatchResponse{Created: true, Header: api.Header{Revision: 1}})
	w.ProgressAsked = r.tick()
	return w
}

func (r *recording) message(w *Watch, response api.WatchResponse) {
	w.Messages = append(w.Messages, Message{r.tick(), &response})
}

// deliver records one response with the events.
func (r *recording) deliver(w *Watch, events ...api.Event) {
	var response api.WatchResponse
	for _, e := range events {
		response.Events = append(response.Events, api.WatchEvent{Event: e})
	}
	r.message(w, response)
}

func (r *recording) progress(w *Watch, revision int64) {
	r.message(w, api.WatchResponse{ID: api.AllWatches, Header: api.Header{Revision: revision}})
}

// record adds a member's watch of all keys with the events.
func (r *recording) record(node raftdef.NodeID, events ...api.Event) {
	r.deliver(r.watch(node, api.Watch{Span: api.AllKeys(), Start: 1}), events...)
}

func created(key, value string, revision int64) api.KeyValue {
	return api.KeyValue{Key: key, Value: value, Create: revision, Mod: revision, Version: 1}
}

func updated(kv api.KeyValue, value string, revision int64) api.KeyValue {
	kv.Value, kv.Mod, kv.Version = value, revision, kv.Version+1
	return kv
}

func leased(kv api.KeyValue) api.KeyValue {
	kv.Lease = 7
	return kv
}

func put(kv api.KeyValue) api.Event { return api.Event{KeyValue: kv} }

func deleted(key string, revision int64) api.Event {
	return api.Event{KeyValue: api.KeyValue{Key: key, Mod: revision}, Deleted: true}
}

// The versions that most cases write, by revision.
var (
	a2 = created(keyA, "x", 2)
	a3 = updated(a2, "y", 3)
	a4 = updated(a3, "z", 4)
	b3 = created(keyB, "w", 3)

	spanA = api.Span{Key: keyA}
)

// threePuts writes a2, a3 and a4, and returns a watch of that key.
func (r *recording) threePuts(start int64) *Watch {
	r.put(a2)
	r.put(a3)
	r.put(a4)
	return r.watch(2, api.Watch{Span: spanA, Start: start})
}

// pick returns the wrong value in the faulty variant of a case.
func pick[T any](faulty bool, wrong, right T) T {
	if faulty {
		return wrong
	}
	return right
}

// cases has two variants of each history: a faulty one with exactly one violation, and a nearly equal one without any.
var cases = []struct {
	kind  *failure.Kind
	build func(r *recording, faulty bool)
}{
	{rejectedWrite, func(r *recording, faulty bool) {
		txn := &api.Txn{Then: []api.Request{&api.Range{Span: spanA, Revision: 1}, &api.Put{Key: keyA, Value: "x"}}}
		if faulty {
			r.reject(1, txn, api.Compacted)
		} else {
			r.lose(1, txn)
		}
		r.record(2, put(a2))
	}},
	{revisionsDiverge, func(r *recording, faulty bool) {
		r.put(a2)
		r.put(b3)
		r.record(2, pick(faulty, []api.Event{put(created(keyB, "w", 2))}, []api.Event{put(a2), put(b3)})...)
	}},
	{revisionReused, func(r *recording, faulty bool) {
		r.put(a2)
		r.put(pick(faulty, created(keyB, "w", 2), b3))
	}},
	{membersDiffer, func(r *recording, faulty bool) {
		r.lose(1, &api.Put{Key: keyA, Value: "x"})
		r.record(1, put(a2))
		r.record(2, put(pick(faulty, leased(a2), a2)))
	}},
	{hashesDiffer, func(r *recording, faulty bool) {
		r.answer(1, &api.HashKV{}, 5, api.Response{Hash: 1, CompactRevision: 3})
		r.answer(2, &api.HashKV{}, 5, api.Response{Hash: 2, CompactRevision: pick[int64](faulty, 3, 4)})
	}},
	{appliedBehind, func(r *recording, faulty bool) {
		r.answer(1, &api.Status{}, 5, api.Response{Committed: 9, Applied: 7})
		barrier := r.tick()
		r.answer(2, &api.Status{}, 5, api.Response{Committed: 10, Applied: pick[int64](faulty, 8, 9)}).Barrier = barrier
	}},
	{staleRead, func(r *recording, faulty bool) {
		r.put(a2)
		r.put(a3)
		r.get(api.Range{Span: spanA, Serializable: !faulty}, 2, a2)
	}},
	{staleRead, func(r *recording, faulty bool) {
		r.put(a2)
		r.reject(2, &api.Range{Span: spanA, Revision: pick[int64](faulty, 2, 3)}, api.FutureRevision)
	}},
	{revisionGoesBack, func(r *recording, faulty bool) {
		r.get(api.Range{Span: spanA}, pick[int64](faulty, 5, 3))
		r.put(created(keyB, "w", 4))
	}},
	{appliedTwice, func(r *recording, faulty bool) {
		r.lose(1, &api.Put{Key: keyA, Value: "x"})
		r.lose(1, &api.Put{Key: keyA, Value: "y"})
		r.record(1, put(a2), put(updated(a2, pick(faulty, "x", "y"), 3)))
	}},
	{unrequestedWrite, func(r *recording, faulty bool) {
		compare := api.Compare{Span: spanA, Field: api.Version, Number: pick[int64](faulty, 1, 0)}
		r.lose(1, &api.Txn{If: []api.Compare{compare}, Then: []api.Request{&api.Put{Key: keyA, Value: "x"}}})
		r.record(1, put(a2))
	}},
	{unrequestedDelete, func(r *recording, faulty bool) {
		r.put(a2)
		r.lose(1, &api.Delete{Span: api.Span{Key: pick(faulty, keyB, keyA)}})
		r.record(1, put(a2), deleted(keyA, 3))
	}},
	{wrongRange, func(r *recording, faulty bool) {
		r.threePuts(0)
		r.get(api.Range{Span: Keys(), Revision: 3}, 4, pick(faulty, a4, a3))
	}},
	{wrongRange, func(r *recording, faulty bool) {
		r.put(a2)
		r.put(b3)
		q := &api.Range{Span: Keys(), Limit: 1, Order: api.Descending, SortBy: api.Value}
		r.answer(1, q, 3, api.Response{KVs: []api.KeyValue{pick(faulty, b3, a2)}, Count: 2, More: true})
	}},
	{wrongRange, func(r *recording, faulty bool) { // a revision that no client saw may have deleted the key
		r.put(a2)
		r.lose(1, &api.Delete{Span: spanA})
		r.record(1, pick(faulty, []api.Event{put(a2), put(created("other", "v", 3))}, []api.Event{put(a2)})...)
		r.get(api.Range{Span: spanA}, 3)
	}},
	{wrongRange, func(r *recording, faulty bool) { // a read makes the key known again
		r.put(a2)
		r.get(api.Range{Span: spanA}, 3)
		r.put(created(keyB, "w", 4))
		r.get(api.Range{Span: spanA}, 4, pick(faulty, []api.KeyValue{a2}, nil)...)
	}},
	{wrongBranch, func(r *recording, faulty bool) { // a missing key has no value to compare
		compare := api.Compare{Span: spanA, Field: pick(faulty, api.Value, api.ModRevision)}
		r.answer(1, &api.Txn{If: []api.Compare{compare}}, 1, api.Response{Succeeded: true})
	}},
	{wrongResult, func(r *recording, faulty bool) {
		r.put(a2)
		r.answer(1, &api.Delete{Span: Keys()}, 3, api.Response{Count: pick[int64](faulty, 2, 1)})
	}},
	{wrongChanges, func(r *recording, faulty bool) {
		r.put(a2)
		r.put(a3)
		r.record(1, put(a2), put(pick(faulty, created(keyA, "y", 3), a3)))
	}},
	{compactionUndone, func(r *recording, faulty bool) {
		r.threePuts(0)
		r.compact(pick[int64](faulty, 4, 3), 4)
		r.get(api.Range{Span: spanA, Revision: 3}, 4, a3)
	}},
	{compactionUndone, func(r *recording, faulty bool) {
		r.threePuts(0)
		r.reject(1, &api.Range{Span: spanA, Revision: 3}, api.Compacted)
		barrier := r.tick()
		r.answer(1, &api.HashKV{}, 4, api.Response{CompactRevision: pick[int64](faulty, 3, 4)}).Barrier = barrier
	}},

	{watchRepeats, func(r *recording, faulty bool) {
		w := r.threePuts(2)
		r.deliver(w, put(a2), put(a3))
		r.deliver(w, put(pick(faulty, a3, a4)))
	}},
	{watchDisordered, func(r *recording, faulty bool) {
		r.deliver(r.threePuts(2), pick(faulty, []api.Event{put(a3), put(a2)}, []api.Event{put(a2), put(a3)})...)
	}},
	{watchSplits, func(r *recording, faulty bool) {
		r.put(a2)
		r.put(b3)
		r.answer(1, &api.Delete{Span: Keys()}, 4, api.Response{Count: 2})
		if w := r.watch(1, api.Watch{Span: Keys(), Start: 4}); faulty {
			r.deliver(w, deleted(keyA, 4))
			r.deliver(w, deleted(keyB, 4))
		} else {
			r.deliver(w, deleted(keyA, 4), deleted(keyB, 4))
		}
	}},
	{watchEarlyEvent, func(r *recording, faulty bool) { r.deliver(r.threePuts(pick[int64](faulty, 4, 3)), put(a3)) }},
	{watchWrongEvent, func(r *recording, faulty bool) {
		r.deliver(r.threePuts(3), put(updated(a2, pick(faulty, "other", "y"), 3)))
	}},
	{watchWrongEvent, func(r *recording, faulty bool) {
		r.put(a2)
		r.deliver(r.watch(1, api.Watch{Span: spanA, NoPut: faulty, NoDelete: !faulty}), put(a2))
	}},
	{watchWrongPrevious, func(r *recording, faulty bool) {
		w := r.threePuts(4)
		w.PrevKV = true
		r.message(w, api.WatchResponse{Events: []api.WatchEvent{{Event: put(a4), Previous: pick(faulty, a2, a3)}}})
	}},
	{watchWrongPrevious, func(r *recording, faulty bool) { // only a compaction excuses a missing prev_kv
		w := r.threePuts(4)
		w.PrevKV = true
		r.deliver(w, put(a4))
		if faulty {
			r.get(api.Range{Span: spanA, Revision: 3}, 4, a3)
		}
	}},
	{watchMisses, func(r *recording, faulty bool) { r.deliver(r.threePuts(2), put(a2), put(pick(faulty, a4, a3))) }},
	{watchMissesAtWindow, func(r *recording, faulty bool) {
		w := r.threePuts(3)
		r.compact(3, 4)
		r.deliver(w, put(pick(faulty, a4, a3)))
	}},
	{watchSkipsCompacted, func(r *recording, faulty bool) {
		w := r.threePuts(2)
		if r.compact(3, 4); faulty {
			r.deliver(w, put(a4))
		} else {
			r.message(w, api.WatchResponse{Canceled: true, CompactRevision: 3})
		}
	}},
	{watchCanceled, func(r *recording, faulty bool) {
		r.message(r.threePuts(pick[int64](faulty, 3, 2)), api.WatchResponse{Canceled: true, CompactRevision: 3})
	}},
	{watchStalls, func(r *recording, faulty bool) {
		w := r.threePuts(2)
		r.deliver(w, put(a2), put(a3))
		w.Due, w.DueAt = pick[int64](faulty, 4, 3), r.tick()
	}},
	{progressEarly, func(r *recording, faulty bool) {
		w := r.threePuts(2)
		r.deliver(w, put(a2))
		r.progress(w, pick[int64](faulty, 3, 2))
		r.deliver(w, put(a3))
	}},
	{progressForNewWatch, func(r *recording, faulty bool) {
		w := r.threePuts(2)
		w.ProgressAsked = Moment{}
		r.progress(w, pick[int64](faulty, 2, 1))
	}},
	{progressGoesBack, func(r *recording, faulty bool) {
		w := r.threePuts(2)
		r.deliver(w, put(a2), put(a3))
		r.progress(w, pick[int64](faulty, 2, 3))
	}},
	{progressBeforeStart, func(r *recording, faulty bool) { r.progress(r.threePuts(pick[int64](faulty, 6, 5)), 4) }},

	{leaseEndsEarly, func(r *recording, faulty bool) {
		r.grant(2)
		r.put(leased(a2))
		r.wait(time.Second)
		r.keepAlive(2)
		r.wait(pick(faulty, 1900*time.Millisecond, 2*time.Second))
		r.record(1, put(leased(a2)), deleted(keyA, 3))
	}},
	{leaseEndsEarly, func(r *recording, faulty bool) { // a revocation without a response explains the end
		if r.grant(2); !faulty {
			r.lose(1, &api.Revoke{ID: 7})
		}
		r.keepAlive(0)
	}},
	{leaseEndsEarly, func(r *recording, faulty bool) {
		r.SkewedClocks = !faulty
		r.grant(2)
		r.reject(1, &api.Put{Key: keyA, Value: "x", Lease: 7}, api.LeaseNotFound)
	}},
	{leaseOldLeader, func(r *recording, faulty bool) {
		r.grant(2)
		r.put(leased(a2))
		r.wait(2 * time.Second)
		r.keepAlive(pick[int64](faulty, 2, 0)).Outdated = true
		r.record(1, put(leased(a2)), deleted(keyA, 3))
	}},
	{leaseOverdue, func(r *recording, faulty bool) {
		r.grant(2)
		r.put(leased(a2))
		r.wait(3 * time.Second)
		if r.put(b3); !faulty {
			r.Disturbances = []time.Duration{r.now.At + time.Second}
		}
		r.wait(5 * time.Second)
		r.put(updated(b3, "v", 4))
	}},
	{leaseKeepsKeys, func(r *recording, faulty bool) {
		r.put(leased(a2))
		r.put(pick(faulty, leased(b3), b3))
		r.record(1, put(leased(a2)), put(pick(faulty, leased(b3), b3)), deleted(keyA, 4))
	}},
	{leaseKeepsKeys, func(r *recording, faulty bool) {
		r.put(leased(a2))
		r.answer(1, &api.Revoke{ID: 7}, pick[int64](faulty, 2, 3), api.Response{})
	}},
	{leaseRevived, func(r *recording, faulty bool) {
		r.answer(1, &api.Revoke{ID: 7}, 1, api.Response{})
		r.put(pick(faulty, leased(a2), a2))
	}},
	{leaseRevived, func(r *recording, faulty bool) {
		r.grant(2)
		r.answer(1, &api.Revoke{ID: 7}, 1, api.Response{})
		r.keepAlive(2).Outdated = !faulty
	}},
	{leaseRevived, func(r *recording, faulty bool) {
		r.grant(2)
		r.answer(2, &api.Revoke{ID: 7}, 1, api.Response{})
		if faulty {
			r.put(b3) // the leader has applied the revocation by now
		}
		r.keepAlive(2)
	}},
	{leaseWrongTTL, func(r *recording, faulty bool) {
		r.grant(2)
		r.answer(1, &api.TimeToLive{ID: 7}, 1, api.Response{TTL: pick[int64](faulty, 60, 2), GrantedTTL: 2})
	}},
}

func codes(r Result) (all []string) {
	for _, v := range r.Violations {
		all = append(all, v.Kind.Code)
	}
	return all
}

func TestEachGuarantee(t *testing.T) {
	covered := map[*failure.Kind]bool{}
	for _, c := range cases {
		covered[c.kind] = true
		t.Run(c.kind.Code, func(t *testing.T) {
			var correct, faulty recording
			c.build(&correct, false)
			require.Empty(t, codes(Run(&correct.History)))

			c.build(&faulty, true)
			result := Run(&faulty.History)
			require.Equal(t, []string{c.kind.Code}, codes(result))
			fields := result.Violations[0].Fields
			require.NotZero(t, fields.Node)
			require.NotZero(t, fields.To)
			require.NotEmpty(t, fields.OtherText)
			require.NotContains(t, c.kind.Headline(fields), "%!")
		})
	}
	for _, k := range failure.Kinds() {
		require.True(t, k.Check != script.API || covered[k], "no case for %s", k.Code)
	}
}

func TestDivergenceKeepsEarlierViolationsAndHidesItsEffects(t *testing.T) {
	var r recording
	r.put(a2)
	r.deliver(r.watch(1, api.Watch{Span: spanA}), put(a2), put(a2))
	r.put(a3)
	r.put(a4)
	r.put(updated(a4, "v", 5))
	r.get(api.Range{Span: spanA}, 4, a4) // stale only because n2 has lost revision 5
	r.answer(2, &api.Put{Key: keyB, Value: "w"}, 5, api.Response{})
	require.Equal(t, []string{watchRepeats.Code, revisionReused.Code}, codes(Run(&r.History)))
}

func TestKeysThatTieMayComeInAnyOrder(t *testing.T) {
	for _, kvs := range [][]api.KeyValue{{a2, b3}, {b3, a2}, {a2, a2}} {
		var r recording
		r.put(a2)
		r.put(b3)
		r.get(api.Range{Span: Keys(), Order: api.Ascending, SortBy: api.Version}, 3, kvs...)
		require.Equal(t, kvs[0] == kvs[1], slices.Contains(codes(Run(&r.History)), wrongRange.Code), kvs)
	}
}

func TestQueuedProgressPredatesWatchDespiteALaterRequest(t *testing.T) {
	for createdAt, want := range map[int64]*failure.Kind{3: progressEarly, 4: progressForNewWatch} {
		var r recording
		w := r.threePuts(2)
		w.Messages[0].Revision = createdAt
		r.progress(w, 3)
		require.Equal(t, []string{want.Code}, codes(Run(&r.History)))
	}
}
