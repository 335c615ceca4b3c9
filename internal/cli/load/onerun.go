package load

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"raftsim/internal/campaign/userfile"
	"raftsim/internal/cli/console"
	"raftsim/internal/cli/mutant"
	"raftsim/internal/cli/option"
	"raftsim/internal/engine/verdict"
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

// Selection select the run for replay and shrink.
type Selection struct {
	seed   option.Optional[uint64]
	search option.Optional[int]
	// failure is the ID or the check of one of the run's failures.
	failure string
	// remembered is set if the last result has selected the run.
	remembered bool
}

// Add declares --seed, --search and --failure.
func (f *Selection) Add(cmd *cobra.Command) {
	option.AddOptional(cmd, &f.seed, "seed", "seed", option.ReadSeed, "seed of the run (default: the file's only seed)")
	option.AddOptional(cmd, &f.search, "search", "n", option.ReadCount(maxSearch),
		"search seeds 1 to n for the failure that FILE records")
	cmd.Flags().StringVar(&f.failure, "failure", "", "continue after other failures until this one: `check[/code]`")
}

// Run is a selected run.
type Run struct {
	File scenarios.File
	Seed uint64
	// origin is the scenario's original path if the run comes from a trace.
	origin string
	// stale is set if the run comes from a trace that it no longer matches.
	stale *tell.Divergence
	// failure and tolerated are the run's [scenarios.Options].Failure and Continue.
	failure   string
	tolerated []string
	// remembered is set if the run failed in the last result.
	remembered bool
}

// Generated reports whether the scenario comes from a generator, so that the user has never seen its lines.
func (r *Run) Generated() bool {
	if r.origin == "" {
		return r.File.Source == nil
	}
	return !userfile.IsYAML(r.origin) && (strings.HasPrefix(r.origin, scenarios.Fuzz) || cases.At(r.origin) != nil)
}

// With returns options that reach the selected failure.
func (r *Run) With(o scenarios.Options) scenarios.Options {
	o.Failure, o.Continue = r.failure, r.tolerated
	return o
}

// LacksFailure reports whether a complete run does not have the selected failure, and says so.
func (r *Run) LacksFailure(s console.Streams, res *scenarios.Result) bool {
	if isSelected(res, r.failure) || res.Verdict == scenarios.Stopped {
		return false
	}
	var ids []string
	for _, one := range res.Split() {
		ids = append(ids, one.ID)
	}
	s.Sayf("seed %d does not fail %s; its failures: %s\n", r.Seed, r.failure, cmp.Or(strings.Join(ids, ", "), "none"))
	return true
}

// RequireCheck rejects a value of --failure that names neither a property nor one of the other checks.
func RequireCheck(id string, others ...string) error {
	check, _, _ := strings.Cut(id, "/")
	if known := append(script.Properties(), others...); id != "" && !slices.Contains(known, check) {
		return fmt.Errorf("--failure %s: unknown check; want one of %s", clihelp.Quoted(check), strings.Join(known, ", "))
	}
	return nil
}

// Resolve selects a run from a scenario or a trace. If the file names a mutant, it switches to that build.
func (f *Selection) Resolve(ctx context.Context, s console.Streams, path string, m *mutant.Flag,
	o scenarios.Options) (Run, error) {
	if f.seed.Given && f.search.Given {
		return Run{}, errors.New("--seed and --search both select the seed; use only one")
	}
	if err := RequireCheck(f.failure, string(scenarios.Error), failure.CannotCheck.Check); err != nil {
		return Run{}, err
	}
	o.Mutant, o.Failure = mutant.Built, f.failure
	trace, err := scenarios.OpenTrace(path)
	if err == nil {
		defer trace.Close()
		return f.fromTrace(ctx, s, trace, m, o)
	}
	if !errors.Is(err, scenarios.ErrNoTrace) {
		return Run{}, err
	}
	file, err := One(s, path)
	if err != nil {
		return Run{}, err
	}
	seeds, property := file.Scenario.Seeds, file.Scenario.Violates()
	if !f.seed.Given && !f.search.Given && seeds.Len() != 1 && property == "" {
		return Run{}, errors.New("--seed is required, because the scenario has several seeds")
	}
	if err := m.AsFilesSay(ctx, s, []scenarios.File{file}); err != nil {
		return Run{}, err
	}
	console.LeaveSignals()
	run := Run{File: file, Seed: seeds[0].First, failure: f.failure, remembered: f.remembered}
	switch {
	case f.seed.Given:
		run.Seed = f.seed.Value
	case f.search.Given:
		return f.searchSeeds(s, file, property, o)
	case seeds.Len() != 1:
		if !run.find(s, seeds, property, o) {
			s.Sayf("%s: no seed of %v violates %s; using seed %d\n", file.Path, seeds, property, run.Seed)
		}
	}
	return run, nil
}

// find selects the first seed that violates a property, or any property if it is empty. It reports whether one does.
// A run that cannot be executed also ends the search, so that its error is shown.
func (r *Run) find(s console.Streams, seeds script.Seeds, property string, o scenarios.Options) bool {
	done := s.Busy("searching the seeds of " + r.File.Scenario.Name)
	defer done()
	for seed := range seeds.All() {
		res := r.File.Run(seed, o)
		switch {
		case res.Verdict == scenarios.Error:
		case shows(&res, property) && isSelected(&res, o.Failure):
			done()
			s.Sayf("%s: seed %d is the first of %v that violates %s\n", r.File.Path, seed, seeds, res.Property)
		default:
			continue
		}
		r.Seed = seed
		return true
	}
	return false
}

// shows reports whether a run violated a property, or any property if it is empty.
func shows(r *scenarios.Result, property string) bool {
	return r.Property != "" && r.Verdict != scenarios.Inconclusive && isSelected(r, property)
}

// searchSeeds implements --search.
func (f *Selection) searchSeeds(s console.Streams, file scenarios.File, property string, o scenarios.Options) (Run,
	error) {
	run, seeds := Run{File: file, failure: o.Failure}, script.Seeds{{First: 1, Last: uint64(f.search.Value)}}
	if run.find(s, seeds, property, o) {
		return run, nil
	}
	s.Sayf("%s: no seed of %v violates %s; the failure is fixed, or needs a longer --search\n",
		file.Path, seeds, cmp.Or(o.Failure, property, "any property"))
	return run, console.Exit(console.ExitInconclusive)
}

// fromTrace selects the run of a trace, and warns if it now differs.
func (f *Selection) fromTrace(
	ctx context.Context, s console.Streams, t *scenarios.Trace, m *mutant.Flag, o scenarios.Options,
) (Run, error) {
	run := Run{
		File: t.File, Seed: t.Seed, origin: t.Source, failure: cmp.Or(f.failure, t.Failure), tolerated: t.Continue,
	}
	o = run.With(o)
	if err := m.AsTraceSays(ctx, s, t); err != nil {
		return run, err
	}
	console.LeaveSignals()
	if f.seed.Given && f.seed.Value != t.Seed {
		run.Seed = f.seed.Value
		s.Sayf("%s records seed %d; running its scenario with seed %d\n", t.File.Path, t.Seed, run.Seed)
		return run, nil
	}
	if err := t.Verify(o, console.Source()); !errors.As(err, &run.stale) {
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

// LostFailure reports whether a run no longer shows the failure that its file records. If so, it says how to find the
// failure again.
func (r *Run) LostFailure(s console.Streams, res *scenarios.Result, m *mutant.Flag) bool {
	if r.remembered && res.Verdict == scenarios.Pass {
		s.Sayf("this run no longer fails, but any edit gives a seed another run; check the fix with raftsim retest\n")
		return true
	}
	property := r.File.Scenario.Violates()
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
		s.Sayf("the recorded violation of %s no longer shows with seed %d; other seeds may show it\n", property, r.Seed)
	}
	s.SayVerbatimf("  search: %s\n", s.ForUser(cmdline.SearchCommand(m.Replay(res))))
	return true
}

// isSelected reports whether a result describes the failure that --failure names, if it names one.
func isSelected(r *scenarios.Result, name string) bool {
	return name == "" || verdict.IsNamed(r, name)
}
