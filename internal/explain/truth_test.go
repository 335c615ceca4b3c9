package explain_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/model/script"
	"raftsim/internal/selftest/scenariotest"
	"raftsim/scenarios"
)

// However many actions a scenario has, each that precedes the failure is a step or is listed.
func TestNoActionIsOmitted(t *testing.T) {
	text := "duration: 5s\ncluster: {nodes: 3}\nnetwork: {loss: 1%}\nexpect: {by: 4s, leader: elected}\ntimeline:\n"
	for k := range 40 {
		text += fmt.Sprintf("  - {during: %dms..%dms, disk: {sync: %dms}, on: n1}\n", 50*k, 50*k+40, k+1)
	}
	f := scenariotest.Parse(t, text+"  - {at: 3s, crash: all}\n  - {at: 4500ms, restart: all}\n")
	x := f.Explain(1, scenarios.Options{})
	for _, e := range f.Scenario.Timeline {
		if d, ok := e.Action.(script.SetDisk); ok {
			require.Equal(t, 1, strings.Count(x.Text(), fmt.Sprintf("disk {sync: %v} on n1", d.Sync)), x.Text())
		}
	}
	require.Contains(t, x.Text(), "n1 crashes; n2 crashes; n3 crashes; "+
		"from now on no node can reach a majority (at most 0 of 3 voters)")
	require.Contains(t, x.Text(), "1% loss")
	require.NotContains(t, x.Text(), "restarts")
}
