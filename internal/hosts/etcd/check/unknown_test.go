package check

import (
	"math/rand/v2"
	"slices"
	"strconv"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/hosts/etcd/api"
	"raftsim/raft/raftdef"
)

// server is a correct store whose clients learn only a part of what happens. It shares the model with the checks, so it
// tests what they conclude from missing information, not the model.
type server struct {
	recording
	random   *rand.Rand
	store    *store
	revision int64
	values   int
	lease    int64
	// delayed holds requests without a response that may yet take effect.
	delayed  []api.Request
	recorder *Watch
	// unreliable is the percentage of requests without a response.
	unreliable int
}

func (s *server) chance(percent int) bool { return s.random.IntN(100) < percent }

func (s *server) span() api.Span {
	if s.chance(25) {
		return Keys()
	}
	return api.Span{Key: s.key()}
}

func (s *server) key() string { return s.store.keys[s.random.IntN(len(s.store.keys))] }

func (s *server) step() api.Request {
	switch s.random.IntN(5) {
	case 0, 1:
		s.values++
		p := &api.Put{Key: s.key(), Value: strconv.Itoa(s.values), PrevKV: true, IgnoreLease: s.chance(10)}
		if s.chance(10) {
			p.Value, p.IgnoreValue = "", true
		} else if !p.IgnoreLease && s.chance(30) {
			p.Lease = s.lease
		}
		return p
	case 2:
		return &api.Delete{Span: s.span(), PrevKV: true}
	}
	return &api.Range{Span: s.span(), Revision: s.random.Int64N(2) * s.random.Int64N(s.revision+1)}
}

func (s *server) request() api.Request {
	if s.chance(60) {
		return s.step()
	}
	compare := api.Compare{Span: s.span(), Field: api.Version, Relation: api.Greater, Number: s.random.Int64N(3)}
	t := &api.Txn{If: []api.Compare{compare}, Then: []api.Request{s.step()}, Else: []api.Request{s.step()}}
	if first, ok := t.Then[0].(*api.Put); ok {
		if key := s.key(); key != first.Key {
			t.Then = append(t.Then, &api.Delete{Span: api.Span{Key: key}})
		}
	}
	return t
}

func (s *server) execute(request api.Request) *execution {
	x := s.store.execute(request, s.revision)
	if slices.ContainsFunc(x.changes, func(e api.Event) bool { return e.Lease != 0 && e.Lease != s.lease }) {
		x.rejection = api.LeaseNotFound
	}
	if x.rejection == "" {
		s.commit(x.changes)
	}
	return x
}

func (s *server) commit(changes []api.Event) {
	if len(changes) == 0 {
		return
	}
	s.revision++
	for i := range changes {
		s.store.set(after(&changes[i]), s.revision)
	}
	if s.recorder != nil {
		s.deliver(s.recorder, changes...)
	}
}

func (s *server) act() {
	request, node := s.request(), raftdef.NodeID(1+s.random.IntN(3))
	switch {
	case s.chance(8): // the watch breaks, and a compaction may keep the next one from resuming
		if s.recorder = nil; s.chance(100 - s.unreliable) {
			s.recorder = s.watch(node, api.Watch{Span: api.AllKeys(), Start: s.revision + 1})
		}
	case s.chance(15):
		s.commit([]api.Event{put(created("other", "v", s.revision+1))})
	case s.chance(6):
		var changes []api.Event
		for _, key := range s.store.attached(s.lease, s.revision) {
			changes = append(changes, deleted(key, s.revision+1))
		}
		s.commit(changes)
		s.lease++
	case len(s.delayed) > 0 && s.chance(20):
		i := s.random.IntN(len(s.delayed))
		s.execute(s.delayed[i])
		s.delayed = slices.Delete(s.delayed, i, i+1)
	case s.chance(s.unreliable):
		s.lose(node, request)
		s.delayed = append(s.delayed, request)
	default:
		o := s.lose(node, request)
		x := s.execute(request)
		o.Outcome, o.Rejection, o.Return = Rejected, x.rejection, s.tick()
		if x.rejection == "" {
			o.Outcome, o.Response = Succeeded, x.response
			o.Response.Revision = s.revision
		}
	}
}

func simulate(seed uint64, unreliable int) *History {
	s := &server{random: rand.New(rand.NewPCG(seed, 0)), revision: 1, lease: 1, unreliable: unreliable}
	s.store = &store{keys: []string{keyA, keyB, "api/c"}, versions: map[string][]version{}}
	s.recorder = s.watch(1, api.Watch{Span: api.AllKeys(), Start: 1})
	for range 80 {
		s.act()
	}
	return &s.History
}

func TestUnknownOutcomesRaiseNoAlarm(t *testing.T) {
	var verified, skipped int
	for seed := range uint64(1500) {
		result := Run(simulate(seed, int(seed%4)*20))
		for _, v := range result.Violations {
			t.Fatalf("seed %d: %s", seed, v.Kind.Headline(v.Fields))
		}
		verified, skipped = verified+result.Verified, skipped+result.Skipped
	}
	require.NotZero(t, skipped)
	require.Greater(t, verified, 4*skipped)
}

func TestWrongValueIsFoundAmongUnknownOutcomes(t *testing.T) {
	var tried, caught int
	for seed := range uint64(200) {
		h := simulate(seed, 20)
		for _, o := range slices.Backward(h.Ops) {
			if _, ok := o.Request.(*api.Range); ok && len(o.Response.KVs) > 0 {
				o.Response.KVs[0].Value = "wrong"
				if tried++; len(Run(h).Violations) > 0 {
					caught++
				}
				break
			}
		}
	}
	require.Greater(t, caught, tried*3/4)
}
