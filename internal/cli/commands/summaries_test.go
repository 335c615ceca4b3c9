package commands

import (
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/assess"
	"raftsim/internal/campaign/fuzz"
	"raftsim/internal/model/rule"
	"raftsim/scenarios"
)

func TestMergedLinesCountEveryLaterTest(t *testing.T) {
	file, err := scenarios.Load("cases/election")
	require.NoError(t, err)
	table := NewTable([]scenarios.File{file})
	runner := assess.Runner{Assessment: table.Assessment, Observer: unobserved{}}
	runner.Default, runner.Effort = true, assess.Quick
	require.NoError(t, runner.Run(t.Context()))
	tests := 0
	for _, row := range table.Rows {
		if row.Stage() == "" {
			continue
		}
		// Two reasons alternate, so lines are merged both by reason and by outcome.
		row.Runs, row.Case.Rule, row.Case.Trial = 1, &rule.Rule{}, nil
		row.Evidence = rule.Evidence{Reason: "reason " + strconv.Itoa(tests%2)}
		tests++
	}
	for b := range mergeFailures + 1 {
		var out strings.Builder
		table.printResults(Streams{Out: &out, brevity: b})
		counted := 0
		for _, m := range regexp.MustCompile(`(\d+) (later-stage )?tests`).FindAllStringSubmatch(out.String(), -1) {
			n, err := strconv.Atoi(m[1])
			require.NoError(t, err)
			counted += n
		}
		require.Equal(t, tests, counted, "brevity %d:\n%s", b, &out)
	}
}

type unobserved struct{}

func (unobserved) Planned(uint64)             {}
func (unobserved) Reduced(_, _ uint64)        {}
func (unobserved) Ran(_, _ *scenarios.Result) {}

func TestOtherSeedsNameTheirScenarios(t *testing.T) {
	group := fuzz.Group{Count: 4}
	for _, run := range []string{"a/end/stall --seed 1", "a/start/delay --seed 1", "a/end/stall --seed 2"} {
		seed, err := strconv.ParseUint(run[len(run)-1:], 10, 64)
		require.NoError(t, err)
		group.Failures = append(group.Failures, fuzz.Failure{Name: "a", Seed: seed, Replay: "raftsim replay " + run})
	}
	require.Equal(t, "2, 1 (a/start/delay) and 1 more; --json lists all", otherSeeds(&group))

	inFolder(t, map[string]string{"x.yaml": tooEarly})
	out := exits(t, ExitViolation, "run x.yaml x.yaml@cluster.nodes=5 --seed 1")
	require.Regexp(t, `other seeds: 1 \(x.yaml`, out)
}

func TestShrinkReportsAnInconclusiveRun(t *testing.T) {
	const head = "name: x\nduration: 1s\n"
	inFolder(t, map[string]string{
		"step.yaml": head + "clients: {count: 1}\nexpect: [{interrupt: write, step: start, fault: file-error}]\n",
		"down.yaml": head + "timeline: [{at: 500ms, crash: all}]\nexpect: {replicas: identical}\n",
	})
	for _, name := range []string{"step.yaml", "down.yaml", "interrupt/write/start/file-error"} {
		exits(t, ExitInconclusive, "run "+name+" --seed 1")
		out := exits(t, ExitInconclusive, "shrink "+name+" --seed 1")
		require.Regexp(t, `the run is inconclusive, so there is nothing to shrink: \S`, out)
	}
}
