package commands

import (
	"os"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/cli/console"
	"raftsim/internal/model/script"
)

func TestNumberOfSeedsDoesNotPassOnOneSeed(t *testing.T) {
	const head = "name: x\nduration: 2s\nclients: {count: 1}\nexpect: [{latency: \"< 1s\"}]\n"
	sc, err := script.Read("x.yaml", []byte(head+"seeds: 100"))
	require.NoError(t, err)
	inFolder(t, map[string]string{
		"count.yaml":   head + "seeds: 100",
		"one.yaml":     head + "seeds: 100..100",
		"first.yaml":   head + "seeds: 1",
		"written.yaml": string(script.Format(sc)),
		"corpus.yaml":  head + "seeds: 100\norigin: fuzz",
		"minimal.yaml": "duration: 1s\nseeds: 100\nexpect: [{by: 1ms, leader: elected}, {violates: leader-elected}]",
		"fixed.yaml":   "# It fails with this seed.\n" + head + "seeds: 100",
		"edited.yaml":  "# It fails with seed 7.\n" + head + "seeds: 100",
		"fails.yaml":   "duration: 1s\nseeds: 100\nexpect: [{by: 1ms, leader: elected}]",
	})
	const vary = " --vary cluster.heartbeat=20ms,30ms"
	const remedy = "write seeds: 1..100 for that many seeds, or 100..100 for that seed"
	for line, code := range map[string]int{
		"run count.yaml --junit out.xml": console.ExitInconclusive,
		"run edited.yaml":                console.ExitInconclusive,
		"run one.yaml count.yaml":        console.ExitInconclusive,
		"run one.yaml@seeds=100":         console.ExitInconclusive,
		"run count.yaml --strict=false":  console.ExitPass,
		"sweep count.yaml" + vary:        console.ExitInconclusive,
	} {
		require.Contains(t, exits(t, code, line), remedy, line)
	}
	report, err := os.ReadFile("out.xml")
	require.NoError(t, err)
	require.Contains(t, string(report), "incomplete: count.yaml ran only seed 100")

	for line, code := range map[string]int{
		"run one.yaml first.yaml written.yaml corpus.yaml minimal.yaml": console.ExitPass,
		"run fixed.yaml fixed.yaml@cluster.heartbeat=20ms":              console.ExitPass,
		"run count.yaml --seed 100":                                     console.ExitPass,
		"run count.yaml --seeds 1..2":                                   console.ExitPass,
		"run count.yaml@seeds=1..2":                                     console.ExitPass,
		"sweep count.yaml --seeds 100..100" + vary:                      console.ExitPass,
		"run fails.yaml":                                                console.ExitViolation,
	} {
		require.NotContains(t, exits(t, code, line), "ran only seed", line)
	}
}
