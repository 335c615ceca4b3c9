package sweep

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/model/capability"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
	"raftsim/scenarios/subjects/small"
)

func TestHeartbeatsThatWouldNotRunAreRefused(t *testing.T) {
	base, err := scenarios.Parse("test.yaml", []byte(`
name: test
duration: 5s
cluster: {election_timeout: 1s..2s, heartbeat: 200ms}
timeline: [{at: 1s, timeouts: {heartbeat: 100ms}}]`))
	require.NoError(t, err)
	core := subject.Stepped[*small.Message]{Name: "small", New: small.New}.Subject()
	server := &subject.Subject{Declared: &capability.Set{MinHeartbeats: 5, Options: capability.Options{}}}
	for _, c := range []struct {
		under   *subject.Subject
		vary    []string
		refusal string
	}{
		{nil, []string{"cluster.heartbeat=50ms,100ms,900ms"}, ""},
		{core, []string{"cluster.heartbeat=100ms,200ms", "cluster.nodes=3,5"}, ""},
		{core, []string{"cluster.heartbeat=200ms,100ms,140ms"}, "runs each with a heartbeat of 100ms"},
		{server, []string{"cluster.heartbeat=100ms,140ms,200ms"}, ""},
		{server, []string{"cluster.heartbeat=100ms,900ms"}, "accepts at most 200ms"},
		{server, []string{"timeline.0.timeouts.heartbeat=100ms,900ms"}, "accepts at most 200ms"},
		{server, []string{"cluster.heartbeat=150ms", "cluster.election_timeout=500ms..1s"}, "accepts at most 100ms"},
	} {
		axes := make([]Axis, len(c.vary))
		for i, text := range c.vary {
			axes[i], err = ParseAxis(text)
			require.NoError(t, err)
		}
		_, err = New(base, c.under, axes, nil)
		if c.refusal == "" {
			require.NoError(t, err, c.vary)
		} else {
			require.ErrorContains(t, err, c.refusal, c.vary)
		}
	}
}
