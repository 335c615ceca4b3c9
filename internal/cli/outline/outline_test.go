package outline_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/cli/outline"
	"raftsim/internal/selftest/scenariotest"
	"raftsim/scenarios"
)

func outlineOf(t *testing.T, f scenarios.File) string {
	t.Helper()
	var o outline.Outline
	r := f.Run(1, o.Listen(scenarios.Options{}))
	require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
	var text strings.Builder
	for _, l := range o.Lines {
		text.WriteString(l.At.String() + " " + l.Text + "\n")
	}
	return text.String()
}

func TestOutlineOfAnInterruptionHasActivityStepAndFault(t *testing.T) {
	f, err := scenarios.LoadFor(nil, "interrupt/transfer/start/isolate-target")
	require.NoError(t, err)
	text := outlineOf(t, f)
	require.Regexp(t, `the activity transfer begins: .*\n.* at the step start, messages to and from n\d `+
		`are held\n.* is asked once to transfer its leadership`, text)
	require.NotContains(t, text, "clock")
}

func TestOutlineEndsAFaultWhenItReallyEnded(t *testing.T) {
	text := outlineOf(t, scenariotest.Parse(t, `
duration: 5s
timeline:
  - {during: 1s..4s, partition: [[n1], rest]}
  - {at: 1500ms, heal: all}
  - {during: 2s..2500ms, crash: n2}
  - {during: 2200ms..3s, crash: n2}`))
	require.Contains(t, text, "1.5s the partition that began at 1s ends\n")
	require.Contains(t, text, "2.5s the outage of n2 that began at 2s ends, but another fault still applies to n2\n")
	require.Contains(t, text, "3s n2 starts\n")
}

func TestPartitionOmitsNodesThatStartAfterIt(t *testing.T) {
	text := outlineOf(t, scenariotest.Parse(t, `
duration: 5s
cluster: {nodes: 3}
timeline:
  - {during: 1s..2s, partition: [[n1], rest]}
  - {during: 3s..4s, partition: [[n1], rest]}
  - {at: 3500ms, join: n4}`))
	require.Contains(t, text, "1s the network is partitioned into n1 | n2 and n3\n")
	require.Contains(t, text, "3s the network is partitioned into n1 | n2, n3 and n4\n")
}
