package commands

import (
	"os"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/fuzz"
	"raftsim/internal/util/cmdline"
)

func TestSubjectFlagsAreAddedOnce(t *testing.T) {
	p := program{SubjectFlags: "--server etcd"}
	replay := cmdline.Command{Verb: "replay", Scenario: "my raftsim run.yaml", Seeds: cmdline.Seed(1)}
	require.Equal(t, "raftsim replay --server etcd 'my raftsim run.yaml' --seed 1", p.ForUser(replay))
	require.Equal(t, p.ForUser(replay), p.stored(p.forOthers(replay)).String())
	require.Equal(t, "raftsim merge", p.ForUser(cmdline.Command{Verb: "merge"}))
	require.Equal(t, "try raftsim run --server etcd --all", p.inProse("try raftsim run --all"))
}

func TestSearchHintChangesOnlyArguments(t *testing.T) {
	f := &fuzz.Failure{Replay: "raftsim replay --node 'a replay b' 'x --seed 1.yaml' --seed 5 --failure y --mutant m"}
	require.Equal(t, "search other seeds: raftsim run --node 'a replay b' 'x --seed 1.yaml' --seeds 1..2000 --mutant m",
		searchHint(Streams{}, f))
}

func TestReportNamesTheProgram(t *testing.T) {
	inFolder(t, map[string]string{"calm.yaml": calm})
	mysim(t, broken(), "replay", "calm.yaml", "--seed", "1", "--report", "run.html")
	page, err := os.ReadFile("run.html")
	require.NoError(t, err)
	require.Contains(t, string(page), "go run ./cmd/mysim replay calm.yaml --seed 1 --step")
}
