package suite

import (
	"cmp"
	"errors"
	"flag"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"raftsim/internal/campaign/testrun"
	"raftsim/internal/campaign/triage"
	"raftsim/internal/campaign/userfile"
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
	shrinkFlag = flag.Bool("raftsim.shrink", false, "print the smallest scenario that has each failure")
)

// Folder is the directory in which [Run] finds your scenarios, relative to the test.
const Folder = "testdata/scenarios"

const (
	// usualSeeds is with how many seeds of its own a shipped scenario is played, shortSeeds with -short.
	usualSeeds = 20
	shortSeeds = 3
)

// Run runs every scenario with a Raft, each in a subtest: the built-in ones, then the .yaml and .yml files anywhere
// under [Folder] and the directories named. A nil subject is the built-in Raft.
//
// Built-in scenarios run with 20 of their seeds, or 3 with -short. Your own run with all of theirs, and get the verdict
// of raftsim run: one that is inconclusive, or is for another subject, fails. Only for a real server does -short reduce
// them to 3. The flag -raftsim.seeds replaces all seeds.
//
// Run stops shortly before go test's -timeout. It then reports the failures so far, and fails.
//
// Each of Raft's rules is a subtest too, such as "rules/one-vote-per-term". It is skipped, with the reason, if one of
// its situations did not arise, or if it cannot be checked. A core that raftsim steps also gets a sample of the
// interruptions of each activity, in subtests such as "interrupt/join".
//
// A [subject.Application] runs the built-in scenarios with 3 seeds. It gets no rules or interruptions, which would test
// only the built-in Raft.
//
// A real server runs only the five cases, with 3 seeds each, and the rules, with 2. A case that took place in no run
// is skipped, and the test fails if all cases and rules are, or all rules about replication. The later stages of
// raftsim run are left out, as the skipped subtest "later-stages" says; [Default] includes them.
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
	runner := testrun.New(t, *configFor(under, loadKnown(t)))
	onlyCases := under.Capabilities().Has(capability.Costly)
	ownRaft, usual := under.Capabilities().Application == nil, uint64(usualSeeds)
	var digest *testrun.Digest
	if !ownRaft { // a bug in a state machine fails most scenarios, and in the same way
		usual, digest = shortSeeds, new(testrun.Digest)
	}
	for _, f := range files {
		if digest != nil && digest.Enough() {
			t.Log("the remaining built-in scenarios were not run; -v runs them all")
			break
		}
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
		count := countOr(f, under, usual)
		t.Run(name, func(t *testing.T) {
			runner.Run(t, testrun.Job{File: f, Seeds: seedsOf(f, asked, count), Digest: digest})
		})
	}
	if ownRaft {
		runRules(t, under, runner, asked)
	}
	if onlyCases {
		runner.Conclude(t)
		t.Run("later-stages", func(t *testing.T) {
			t.Skip("not shown: snapshots, crash points, interruptions and generated runs; suite.Default includes them")
		})
	} else if ownRaft && under.Capabilities().HasAny(capability.StateMachine|capability.Internals) {
		seed := uint64(1)
		if len(asked) > 0 {
			seed = asked[0].First
		}
		runner.Interrupt(t, seed)
	}
	own, err := owned(folders)
	if err != nil {
		t.Fatal(err)
	}
	for _, note := range own.Notes {
		t.Log(note)
	}
	for _, path := range own.Paths {
		t.Run(strings.TrimSuffix(filepath.ToSlash(path), filepath.Ext(path)), func(t *testing.T) {
			f, err := scenarios.LoadFor(under, path)
			if err != nil {
				t.Fatal(err)
			}
			job := testrun.Job{File: f}
			if len(asked) > 0 || onlyCases {
				job.Seeds = seedsOf(f, asked, 0)
			}
			runner.Run(t, job)
		})
	}
}

// runRules tests Raft's rules one by one.
func runRules(t *testing.T, under *subject.Subject, runner *testrun.Runner, asked script.Seeds) {
	for _, c := range cases.Rules() {
		t.Run(c.Path(), func(t *testing.T) {
			f, err := scenarios.LoadFor(under, c.Path())
			if err != nil {
				t.Fatal(err)
			}
			runner.Run(t, testrun.Job{File: f, Seeds: seedsOf(f, asked, f.SeedsFor(under).Len())})
		})
	}
}

// configFor returns how the failures of a subject are reported.
func configFor(under *subject.Subject, known *triage.Known) *testrun.Config {
	commands := func(t *testing.T, r *scenarios.Result) string { return again(t, r, under) }
	return &testrun.Config{Subject: under, Known: known, Commands: commands, Explain: true, Shrink: *shrinkFlag}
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

// countOr returns the number of seeds that suits a subject, or else the usual one.
func countOr(f scenarios.File, under *subject.Subject, usual uint64) uint64 {
	return cmp.Or(f.SeedsFor(under).Len(), usual)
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

// owned returns the paths of the scenarios under [Folder], which need not exist, and under other directories, which
// must have some.
func owned(folders []string) (userfile.Found, error) {
	all, err := userfile.Scenarios(Folder, *knownFlag)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return all, err
	}
	for _, folder := range folders {
		more, err := userfile.Scenarios(folder, *knownFlag)
		if err != nil {
			return all, err
		}
		if len(more.Paths) == 0 {
			return all, fmt.Errorf("directory %s has no .yaml or .yml files", folder)
		}
		all.Notes = append(all.Notes, more.Notes...)
		for _, path := range more.Paths {
			if !slices.Contains(all.Paths, path) {
				all.Paths = append(all.Paths, path)
			}
		}
	}
	return all, nil
}
