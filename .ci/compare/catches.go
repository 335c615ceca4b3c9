package main

import (
	"context"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"

	"raftsim/internal/campaign/mutation"
	"raftsim/internal/selftest/switched"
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

// mutantChecks covers the release's mutants, so deleting one hides no loss.
func mutantChecks(ctx context.Context, w *workspace) (checks []check, err error) {
	var programs [sides]string
	var stored [sides]map[string]switched.StoredRun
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
		stored[s], err = switched.StoredRuns(filepath.Join(w.sources[s], mutationDir))
		if err != nil {
			return nil, err
		}
	}
	for _, mutant := range slices.Sorted(maps.Keys(stored[released])) {
		in := func(runs ...switched.StoredRun) runner {
			return func(ctx context.Context, s side, from, to uint64) ([]record, error) {
				cmd := exec.CommandContext(ctx, programs[s], "run", runs[s].Scenario)
				cmd.Dir, cmd.Env = runs[s].Dir, append(os.Environ(), switched.Variable+"="+mutant)
				return runSeeds(cmd, runs[s].Seed+from, runs[s].Seed+to-1)
			}
		}
		was, is := stored[released][mutant], stored[current][mutant]
		checks = append(checks, check{"mutant " + mutant + " " + was.Scenario,
			func(ctx context.Context) (finding, error) { return compareStored(ctx, was, is, in) }})
	}
	return checks, nil
}

// compareStored compares a mutant in the scenario that the release stored. If this tree stores another, that one has
// to match the old one's rate in the release. A new seed alone changes nothing, since it was chosen to fail.
// in returns a runner that gives each side its run.
func compareStored(
	ctx context.Context, was, is switched.StoredRun, in func(...switched.StoredRun) runner,
) (finding, error) {
	old, err := in(was, was).compareCatches(ctx)
	if err != nil || is.Scenario == "" || is.Scenario == was.Scenario && is.Text == was.Text {
		return old, err
	}
	f, err := in(was, is).compareCatches(ctx)
	f.moved, f.text = true, fmt.Sprintf("%s; with %s instead in this tree: %s", old.text, is.Scenario, f.text)
	return f, err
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
