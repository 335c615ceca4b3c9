package integration_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/model/rule"
	"raftsim/internal/selftest/scenariotest"
	"raftsim/raft/kv"
	"raftsim/raft/nodeenv"
	"raftsim/raft/raftdef"
	"raftsim/scenarios"
)

// retrying returns nodes that pass their latest request of one kind to the next leader once they learn of it. They
// forget the request's session unless keepsSession is set.
func retrying(op kv.Op, keepsSession bool) scenarios.Options {
	type request struct {
		kv.Request
		client nodeenv.ClientID
		term   raftdef.Term
	}
	var retry *request
	latest := map[raftdef.NodeID]*request{}
	return scenariotest.Breaking(scenariotest.Broken{
		OnRequest: func(b *scenariotest.Broken, client nodeenv.ClientID, q *kv.Request) bool {
			latest[b.ID] = nil
			if q.Op == op {
				latest[b.ID] = &request{*q, client, b.Core().Status().Term}
			}
			return false
		},
		OnReceive: func(b *scenariotest.Broken, m *raftdef.Message) bool {
			if q := latest[b.ID]; q != nil && b.Core().Status().Role == raftdef.Leader && m.Term > q.term {
				retry, latest[b.ID] = q, nil
			}
			return false
		},
		OnTimer: func(b *scenariotest.Broken) {
			if retry == nil || b.Core().Status().Role != raftdef.Leader || b.Core().Status().Term == retry.term {
				return
			}
			if !keepsSession {
				retry.Session, retry.Seq = 1<<40+kv.SessionID(retry.term), 1
			}
			b.Replica.Request(retry.client, &retry.Request)
			retry = nil
		},
	})
}

func TestRetriedWriteBreaksItsRule(t *testing.T) {
	const scenario = "duration: 1s\nclients: {count: 0, keys: 24}\nexpect: [{history: linearizable}, {rule: writes-once}]"
	for _, op := range []kv.Op{kv.Put, kv.Append} {
		r := scenariotest.Play(t, scenario, retrying(op, false))
		require.Equal(t, "write-repeated", r.Code, "%v: %s", op, r.Line())
		require.Equal(t, "writes-once", rule.Broken(r.Property, r.Code, nil).Name)

		r = scenariotest.Play(t, scenario, retrying(op, true))
		require.Equal(t, scenarios.Pass, r.Verdict, "%v: %s", op, r.Line())
		require.Equal(t, rule.Held, r.Rules[0].Outcome())
	}
}
