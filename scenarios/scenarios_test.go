package scenarios_test

import (
	"cmp"
	"flag"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/testrun"
	"raftsim/internal/campaign/triage"
	"raftsim/internal/campaign/userfile"
	"raftsim/internal/model/script"
	"raftsim/scenarios"
)

var (
	knownFile = flag.String("known", "", "count the failures listed in this `file` without failing")
	oneSeed   = flag.String("seed", "", "run the scenarios with this seed only, such as 173")
	someSeeds = flag.String("seeds", "", "run the scenarios with these seeds, such as 1..500 or 3,9, instead of their own")
	most      = flag.Uint64("most", 0,
		"run each scenario's first n seeds, then more until all sometimes states are reached")
)

// shortSeeds is how many of its seeds a scenario is played with under -short.
const shortSeeds = 10

// notRun lists the project's YAML files that are no scenarios, or that other tests run.
const notRun = userfile.NotRun

// TestScenarios runs the built-in scenarios, and every other .yaml or .yml file under this directory. Those are the
// user's, and run first. -short and -most do not reduce their seeds, so they get the verdict of raftsim run.
func TestScenarios(t *testing.T) {
	files, err := scenarios.Shipped()
	require.NoError(t, err)
	require.NotEmpty(t, files)
	known, err := triage.LoadTestKnown(*knownFile)
	require.NoError(t, err)
	runner := testrun.New(t, testrun.Config{Known: known, Commands: commands, Root: ".."})
	for _, name := range usersFiles(t, files) {
		t.Run(strings.TrimSuffix(name, ".yaml"), func(t *testing.T) {
			f, err := scenarios.Load(filepath.FromSlash(name))
			if err != nil {
				t.Fatalf("%v\nevery YAML file under scenarios/ runs as a scenario, unless scenarios/%s lists it", err, notRun)
			}
			f.Path = "scenarios/" + name // as it is typed in the repository's root
			runner.Run(t, testrun.Job{File: f, Seeds: askedSeeds(t)})
		})
	}
	for _, f := range files {
		t.Run(f.Short(), func(t *testing.T) {
			runner.Run(t, testrun.Job{File: f, Seeds: seeds(t, f), UntilReached: *most > 0 && *oneSeed+*someSeeds == ""})
		})
	}
}

// usersFiles returns the YAML files under this directory that are not the project's, with forward slashes.
func usersFiles(t *testing.T, builtIn []scenarios.File) (names []string) {
	ours := map[string]bool{}
	for _, f := range builtIn {
		ours[f.Short()+".yaml"] = true
	}
	found, err := userfile.Scenarios(".", *knownFile)
	require.NoError(t, err)
	for _, note := range found.Notes {
		t.Log(note)
	}
	for _, path := range found.Paths {
		if name := filepath.ToSlash(path); !ours[name] {
			names = append(names, name)
		}
	}
	return names
}

// askedSeeds returns the seeds of -seed or -seeds, or nil.
func askedSeeds(t *testing.T) script.Seeds {
	text := cmp.Or(*oneSeed, *someSeeds)
	if text == "" {
		return nil
	}
	s, err := script.ParseSeeds(text)
	require.NoError(t, err)
	return s
}

// seeds returns the seeds for a built-in scenario, or nil for the file's own.
func seeds(t *testing.T, f scenarios.File) script.Seeds {
	switch asked := askedSeeds(t); {
	case asked != nil:
		return asked
	case testing.Short():
		return f.Scenario.Seeds.First(shortSeeds)
	case *most > 0:
		return f.Scenario.Seeds.First(*most)
	}
	return nil
}

// commands returns the commands that replay and shrink a run.
func commands(_ *testing.T, r *scenarios.Result) string {
	text := "  replay: " + r.Replay()
	if shrink := r.Shrink(); shrink != "" {
		text += "\n  shrink: " + shrink
	}
	return text
}
