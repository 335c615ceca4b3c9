package narrative

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/explain/recording"
	"raftsim/internal/model/operator"
	"raftsim/raft/kv"
)

func TestRedirectIsAStep(t *testing.T) {
	f := newFinder(&recording.Run{
		Events: []event{{ID: 1, Kind: recording.Request, Client: 7, Request: &kv.Request{Seq: 2}}, {ID: 2}, {ID: 3}, {ID: 4}},
		Redirects: []operator.Redirect{
			{Event: 3, From: 1, To: 2, Client: 7, Seq: 2, Status: 307}, {Event: 4, From: 1, To: 2, Client: 7, Seq: 3},
		},
	})
	f.add(0, itself)
	addRedirects(f, 3)
	require.Len(t, f.steps, 2)
	require.Equal(t, []string{"n1 redirects client 7 with HTTP 307, so it sends its request again, to n2"}, f.notes[2])

	second := recording.Command{Event: 3, From: 2}
	require.Contains(t, redirectedProposal(f.query, 0, recording.Command{Event: 1, From: 1}, second).Text, "redirected")
	require.Zero(t, redirectedProposal(f.query, 0, second, second), "n1 had not proposed the request")
}
