package narrative_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/explain/narrative"
	"raftsim/internal/explain/recording"
	"raftsim/internal/linux/drive"
	"raftsim/sim"
)

func TestRepeatedLossesShareALine(t *testing.T) {
	r := recorded(happens{kind: recording.Crash, node: 1}, happens{kind: recording.Boot, node: 1})
	lost := []drive.Loss{
		{Kind: drive.Create, Path: "/a", At: 3 * time.Millisecond}, {Kind: drive.Create, Path: "/a", At: time.Millisecond},
	}
	r.PowerFailures = []sim.PowerFailure{{Node: 1, Event: 1, At: time.Second, Lost: lost}}
	x := narrative.Explain(r, &narrative.Violation{Property: "no-panic", Code: "halt", Event: 2})
	require.Equal(t, []string{"at 1s, n1 lost the creation of /a, made 2 times from 1ms to 3ms"}, x.Lost)
}

func TestLostChangesBeforeTheFailureAreListed(t *testing.T) {
	r := recorded(
		happens{kind: recording.Crash, node: 1, text: "n1 crashes"},
		happens{kind: recording.Boot, node: 1, text: "n1 starts"},
		happens{kind: recording.Crash, node: 2, text: "n2 crashes"})
	lost := []drive.Loss{{Kind: drive.Rename, From: "/a.tmp", Path: "/a", At: time.Millisecond}}
	r.PowerFailures = []sim.PowerFailure{
		{Node: 1, Event: 1, At: time.Second, Lost: lost}, {Node: 2, Event: 3, At: 2 * time.Second, Lost: lost},
	}
	x := narrative.Explain(r, &narrative.Violation{Property: "no-panic", Code: "halt", Event: 2})
	require.Equal(t, []string{"at 1s, n1 lost the rename of /a.tmp to /a, made at 1ms"}, x.Lost)
	require.Equal(t, "n1 crashes", x.Steps[0].Text)
}
