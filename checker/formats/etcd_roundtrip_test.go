package formats

import (
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

type fakeEntry struct {
	etcdKeyValue
	lease int64
}

type fakeState map[string]fakeEntry

// fakeEtcd generates requests and executes them on a correct multi-version store.
type fakeEtcd struct {
	*rand.Rand
	// states is indexed by revision.
	states []fakeState
	lease  int64
}

func (f *fakeEtcd) revision() int64 { return int64(len(f.states) - 1) }
func (f *fakeEtcd) key() string     { return string(rune('a' + f.IntN(3))) }

func (s fakeState) read(r etcdRange) (out etcdResult) {
	for _, key := range slices.Sorted(maps.Keys(s)) {
		if key != r.Start && (key < r.Start || key >= r.End) {
			continue
		}
		found := s[key].etcdKeyValue
		if r.KeysOnly {
			found.Value = etcdValue{}
		}
		if out.Count++; r.Limit == 0 || out.Count <= r.Limit {
			out.KVs = append(out.KVs, found)
		}
	}
	return out
}

func (f *fakeEtcd) steps(n int) (steps []etcdStep) {
	for _, k := range f.Perm(3)[:n] {
		s, key := etcdStep{Type: []string{etcdPut, etcdPut, etcdDelete, etcdRead}[f.IntN(4)]}, string(rune('a'+k))
		switch s.Type {
		case etcdPut:
			s.Put.Key, s.Put.Value.Value, s.Put.LeaseID = key, fmt.Sprint(f.IntN(30)), f.lease*f.Int64N(2)
		case etcdDelete:
			s.Delete.Key = key
		default:
			s.Range.Start = f.key()
		}
		steps = append(steps, s)
	}
	return steps
}

func (f *fakeEtcd) txn(state fakeState) (*etcdTxn, *etcdTxnResult) {
	t, out := &etcdTxn{OperationsOnSuccess: f.steps(1 + f.IntN(2)), OperationsOnFailure: f.steps(f.IntN(2))},
		&etcdTxnResult{}
	steps := t.OperationsOnSuccess
	for range f.IntN(3) {
		c := etcdCondition{Key: f.key()}
		old := f.states[f.revision()-f.Int64N(2)][c.Key]
		holds := old.ModRevision == state[c.Key].ModRevision
		if f.IntN(3) == 0 {
			c.ExpectedVersion, holds = old.Version, old.Version == state[c.Key].Version
		} else {
			c.ExpectedRevision = old.ModRevision
		}
		if t.Conditions = append(t.Conditions, c); !holds {
			out.Failure, steps = true, t.OperationsOnFailure
		}
	}
	for _, s := range steps {
		var result etcdResult
		switch old, exists := state[s.key()]; {
		case s.Type == etcdRead:
			result = state.read(s.Range)
		case s.Type == etcdPut:
			state[s.key()] = fakeEntry{etcdKeyValue{s.key(), s.Put.Value, f.revision() + 1, old.Version + 1}, s.Put.LeaseID}
		case exists:
			result.Deleted = 1
			delete(state, s.key())
		}
		out.Results = append(out.Results, result)
	}
	return t, out
}

// request executes a random request at the given time. With faults, leases are used and some requests time out.
func (f *fakeEtcd) request(now int64, faults bool) *etcdOperation {
	o := &etcdOperation{ClientID: uint64(now), Call: now - f.Int64N(30), Return: now + f.Int64N(30)}
	state := maps.Clone(f.states[f.revision()])
	switch n := f.IntN(10); {
	case n < 4:
		r, from := etcdRange{Start: f.key()}, state
		if n < 2 {
			r.End, r.Limit, r.KeysOnly = "z", f.Int64N(3), f.IntN(4) == 0
		}
		if f.IntN(4) == 0 {
			r.Revision = 1 + f.Int64N(f.revision())
			from = f.states[r.Revision]
		}
		o.Input.Type, o.Input.Range, o.Output.Range = "range", &r, new(from.read(r))
	case n == 4 && faults:
		f.lease++
		o.Input.Type, o.Input.LeaseRevoke = "leaseRevoke", &struct{ LeaseID int64 }{f.lease - 1}
		maps.DeleteFunc(state, func(_ string, e fakeEntry) bool { return e.lease != 0 && e.lease == f.lease-1 })
	default:
		o.Input.Type = "txn"
		o.Input.Txn, o.Output.Txn = f.txn(state)
	}
	timeout := faults && f.IntN(5) == 0
	if !maps.Equal(state, f.states[f.revision()]) && (!timeout || f.IntN(3) > 0) {
		f.states = append(f.states, state)
	}
	o.Output.Revision = f.revision()
	if timeout {
		o.Output, o.Return = etcdOperation{}.Output, o.Call+1
		o.Output.Error = "timeout"
	}
	return o
}

// plantEtcd corrupts a response in one of six ways, and reports whether that way applies to it.
func plantEtcd(o *etcdOperation, way int) bool {
	if way == 5 && o.Output.Txn != nil {
		t := o.Input.Txn
		t.OperationsOnSuccess, t.OperationsOnFailure = t.OperationsOnFailure, t.OperationsOnSuccess
		o.Output.Txn.Failure = !o.Output.Txn.Failure
		return true
	}
	r := o.Output.Range
	if way == 5 || r == nil || len(r.KVs) == 0 || o.Input.Range.KeysOnly {
		return false
	}
	switch way {
	case 0:
		r.KVs[0].Value.Value = "never written"
	case 1:
		r.KVs[0].ModRevision = o.Output.Revision + 1
	case 2:
		r.KVs[0].Version++
	case 3:
		r.KVs, r.Count = r.KVs[1:], r.Count-1
	case 4:
		r.Count++
	}
	return true
}

func TestEtcdReportsRoundTrip(t *testing.T) {
	encode := func(ops []*etcdOperation) string {
		var text strings.Builder
		for _, o := range ops {
			require.NoError(t, json.NewEncoder(&text).Encode(o))
		}
		return text.String()
	}
	const seeds = 200
	planted := 0
	for seed := range uint64(seeds) {
		f := fakeEtcd{Rand: rand.New(rand.NewPCG(seed, 0)), states: []fakeState{{}, {}}}
		faults, way := seed%2 == 0, f.IntN(6)
		if faults {
			way %= 2 // a request that timed out could make the other ways legal
		}
		var ops []*etcdOperation
		for i := range int64(40) {
			ops = append(ops, f.request(100+10*i, faults))
		}
		requireVerdict(t, yes, etcdFormat, encode(ops), seed)
		if slices.ContainsFunc(ops[10:], func(o *etcdOperation) bool { return plantEtcd(o, way) }) {
			planted++
			requireVerdict(t, no, etcdFormat, encode(ops), seed)
		}
	}
	require.Greater(t, planted, seeds*3/4)
}
