package main

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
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
		run := func(mutant, selection string) runner {
			return func(ctx context.Context, s side, from, to uint64) ([]record, error) {
				cmd := exec.CommandContext(ctx, programs[s], "run", selection)
				cmd.Dir, cmd.Env = dir, append(os.Environ(), switched.Variable+"="+mutant)
				return runSeeds(cmd, seed+from, seed+to-1)
			}
		}
		m := mutantRunners{stored: run(mutant, scenario), control: run("", scenario), all: run(mutant, "--all")}
		checks = append(checks, check{"mutant " + mutant + " " + scenario, m.compare})
	}
	return checks, nil
}

// mutantRunners run the release's stored scenario with a mutant and without it, and all built-in scenarios with it.
type mutantRunners struct{ stored, control, all runner }

// compare compares the catches of the stored scenario. Each build mutates its own Raft, and a change of that Raft can
// move the bug's effect to other scenarios. So if the unmutated runs differ too, all built-in scenarios decide.
func (m mutantRunners) compare(ctx context.Context) (finding, error) {
	const controlSeeds = 24
	stored, err := m.stored.compareCatches(ctx)
	if err != nil || !stored.worse {
		return stored, err
	}
	var controls [sides][]record
	if err := m.control.extend(ctx, &controls, 0, controlSeeds); err != nil {
		return finding{}, err
	}
	sameRun := func(a, b record) bool { return a.Fingerprint == b.Fingerprint }
	if slices.EqualFunc(controls[released], controls[current], sameRun) {
		return stored, nil
	}
	all, err := m.all.compareRates(ctx, failedRuns, "fail %d times in %d seeds, and %d times in the release")
	if err != nil {
		return finding{}, fmt.Errorf("%s; in all scenarios: %w", stored.text, err)
	}
	all.text = stored.text + "; the unmutated runs differ too, and all scenarios together " + all.text
	return all, nil
}

func (run runner) compareCatches(ctx context.Context) (finding, error) {
	return run.compareRates(ctx, catches, "caught by %d of %d seeds, and by %d in the release")
}

// compareRates finds the current build worse if it catches a bug less than half as often. A seed may give another run
// in another release, so a deficit leads to more seeds, until the release has enough catches to show a rate.
func (run runner) compareRates(ctx context.Context, count func([]record) int, format string) (finding, error) {
	const enough = 20
	var runs [sides][]record
	var before, after int
	var seeds uint64
	for _, total := range []uint64{3, 24, 200, 1000} {
		if err := run.extend(ctx, &runs, seeds, total); err != nil {
			return finding{}, err
		}
		seeds, before, after = total, count(runs[released]), count(runs[current])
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
		text:  fmt.Sprintf(format, after, seeds, before),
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

func failedRuns(runs []record) (n int) {
	for _, r := range runs {
		if r.Verdict == scenarios.Violation {
			n++
		}
	}
	return n
}
