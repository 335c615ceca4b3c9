package suite

import (
	"cmp"
	"flag"
	"testing"

	"raftsim/internal/campaign/assess"
	"raftsim/internal/campaign/testrun"
	"raftsim/internal/model/capability"
	"raftsim/internal/util/cmdline"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
)

var (
	effortFlag = flag.String("raftsim.effort", "",
		"the `amount` of the default run: quick, normal or thorough (default normal, or quick with -short)")
	onlyFlag = flag.String("raftsim.only", "", "run this `scenario` instead of the whole default run")
)

// Default tests a server or a lab as raftsim run does without arguments, with every stage that
// docs/reference/default-run.md lists. It can take several minutes.
// For any other subject it is [Run] with every interruption.
//
// Each line of the result is a subtest, which is skipped unless it has passed or failed. -run cannot shorten the run;
// a failure's command selects its scenario with -raftsim.only instead. -raftsim.effort is raftsim's --effort.
func Default(t *testing.T, under *subject.Subject) {
	t.Helper()
	if !begin(t, under) {
		return
	}
	effort := assess.Normal
	if testing.Short() {
		effort = assess.Quick
	}
	effort = effortOr(t, effort)
	if !under.Capabilities().Has(capability.Costly) {
		runSuite(t, under, effort, nil)
		return
	}
	if *onlyFlag != "" {
		runScenario(t, *onlyFlag, scenarios.Options{Subject: under}, defaultCommands)
		return
	}
	if *seedFlag != "" || *seedsFlag != "" {
		t.Fatal("the default run chooses its own seeds; add -raftsim.only SCENARIO, or use -raftsim.effort")
	}
	config := configFor(under, loadKnown(t))
	config.Commands, config.Effort = defaultCommands, effort
	testrun.New(t, *config).Default(t)
}

// effortOr returns the value of -raftsim.effort, or else the usual effort.
func effortOr(t *testing.T, usual assess.Effort) assess.Effort {
	t.Helper()
	effort, err := assess.ParseEffort(cmp.Or(*effortFlag, string(usual)))
	if err != nil {
		t.Fatalf("-raftsim.effort: %v", err)
	}
	return effort
}

// defaultCommands returns the commands that repeat and shrink one run of the default run.
func defaultCommands(t *testing.T, r *scenarios.Result) string {
	return withShrink(testrun.TestCommand(t.Name(), "-raftsim.seed", r.Seed)+" -raftsim.only "+cmdline.Quote(r.File), r)
}
