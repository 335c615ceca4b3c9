package commands

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"raftsim/internal/campaign/userfile"
	tell "raftsim/internal/explain"
	"raftsim/internal/failure"
	"raftsim/internal/generate/cases"
	"raftsim/internal/model/script"
	"raftsim/internal/util/clihelp"
	"raftsim/internal/util/cmdline"
	"raftsim/scenarios"
)

// maxSearch bounds --search.
const maxSearch = 100_000_000

// selectionFlags select the run for replay and shrink.
type selectionFlags struct {
	seed   Optional[uint64]
	search Optional[int]
	// failure is the ID or the check of one of the run's failures.
	failure string
}

func (f *selectionFlags) add(cmd *cobra.Command) {
	AddOptional(cmd, &f.seed, "seed", "seed", readSeed, "seed of the run (default: the file's only seed)")
	AddOptional(cmd, &f.search, "search", "n", ReadCount(maxSearch),
		"search seeds 1 to n for the failure that FILE records")
	cmd.Flags().StringVar(&f.failure, "failure", "", "continue after other failures until this one: `check[/code]`")
}

// oneRun is a selected run.
type oneRun struct {
	file scenarios.File
	seed uint64
	// origin is the scenario's original path if the run comes from a trace.
	origin string
	// stale is set if the run comes from a trace that it no longer matches.
	stale *tell.Divergence
	// failure and tolerated are the run's [scenarios.Options].Failure and Continue.
	failure   string
	tolerated []string
}

// generated reports whether the scenario comes from a generator, so that the user has never seen its lines.
func (r *oneRun) generated() bool {
	if r.origin == "" {
		return r.file.Source == nil
	}
	return !userfile.IsYAML(r.origin) && (strings.HasPrefix(r.origin, scenarios.Fuzz) || cases.At(r.origin) != nil)
}

// with returns options that reach the selected failure.
func (r *oneRun) with(o scenarios.Options) scenarios.Options {
	o.Failure, o.Continue = r.failure, r.tolerated
	return o
}

// lacksFailure reports whether a complete run does not have the selected failure, and says so.
func (r *oneRun) lacksFailure(s Streams, res *scenarios.Result) bool {
	if isSelected(res, r.failure) || res.Verdict == scenarios.Stopped {
		return false
	}
	var ids []string
	for _, one := range res.Split() {
		ids = append(ids, one.ID)
	}
	s.Sayf("seed %d does not fail %s; its failures: %s\n", r.seed, r.failure, cmp.Or(strings.Join(ids, ", "), "none"))
	return true
}

// requireCheck rejects a value of --failure that names neither a property nor one of the other checks.
func requireCheck(id string, others ...string) error {
	check, _, _ := strings.Cut(id, "/")
	if known := append(script.Properties(), others...); id != "" && !slices.Contains(known, check) {
		return fmt.Errorf("--failure %s: unknown check; want one of %s", clihelp.Quoted(check), strings.Join(known, ", "))
	}
	return nil
}

// resolve selects a run from a scenario or a trace. If the file names a mutant, it switches to that build.
func (f *selectionFlags) resolve(ctx context.Context, s Streams, path string, m *mutantFlag,
	o scenarios.Options) (oneRun, error) {
	if f.seed.Given && f.search.Given {
		return oneRun{}, errors.New("--seed and --search both select the seed; use only one")
	}
	if err := requireCheck(f.failure, string(scenarios.Error), failure.CannotCheck.Check); err != nil {
		return oneRun{}, err
	}
	o.Mutant, o.Failure = Mutated, f.failure
	trace, err := scenarios.OpenTrace(path)
	if err == nil {
		defer trace.Close()
		return f.fromTrace(ctx, s, trace, m, o)
	}
	if !errors.Is(err, scenarios.ErrNoTrace) {
		return oneRun{}, err
	}
	file, err := LoadOne(s, path)
	if err != nil {
		return oneRun{}, err
	}
	seeds, property := file.Scenario.Seeds, file.Scenario.Violates()
	if !f.seed.Given && !f.search.Given && seeds.Len() != 1 && property == "" {
		return oneRun{}, errors.New("--seed is required, because the scenario has several seeds")
	}
	if err := m.asFilesSay(ctx, s, []scenarios.File{file}); err != nil {
		return oneRun{}, err
	}
	LeaveSignals()
	run := oneRun{file: file, seed: seeds[0].First, failure: f.failure}
	switch {
	case f.seed.Given:
		run.seed = f.seed.Value
	case f.search.Given:
		return f.searchSeeds(s, file, property, o)
	case seeds.Len() != 1:
		if !run.find(s, seeds, property, o) {
			s.Sayf("%s: no seed of %v violates %s; using seed %d\n", file.Path, seeds, property, run.seed)
		}
	}
	return run, nil
}

// find selects the first seed that violates a property, or any property if it is empty. It reports whether one does.
// A run that cannot be executed also ends the search, so that its error is shown.
func (r *oneRun) find(s Streams, seeds script.Seeds, property string, o scenarios.Options) bool {
	done := s.Busy("searching the seeds of " + r.file.Scenario.Name)
	defer done()
	for seed := range seeds.All() {
		res := r.file.Run(seed, o)
		switch {
		case res.Verdict == scenarios.Error:
		case shows(&res, property) && isSelected(&res, o.Failure):
			done()
			s.Sayf("%s: seed %d is the first of %v that violates %s\n", r.file.Path, seed, seeds, res.Property)
		default:
			continue
		}
		r.seed = seed
		return true
	}
	return false
}

// shows reports whether a run violated a property, or any property if it is empty.
func shows(r *scenarios.Result, property string) bool {
	return r.Property != "" && r.Verdict != scenarios.Inconclusive && r.Property == cmp.Or(property, r.Property)
}

// searchSeeds implements --search.
func (f *selectionFlags) searchSeeds(s Streams, file scenarios.File, property string, o scenarios.Options) (oneRun,
	error) {
	run, seeds := oneRun{file: file, failure: o.Failure}, script.Seeds{{First: 1, Last: uint64(f.search.Value)}}
	if run.find(s, seeds, property, o) {
		return run, nil
	}
	s.Sayf("%s: no seed of %v violates %s; the failure is fixed, or needs a longer --search\n",
		file.Path, seeds, cmp.Or(o.Failure, property, "any property"))
	return run, Exit(ExitInconclusive)
}

// fromTrace selects the run of a trace, and warns if it now differs.
func (f *selectionFlags) fromTrace(
	ctx context.Context, s Streams, t *scenarios.Trace, m *mutantFlag, o scenarios.Options,
) (oneRun, error) {
	run := oneRun{
		file: t.File, seed: t.Seed, origin: t.Source, failure: cmp.Or(f.failure, t.Failure), tolerated: t.Continue,
	}
	o = run.with(o)
	if err := m.asTraceSays(ctx, s, t); err != nil {
		return run, err
	}
	LeaveSignals()
	if f.seed.Given && f.seed.Value != t.Seed {
		run.seed = f.seed.Value
		s.Sayf("%s records seed %d; running its scenario with seed %d\n", t.File.Path, t.Seed, run.seed)
		return run, nil
	}
	if err := t.Verify(o, Source()); !errors.As(err, &run.stale) {
		return run, err
	}
	s.Sayf("%v\n", run.stale)
	if !f.search.Given {
		return run, nil
	}
	if res := t.File.Run(t.Seed, o); shows(&res, run.stale.Property) {
		return run, nil
	}
	return f.searchSeeds(s, t.File, run.stale.Property, o)
}

// lostFailure reports whether a run no longer shows the failure that its file records. If so, it says how to find the
// failure again.
func (r *oneRun) lostFailure(s Streams, res *scenarios.Result, m *mutantFlag) bool {
	property := r.file.Scenario.Violates()
	recorded := res.Property == scenarios.ExpectedViolation
	if r.stale != nil && !r.stale.Passed {
		property, recorded = r.stale.Property, true
	}
	if !recorded || shows(res, property) || res.Verdict == scenarios.Stopped {
		return false
	}
	if property == "" {
		s.Sayf("the trace does not record how its run ended\n")
	} else {
		s.Sayf("the recorded violation of %s no longer shows with seed %d; other seeds may show it\n", property, r.seed)
	}
	s.SayVerbatimf("  search: %s\n", s.ForUser(cmdline.SearchCommand(m.replay(res))))
	return true
}

// isSelected reports whether a result describes the failure that --failure names, if it names one.
func isSelected(r *scenarios.Result, name string) bool {
	return name == "" || r.ID == name || r.Property == name
}
