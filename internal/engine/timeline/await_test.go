package timeline_test

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/selftest/scenariotest"
	"raftsim/raft/raftdef"
	"raftsim/scenarios"
	"raftsim/sim"
)

// scripted has no random timing: n1 campaigns at 10 ms, syncs for 1 ms, and wins at 22 ms.
const scripted = `
duration: 1s
cluster: {election_timeout: 10s}
network: {latency: 5ms}
clients: {rate: 0/s, mix: {put: 100%}}
timeline:
  - {at: 0s, disk: {sync: 1ms}}
  - {at: 10ms, timeout: n1}
`

func TestAwaitFiresAtTheEvent(t *testing.T) {
	const ms = time.Millisecond
	for _, c := range []struct {
		event, nodes, cause string
		node                raftdef.NodeID
		from, to            time.Duration
	}{
		{"campaign", "all", "", 1, 10 * ms, 10 * ms},
		{"vote", "[n1, n3]", "", 3, 16 * ms, 16 * ms},
		{"elected", "all", "", 1, 22 * ms, 22 * ms},
		{"commit", "all", "", 1, 33 * ms, 33 * ms},
		{"unsynced-send", "all", "", 1, 22 * ms, 22 * ms}, // only a leader sends before its sync
		{"step-down", "all", "{at: 100ms, timeout: n2}", 1, 106 * ms, 106 * ms},
		{"boot", "all", "{during: 50ms..100ms, crash: n2}", 2, 100 * ms, 100 * ms},
		{"compact", "all", "{at: 100ms, snapshot: n3}", 3, 100 * ms, 110 * ms},
		{"reconfigure", "all", "{at: 100ms, remove: n3}", 1, 100 * ms, 100 * ms},
		{"write", "n1", "{at: 100ms, burst: 1}", 1, 105 * ms, 115 * ms},
		{"write-ack", "all", "{at: 100ms, burst: 1}", 1, 116 * ms, 126 * ms},
		{"read", "n1", "{at: 100ms, burst: 1}", 1, 105 * ms, 115 * ms},
		{"snapshot-received", "all", "{at: 100ms, snapshot: n1}; {at: 200ms, join: n4}", 4, 200 * ms, 300 * ms},
		{"truncate", "all", "{during: 90ms..300ms, partition: [n1, rest]}; {at: 100ms, burst: 5}; {at: 200ms, timeout: n2}",
			1, 300 * ms, 400 * ms},
		// The new entry replaces the old one, so the log's length does not change.
		{"truncate", "all", "{during: 90ms..300ms, partition: [n1, rest]}; {at: 100ms, burst: 1}; {at: 200ms, timeout: n2}",
			1, 300 * ms, 400 * ms},
	} {
		t.Run(c.event, func(t *testing.T) {
			text := scripted + "  - {at: 5ms, await: {name: it, event: " + c.event + ", nodes: " + c.nodes + "}}\n" +
				"  - {after: it, for: 1ms, pause: node(it)}\n"
			if c.cause != "" {
				text += "  - " + strings.ReplaceAll(c.cause, "; ", "\n  - ")
			}
			if c.event == "read" {
				text = strings.Replace(text, "put", "get", 1)
			}
			var pause sim.Event
			scenariotest.Play(t, text, scenarios.Options{Trace: func(e *sim.Event) {
				if e.Kind == sim.EventPause {
					pause = *e
				}
			}})
			require.Equal(t, c.node, pause.Node)
			require.GreaterOrEqual(t, pause.At, c.from)
			require.LessOrEqual(t, pause.At, c.to)
		})
	}
}

func TestDelayAndUntil(t *testing.T) {
	lines, r := faults(t, scripted+`
  - {at: 0s, await: {name: first, event: elected}}
  - {after: first, await: {name: second, event: elected}}
  - {after: first, delay: 30ms, for: 900ms, until: second, pause: node(first)}
  - {at: 200ms, timeout: n2}
`, sim.EventPause, sim.EventResume)
	require.Equal(t, []string{"52ms n1 pauses", "212ms n1 resumes"}, lines)
	require.Empty(t, r.NotExercised)
}

func TestAwaitWithoutItsEventIsNotExercised(t *testing.T) {
	lines, r := faults(t, scripted+`  - {at: 50ms, await: {name: limited, event: elected, nodes: n3, within: 50ms}}
  - {at: 50ms, await: {name: endless, event: elected}}
  - {after: limited, for: 1ms, pause: node(limited)}
  - {after: endless, for: 1ms, pause: n2}
`, sim.EventPause)
	require.Equal(t, []string{"100ms n3 pauses"}, lines)
	require.Equal(t, []string{
		"line 9: await: the event was not observed",
		"line 10: await: the event was not observed",
		"line 12: pause: the await endless did not complete",
	}, r.NotExercised)
}

func TestUntilCancelsAnEntryThatWaitsForItsSelector(t *testing.T) {
	lines, _ := faults(t, scripted+`
  - {during: 0s..1s, until: candidate, pause: leader}
  - {at: 0s, await: {name: candidate, event: campaign}}
`, sim.EventPause)
	require.Empty(t, lines)
}
