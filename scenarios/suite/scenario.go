package suite

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"raftsim/internal/campaign/assess"
	"raftsim/internal/campaign/testrun"
	"raftsim/internal/campaign/userfile"
	"raftsim/internal/generate/testname"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
)

// generatedSeeds is the number of scenarios that [Scenario] takes from a generator.
const generatedSeeds = 200

// Scenario runs one scenario with options, and fails the test with an explanation and a command that repeats the run.
// The options choose the Subject, and their Script injects faults and makes assertions:
//
//	suite.Scenario(t, "duration: 3s\nclients: {count: 3}", scenarios.Options{Script: func(r *scenarios.Run) {
//		r.At(time.Second, func() { r.World().Crash(r.Leader()) })
//		r.OnEnd(func() {
//			if r.Leader() == raft.None {
//				r.Failf("no leader at %v", r.Now())
//			}
//		})
//	}})
//
// The scenario is one of:
//
//   - YAML text, which is recognized by a line break or ": ", or the path of a file. It runs with all its seeds.
//     Text needs no name, and may be indented with tabs.
//   - A built-in scenario, such as "leader-failure". It runs with 20 seeds.
//   - A generator, such as "fuzz" for all faults or "fuzz-timeouts". It runs with 200 seeds.
//   - A rule, an activity such as "interrupt/write", or "shapes". It makes the runs of raftsim run, and fails if it
//     does not take place.
//   - A group, such as "rules", or a directory. Each member is a subtest, which is skipped if it cannot apply.
//
// -short reduces all but your own scenarios to 3 seeds, and -raftsim.seeds replaces the seeds.
//
// If the options have callbacks, the seeds run one after another. A run may be repeated, so keep its state in variables
// declared inside Script. Callbacks do not run on the test's goroutine: use the Run's Failf instead of t.Fatal.
func Scenario(t *testing.T, scenario string, o scenarios.Options) {
	t.Helper()
	if !begin(t, o.Subject) {
		return
	}
	runScenario(t, scenario, o, testCommands) // no other program has these options
}

func runScenario(t *testing.T, scenario string, o scenarios.Options, again func(*testing.T, *scenarios.Result) string) {
	t.Helper()
	asked, err := testrun.ParseSeedFlags(*seedFlag, *seedsFlag)
	if err != nil {
		t.Fatal(err)
	}
	if strings.Contains(scenario, "\n") || strings.Contains(scenario, ": ") {
		scenario = writeScenario(t, scenario)
	}
	tests := loadTests(t, o.Subject, scenario)
	config := configFor(o.Subject, loadKnown(t))
	config.Options, config.Commands, config.Effort = o, again, effortOr(t, assess.Normal)
	runner := testrun.New(t, *config)
	for _, test := range tests {
		switch f := test.File; {
		case f.Draw != nil:
			test.Seeds = builtInSeeds(f, o.Subject, asked, generatedSeeds)
		case !userfile.Exists(testname.Of(scenario).Source):
			test.Seeds = builtInSeeds(f, o.Subject, asked, usualSeeds)
		case len(asked) > 0:
			test.Seeds = asked
		}
		if len(tests) == 1 {
			runner.Run(t, test)
		} else {
			runner.Subtest(t, test.File.Short(), func(t *testing.T) { runner.Run(t, test) })
		}
	}
	runner.Conclude(t)
	runner.SummarizeMachine(t)
	runner.CheckSelection(t, false)
}

// loadTests returns the tests that a name or a directory stands for.
func loadTests(t *testing.T, under *subject.Subject, name string) []assess.Test {
	t.Helper()
	tests, note, err := assess.Load(under, name)
	if err != nil && userfile.IsDirectory(name) {
		var found userfile.Found
		found, err = scenariosIn(name)
		note = strings.Join(found.Notes, "\n")
		if err == nil {
			tests, err = assess.LoadEach(under, testname.Name{}, found.Paths)
		}
	}
	if err != nil {
		t.Fatal(err)
	}
	if note != "" {
		t.Log(note)
	}
	return tests
}

// hasName matches a scenario that names itself, or is written in braces and so cannot be extended.
var hasName = regexp.MustCompile(`(?m:^ *name:)|^\s*\{`)

// writeScenario stores a scenario's text, so that it gets the checks and verdicts of any other file of the user.
func writeScenario(t *testing.T, text string) string {
	t.Helper()
	path, text := filepath.Join(t.TempDir(), "inline.yaml"), unindent(text)
	if !hasName.MatchString(text) {
		text += "\nname: inline\n"
	}
	if err := os.WriteFile(path, []byte(text), 0o666); err != nil {
		t.Fatal(err)
	}
	return path
}

// unindent removes the tabs that start the lines of a Go string literal, because YAML forbids them.
func unindent(text string) string {
	var b strings.Builder
	for line := range strings.Lines(text) {
		b.WriteString(strings.TrimLeft(line, "\t"))
	}
	return b.String()
}
