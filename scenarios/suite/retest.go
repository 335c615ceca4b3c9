package suite

import (
	"testing"

	"raftsim/internal/campaign/assess"
	"raftsim/internal/campaign/retest"
	"raftsim/internal/campaign/testrun"
	"raftsim/internal/campaign/userfile"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
)

// Retest checks that saved failures are fixed, as raftsim retest does. A path is a minimal file from shrinking, a
// trace, a results file of raftsim fuzz, the output of raftsim run --json, or a directory of such files:
//
//	func TestFixed(t *testing.T) { suite.Retest(t, under, "testdata/failures") }
//
// Any edit gives a seed another run, so each failure is retested with enough seeds to tell a fix from luck. Its subtest
// fails if the failure occurs, and also if its situation no longer arises.
//
// Keep minimal files outside [Folder]: they expect their violation, so [Run] passes them only until it is fixed.
func Retest(t *testing.T, under *subject.Subject, paths ...string) {
	t.Helper()
	if !begin(t, under) {
		return
	}
	known := loadKnown(t)
	loader := retest.Loader{
		Subject: under, Known: known, Notef: t.Logf,
		Scenario: func(path string) (scenarios.File, error) { return retest.LoadScenario(under, path) },
		Scenarios: func(path string) (files []scenarios.File, err error) {
			tests, note, err := assess.Load(under, path)
			if note != "" {
				t.Log(note)
			}
			for _, test := range tests {
				files = append(files, test.File)
			}
			return files, err
		},
	}
	saved, err := loader.Load(savedFiles(t, paths))
	if err != nil {
		t.Fatal(err)
	}
	if len(saved) == 0 {
		t.Fatalf("there is nothing to retest: no saved violation in %q", paths)
	}
	config := configFor(under, known)
	config.Commands = retestCommand
	testrun.New(t, *config).Retest(t, saved)
	printMachineGaps(t, under)
}

// savedFiles replaces each directory by the saved runs under it.
func savedFiles(t *testing.T, paths []string) (files []string) {
	t.Helper()
	for _, path := range paths {
		if !userfile.IsDirectory(path) {
			files = append(files, path)
			continue
		}
		found, err := userfile.SavedRuns(path, *knownFlag)
		if err != nil {
			t.Fatal(err)
		}
		for _, note := range found.Notes {
			t.Log(note)
		}
		files = append(files, found.Paths...)
	}
	return files
}

// retestCommand repeats a retest, which chooses the same seeds every time.
func retestCommand(t *testing.T, _ *scenarios.Result) string {
	return "  again: " + testrun.SubtestCommand(t.Name())
}
