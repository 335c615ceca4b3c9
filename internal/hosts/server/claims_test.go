package server_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/selftest/scenariotest"
	"raftsim/scenarios"
)

// n1 always leads the store, but n3 logs after a second that it does.
func TestAcknowledgedWritesRefuteAGuessedLeader(t *testing.T) {
	t.Parallel()
	file := strings.Replace(httpStore, "log:", "log: {leader: leader of} #", 1)
	o := open(t, build(t, "store")(file), "-bug=late-claim")
	const head = "duration: 4s\nclients: {count: 2, rate: 10/s, timeout: 200ms}\n"
	r := scenariotest.Play(t, head+"timeline: [{at: 2s, crash: n3}]", o)
	requirePass(t, r)
	warnings := strings.Join(r.Warnings, "\n")
	require.Contains(t, warnings, "it and n3 both claimed to lead")

	failing := scenariotest.Parse(t, head+"cluster: {nodes: 5}\ntimeline: [{at: 2s, crash: [n1, n3]}]")
	r = failing.Run(1, o)
	require.Equal(t, scenarios.Violation, r.Verdict, r.Line())
	x := failing.Again(&r, o).Explain()
	require.NotRegexp(t, `term \d`, x.Text())
}
