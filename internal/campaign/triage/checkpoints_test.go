package triage

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/scenarios"
	"raftsim/sim"
)

func TestDivergenceBracketsTheFirstDifferentEvent(t *testing.T) {
	var runs [2]scenarios.File
	var traces [2][]string
	for i, node := range []string{"n1", "n2"} {
		var err error
		runs[i], err = scenarios.Parse("x.yaml", []byte("name: x\nduration: 2s\ntimeline: [{at: 1s, crash: "+node+"}]\n"))
		require.NoError(t, err)
		runs[i].Run(1, scenarios.Options{Trace: func(e *sim.Event) { traces[i] = append(traces[i], e.String()) }})
	}
	want := uint64(1)
	for traces[0][want-1] == traces[1][want-1] {
		want++
	}
	for _, events := range []uint64{uint64(len(traces[0])), 5 * maxCheckpoints} {
		var o scenarios.Options
		first, last := Divergence(Checkpoints(runs[0], 1, o, events), Checkpoints(runs[1], 1, o, events), events)
		require.LessOrEqual(t, first, want)
		require.GreaterOrEqual(t, last, want)
		require.Equal(t, stride(events), last-first+1)
	}
}
