package suite

import (
	"cmp"
	"errors"
	"flag"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"raftsim/internal/campaign/triage"
	"raftsim/internal/engine/verdict"
	"raftsim/internal/generate/cases"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/script"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
)

var (
	seedsFlag = flag.String("raftsim.seeds", "",
		`run the scenarios with these seeds, such as 173 or 1..500; "all" uses every seed listed in each file`)
	knownFlag = flag.String("raftsim.known", "",
		"count the failures listed in this `file` without failing (default "+triage.TestKnownFile+", if it exists)")
)

// Folder is the directory in which [Run] finds your scenarios, relative to the test.
const Folder = "testdata/scenarios"

const (
	// usualSeeds is with how many seeds of its own a shipped scenario is played, shortSeeds with -short.
	usualSeeds = 20
	shortSeeds = 3
)

// Run plays every scenario with a Raft, each in a subtest: the shipped ones, then those in [Folder] and in the folders named. Shipped ones are
// played with 20 of their seeds and yours with all, or with those of the flag -raftsim.seeds; with -short it is 3 of either. A nil subject is
// the Raft that ships.
//
// Each of Raft's rules is a subtest too, such as "rules/one-vote-per-term". It is skipped, with the reason, if its
// situation did not arise or cannot be checked.
//
// A real server runs only the five cases, with 3 seeds each, and the rules, with 2. A case that took place in no run
// is skipped, and the test fails if all cases and rules are, or all rules about replication.
func Run(t *testing.T, under *subject.Subject, folders ...string) {
	t.Helper()
	if err := under.Check(); err != nil {
		t.Fatal(err)
	}
	files, err := scenarios.Shipped()
	if err != nil {
		t.Fatal(err)
	}
	asked, err := seedsAsked(*seedsFlag)
	if err != nil {
		t.Fatal(err)
	}
	known := loadKnown(t)
	onlyCases := under.Capabilities().Has(capability.Costly)
	started, skipped := 0, 0 // -run may leave subtests out
	for _, f := range files {
		name := f.Short()
		if onlyCases {
			c := cases.Replacing(name)
			if c == nil {
				continue
			}
			if f, err = scenarios.Load(c.Path()); err != nil {
				t.Fatal(err)
			}
		}
		count := cmp.Or(f.SeedsFor(under).Len(), usualSeeds)
		t.Run(name, func(t *testing.T) {
			started++
			defer func() {
				if t.Skipped() {
					skipped++
				}
			}()
			play(t, f, under, known, seedsOf(f, asked, count))
		})
	}
	tested, unreplicated := runRules(t, under, known, asked)
	if onlyCases && !tested && started > 0 && skipped == started {
		t.Error("inconclusive: no case was tested; go test -v shows the reason for each")
	} else if onlyCases && unreplicated {
		t.Error("inconclusive: replication was not tested; go test -v shows the reason for each rule")
	}
	own, err := owned(folders)
	if err != nil {
		t.Fatal(err)
	}
	for _, path := range own {
		t.Run(strings.TrimSuffix(filepath.ToSlash(path), filepath.Ext(path)), func(t *testing.T) {
			f, err := scenarios.LoadFor(under, path)
			if err != nil {
				t.Fatal(err)
			}
			play(t, f, under, known, seedsOf(f, asked, 0))
		})
	}
}

// runRules tests Raft's rules one by one. It reports whether any of them was tested, and whether all those about
// replication started and were skipped.
func runRules(
	t *testing.T, under *subject.Subject, known *triage.Known, asked script.Seeds,
) (tested, unreplicated bool) {
	unreplicated = true
	for _, c := range cases.Rules() {
		skipped := false
		t.Run(c.Path(), func(t *testing.T) {
			defer func() { skipped, tested = t.Skipped(), tested || !t.Skipped() }()
			f, err := scenarios.LoadFor(under, c.Path())
			if err != nil {
				t.Fatal(err)
			}
			play(t, f, under, known, seedsOf(f, asked, f.SeedsFor(under).Len()))
		})
		unreplicated = unreplicated && (skipped || !c.Rule.TestsReplication())
	}
	return tested, unreplicated
}

func loadKnown(tb testing.TB) *triage.Known {
	tb.Helper()
	known, err := triage.LoadTestKnown(*knownFlag)
	if err != nil {
		tb.Fatal(err)
	}
	return known
}

// seedsAsked reads the flag: nil for none, and no seeds at all for those of the files.
func seedsAsked(text string) (script.Seeds, error) {
	switch text {
	case "":
		return nil, nil
	case "all":
		return script.Seeds{}, nil
	}
	seeds, err := script.ParseSeeds(text)
	if err != nil {
		err = fmt.Errorf("-raftsim.seeds %s: %w", text, err)
	}
	return seeds, err
}

// seedsOf are those that a file is played with, nil for its own. Usual is how many of them are enough, 0 for all.
func seedsOf(f scenarios.File, asked script.Seeds, usual uint64) script.Seeds {
	switch {
	case len(asked) > 0:
		return asked
	case asked != nil:
		return nil
	case testing.Short():
		return f.Scenario.Seeds.First(shortSeeds)
	case usual > 0:
		return f.Scenario.Seeds.First(usual)
	}
	return nil
}

// owned are the paths of the scenarios in [Folder], which need not be there, and in other folders, which must.
func owned(folders []string) ([]string, error) {
	paths, err := within(Folder)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	for _, folder := range folders {
		more, err := within(folder)
		if err != nil {
			return nil, err
		}
		if len(more) == 0 {
			return nil, fmt.Errorf("directory %s has no .yaml or .yml files", folder)
		}
		paths = append(paths, more...)
	}
	return paths, nil
}

// within are the scenario files of a folder, but hidden ones, in the order of their names.
func within(folder string) (paths []string, err error) {
	entries, err := os.ReadDir(folder)
	for _, e := range entries {
		ext := strings.ToLower(filepath.Ext(e.Name()))
		if !e.IsDir() && !strings.HasPrefix(e.Name(), ".") && (ext == ".yaml" || ext == ".yml") {
			paths = append(paths, filepath.Join(folder, e.Name()))
		}
	}
	return paths, err
}

// play plays a scenario, and reports its failures.
func play(t *testing.T, f scenarios.File, under *subject.Subject, known *triage.Known, seeds script.Seeds) {
	if notice, err := under.Plays(f.Scenario.Subject); f.Scenario.Subject != "" && (err != nil || notice != "") {
		if err != nil {
			t.Skip(err)
		}
		t.Log(notice)
	}
	if reason := f.Skip(under); reason != "" {
		t.Skip(reason)
	}
	if f.Scenario.Mutant != "" {
		t.Skipf("this scenario needs a mutant of the built-in Raft; use raftsim run %s", f.Path)
	}
	o := scenarios.Options{Subject: under}
	batch := triage.NewBatch(o, known)
	summary := batch.Sweep(t.Context(), scenarios.Job{File: f, Seeds: seeds})
	batch.Report(t.Logf, func(r *scenarios.Result, text string) {
		t.Fail() // even if -run filters out the subtest
		t.Run(fmt.Sprintf("seed=%d", r.Seed), func(t *testing.T) {
			report(t, f, r, o)
			t.Log(text)
		})
	})
	for _, u := range summary.Unreached {
		t.Errorf("%s: no seed reached %q, which the scenario lists under sometimes", u.File.Path, u.State)
	}
	if reason := batch.Untested(); reason != "" && !t.Failed() {
		t.Skip("not tested: " + reason)
	}
}

// report fails the test with what a person needs: what was wrong, what led to it, how to play it again, and where the trace is.
func report(t *testing.T, f scenarios.File, r *scenarios.Result, o scenarios.Options) {
	t.Helper()
	o.Failure = r.Selector
	text := r.Line() + "\n" + again(t, r, o.Subject)
	if r.Property == verdict.Determinism { // another run would not show the same events
		t.Error(text)
		return
	}
	if x := f.Explain(r.Seed, o); len(x.Lines) > 0 {
		text += "\n" + x.Text()
	}
	t.Error(text)
	if r.Stack != "" {
		t.Log(r.Stack)
	}
	paths, err := f.WriteArtifacts(t.ArtifactDir(), r.Seed, o)
	if err != nil {
		t.Error(err)
	}
	t.Logf("artifacts (kept with -artifacts): %v", paths)
}
