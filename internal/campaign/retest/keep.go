package retest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"raftsim/internal/campaign/shrink"
	"raftsim/internal/campaign/triage"
	"raftsim/internal/campaign/userfile"
	"raftsim/internal/model/obligation"
	"raftsim/internal/model/script"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
)

// maxMovedSteps bounds the tests for the steps that have replaced a saved one.
const maxMovedSteps = 4

// Keep writes regression tests for a failure that is gone, and returns their paths. Each is a scenario that has passed
// on this build, with as many seeds as the retest has needed. It replaces no file.
func (x *Test) Keep(ctx context.Context, dir string) (paths []string, err error) {
	if err := os.MkdirAll(dir, 0o777); err != nil {
		return nil, err
	}
	for _, t := range x.trials {
		if t.example.Once {
			continue
		}
		tests, err := t.regressionTests(ctx)
		if err != nil {
			return paths, fmt.Errorf("%s: %w", t.example.File.Path, err)
		}
		for _, sc := range tests {
			path, err := userfile.SaveAs(filepath.Join(dir, sc.Name+".yaml"), script.Format(sc))
			if err != nil {
				return paths, err
			}
			paths = append(paths, path)
		}
	}
	return paths, nil
}

// regressionTests returns the example as a test. If its step has moved, the bug can return at the old step or at a new
// one, so those with the most similar names get tests too.
func (t *trial) regressionTests(ctx context.Context) (tests []*script.Scenario, err error) {
	e, under := t.example, t.o.Run.Subject
	if e.Seeds == nil && Varies(e.File, under, 1) {
		return nil, errors.New("each seed generates another scenario; add the --seed that failed")
	}
	seed := t.seeds[0]
	files := []scenarios.File{e.File}
	moved := slices.SortedStableFunc(slices.Values(t.result.Moved), func(a, b string) int {
		return sharedWords(b, t.interrupted.Step) - sharedWords(a, t.interrupted.Step)
	})
	for _, step := range moved[:min(len(moved), maxMovedSteps)] {
		if file, ok := withStep(e.File, under, seed, step); ok {
			files = append(files, file)
		}
	}
	for i, file := range files {
		sc := shrink.Passing(file.For(under, seed), under)
		sc.Name, sc.Mutant, sc.Subject = testName(cmp.Or(t.failure.Code, t.failure.Check, sc.Name)), "", ""
		sc.About = fmt.Sprintf("Regression test for %s, from %s.", cmp.Or(t.failure.ID(), "a failure"), file.Path)
		sc.Seeds = seedList(slices.Compact(slices.Sorted(slices.Values(t.seeds)))...)
		switch err := t.verify(ctx, sc); {
		case err == nil:
			tests = append(tests, sc)
		case i > 0 || len(files) == 1: // a file of the user's cannot pass without its step
			return nil, err
		}
	}
	return tests, nil
}

// verify runs a test as raftsim run will, and removes the seeds that are inconclusive.
func (t *trial) verify(ctx context.Context, sc *script.Scenario) error {
	file, err := scenarios.Parse(sc.Name+".yaml", script.Format(sc))
	if err != nil {
		return err
	}
	var passed []uint64
	var account triage.Account
	var failed, inconclusive string
	o := scenarios.SweepOptions{Workers: t.o.Workers, Run: t.o.Run}
	o.Run.Continue = t.o.Known.Continue()
	sum := scenarios.Sweep(ctx, []scenarios.Job{{File: file}}, o, func(run scenarios.Result) {
		switch r, accepted := t.o.Known.Decisive(&run); {
		case accepted || r.Verdict == scenarios.Pass:
			passed = append(passed, r.Seed)
			account.Add(&run)
		case r.Verdict == scenarios.Inconclusive:
			inconclusive = r.Line()
		default:
			failed = r.Line()
		}
	})
	switch unmet := account.Plan().Unmet(obligation.Once); {
	case sum.Interrupted:
		return ctx.Err()
	case failed != "":
		return fmt.Errorf("the test would fail with %s; fix that first", failed)
	case uint64(len(passed)) < min(t.provokeAtLeast, sc.Seeds.Len()):
		return fmt.Errorf("the test would be inconclusive: %s", inconclusive)
	case len(unmet) > 0:
		return fmt.Errorf("the test would be inconclusive: %s", triage.DescribeUnmet(&unmet[0]))
	}
	sc.Seeds = seedList(passed...)
	return nil
}

// Varies reports whether the next seeds generate other scenarios than a seed does.
func Varies(file scenarios.File, under *subject.Subject, seed uint64) bool {
	const compared = 8
	if file.Draw == nil {
		return false
	}
	text := script.Format(file.For(under, seed))
	for i := range uint64(compared) {
		if !slices.Equal(text, script.Format(file.For(under, seed+1+i))) {
			return true
		}
	}
	return false
}

func sharedWords(a, b string) (count int) {
	for word := range strings.SplitSeq(kindOf(a), "-") {
		if slices.Contains(strings.Split(kindOf(b), "-"), word) {
			count++
		}
	}
	return count
}

var notInNames = regexp.MustCompile(`[^a-z0-9]+`)

// testName turns a code, which a program's assertion can choose freely, into the name of a scenario and its file.
func testName(code string) string {
	const maxLength = 60
	name := notInNames.ReplaceAllString(strings.ToLower(code), "-")
	return cmp.Or(strings.Trim(name[:min(len(name), maxLength)], "-"), "regression")
}
