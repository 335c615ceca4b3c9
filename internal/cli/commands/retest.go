package commands

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"raftsim/internal/campaign/assess"
	"raftsim/internal/campaign/retest"
	"raftsim/internal/campaign/triage"
	"raftsim/internal/campaign/userfile"
	"raftsim/internal/cli/console"
	"raftsim/internal/cli/load"
	"raftsim/internal/cli/mutant"
	"raftsim/internal/cli/option"
	"raftsim/internal/cli/render"
	"raftsim/internal/engine/verdict"
	"raftsim/internal/failure"
	"raftsim/internal/model/script"
	"raftsim/internal/model/variant"
	"raftsim/internal/util/clihelp"
	"raftsim/internal/util/cmdline"
	"raftsim/internal/util/phrase"
	"raftsim/scenarios"
)

// retestFlags are the flags of `raftsim retest`.
type retestFlags struct {
	seed    option.Optional[uint64]
	failure string
	failed  option.Optional[retest.Rate]
	runs    option.Optional[int]
	workers option.Optional[int]
	known   option.Optional[string]
	keep    option.Optional[string]
	json    bool
	mutant  mutant.Flag
	// situations is in the form of [retest.FormatSituations].
	situations string
	// again repeats the command, without --runs.
	again cmdline.Command
	// options are given to every run.
	options scenarios.Options
}

// maxRetestRuns bounds --runs.
const maxRetestRuns = 1_000_000_000

func retestCommand(s console.Streams) *cobra.Command {
	f := retestFlags{options: s.RunOptions()}
	cmd := &cobra.Command{
		Use:   "retest [FILE…]",
		Short: "Check whether a new build has fixed saved failures",
		Long: `Run saved failures on a new build, with enough seeds to tell a fix from luck.

Any edit gives a seed another run, so one passing replay proves nothing. retest runs the saved
seeds, and then others until an unfixed build would have failed with a probability of 99%, given how
often the old build failed. For each failure it answers:

  still fails    a run has the same check and code (exit code 1)
  gone           no run failed, although the situation arose (exit code 0)
  inconclusive   the situation no longer arose, or the build fails in another way (exit code 3)

Without FILE, retest takes the failures of the subject's last result, and also compares their causes.
If you have edited a scenario outside cluster and knobs, it must also pass as it was saved.
--keep saves each failure that is gone as a scenario, which fails raftsim run if the bug returns.

FILE is a results file of raftsim fuzz, the output of raftsim run --json, a trace, a minimal file
from raftsim shrink, or any scenario. A trace or scenario does not say how often the old build
failed; give --failed, or retest assumes 1 run in 20 for a server and 1 in 200 otherwise.
A scenario must also pass with its own seeds. A directory selects all such files under it.`,
		Example: `  raftsim retest --keep tests                the last result; save regression tests
  raftsim retest night.jsonl                 every failure of a campaign
  raftsim retest trace.txt minimal.yaml
  raftsim retest my.yaml --failed 3/200      the old build failed 3 of 200 runs`,
		ValidArgsFunction: load.CompleteFiles,
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := f.mutant.Become(cmd.Context(), s); err != nil {
				return err
			}
			f.again = withoutRuns(cmd, args)
			return retestAll(cmd.Context(), s, args, &f)
		},
	}
	option.AddOptional(cmd, &f.seed, "seed", "seed", option.ReadSeed,
		"a seed with which the old build failed the scenario")
	cmd.Flags().StringVar(&f.failure, "failure", "", "retest only this failure: `check[/code]`")
	option.AddOptional(cmd, &f.failed, "failed", "k/n", retest.ParseRate, "the old build failed k of n runs")
	cmd.Flags().StringVar(&f.situations, "situations", "",
		"the failure's situations: a `list` that raftsim run prints (default: all)")
	option.AddOptional(cmd, &f.runs, "runs", "n", option.ReadCount(maxRetestRuns),
		"limit of runs per scenario (default: 1000 for a server, else 100000)")
	option.AddOptional(cmd, &f.workers, "workers", "n", option.ReadCount(mostWorkers),
		"number of parallel runs (default: one per CPU)")
	option.AddFile(cmd, &f.keep, "keep", "save each fixed failure as a regression test in this `directory`")
	addKnownFlag(cmd, &f.known)
	cmd.Flags().BoolVar(&f.json, "json", false, "print one JSON object per failure")
	f.mutant.Add(cmd, s)
	console.AddSubjectFlags(cmd, s)
	return cmd
}

// retestRecord is the answer for one failure, as --json prints it.
type retestRecord struct {
	Failure      string         `json:"failure"`
	Outcome      retest.Outcome `json:"outcome"`
	Build        string         `json:"build,omitempty"`
	Before       retest.Rate    `json:"before,omitzero"`
	AssumedOneIn uint64         `json:"assumed_one_in,omitempty"`
	Needed       uint64         `json:"needed"`
	Runs         uint64         `json:"runs"`
	Provoked     uint64         `json:"provoked"`
	Reason       string         `json:"reason,omitempty"`
	Detail       string         `json:"detail,omitempty"`
	Replay       string         `json:"replay,omitempty"`
	Caveats      []string       `json:"caveats,omitempty"`
	Known        uint64         `json:"known,omitempty"`
	NotExercised []string       `json:"not_exercised,omitempty"`
	Warnings     []string       `json:"warnings,omitempty"`
	Variant      string         `json:"variant,omitempty"`
	Next         string         `json:"next,omitempty"`
	Kept         []string       `json:"kept,omitempty"`
	AllGaps      triage.Gaps    `json:"all_gaps,omitempty"`

	Scenarios []retestScenarioRecord `json:"scenarios,omitempty"`
}

// retestScenarioRecord is the answer for one of the scenarios in which a failure was saved.
type retestScenarioRecord struct {
	Scenario string         `json:"scenario"`
	Outcome  retest.Outcome `json:"outcome"`
	Runs     uint64         `json:"runs"`
	Reason   string         `json:"reason,omitempty"`
	Replay   string         `json:"replay,omitempty"`
}

// selection describes the flags that leave saved failures out.
func (f *retestFlags) selection() string {
	switch {
	case f.failure != "":
		return " matches --failure " + cmdline.Quote(f.failure)
	case f.known.Given:
		return " is new to --known"
	}
	return ""
}

// retestName names a failure, or its scenario if any violation matches.
func retestName(saved *retest.Finding) string { return cmp.Or(saved.ID(), saved.Examples[0].File.Path) }

func (f *retestFlags) print(
	s console.Streams, title string, saved *retest.Finding, r *retest.Result, kept []string,
) error {
	next, declared := f.nextCommand(saved, r), variant.Describe(s.Subject.Capabilities().Variant)
	if f.json {
		record := retestRecord{
			Failure: retestName(saved), Outcome: r.Outcome, Before: saved.Rate, AssumedOneIn: r.AssumedOneIn,
			Needed: r.Needed, Runs: r.Runs, Provoked: r.Provoked, Reason: r.Reason, Caveats: r.Caveats, Build: saved.Build,
			Known: r.Known, NotExercised: r.NotExercised, Warnings: r.Warnings, Next: s.ForOthers(next), Kept: kept,
			AllGaps: retest.Gaps(*r).For(s.Subject.Capabilities()).In(triage.DetailedView), Variant: declared,
		}
		for i, e := range r.Examples {
			one := retestScenarioRecord{
				Scenario: saved.Examples[i].File.Path, Outcome: e.Outcome, Runs: e.Runs, Reason: e.Reason,
			}
			if e.Failed != nil {
				one.Replay = s.ForOthers(f.replayCommand(saved, &e))
			}
			record.Scenarios = append(record.Scenarios, one)
		}
		if r.Failed != nil {
			record.Detail, record.Replay = r.Failed.Line(), s.ForOthers(f.replayCommand(saved, r))
		}
		return s.PrintJSON(record)
	}
	switch r.Outcome {
	case retest.StillFails:
		when := fmt.Sprintf(", in run %d", r.Runs)
		if r.Examples != nil {
			when = ""
		} else if r.Reason != "" {
			when = "\n  " + r.Reason
		}
		s.Printf("%s: %s%s\n", s.Paint(console.Red, string(r.Outcome)), title, when)
	case retest.Gone:
		s.Printf("%s: %s\n", s.Paint(console.Green, string(r.Outcome)), title)
		printEvidence(s, saved, r)
		for _, caveat := range r.Caveats {
			s.Printf("  but %s\n", s.InProse(caveat))
		}
	case retest.Inconclusive:
		s.Printf("%s: %s\n  %s\n", s.Paint(console.Yellow, string(r.Outcome)), title, r.Reason)
	}
	if declared != "" {
		s.Printf("  variant: %s\n", declared)
	}
	for _, line := range r.Warnings {
		s.Printf("  %s\n", line)
	}
	if r.Outcome != retest.Gone && saved.Runs == nil { // a finding of the last result has a single answer
		printRetestScenarios(s, saved, r.Examples)
	}
	if r.Failed != nil {
		s.Printf("  %s\n  replay: %s\n", r.Failed.Line(), s.ForUser(f.replayCommand(saved, r)))
	}
	if r.OverLimit {
		s.Printf("  a minimal file from shrink fails more often, and needs fewer runs\n")
	}
	if r.Outdated != "" && saved.Runs != nil {
		s.Printf("  %s\n", s.InProse("restore the scenario, or accept the change with raftsim run; go test does not"))
	}
	if next.Verb != "" {
		s.Printf("  next: %s\n", s.ForUser(next))
	}
	for _, path := range kept {
		s.Printf("  kept: %s\n", path)
	}
	return nil
}

// replayCommand returns the command for an answer's failed run. Only the last result has a superseded scenario.
func (f *retestFlags) replayCommand(saved *retest.Finding, r *retest.Result) cmdline.Command {
	c := f.mutant.Replay(r.Failed)
	if r.Superseded && saved.Runs != nil && c.Failure != "" {
		c.Scenario, c.Seeds = "", ""
	}
	return c
}

// printEvidence says what the answer gone rests on.
func printEvidence(s console.Streams, saved *retest.Finding, r *retest.Result) {
	if saved.Check == retest.StateCheck {
		s.Printf("  %s, and the state was reached\n", r.Tally())
		return
	}
	if saved.Check == retest.GoalCheck {
		s.Printf("  %s, and the goal was met\n", r.Tally())
		return
	}
	s.Printf("  %s; the situation arose in %d\n", r.Tally(), r.Provoked)
	hint := "; --failed gives the old build's rate"
	if saved.Rate.Known() {
		s.Printf("  the old build failed %d of %s\n", saved.Rate.Failed, phrase.Count(saved.Rate.Runs, "run"))
		hint = ""
	}
	if r.AssumedOneIn > 0 {
		s.Printf("  this covers a bug that fails at least 1 run in %d%s\n", r.AssumedOneIn, hint)
	}
}

// nextCommand returns the step after an inconclusive answer that has no run to replay.
func (f *retestFlags) nextCommand(saved *retest.Finding, r *retest.Result) cmdline.Command {
	switch {
	case r.Outcome != retest.Inconclusive || r.Failed != nil:
		return cmdline.Command{}
	case r.OverLimit:
		return f.again.With("--runs", fmt.Sprint(2*r.Needed))
	case r.Outdated != "" && userfile.IsYAML(r.Outdated) && !userfile.Exists(r.Outdated):
		return cmdline.Command{}
	case r.Outdated != "":
		return f.mutant.With(cmdline.Command{Verb: "run", Scenario: r.Outdated})
	case r.Broader != "":
		return f.mutant.With(cmdline.Command{Verb: "run", Scenario: r.Broader})
	}
	i := slices.IndexFunc(r.Examples, func(e retest.Result) bool { return e.Outcome == retest.Inconclusive })
	e := saved.Examples[max(i, 0)]
	seed := e.File.Scenario.Seeds[0].First
	if len(e.Seeds) > 0 {
		seed = e.Seeds[0]
	}
	return f.mutant.With(cmdline.Command{Verb: "replay", Scenario: e.File.Path, Seeds: cmdline.Seed(seed)})
}

// withoutRuns returns a command line of retest without its --runs.
func withoutRuns(cmd *cobra.Command, args []string) cmdline.Command {
	c := cmdline.Command{Verb: "retest", Rest: cmdline.Join(args)}
	cmd.Flags().Visit(func(flag *pflag.Flag) {
		value := flag.Value.String()
		if optional, ok := flag.Value.(interface{ Text() string }); ok {
			value = optional.Text()
		}
		if flag.Name != "runs" && flag.NoOptDefVal == "" {
			c = c.With("--"+flag.Name, value)
		}
	})
	return c
}

// printRetestScenarios prints the outcome in each scenario of a failure, which tells a partial fix from none.
func printRetestScenarios(s console.Streams, saved *retest.Finding, results []retest.Result) {
	var lines []assess.Line
	for i, r := range results {
		l := assess.Line{Title: saved.Examples[i].File.Path, Outcome: string(r.Outcome), Text: r.Reason}
		switch r.Outcome {
		case retest.StillFails:
			l.Text = fmt.Sprintf("in run %d, with seed %d", r.Runs, r.Failed.Seed)
		case retest.Gone:
			l.Text = r.Tally()
		}
		lines = append(lines, l)
	}
	render.PrintLines(s, lines)
}

// load reads the saved failures, and returns those that the flags select and all of them.
func (f *retestFlags) load(
	ctx context.Context, s console.Streams, paths []string, known *triage.Known,
) (selected, all []retest.Finding, err error) {
	check, code, _ := strings.Cut(f.failure, "/")
	if err := load.RequireCheck(f.failure, verdict.Determinism); err != nil {
		return nil, nil, err
	}
	if code != "" && check != script.Assertion && check != verdict.Determinism && failure.Lookup(check, code) == nil {
		return nil, nil, fmt.Errorf("--failure %s: unknown code; raftsim docs %s lists the codes",
			clihelp.Quoted(f.failure), check)
	}
	paths, err = f.expand(s, paths)
	if err != nil {
		return nil, nil, err
	}
	loader := load.Saved(s, known)
	if f.seed.Given {
		loader.Seeds = []uint64{f.seed.Value}
	}
	if all, err = loader.Load(paths); err != nil {
		return nil, nil, err
	}
	var files []scenarios.File
	for _, one := range all {
		one.Check, one.Code = cmp.Or(one.Check, check), cmp.Or(one.Code, code)
		named := one.Check == cmp.Or(check, one.Check) && one.Code == cmp.Or(code, one.Code)
		if !named && !failure.WasNamed(&failure.Fields{CodesWas: one.CodesWas}, f.failure) {
			continue
		}
		one.Rate = cmp.Or(f.failed.Value, one.Rate)
		selected = append(selected, one)
		for i := range one.Examples {
			e := &one.Examples[i]
			if f.failed.Given {
				e.Rate = retest.Rate{}
			}
			if f.situations != "" {
				e.Situations, err = retest.ParseSituations(e.File.Path, f.situations)
				if err != nil {
					return nil, nil, fmt.Errorf("--situations: %w", err)
				}
			}
			files = append(files, e.File)
		}
	}
	return selected, all, f.mutant.AsFilesSay(ctx, s, files)
}

// expand replaces each directory by the saved runs under it, and by the scenarios that run finds there.
func (f *retestFlags) expand(s console.Streams, args []string) (paths []string, err error) {
	for _, arg := range args {
		if !userfile.IsDirectory(arg) {
			paths = append(paths, arg)
			continue
		}
		found, err := userfile.SavedRuns(arg, append([]string{f.known.Value}, s.SubjectFiles...)...)
		if err != nil {
			return nil, err
		}
		s.SaySkipped(found)
		if len(found.Paths) == 0 {
			return nil, fmt.Errorf("directory %s has no results files, traces or scenarios", arg)
		}
		// Results often lie beside a list of known failures.
		hasResults := slices.ContainsFunc(found.Paths, func(path string) bool { return !userfile.IsYAML(path) })
		for _, path := range found.Paths {
			if hasResults && userfile.KindOf(path) == userfile.OtherYAML {
				s.Sayf("skipped %s, which is %s\n", path, userfile.OtherYAML)
			} else {
				paths = append(paths, path)
			}
		}
	}
	return paths, nil
}
