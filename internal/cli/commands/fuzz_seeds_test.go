package commands

import (
	"context"
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/fuzz"
	"raftsim/internal/cli/console"
)

// seedsAndContinuation returns the seeds that a result names, and the arguments of the command that continues.
func seedsAndContinuation(t *testing.T, out string) (seeds, next string) {
	t.Helper()
	found := regexp.MustCompile(`(?m)^seeds: +(.*)\ncontinue: .*? (fuzz .*)$`).FindStringSubmatch(out)
	require.NotNil(t, found, out)
	return found[1], found[2]
}

func TestCampaignNamesItsSeedsAndContinuation(t *testing.T) {
	for _, c := range []struct{ flags, seeds, next, nextSeeds string }{
		{"--out r.jsonl", "1..3", "--seed 4 --count 3", "4..6"},
		{"--json --seed 0", "0..2", "--seed 3 --count 3", "3..5"},
		{"--shard 2/4", "3 of 2..10 (shard 2/4)", "--seed 13 --count 3 --shard 2/4", "3 of 14..22 (shard 2/4)"},
		{"leader-failure --deadlines", "1..3", "scenarios/leader-failure.yaml --seed 4 --deadlines --count 3", "4..6"},
		{
			"--details --strategy random --nodes 3 --skip-faults crash --time 1h", "1..3",
			"--seed 4 --strategy random --count 3 --time 1h --nodes 3 --skip-faults crash", "4..6",
		},
	} {
		t.Run(c.flags, func(t *testing.T) {
			inFolder(t, nil)
			seeds, next := seedsAndContinuation(t, exits(t, console.ExitPass, "fuzz --count 3 "+c.flags))
			require.Equal(t, c.seeds, seeds)
			require.Equal(t, "fuzz "+c.next, next)
			seeds, _ = seedsAndContinuation(t, exits(t, console.ExitPass, next))
			require.Equal(t, c.nextSeeds, seeds)
		})
	}
}

func TestContinuationOfACampaignThatEndsEarly(t *testing.T) {
	inFolder(t, nil)
	seeds, next := seedsAndContinuation(t, mysim(t, broken(), "fuzz", "--first").out)
	require.Equal(t, []string{"1", "fuzz --seed 2 --first"}, []string{seeds, next})

	exits(t, console.ExitPass, "fuzz --count 2 --out r.jsonl")
	ctx, interrupt := context.WithCancel(t.Context())
	interrupt()
	var out strings.Builder
	Execute(ctx, strings.Fields("fuzz --count 4 --resume r.jsonl"), console.Streams{Out: &out, Err: &out})
	seeds, next = seedsAndContinuation(t, out.String())
	require.Equal(t, []string{"1..2", "fuzz --seed 1 --count 4 --resume r.jsonl"}, []string{seeds, next})

	last := raftsim(t, "fuzz", "--seed", "18446744073709551615").out
	require.Regexp(t, `seeds: +18446744073709551615\n`, last)
	require.NotContains(t, last, "continue:")
}

func TestMergeNamesItsSeeds(t *testing.T) {
	inFolder(t, nil)
	exits(t, console.ExitPass, "fuzz --count 2 --shard 1/2 --out a")
	exits(t, console.ExitPass, "fuzz --count 3 --shard 2/2 --out b")
	exits(t, console.ExitPass, "fuzz --count 2 --seed 20 --out c")
	require.Regexp(t, `seeds: +5 of 1\.\.6 and 20\.\.21; .* --seed 22 `, exits(t, console.ExitPass, "merge c b a"))
	require.Contains(t, exits(t, console.ExitPass, "merge c"), "--seed 22\n")
	require.Contains(t, exits(t, console.ExitPass, "merge a b"),
		"--seed 7 (in Slurm, with --shard-total 2 and --array=0-1)\n")

	t.Setenv("SLURM_ARRAY_TASK_ID", "1")
	seeds, _ := seedsAndContinuation(t, exits(t, console.ExitPass, "fuzz --count 1 --seed 7 --shard-total 2"))
	require.Equal(t, "8 (shard 2/2)", seeds)
}

func TestRandomFirstSeed(t *testing.T) {
	inFolder(t, nil)
	firstSeed := func(path string) uint64 {
		got := mysim(t, broken(), "fuzz", "--seed", "random", "--count", "1", "--resume", path)
		require.Equal(t, console.ExitViolation, got.code, got.err)
		var seed uint64
		_, err := fuzz.ReadFailures(path, func(f *fuzz.Failure) { seed = f.Seed })
		require.NoError(t, err)
		require.Regexp(t, fmt.Sprintf("^first seed: %d\n", seed), got.err)
		return seed
	}
	seed := firstSeed("a.jsonl")
	require.NotEqual(t, seed, firstSeed("b.jsonl"))
	require.Equal(t, seed, firstSeed("a.jsonl"))

	printed := raftsim(t, "fuzz", "--seed", "random", "--print")
	require.Equal(t, printed.out, exits(t, console.ExitPass, "fuzz --print --seed"+printed.err[len("first seed:"):]))

	t.Setenv("RAFTSIM_SHARD_INDEX", "0")
	for _, flags := range []string{"--shard 1/2", "--shard-total 2"} {
		out := exits(t, console.ExitUsage, "fuzz --seed random --count 1 --out c.jsonl "+flags)
		require.Contains(t, out, "give each the same number")
		require.NoFileExists(t, "c.jsonl")
	}
}
