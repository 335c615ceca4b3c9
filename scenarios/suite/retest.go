package suite

import (
	"path/filepath"
	"testing"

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
	if err := under.Check(); err != nil {
		t.Fatal(err)
	}
	known := loadKnown(t)
	loader := retest.Loader{
		Subject: under, Known: known, Notef: t.Logf,
		Scenarios: func(path string) ([]scenarios.File, error) {
			f, err := scenarios.LoadFor(under, path)
			return []scenarios.File{f}, err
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
	runner := testrun.New(t, *config)
	for i := range saved {
		t.Run(savedName(&saved[i]), func(t *testing.T) { runner.Retest(t, &saved[i], saved) })
	}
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

// savedName names a failure by its check and code, or else by its file.
func savedName(f *retest.Failure) string {
	if id := f.ID(); id != "" {
		return id
	}
	return filepath.Base(f.Examples[0].File.Path)
}

// retestCommand repeats a retest, which chooses the same seeds every time.
func retestCommand(t *testing.T, _ *scenarios.Result) string {
	return "  again: " + testrun.SubtestCommand(t.Name())
}
