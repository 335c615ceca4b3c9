package exemptions_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/engine/workload"
	"raftsim/internal/hosts/etcd"
	"raftsim/internal/hosts/etcd/api"
	"raftsim/internal/hosts/etcd/check"
	"raftsim/internal/model/script"
	"raftsim/internal/selftest/scenariotest"
	"raftsim/raft/nodeenv"
	"raftsim/raft/raftdef"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
)

// etcd has no switches for bugs, so these subjects supply a scripted history to the real check of its API.

const apiLoad = "duration: 2s\nclients: {count: 1, rate: 10/s, api: [leases]}\n"

var etcdPairs = []pair{{
	name:    "lease-clocks",
	correct: setup{"etcd fast-clock", apiLoad + "timeline: [{during: 0s..2s, clock: {drift: 30%}}]"},
	denied:  setup{scenario: apiLoad}, falseAlarm: "api/lease-expires-early",
	twins: []twin{{bug: "lease-ends-at-once", exposedIn: setup{"etcd", apiLoad}, fails: "api/lease-expires-early"}},
}, {
	name: "unseen-revisions", correct: setup{"etcd lost-response", apiLoad},
	denied: setup{subject: "etcd lost-response concealed-revision"}, falseAlarm: "api/",
	twins: []twin{{bug: "wrong-version", exposedIn: setup{subject: "etcd"}, fails: "api/"}},
}}

func TestBrokenRevisionIsAnUncheckedPart(t *testing.T) {
	r := scenariotest.Play(t, apiLoad, scenarios.Options{Subject: openEtcd(t, []string{"revision-reused"})})
	require.Equal(t, script.API, r.Property, r.Line())
	require.Contains(t, r.NotJudged, "api: after a broken revision")
	require.Empty(t, r.Exemptions)
}

// scriptedAPI has written a key twice, read it, and let a lease of one second expire.
type scriptedAPI struct{ check.History }

func newScriptedAPI(switches []string) *scriptedAPI {
	s := &scriptedAPI{}
	const key = "api/a"
	s.answer(0, &api.Put{Key: key, Value: "x"}, 2, api.Response{})
	second := s.answer(0, &api.Put{Key: key, Value: "y"}, 3, api.Response{})
	read := s.answer(0, &api.Range{Span: api.Span{Key: key}}, 3, api.Response{
		Count: 1, KVs: []api.KeyValue{{Key: key, Value: "y", Create: 2, Mod: 3, Version: 2}},
	})
	s.answer(0, &api.Grant{ID: 7, TTL: 1}, 3, api.Response{TTL: 1})
	lifetime := time.Second
	for _, name := range switches {
		switch name {
		case "fast-clock":
			lifetime = 800 * time.Millisecond
		case "lease-ends-at-once":
			lifetime = 0
		case "lost-response":
			*second = check.Op{Node: second.Node, Request: second.Request, Call: second.Call}
		case "concealed-revision": // the read has the same keys, but its header shows no gap
			read.Response.Revision = 2
		case "wrong-version":
			read.Response.KVs[0].Version = 1
		case "revision-reused":
			second.Response.Revision = 2
		}
	}
	s.answer(lifetime, &api.KeepAlive{ID: 7}, 3, api.Response{})
	return s
}

func (s *scriptedAPI) answer(at time.Duration, request api.Request, revision int64, response api.Response) *check.Op {
	response.Header = api.Header{Revision: revision, Term: 1}
	o := &check.Op{
		Node: 1, Request: request, Outcome: check.Succeeded, Response: response,
		Call: check.Moment{Seq: 2*len(s.Ops) + 1, At: at}, Return: check.Moment{Seq: 2*len(s.Ops) + 2, At: at},
	}
	s.Ops = append(s.Ops, o)
	return o
}

func (*scriptedAPI) Stop()              {}
func (*scriptedAPI) Disturbed()         {}
func (*scriptedAPI) Audit() func() bool { return func() bool { return true } }

func (s *scriptedAPI) Check() workload.APIResult {
	return etcd.Report(&s.History, check.Run(&s.History))
}

type apiHost struct {
	*node
	switches []string
}

func (h apiHost) JoinAPI(env workload.Env, _ []string) workload.APIClients {
	s := newScriptedAPI(h.switches)
	s.SkewedClocks = script.AltersClocks(env.Scenario)
	return s
}

func openEtcd(t *testing.T, switches []string) *subject.Subject {
	s := openRaft(t, nil)
	s.Declared.Activities = etcd.Activities()
	s.Boot = func(id raftdef.NodeID, env nodeenv.Env, o nodeenv.Options) (nodeenv.Process, error) {
		n, err := bootNode(id, env, o, nil)
		return apiHost{n, switches}, err
	}
	return s
}
