package scenarios_test

import (
	"cmp"
	"flag"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/assess"
	"raftsim/internal/campaign/testrun"
	"raftsim/internal/campaign/triage"
	"raftsim/internal/campaign/userfile"
	"raftsim/internal/generate/cases"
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

// ruleSeeds is the number of seeds for each rule, and shortRuleSeeds that with -short.
const ruleSeeds, shortRuleSeeds = 10, 3

// raftFailures holds the failures of the built-in Raft. TestMain prints their summary last.
var raftFailures testrun.Digest

// TestRules tests the rules of Raft one by one. Files run in the order of their names, and this one is named to be the
// first that runs Raft, so that the output after an edit of raft/ starts with the broken rule.
func TestRules(t *testing.T) {
	runner := newRunner(t)
	runner.Digest = &raftFailures
	for _, path := range cases.AllRulePaths() {
		t.Run(cases.At(path).Name, func(t *testing.T) {
			f, err := scenarios.LoadFor(nil, path)
			require.NoError(t, err)
			job := assess.Test{File: f, Seeds: askedSeeds(t)}
			switch {
			case job.Seeds != nil:
			case testing.Short():
				job.Seeds = f.Scenario.Seeds.First(shortRuleSeeds)
			default:
				job.Seeds = f.Scenario.Seeds.First(ruleSeeds)
			}
			runner.Run(t, job)
		})
	}
}

// TestStages runs the other stages of raftsim run, with a sample of the interruptions.
func TestStages(t *testing.T) {
	if !raftFailures.Empty() {
		t.Skip("a rule has failed")
	}
	runner := newRunner(t)
	runner.Digest, runner.Effort = &raftFailures, assess.Quick
	runner.Stages(t, askedSeeds(t))
}

func newRunner(t *testing.T) *testrun.Runner {
	known, err := triage.LoadTestKnown(*knownFile)
	require.NoError(t, err)
	replays := *oneSeed != ""
	return testrun.New(t, testrun.Config{Known: known, Commands: commands, Root: "..", Explain: replays, Source: replays})
}

// stopIfRaftFailed leaves out the remaining tests after a failure of the built-in Raft. They test raftsim itself and
// assume a correct Raft, so their failures would only hide the cause.
func stopIfRaftFailed(t *testing.T) {
	if !raftFailures.Empty() {
		require.NoError(t, flag.Set("test.failfast", "true"))
		require.NoError(t, flag.Set("test.skip", "^Example")) // examples ignore -failfast
	}
}

// TestScenarios runs the built-in scenarios, and every other .yaml or .yml file under this directory. Those are the
// user's, and run first. -short and -most do not reduce their seeds, so they get the verdict of raftsim run.
func TestScenarios(t *testing.T) {
	files := testrun.BuiltIn(t)
	require.NotEmpty(t, files)
	defer stopIfRaftFailed(t)
	runner := newRunner(t)
	for _, name := range usersFiles(t, files) {
		t.Run(strings.TrimSuffix(name, ".yaml"), func(t *testing.T) {
			f, err := scenarios.Load(filepath.FromSlash(name))
			if err != nil {
				t.Fatalf("%v\nevery YAML file under scenarios/ runs as a scenario, unless scenarios/%s lists it", err, notRun)
			}
			f.Path = "scenarios/" + name // as it is typed in the repository's root
			runner.Run(t, assess.Test{File: f, Seeds: askedSeeds(t)})
		})
	}
	runner.Digest = &raftFailures
	for _, f := range files {
		t.Run(f.Short(), func(t *testing.T) {
			if raftFailures.Enough() {
				t.Skip("Raft has failed many tests already")
			}
			untilReached := *most > 0 && *oneSeed+*someSeeds == ""
			runner.Run(t, assess.Test{File: f, Seeds: seeds(t, f), UntilReached: untilReached})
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

// commands returns the commands that replay and shrink a run with the code under test, anywhere in the module.
func commands(t *testing.T, r *scenarios.Result) string {
	shipped, err := scenarios.Shipped()
	require.NoError(t, err)
	file := r.File
	name, inDirectory := strings.CutPrefix(file, "scenarios/")
	if inDirectory && !slices.ContainsFunc(shipped, func(f scenarios.File) bool { return f.Path == file }) {
		file, err = filepath.Abs(name)
		require.NoError(t, err)
	}
	return testrun.Commands(testrun.BuiltInProgram, file, r)
}
