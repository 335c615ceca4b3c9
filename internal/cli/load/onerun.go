package load

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"raftsim/internal/campaign/retest"
	"raftsim/internal/campaign/userfile"
	"raftsim/internal/cli/console"
	"raftsim/internal/cli/mutant"
	"raftsim/internal/cli/option"
	tell "raftsim/internal/explain"
	"raftsim/internal/failure"
	"raftsim/internal/generate/cases"
	"raftsim/internal/generate/testname"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/script"
	"raftsim/internal/util/clihelp"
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
	// remembered is the run that the last result has selected, or nil.
	remembered *retest.FailedRun
}

// Add declares --seed, --search and --failure.
func (f *Selection) Add(cmd *cobra.Command) {
	option.AddOptional(cmd, &f.seed, "seed", "seed", option.ReadSeed, "seed of the run (default: the file's only seed)")
	option.AddOptional(cmd, &f.search, "search", "n", option.ReadCount(maxSearch),
		"search seeds 1 to n for the failure that FILE records")
	cmd.Flags().StringVar(&f.failure, "failure", "",
		"the failure to show, if necessary with another seed: `check[/code]`")
}

// Run is a selected run.
type Run struct {
	File scenarios.File
	Seed uint64
	// Remembered is set if the run failed in the last result.
	Remembered bool
	// Recovery is set by [Run.Find] if the recorded seed no longer shows its failure.
	Recovery *Recovery

	// origin is the scenario's original path if the run comes from a trace.
	origin string
	// failure and tolerated are the run's [scenarios.Options].Failure and Continue. traced is the Failure of a trace, and
	// selected is that or the value of --failure.
	failure, traced, selected string
	tolerated                 []string
	// record is the failure to show, or nil if exactly this run is wanted.
	record *retest.Record
	// seeds, if not nil, are tried first. With onlySeeds, no others are.
	seeds     script.Seeds
	onlySeeds bool
	// required makes a pass inconclusive even without a record, because the saved run did not pass.
	required bool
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

// RequireCheck rejects a value of --failure that names neither a property nor one of the other checks.
func RequireCheck(id string, others ...string) error {
	check, _, _ := strings.Cut(id, "/")
	if known := append(script.Properties(), others...); id != "" && !slices.Contains(known, check) {
		return fmt.Errorf("--failure %s: unknown check; want one of %s", clihelp.Quoted(check), strings.Join(known, ", "))
	}
	return nil
}

// Resolve selects a run, and the failure that [Run.Find] is to look for. If the file names a mutant, it switches to
// that build.
func (f *Selection) Resolve(ctx context.Context, s console.Streams, path string, m *mutant.Flag,
	o scenarios.Options) (Run, error) {
	if f.seed.Given && f.search.Given {
		return Run{}, errors.New("--seed and --search both select the seed; use only one")
	}
	if err := RequireCheck(f.failure, string(scenarios.Error), failure.CannotCheck.Check); err != nil {
		return Run{}, err
	}
	run, err := f.openBranch(ctx, s, path, m, o)
	if err != nil {
		return Run{}, err
	}
	console.LeaveSignals()
	if f.seed.Given && f.seed.Value != run.Seed {
		run.Seed, run.record, run.required, run.Remembered = f.seed.Value, nil, false, false
	}
	run.selected = cmp.Or(f.failure, run.traced)
	run.failure = run.selected
	if run.record == nil && (f.failure != "" || f.search.Given) {
		run.record = new(Saved(s, nil).OfScenario(run.File, run.Seed))
	}
	if f.failure != "" {
		run.record.Selector, run.required = f.failure, true
	}
	switch {
	case f.search.Given:
		run.seeds, run.onlySeeds = script.Seeds{{First: 1, Last: uint64(f.search.Value)}}, true
		if run.origin != "" {
			run.seeds = slices.Insert(run.seeds, 0, script.SeedRange{First: run.Seed, Last: run.Seed})
		}
	case run.record != nil && !run.record.Searchable():
		run.record = nil
	}
	return run, nil
}

// openBranch is like open, and adds the timeline entries at the end of the name. A branch need not show the failure
// that its source records.
func (f *Selection) openBranch(
	ctx context.Context, s console.Streams, path string, m *mutant.Flag, o scenarios.Options,
) (Run, error) {
	name := testname.Of(path)
	settings, added := script.SplitAdded(name.Settings)
	if added == nil || f.remembered != nil {
		return f.open(ctx, s, path, m, o)
	}
	name.Settings = settings
	run, err := f.open(ctx, s, name.String(), m, o)
	if err != nil {
		return run, err
	}
	run.record, run.seeds, run.required = nil, nil, false
	run.File, err = run.File.AddEntries(s.Subject, added...)
	return run, err
}

// open loads the run of the last result, a trace, a results file or a scenario.
func (f *Selection) open(
	ctx context.Context, s console.Streams, path string, m *mutant.Flag, o scenarios.Options,
) (Run, error) {
	trace, err := scenarios.OpenTrace(path)
	if err == nil {
		defer trace.Close()
		return f.fromTrace(ctx, s, trace, m, o)
	}
	if !errors.Is(err, scenarios.ErrNoTrace) {
		return Run{}, err
	}
	run, err := f.fromName(s, path)
	if err != nil {
		return Run{}, err
	}
	return run, m.AsFilesSay(ctx, s, []scenarios.File{run.File})
}

func (f *Selection) fromName(s console.Streams, path string) (Run, error) {
	if f.remembered != nil {
		record, err := Saved(s, nil).OfLastResult(f.remembered)
		run := Run{File: record.File, Seed: record.Seed, Remembered: true, record: &record, required: true}
		return run, err
	}
	record, saved, err := loadSaved(s, path, f.failure)
	if saved {
		return Run{File: record.File, Seed: record.Seed, record: &record, required: true}, err
	}
	file, err := One(s, path)
	if err != nil {
		return Run{}, err
	}
	seeds := file.Scenario.Seeds
	run := Run{File: file, Seed: seeds[0].First}
	switch {
	case f.seed.Given || f.search.Given:
		return run, nil
	case seeds.Len() == 1:
	case file.Scenario.Violates() != "":
		run.seeds = seeds
	case !isFuzzerFailure(file):
		return Run{}, errors.New("--seed is required, because the scenario has several seeds")
	}
	if run.seeds != nil || run.expectsFailure(s) || isFuzzerFailure(file) {
		run.record = new(Saved(s, nil).OfScenario(file, run.Seed))
	}
	return run, nil
}

// expectsFailure reports whether the scenario expects a violation of this subject. Another may do better than the
// built-in Raft.
func (r *Run) expectsFailure(s console.Streams) bool {
	sc := r.File.Scenario
	return sc.Violates() != "" && (sc.Subject != "" || s.Subject.Capabilities().Has(capability.Reference))
}

// isFuzzerFailure reports whether a file is an input in the directory in which go test -fuzz saves those that fail.
func isFuzzerFailure(file scenarios.File) bool {
	path, err := filepath.Abs(file.Path)
	return err == nil && file.Source == nil && userfile.IsRegular(path) &&
		strings.Contains(filepath.ToSlash(path), "/testdata/fuzz/")
}

// fromTrace selects the run of a trace, and warns if it now differs.
func (f *Selection) fromTrace(
	ctx context.Context, s console.Streams, t *scenarios.Trace, m *mutant.Flag, o scenarios.Options,
) (Run, error) {
	run := Run{File: t.File, Seed: t.Seed, origin: t.Source, traced: t.Failure, tolerated: t.Continue}
	if err := m.AsTraceSays(ctx, s, t); err != nil {
		return run, err
	}
	console.LeaveSignals()
	if f.seed.Given && f.seed.Value != t.Seed {
		s.Sayf("%s records seed %d; running its scenario with seed %d\n", t.File.Path, t.Seed, f.seed.Value)
		return run, nil
	}
	o.Mutant = mutant.Built
	var stale *tell.Divergence
	if err := t.Verify(o, console.Source()); errors.As(err, &stale) {
		s.Sayf("%v\n", stale)
		run.required = !stale.Passed
	} else if err != nil {
		return run, err
	}
	record, err := Saved(s, nil).OfTrace(t)
	if record.ID() != "" {
		run.record = &record
	}
	if errors.Is(err, tell.ErrNoEnding) {
		return run, nil
	}
	return run, err
}
