package shrink

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/model/script"
	"raftsim/scenarios"
)

func TestBindingAndRenumberingKeepChoices(t *testing.T) {
	f, err := scenarios.Parse("x.yaml", []byte(`name: x
duration: 4s
cluster: {nodes: 4}
clients: {count: 2}
network: {links: [{between: [n4, all], latency: 5ms}]}
timeline:
  - {at: 1s, for: 1s..2s, partition: [[n4, c1], rest]}
  - {at: 3s, await: {name: a}}
  - {after: a, delay: 1ms..2ms, crash: n1}
expect: [{after: a, by: 1s, lag: "< 999", on: n4}, {leader: [n1, n2, n4]}]
`))
	require.NoError(t, err)
	var started scenarios.Started
	f.Run(1, scenarios.Options{AtEnd: func(r *scenarios.Run) { started = r.Started()[0] }})
	sc := clone(f.Scenario)
	sc.Timeline[0], _ = bound(sc, &sc.Timeline[0], &started)
	require.Positive(t, started.ExtraFor)
	require.Equal(t, script.Trigger{Kind: script.During, From: time.Second, To: 2*time.Second + started.ExtraFor},
		sc.Timeline[0].Trigger)

	crash, _ := bound(sc, &sc.Timeline[2], &scenarios.Started{ExtraDelay: time.Millisecond})
	require.Equal(t, script.Trigger{Kind: script.When, After: "a", Delay: 2 * time.Millisecond}, crash.Trigger)

	require.Nil(t, withoutNode(sc, 4), "lag would have no node")
	text := string(script.Format(withoutNode(sc, 2)))
	for _, want := range []string{"[n3, all]", "[[n3, c1], [n1, n2, clients]]", "on: [n3]\n    after: a", "[n1, n3]"} {
		require.Contains(t, text, want)
	}
}
