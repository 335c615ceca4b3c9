package commands

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"raftsim/internal/campaign/assess"
	"raftsim/internal/cli/console"
	"raftsim/internal/cli/load"
)

// recall gives a campaign the subject's last result. A command that chooses its seeds, or asks for a whole report,
// keeps the usual order.
func (f *runFlags) recall(s console.Streams, campaign *assess.Runner) {
	last := load.Memory(s).Load()
	campaign.Suspects = last.Suspects(campaign.Known)
	if !f.byDefault || f.fresh || f.seeds.Given() || f.keepGoing || f.details || f.junit.Given || f.covered {
		return
	}
	campaign.History, campaign.SuspectsFirst = last.History, true
	if len(campaign.Suspects) > 0 {
		s.Sayf("starting with what failed last time; --fresh keeps the usual order\n")
	}
}

// printLast implements run --last. It never exits as a pass, because the build may have changed.
func printLast(s console.Streams, cmd *cobra.Command, extra []string, json bool) error {
	cmd.Flags().Visit(func(flag *pflag.Flag) {
		if !slices.Contains([]string{"last", "json", "details"}, flag.Name) {
			extra = append(extra, "--"+flag.Name)
		}
	})
	last := load.Memory(s).Load()
	report := &last.Report
	switch {
	case len(extra) > 0:
		return fmt.Errorf("--last prints the last result and runs nothing; remove %s", extra[0])
	case report.Text == "":
		return errors.New("no result of this subject is remembered in this directory; start with raftsim run")
	case json && report.JSON == "":
		return errors.New("the last result had too many runs to remember their JSON; repeat that command with --json")
	}
	s.Sayf("nothing was run; this is the result of %s from %s\n", report.Subject, report.Time.Format(time.DateTime))
	if json {
		fmt.Fprint(s.Out, report.JSON)
	} else {
		for _, f := range last.Open() {
			if run := f.Select(""); !f.Gone && !f.Reported {
				s.Printf("from another command: %s\n  replay: %s\n\n", run.Symptom.Line, s.ForUser(run.Replay()))
			}
		}
		s.Printf("%s", report.Text)
	}
	if report.Failed {
		return console.Exit(console.ExitViolation)
	}
	return console.Exit(console.ExitNothingRan)
}
