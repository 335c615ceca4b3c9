package commands

import (
	"errors"
	"os"
	"regexp"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/cli/console"
	"raftsim/raft/nodeenv"
	"raftsim/raft/raftdef"
	"raftsim/raft/replica"
	"raftsim/scenarios/subject"
	"raftsim/sim"
)

// haltsAtRestarts returns a subject whose node n2 refuses its first restart, at which the others panic.
func haltsAtRestarts() *subject.Subject {
	boot := func(id raftdef.NodeID, env nodeenv.Env, o nodeenv.Options) (nodeenv.Process, error) {
		restarted := env.(interface{ World() *sim.World }).World().Boots(id) == 2
		if restarted && id == 2 {
			return nil, errors.New("early trouble")
		}
		if restarted {
			panic("late trouble")
		}
		return replica.New(o)(id, env)
	}
	return &subject.Subject{Name: "halting", Boot: boot}
}

func TestNewFailureNamesTheEntryThatItReplaces(t *testing.T) {
	const head = "name: s\nduration: 3s\ncluster: {nodes: 3}\ntimeline:\n"
	const early, late = "  - {during: 500ms..600ms, crash: n2}\n", "  - {during: 2s..2100ms, crash: n3}\n"
	inFolder(t, map[string]string{"late.yaml": head + late, "early.yaml": head + early, "both.yaml": head + early + late})
	entries := regexp.MustCompile(`(?m)^- check: .*\n(  .*\n)*`)
	run := func(file, known string) said {
		require.NoError(t, os.WriteFile("known.yaml", []byte(known), 0o666))
		return mysim(t, haltsAtRestarts(), "run", file, "--seed", "1", "--known", "known.yaml")
	}
	old := entries.FindString(run("late.yaml", "").out) + "  faults: [crash]\n  note: bug 7\n"
	require.Zero(t, run("late.yaml", old).code)

	got := run("both.yaml", old)
	require.Equal(t, console.ExitViolation, got.code)
	require.Contains(t, got.out, "replaces known.yaml:1 (no-panic: bug 7), which this run would fail later; keep that")
	updated := entries.FindString(got.out)
	require.Contains(t, updated, "early trouble")
	require.Contains(t, updated, "  faults: [\"crash\"]\n  note: \"bug 7\"\n")
	require.Zero(t, run("both.yaml", old+updated).code)

	require.Equal(t, console.ExitViolation, run("both.yaml", old).code)
	got = mysim(t, haltsAtRestarts(), "fuzz", "both.yaml", "--count", "4", "--known", "known.yaml", "--out", "r.jsonl")
	require.Contains(t, got.out, "replaces known.yaml:1 ")
	require.Contains(t, mysim(t, haltsAtRestarts(), "merge", "r.jsonl", "--known", "known.yaml").out, "replaces known")

	got = run("early.yaml", old)
	require.Equal(t, console.ExitViolation, got.code)
	require.NotContains(t, got.out, "replaces", "the known failure does not follow in this run")
	require.NotContains(t, run("both.yaml", updated).out, "replaces", "the known failure comes first")
}
