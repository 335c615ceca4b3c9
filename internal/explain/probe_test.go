package explain_test

import (
	"io"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/selftest/scenariotest"
	"raftsim/raft/kv"
	"raftsim/raft/nodeenv"
	"raftsim/scenarios"
)

func TestWrongReadOfTheProbeIsExplainedWithItsWrite(t *testing.T) {
	o := scenariotest.Breaking(scenariotest.Broken{
		OnRequest: func(b *scenariotest.Broken, c nodeenv.ClientID, q *kv.Request) bool {
			if q.Op == kv.Get {
				b.Env.Answer(c, &nodeenv.Response{Session: q.Session, Seq: q.Seq, Status: kv.OK})
			}
			return q.Op == kv.Get
		},
	})
	o = scenariotest.Only(o)
	f := scenariotest.Parse(t, "duration: 1s\nexpect: {liveness: core}")
	for seed := uint64(1); seed <= 5; seed++ {
		r := f.Run(seed, o)
		require.Equal(t, "probe-missed-its-write", r.Code)
		again := f.Again(&r, o)
		x := again.Explain()
		require.Regexp(t, `(?s)to write alive to probe.*: done.*to read probe.*answered as a `, x.Text())
		require.NoError(t, again.WriteReport(io.Discard))
	}
}

func TestStateListsAVoterThatNeverStarted(t *testing.T) {
	x := scenariotest.Parse(t, `
duration: 3s
timeline:
  - {at: 700ms, join: {nodes: n5, as: learner, start: false}}
  - {at: 1s, join: {nodes: n4, catch_up: false, start: false}}
  - {at: 1500ms, crash: leader}
expect: {by: 2500ms, leader: elected}
`).Explain(1, scenarios.Options{})
	require.Contains(t, x.Waiting, "n4 is a voter and has not started")
	require.NotContains(t, x.Text(), "n5 is a voter")
}
