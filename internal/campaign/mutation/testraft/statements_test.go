package main_test

import (
	"maps"
	"os"
	"path"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/mutation/statements"
	"raftsim/internal/campaign/scenariotest"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/interruption"
	"raftsim/internal/model/shape"
	"raftsim/internal/util/tier"
	"raftsim/scenarios"
)

// revealingSeeds leaves a wide margin: any edit of the program changes its runs, and the first failure ends the search.
const revealingSeeds = 12

// `make statements` runs every bug with every shape.
func TestStatementsAboutBugs(t *testing.T) {
	t.Parallel()
	runs, shapes := bugRuns(), map[string][]string{}
	var names []string
	for _, bug := range slices.Sorted(maps.Keys(runs)) {
		for _, suffix := range statements.Shapes() {
			names = append(names, bug+" "+suffix)
		}
	}
	if !*matrix {
		tier.Require(t, tier.CI)
		names = append(tier.Sample(t, names, 4), "no-backtracking :shape=target,replies-late", "append-race ")
	}
	for _, name := range names {
		bug, suffix, _ := strings.Cut(name, " ")
		shapes[bug] = append(shapes[bug], suffix)
	}
	for _, bug := range slices.Sorted(maps.Keys(shapes)) {
		t.Run(bug, func(t *testing.T) {
			t.Parallel()
			runs[bug].verify(t, shapes[bug])
		})
	}
}

// verify checks the explanation with each of some shapes. A shape may hide the bug.
func (b bugRun) verify(t *testing.T, suffixes []string) {
	o := b.open(t)
	if activity, fault, ok := strings.Cut(b.test, "/*/"); ok {
		if fault == interruption.Stall && !o.Subject.Capabilities().Has(capability.ThreadStalls) {
			t.Skip("locks are trapped only on amd64")
		}
		r, _ := firstFailure(t, o, fault, path.Base(activity))
		b.test = r.File
	}
	var adjustable scenarios.Options
	for _, suffix := range suffixes {
		under := o
		if _, err := scenarios.LoadFor(o.Subject, "interrupt/write"+suffix); err != nil && !b.server.adjustable {
			if adjustable.Subject == nil {
				adjustable = bugRun{flags: b.flags, server: serverFile{b.server.base, b.server.more, true}}.open(t)
			}
			under = adjustable
		}
		t.Run("run"+suffix, func(t *testing.T) {
			switch f, err := b.load(t, under, suffix); {
			case suffix == "":
				require.NoError(t, err)
				require.True(t, verifyStatements(t, f, under, revealingSeeds), "the test does not reveal the bug")
			case err != nil:
				t.Log("the test does not take this shape:", err)
			default:
				verifyStatements(t, f, under, 1)
			}
		})
	}
}

func (b bugRun) open(t *testing.T) scenarios.Options {
	base, err := os.ReadFile(b.server.base)
	require.NoError(t, err)
	file, text := buildServer(t), string(base)
	if b.server.more == noClient {
		text, _, _ = strings.Cut(text, "client:")
	}
	if b.server.adjustable {
		edits := strings.NewReplacer("-dir,", `-snapshot-every, "{snapshot_every}", -dir,`, "clock_drift: 10%", "")
		text = edits.Replace(text)
	}
	require.NoError(t, os.WriteFile(file, []byte(text+b.server.more), 0o600))
	return withFlags(t, file, strings.Fields(b.flags)...)
}

// load returns the test with a shape, in addition to any that it has.
func (b bugRun) load(t *testing.T, o scenarios.Options, suffix string) (scenarios.File, error) {
	if strings.Contains(b.test, "\n") {
		return statements.WithShape(scenariotest.Parse(t, b.test), suffix, 1)
	}
	if strings.HasPrefix(b.test, "cases/") || strings.Contains(b.test, shape.Marker) { // no role, or no second one
		suffix = strings.Replace(suffix, "target,", "", 1)
	}
	if strings.Contains(b.test, shape.Marker) {
		suffix = strings.Replace(suffix, shape.Marker, ",", 1)
	}
	return scenarios.LoadFor(o.Subject, b.test+suffix)
}

// verifyStatements checks the first failure among some seeds, and reports whether there is one.
func verifyStatements(t *testing.T, f scenarios.File, o scenarios.Options, seeds uint64) bool {
	for seed := uint64(1); seed <= seeds; seed++ {
		if report := statements.Verify(f, seed, o); report.Account != "" {
			t.Logf("seed %d: %s", seed, report.Account)
			if report.Repeats && seeds > 1 { // the repetitions are too expensive for every shape
				more := statements.VerifyRepetitions(f, seed, o)
				t.Log(more.Account)
				report.Problems = append(report.Problems, more.Problems...)
			}
			for _, problem := range report.Problems {
				t.Error(problem)
			}
			return true
		}
	}
	return false
}
