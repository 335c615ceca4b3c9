package replay

import (
	"errors"
	"slices"

	"github.com/spf13/cobra"

	"raftsim/internal/cli/console"
	"raftsim/internal/cli/option"
	"raftsim/internal/explain/where"
	"raftsim/scenarios"
)

// sourceFlag is --source of `raftsim replay`.
type sourceFlag struct {
	whole bool
	// event is the value of --event, which then selects a step instead of ending the run.
	event uint64
}

func (f *sourceFlag) add(cmd *cobra.Command) {
	cmd.Flags().BoolVar(&f.whole, "source", false, "print every source line that ran in the failure, or in --event")
}

// checkSource checks --source and the flags that go with it.
func (f *replayFlags) checkSource() error {
	switch missing := where.Unavailable(&f.options); {
	case !f.source.whole:
		return nil
	case missing != nil:
		return errors.New("--source: " + missing.Missing)
	case f.at.Given || f.step || f.core.file.Given || len(f.exec) > 0 || !f.json && (f.trace || f.log.wanted()):
		return errors.New("--source cannot be combined with --at, --step, --core, --exec, --trace or --log")
	}
	f.source.event, f.event = f.event.Value, option.Optional[uint64]{}
	return nil
}

// find returns the source lines of --event, or else those of the failure that x explains. x is nil without a failure.
func (f *sourceFlag) find(s console.Streams, r *scenarios.Replay, x *scenarios.Explanation) *where.Report {
	r.SourceDirs = s.SourceDirs()
	switch {
	case f.event != 0:
		defer s.Busy("tracing source lines")()
		return r.WhereAt(f.event)
	case x == nil && f.whole:
		return &where.Report{Missing: "nothing failed; add --event to select a step"}
	case x == nil || len(s.SubjectFiles) == 0 && s.Subject.Capabilities().Architecture == "":
		return nil // the subject is part of this program, which an ordinary debugger can step through
	}
	defer s.Busy("tracing source lines")()
	return r.Where(x)
}

func (f *sourceFlag) print(s console.Streams, r *scenarios.Replay, x *scenarios.Explanation) {
	report := f.find(s, r, x)
	if report == nil || s.Subject.Capabilities().Architecture == "" { // only native programs have source lines
		return
	}
	s.Printf("%s\n", report.Text(f.whole))
	if len(report.Steps) > 0 && !f.whole {
		s.Printf("--source prints the whole path; --core NODE=FILE --break FILE:LINE stops there for a debugger\n")
	}
}

// record returns the report for --json, which has only the selected lines without --source.
func (f *sourceFlag) record(s console.Streams, r *scenarios.Replay, x *scenarios.Explanation) *where.Report {
	report := f.find(s, r, x)
	if report == nil || f.whole {
		return report
	}
	brief := where.Report{Steps: slices.Clone(report.Steps), Waiting: report.Waiting, Missing: report.Missing}
	for i := range brief.Steps {
		brief.Steps[i].Lines = brief.Steps[i].Shown(false)
	}
	return &brief
}
