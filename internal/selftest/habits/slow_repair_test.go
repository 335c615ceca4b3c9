package main

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/scenarios"
	"raftsim/scenarios/subject"
)

// circling is a leader whose search never reaches the start of its log.
type circling struct{ *core }

func (c circling) Step(m *message) error {
	for _, f := range c.followers {
		if f.match == 0 && f.next+50 < c.last() {
			f.next = c.last()
		}
	}
	return c.core.Step(m)
}

// Each repair begins shortly before the end, and takes longer than the usual bound.
func TestSlowRepairGetsItsTime(t *testing.T) {
	const head = `
name: slow
duration: 22s
cluster: {nodes: 3, pre_vote: true}
network: {latency: 20ms}
clients: {count: 20, rate: 10/s, keys: 1000, value_size: 200B, mix: {put: 100%}}
timeline:
- {at: 0s, timeout: n1}
`
	const search = "- {during: 16s..21950ms, crash: n3}\n- {during: 20s..20100ms, crash: [n1, n2]}\n"
	for name, c := range map[string]struct {
		habits   habits
		timeline string
		circles  bool
	}{
		"search": {habits: stepBack, timeline: search},
		"walk": {habits: conflictTerm | smallAppends, timeline: "" +
			"- {during: 18s..21950ms, partition: [[n1], rest]}\n- {during: 20s..20100ms, crash: [n2, n3]}\n"},
		"chunks": {habits: chunkedSnapshots, timeline: "" +
			"- {during: 1s..21950ms, crash: n3}\n- {at: 21s, snapshot: [n1, n2]}\n"},
		"endless search": {habits: stepBack, timeline: search, circles: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := (c.habits | preVote).stepped()
			if c.circles {
				s.New = func(h *subject.Host) (subject.Core[*message], error) {
					return circling{newCore(h, c.habits|preVote)}, nil
				}
			}
			for _, liveness := range []string{"", "{liveness: core}, "} {
				expect := "expect: [" + liveness + "{by: end, replicas: identical}]"
				file, err := scenarios.Parse("slow.yaml", []byte(head+c.timeline+expect))
				require.NoError(t, err)
				for seed := uint64(1); seed <= 3; seed++ {
					r := file.Run(seed, scenarios.Options{Subject: s.Subject()})
					if c.circles {
						require.Equal(t, scenarios.Violation, r.Verdict)
						require.NotContains(t, r.Exemptions, "backlog")
						continue
					}
					require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
					require.Contains(t, r.Exemptions, "backlog")
				}
			}
		})
	}
}
