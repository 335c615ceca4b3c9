package commands

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/cli/console"
)

func TestOtherSeedsNameTheirScenarios(t *testing.T) {
	inFolder(t, map[string]string{"x.yaml": tooEarly})
	out := exits(t, console.ExitViolation, "run x.yaml x.yaml@cluster.nodes=5 --seed 1 --details")
	require.Regexp(t, `other seeds: 1 \(x.yaml`, out)
}

func TestShrinkReportsAnInconclusiveRun(t *testing.T) {
	const head = "name: x\nduration: 1s\n"
	inFolder(t, map[string]string{
		"step.yaml": head + "clients: {count: 1}\nexpect: [{interrupt: write, step: start, fault: file-error}]\n",
		"down.yaml": head + "timeline: [{at: 500ms, crash: all}]\nexpect: {replicas: identical}\n",
	})
	for _, name := range []string{"step.yaml", "down.yaml", "interrupt/write/start/file-error"} {
		exits(t, console.ExitInconclusive, "run "+name+" --seed 1")
		out := exits(t, console.ExitInconclusive, "shrink "+name+" --seed 1")
		require.Regexp(t, `the run is inconclusive, so there is nothing to shrink: \S`, out)
	}
}
