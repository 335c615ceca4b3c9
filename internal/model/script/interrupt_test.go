package script_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/model/interruption"
	"raftsim/internal/model/script"
)

func readExpecting(items string) (*script.Scenario, error) {
	return script.Read("a.yaml", []byte("name: a\nduration: 1s\ncluster: {nodes: 3}\nexpect: ["+items+"]\n"))
}

func TestInterruptSurvivesFormatting(t *testing.T) {
	s, err := readExpecting("{interrupt: join, backlog: 9, step: target-syncs-wal.2, fault: isolate-both, then: join, " +
		"without: [disk-error], snapshot_writes: 50}")
	require.NoError(t, err)
	s, err = script.Read("a.yaml", script.Format(s))
	require.NoError(t, err)
	got, _ := s.Interrupt()
	require.Equal(t, script.Interrupt{
		Trial: interruption.Trial{
			Activity: "join", Backlog: 9, Step: "target-syncs-wal.2", Fault: "isolate-both", Then: "join",
		},
		Without: []string{"disk-error"}, Load: script.SnapshotLoad{Writes: 50},
	}, got)
	require.Equal(t, 5, script.AllNodes(s))
}

func TestMalformedInterruptIsRejected(t *testing.T) {
	for items, want := range map[string]string{
		"{interrupt: jion}":                                          "jion",
		"{interrupt: join, step: start}":                             "step and fault go together",
		"{interrupt: join, fault: delay}":                            "step and fault go together",
		"{interrupt: join, step: soon, fault: delay}":                "is not a step",
		"{interrupt: join, then: transfer}":                          "add a step",
		"{interrupt: join}, {interrupt: read}":                       "only one activity",
		"{interrupt: join, step: end, fault: crash-all, then: join}": "isolate-leader",
		"{interrupt: formation}]\ntimeline: [{at: 0s, crash: n1}":    "remove the timeline",
		"{rule: failover, step: start}":                              "only with interrupt",
	} {
		_, err := readExpecting(items)
		require.ErrorContains(t, err, want, items)
	}
}
