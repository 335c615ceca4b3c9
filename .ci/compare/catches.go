package main

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"raftsim/internal/campaign/mutation"
	"raftsim/internal/campaign/mutation/switched"
	"raftsim/scenarios"
)

func catchChecks(ctx context.Context, w *workspace) ([]check, error) {
	checks, err := mutantChecks(ctx, w)
	if err != nil {
		return nil, err
	}
	for _, s := range brokenSubjects() {
		checks = append(checks, check{s.String(), w.runner(s).compareCatches})
	}
	return checks, nil
}

// mutantChecks uses the release's stored runs, so deleting a mutant or storing an easier run hides no loss.
func mutantChecks(ctx context.Context, w *workspace) (checks []check, err error) {
	var programs [sides]string
	for s := range sides {
		c, err := mutation.Open(w.sources[s])
		if err != nil {
			return nil, err
		}
		c.Cache = w.program(s, "")
		programs[s], err = switched.Command(ctx, c)
		if err != nil {
			return nil, err
		}
	}
	dir := filepath.Join(w.sources[released], mutationDir)
	text, err := os.ReadFile(filepath.Join(dir, "testdata", "catches.txt"))
	if err != nil {
		return nil, err
	}
	for line := range strings.Lines(string(text)) {
		var mutant, scenario string
		var seed uint64
		if _, err := fmt.Sscan(line, &mutant, &scenario, &seed); err != nil {
			return nil, fmt.Errorf("the release's catches.txt: %q: %w", line, err)
		}
		run := runner(func(ctx context.Context, s side, from, to uint64) ([]record, error) {
			cmd := exec.CommandContext(ctx, programs[s], "run", scenario)
			cmd.Dir, cmd.Env = dir, append(os.Environ(), switched.Variable+"="+mutant)
			return runSeeds(cmd, seed+from, seed+to-1)
		})
		checks = append(checks, check{"mutant " + mutant + " " + scenario, run.compareCatches})
	}
	return checks, nil
}

// compareCatches finds the current build worse if it catches a bug less than half as often. A seed may give another run
// in another release, so a deficit leads to more seeds, until the release has enough catches to show a rate.
func (run runner) compareCatches(ctx context.Context) (finding, error) {
	const enough = 20
	var runs [sides][]record
	var before, after int
	var seeds uint64
	for _, total := range []uint64{3, 24, 200, 1000} {
		if err := run.extend(ctx, &runs, seeds, total); err != nil {
			return finding{}, err
		}
		seeds, before, after = total, catches(runs[released]), catches(runs[current])
		if after >= max(before, 1) || before >= enough {
			break
		}
		if before == 0 && seeds >= enough {
			return finding{}, fmt.Errorf("neither build catches it in %d seeds; choose another test", seeds)
		}
	}
	// With equal rates, the variance of the difference is at most the sum. Two standard deviations are beyond chance.
	significant := (before-after)*(before-after) > 4*(before+after)
	return finding{
		worse: after == 0 || significant && 2*after < before,
		text:  fmt.Sprintf("caught by %d of %d seeds, and by %d in the release", after, seeds, before),
	}, nil
}

// catches counts the seeds with a failure. A rule may make several runs with one seed.
func catches(runs []record) int {
	seeds := map[uint64]bool{}
	for _, r := range runs {
		if r.Verdict == scenarios.Violation {
			seeds[r.Seed] = true
		}
	}
	return len(seeds)
}
