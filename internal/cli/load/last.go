package load

import (
	"errors"
	"fmt"
	"strings"

	"raftsim/internal/campaign/recall"
	"raftsim/internal/campaign/retest"
	"raftsim/internal/campaign/triage"
	"raftsim/internal/cli/console"
	"raftsim/internal/cli/mutant"
	"raftsim/internal/model/capability"
	"raftsim/internal/util/cmdline"
	"raftsim/scenarios"
)

// Memory returns the store of the subject's last result. A mutant has none, because its bug is not to be fixed.
func Memory(s console.Streams) recall.Store {
	if mutant.Built != "" {
		return recall.Store{}
	}
	return recall.Open(s.ResultDir, append(strings.Fields(s.SubjectFlags), s.Called())...).For(s.Subject)
}

// Build names the build under test. The version of a program is its hash; any other subject is part of this command.
func Build(s console.Streams) string {
	if s.Subject.Capabilities().Has(capability.Sandboxed) {
		return s.Subject.String()
	}
	return s.Subject.String() + " in " + console.Source()
}

// Saved returns a loader for saved failures.
func Saved(s console.Streams, known *triage.Known) *retest.Loader {
	return &retest.Loader{
		Subject: s.Subject, Known: known, Notef: s.Sayf,
		Scenarios: func(path string) ([]scenarios.File, error) { return Scenarios(s, []string{path}) },
		Scenario: func(path string) (scenarios.File, error) {
			if record, saved, err := loadSaved(s, path, ""); saved {
				return record.File, err
			}
			return retest.LoadScenario(s.Subject, path)
		},
	}
}

// ErrNoFailure is the error of a command that needs a failure of the last result.
var ErrNoFailure = errors.New("no failure of this subject is remembered in this directory; " +
	"name a scenario or a saved run, or start with raftsim run")

// Path returns a command's argument. Without one, it selects the first finding of the last result that --failure
// allows, and returns the name of its scenario.
func (f *Selection) Path(s console.Streams, args []string) (string, error) {
	if len(args) > 0 {
		return args[0], nil
	}
	var ids []string
	for _, finding := range Memory(s).Load().Open() {
		run := finding.Select(f.failure)
		if run == nil {
			ids = append(ids, finding.Runs[0].ID())
			continue
		}
		f.failure, f.remembered = "", run
		s.SayVerbatimf("the last result has %s in %s --seed %d\n", run.ID(), cmdline.Quote(run.Path), run.Seed)
		return run.Path, nil
	}
	if ids != nil {
		return "", fmt.Errorf("--failure %s: the last result has only %s", cmdline.Quote(f.failure), strings.Join(ids, ", "))
	}
	return "", ErrNoFailure
}
