package server_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/explain/recording"
	"raftsim/internal/selftest/scenariotest"
	"raftsim/raft/raftdef"
	"raftsim/scenarios"
)

// n1 answers every request of the store, whichever node the client has asked.
func TestAnswersAreAttributedAfterRedirects(t *testing.T) {
	t.Parallel()
	o := open(t, build(t, "store")(strings.Replace(httpStore, "log:", "#", 1))) // clients then know no leader
	recorder := recording.NewRecorder(recording.Keep{})
	o = recorder.Listen(o)
	atEnd, writers := o.AtEnd, map[raftdef.NodeID]bool{}
	o.AtEnd = func(r *scenarios.Run) {
		atEnd(r)
		for _, e := range recorder.Events {
			if e.Kind == recording.Request && e.Node != 1 && e.Request.Value != "" {
				server, ok := r.World().Process(e.Node).(interface{ RedirectedWrite(string) raftdef.NodeID })
				require.True(t, ok)
				writers[server.RedirectedWrite(e.Request.Value)] = true
			}
		}
	}
	r := scenariotest.Play(t, `
duration: 3s
clients: {count: 6, rate: 10/s, keys: 2, timeout: 200ms}
timeline: [{during: 1s..1350ms, pause: n1}] # the clients move on to the other nodes
`, o)
	requirePass(t, r)
	require.Contains(t, writers, raftdef.NodeID(1))
	redirected := 0
	for i, e := range recorder.Events {
		if e.Kind != recording.Answer || recorder.Responses[i] == "" {
			continue
		}
		require.Equal(t, raftdef.NodeID(1), e.Answerer(), recorder.Sentence(i))
		if e.From != 1 {
			redirected++
			require.Contains(t, recorder.Sentence(i), "after a redirect from "+e.From.String()+", n1 ")
		}
	}
	require.NotZero(t, redirected)
	require.GreaterOrEqual(t, len(recorder.Redirects), redirected)
	for _, redirect := range recorder.Redirects {
		require.Equal(t, raftdef.NodeID(1), redirect.To)
		require.Equal(t, redirect.From, recorder.Events[recorder.Place(redirect.Event)].Node)
	}
}
