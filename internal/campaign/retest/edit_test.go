package retest

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/assess"
	"raftsim/internal/selftest/scenariotest"
	"raftsim/scenarios"
)

func TestUnchangedScenarioHasNoEdit(t *testing.T) {
	files, err := scenarios.Shipped()
	require.NoError(t, err)
	for seed := range 20 {
		for _, name := range []string{scenarios.Fuzz, scenarios.FuzzAimed, scenarios.FuzzAround + "leader-failure"} {
			file, err := scenarios.Load(fmt.Sprintf("seed-%d:%s", seed, name))
			require.NoError(t, err)
			files = append(files, file)
		}
	}
	for _, file := range files {
		run := FailedRun{RunID: assess.RunID{Path: file.Path}, Text: TextOf(file, nil, 0)}
		examples := Example{File: file}.withSaved(&run, nil)
		require.Empty(t, examples[len(examples)-1].edit)
		require.False(t, examples[0].withoutText, file.Path)
	}
}

func TestDescribeEdit(t *testing.T) {
	before := scenariotest.Parse(t, failover).Scenario
	for text, want := range map[string]string{
		failover + "seeds: 1..7\nabout: x # comment":     "^$",
		failover + "cluster: {nodes: 3, pre_vote: true}": "^$",
		failover + "cluster: {late: 1}":                  "^the test has changed$",
		failover + "cluster: {disk_sync: 50ms}":          "^the test has changed$",
		failover + "  - elections: '< 9'":                "^the expectations have changed$",
		strings.Replace(failover, "2s", "3s", 1):         "had `duration: 2s`",
		strings.Replace(failover, "crash", "pause", 1):   "no longer has .*crash leader",
	} {
		require.Regexp(t, want, describeEdit(before, scenariotest.Parse(t, text).Scenario), text)
	}
}
