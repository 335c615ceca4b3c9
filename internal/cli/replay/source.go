package replay

import (
	"context"
	"errors"
	"slices"

	"github.com/spf13/cobra"

	"raftsim/internal/cli/console"
	"raftsim/internal/cli/option"
	"raftsim/internal/explain/narrative"
	"raftsim/internal/explain/where"
	"raftsim/scenarios"
)

// sourceFlag is --source of `raftsim replay`.
type sourceFlag struct {
	whole bool
	// event is the value of --event, which then selects a step instead of ending the run.
	event uint64
	// probed is set if an in-process subject has source lines.
	probed bool
}

func (f *sourceFlag) add(cmd *cobra.Command) {
	cmd.Flags().BoolVar(&f.whole, "source", false, "print every source line that ran in the failure, or in --event")
}

// checkSource checks --source and the flags that go with it.
func (f *replayFlags) checkSource(s console.Streams) error {
	switch missing := where.Unavailable(&f.options); {
	case !f.source.whole:
		return nil
	case missing != nil && !inProcess(s):
		return errors.New("--source: " + missing.Missing)
	case f.at.Given || f.step || f.core.file.Given || len(f.exec) > 0 || !f.json && (f.trace || f.log.wanted()):
		return errors.New("--source cannot be combined with --at, --step, --core, --exec, --trace or --log")
	}
	f.source.event, f.event = f.event.Value, option.Optional[uint64]{}
	return nil
}

// addProbes prepares the source lines of an in-process subject. JSON is printed at once, so it waits for their build
// only with --source.
func (f *replayFlags) addProbes(ctx context.Context, s console.Streams, again *scenarios.Replay, r *scenarios.Result) {
	if f.source.whole && inProcess(s) {
		f.source.probed = true
		useProbes(ctx, s, again, f.mutant.Argument())
	} else if !f.json && f.summarizes() {
		f.source.probed = probeByDefault(ctx, s, again, r, f.mutant.Argument())
	}
}

// find returns the source lines of --event, or else those of the failure that x explains. x is nil without a failure.
func (f *sourceFlag) find(s console.Streams, r *scenarios.Replay, x *scenarios.Explanation) *where.Report {
	r.SourceDirs = s.SourceDirs()
	if !f.probed { // the build has a progress line of its own
		defer s.Busy("tracing source lines")()
	}
	switch {
	case f.event != 0:
		return r.WhereAt(f.event)
	case x == nil && f.whole:
		return &where.Report{Missing: "nothing failed; add --event to select a step"}
	case x == nil || inProcess(s) && !f.probed:
		return nil
	case !f.whole && narrative.BlamesScenario(&x.Diagnosis):
		return nil
	}
	return r.Where(x)
}

func (f *sourceFlag) print(s console.Streams, r *scenarios.Replay, x *scenarios.Explanation) {
	report := f.find(s, r, x)
	if report == nil || s.Subject.Capabilities().Architecture == "" && !f.probed {
		return
	}
	s.Printf("%s\n", report.Text(f.whole))
	switch {
	case len(report.Steps) == 0 || f.whole:
	case f.probed:
		s.Printf("--source prints the whole path\n")
	default:
		s.Printf("--source prints the whole path; --core NODE=FILE --break FILE:LINE stops there for a debugger\n")
	}
}

// record returns the report for --json, which has only the selected lines without --source.
func (f *sourceFlag) record(s console.Streams, r *scenarios.Replay, x *scenarios.Explanation) *where.Report {
	report := f.find(s, r, x)
	if report == nil || f.whole {
		return report
	}
	brief := *report
	brief.Steps = slices.Clone(report.Steps)
	for i := range brief.Steps {
		brief.Steps[i].Lines = brief.Steps[i].Shown(false)
	}
	return &brief
}
