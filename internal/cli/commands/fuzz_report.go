package commands

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"raftsim/internal/campaign/fuzz"
	"raftsim/internal/model/capability"
	"raftsim/internal/util/phrase"
)

// fuzzer prints the progress and the report of `raftsim fuzz`. It implements [fuzz.Observer].
type fuzzer struct {
	pulse    *Pulse
	s        Streams
	f        Outputs
	campaign *fuzz.Campaign
	failed   *failures
	// running bounds the runs that repeat a failure for a report.
	running context.Context
	begun   time.Time
	// before counts the runs of the resumed file.
	before uint64
	// The progress line reads these fields; change them through Update.
	progress    fuzz.Progress
	newFailures uint64
}

// observeFuzz becomes the observer of a campaign. It loads the failures of the file that is resumed, if there is one,
// and starts the progress line.
func observeFuzz(
	running context.Context, s Streams, campaign *fuzz.Campaign, failed *failures, path string, f Outputs,
) (*fuzzer, error) {
	c := &fuzzer{s: s, f: f, campaign: campaign, failed: failed, running: running, before: campaign.Log.Totals().Runs}
	campaign.Observer, campaign.Report, campaign.Known = c, &failed.Report, failed.known
	c.progress.Runs = c.before
	c.failed.Subject = subjectName(s.Subject)
	if c.progress.Runs > 0 {
		header, err := fuzz.ReadFailures(path, func(f *fuzz.Failure) {
			if known, _ := c.failed.add(f); !known {
				c.newFailures++
			}
		})
		if err != nil {
			return nil, err
		}
		s.Sayf("resuming %s after %s\n", path, phrase.Count(c.progress.Runs, "run"))
		if header.Source != Source() {
			s.Sayf("%s was started by another build, %s; its runs still count but are not repeated\n", path, header.Source)
		}
	}
	c.begun = c.campaign.Now()
	c.pulse = s.Pulse(c.text)
	return c, nil
}

// stop ends the progress line. It may be called again.
func (c *fuzzer) stop() { c.pulse.Stop() }

func (c *fuzzer) Advanced(p fuzz.Progress) { c.pulse.Update(func() { c.progress = p }) }

func (c *fuzzer) Describe(p *fuzz.Played) *fuzz.Failure { return newFailure(c.s, p, c.f.Mutant) }

// Failed adds a failure to its group, and writes the outputs that are wanted for each failure.
func (c *fuzzer) Failed(p *fuzz.Played, failure *fuzz.Failure, last bool) (err error) {
	f, r := c.f, &p.Result
	known, first := c.failed.add(failure)
	if f.JSON {
		c.pulse.Aside(func() { err = c.s.PrintJSON(recordOf(c.s, r, f.Mutant, c.failed.known)) })
	}
	if err != nil || known {
		return err
	}
	c.pulse.Aside(func() {
		c.newFailures++
		if !f.JSON && !last && c.campaign.Now().Sub(c.begun) >= plainEvery {
			announce(c.s, first)
		}
		err = f.writePages(c.running, c.s, p.File, r, c.campaign.Options.Run, c.failed.known)
	})
	return err
}

// reached describes the number of abstract states, if they are counted.
func (c *fuzzer) reached() string {
	switch {
	case c.progress.States == 0:
		return ""
	case c.progress.Full:
		return fmt.Sprintf(", at least %d abstract states", c.progress.States)
	}
	return fmt.Sprintf(", %d abstract states", c.progress.States)
}

// text returns the progress line.
func (c *fuzzer) text() string {
	rate := float64(c.progress.Runs-c.before) / max(c.campaign.Now().Sub(c.begun).Seconds(), 1e-9)
	return fmt.Sprintf("fuzz %s: %s, %s%s%s",
		c.campaign.Options.Strategy, phrase.Count(c.progress.Runs, "run"), phrase.Count(c.newFailures, "failure"), c.reached(), rateClause(rate))
}

// rateClause formats runs per second in a unit in which they do not round to zero. It is empty before the first run.
func rateClause(rate float64) string {
	switch {
	case rate == 0:
		return ""
	case rate >= 10:
		return fmt.Sprintf(", %.0f runs/s", rate)
	case rate >= 1:
		return fmt.Sprintf(", %.1f runs/s", rate)
	case rate*60 >= 1:
		return fmt.Sprintf(", %.1f runs/min", rate*60)
	}
	return fmt.Sprintf(", %.1f runs/h", rate*3600)
}

// report prints the report, and returns the command's outcome.
func (c *fuzzer) report(o *fuzz.Outcome) error {
	c.stop()
	interrupted, unwritten := o.Interrupted, o.Err
	runs := fmt.Sprintf("%s in %.1fs%s", phrase.Count(c.progress.Runs, "run"), c.campaign.Now().Sub(c.begun).Seconds(), c.reached())
	if interrupted {
		runs = "interrupted after " + runs
	}
	c.failed.revisit(c.running, c.s, c.campaign.Options.Run)
	if c.f.JUnit != "" {
		name, notes := "fuzz "+c.campaign.Options.Strategy, slices.Concat(o.NotExercised, limitsOf(&o.Unchecked))
		err := writeJUnit(c.f.JUnit, c.s, name, &c.failed.Report, interrupted, o.Unchecked.Warnings(), notes)
		unwritten = errors.Join(unwritten, err)
	}
	out := c.s.ForReport(c.f.JSON)
	if !c.f.JSON {
		c.failed.print(out)
	}
	printUnchecked(out, &o.Unchecked)
	for _, line := range o.NotExercised {
		out.Printf("%s\n", line)
	}
	if !interrupted && len(o.Abandoned) > 0 {
		first := &o.Abandoned[0]
		example := fmt.Sprintf("seed %d", first.Result.Seed)
		if first.Scenario == nil { // or else no command generates its scenario
			example = c.s.ForUser(c.f.Mutant.replay(&first.Result))
		}
		out.Printf("abandoned %s still in progress after --time, such as: %s\n",
			phrase.Count(len(o.Abandoned), "run"), example)
	}
	if o.Unsaved > 0 && fuzz.IsSaved(c.campaign.Log) {
		out.Printf("the results file lacks %s that finished behind an abandoned run; --resume adds them\n",
			phrase.Count(o.Unsaved, "failure"))
	}
	code := c.failed.conclude(out, runs, interrupted)
	if c.progress.Runs > c.before {
		out.Printf("%s\n", whatWentWrong(o.Faults))
		c.printSnapshots(out, o.WithSnapshots)
	}
	if c.f.Coverage || c.campaign.Options.Strategy == fuzz.Swarm && c.progress.Runs-c.before >= runsToMiss {
		meetings(o.Meetings).print(out, c.f.Coverage)
	}
	if unwritten != nil {
		return fmt.Errorf("cannot write results: %w", unwritten)
	}
	return End(code)
}

// printSnapshots reports a campaign in which a server sent no snapshot. --coverage counts the runs that sent one.
func (c *fuzzer) printSnapshots(s Streams, withSnapshots uint64) {
	runs := phrase.Count(c.progress.Runs-c.before, "run")
	switch {
	case !s.Subject.Capabilities().Has(capability.Operated | capability.WireElections):
	case withSnapshots == 0:
		s.Sayf("no snapshot was sent in %s, so snapshots are untested; if the server takes them, "+
			"fuzz for longer or lower its threshold\n", runs)
	case c.f.Coverage:
		s.Sayf("a snapshot was sent in %d of %s\n", withSnapshots, runs)
	}
}
