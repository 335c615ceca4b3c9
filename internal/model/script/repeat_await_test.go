package script_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/model/script"
)

func TestRepeatWithAwaitsEqualsItsRounds(t *testing.T) {
	for name, c := range map[string]struct{ repeated, rounds string }{
		"at an interval": {`
  - repeat: 2
    every: 1s
    timeline:
      - {during: 0s..500ms, until: w, pause: n1}
      - {at: 0s, await: {name: w, event: elected}}
      - {after: w, delay: 5ms, for: 1s, partition: [[node(w), n2], rest]}
      - {after: w, await: {name: v, event: vote, nodes: node(w)}}
      - {after: v, network: {from: node(v), to: node(w), loss: 5%}}
      - {after: v, once_at: node(w), transfer: node(v)}
  - {after: w, apply: 1ms, on: node(w-round-1)}`, `
  - {during: 0s..500ms, until: w-round-1, pause: n1}
  - {at: 0s, await: {name: w-round-1, event: elected}}
  - {after: w-round-1, delay: 5ms, for: 1s, partition: [[node(w-round-1), n2], rest]}
  - {after: w-round-1, await: {name: v-round-1, event: vote, nodes: node(w-round-1)}}
  - {after: v-round-1, network: {from: node(v-round-1), to: node(w-round-1), loss: 5%}}
  - {after: v-round-1, once_at: node(w-round-1), transfer: node(v-round-1)}
  - {during: 1s..1500ms, until: w, pause: n1}
  - {at: 1s, await: {name: w, event: elected}}
  - {after: w, delay: 5ms, for: 1s, partition: [[node(w), n2], rest]}
  - {after: w, await: {name: v, event: vote, nodes: node(w)}}
  - {after: v, network: {from: node(v), to: node(w), loss: 5%}}
  - {after: v, once_at: node(w), transfer: node(v)}
  - {after: w, apply: 1ms, on: node(w-round-1)}`},
		"one after another": {`
  - repeat: 2
    timeline:
      - {at: 1s, await: {name: w, event: elected}}
      - {during: 1100ms..1400ms, crash: leader}`, `
  - {at: 1s, await: {name: w-round-1, event: elected}}
  - {during: 1100ms..1400ms, crash: leader}
  - {after: w-round-1, await: {name: w, event: elected}}
  - {after: w-round-1, delay: 100ms, for: 300ms, crash: leader}`},
		"nested": {`
  - repeat: 2
    every: 2s
    timeline:
      - {repeat: 2, timeline: [{at: 0s, await: {name: w, event: elected}}]}
      - {after: w, crash: node(w)}`, `
  - {at: 0s, await: {name: w-round-1, event: elected}}
  - {after: w-round-1, await: {name: w-round-2, event: elected}}
  - {after: w-round-2, crash: node(w-round-2)}
  - {at: 2s, await: {name: w-round-3, event: elected}}
  - {after: w-round-3, await: {name: w, event: elected}}
  - {after: w, crash: node(w)}`},
		"after an outer await": {`
  - {at: 0s, await: {name: w, event: elected}}
  - {repeat: 2, timeline: [{after: w, delay: 10ms, for: 1s, pause: node(w)}]}`, `
  - {at: 0s, await: {name: w, event: elected}}
  - {after: w, delay: 10ms, for: 1s, pause: node(w)}
  - {after: w, delay: 1010ms, for: 1s, pause: node(w)}`},
	} {
		t.Run(name, func(t *testing.T) {
			read := func(text string) *script.Scenario {
				s, err := script.Read("rounds.yaml", []byte(text))
				require.NoError(t, err)
				return bare(s)
			}
			const head = "name: rounds\nduration: 5s\ntimeline:"
			got := read(head + c.repeated)
			require.Equal(t, read(head+c.rounds), got)
			require.Equal(t, got, read(string(script.Format(got))))
		})
	}
}
