package commands

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"raftsim/internal/campaign/fuzz"
	"raftsim/internal/campaign/triage"
	"raftsim/internal/campaign/userfile"
	"raftsim/internal/generate"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/script"
	"raftsim/internal/util/abandon"
	"raftsim/internal/util/phrase"
	"raftsim/scenarios"
)

// campaign records the runs of `raftsim fuzz` and reports the result.
type campaign struct {
	*Pulse
	f      *fuzzFlags
	log    *fuzz.Log
	failed *failures
	// running bounds every run, also those that repeat a failure for a report.
	running context.Context

	begun, nextFlush time.Time
	// before are the totals of the resumed file.
	before fuzz.Totals
	// err is the write error that ended the campaign.
	err error
	// found is set when --first has ended the campaign.
	found bool
	// abandoned holds the replay commands of canceled runs. unsaved counts, by verdict, the failures that finished
	// behind one of them: the results file has no place for these.
	abandoned []string
	unsaved   map[scenarios.Verdict]uint64

	// The progress line reads these fields; change them through Update. full means that states is a lower bound.
	runs, newFailures, states uint64
	full                      bool

	// withSnapshots counts the runs in which a snapshot was decoded.
	withSnapshots uint64

	met       meetings
	faults    []scenarios.Fault
	unchecked triage.SkippedChecks
	// omitted is used for the variations of a file, and vacuous for generated scenarios, which share no entries.
	omitted triage.Unexercised
	vacuous triage.VacuousChecks
}

// start loads the failures of a resumed file and starts the progress line.
func (c *campaign) start(s Streams) error {
	c.before = c.log.Totals()
	c.runs = c.before.Runs
	c.failed.Subject = subjectName(s.Subject)
	if c.runs > 0 {
		path := c.f.resume.Value
		header, err := fuzz.ReadFailures(path, func(f *fuzz.Failure) {
			if known, _ := c.failed.add(f); !known {
				c.newFailures++
			}
		})
		if err != nil {
			return err
		}
		s.Sayf("resuming %s after %s\n", path, phrase.Count(c.runs, "run"))
		if header.Source != Source() {
			s.Sayf("%s was started by another build, %s; its runs still count but are not repeated\n", path, header.Source)
		}
	}
	c.begun = c.f.now()
	c.nextFlush = c.begun.Add(fuzz.FlushEvery)
	c.Pulse = s.Pulse(c.text)
	return nil
}

// each records a run and reports whether the campaign should continue.
func (c *campaign) each(p *fuzz.Played) bool {
	c.met.add(p.Result.Meetings)
	c.withSnapshots += min(p.Result.SnapshotsSent, 1)
	c.faults = scenarios.AddFaults(c.faults, p.Result.AllFaults)
	c.unchecked.Add(&p.Result)
	c.addOmissions(&p.Result)
	failed := triage.Failed(&p.Result)
	if failed {
		c.err = c.recordFailure(p)
	} else {
		c.err = c.log.Record(p, nil)
	}
	c.Update(func() { c.runs, c.states, c.full = c.log.Totals().Runs, p.States, p.Full })
	if now := c.f.now(); c.err == nil && (failed || !now.Before(c.nextFlush)) {
		c.err = c.log.Flush()
		c.nextFlush = now.Add(fuzz.FlushEvery)
	}
	return c.err == nil && !c.found
}

func (c *campaign) addOmissions(r *scenarios.Result) {
	switch base, under := c.f.scenario, c.f.options.Subject; {
	case base == nil || base.Draw != nil:
		c.vacuous.Add(r)
	case r.Verdict == scenarios.Pass:
		c.omitted.Add(generate.NotesOnBase(r.Omissions, base.For(under, r.Seed), r.Seed, under, c.f.faults.selection()))
	}
}

func (c *campaign) notExercised() []string { return append(c.omitted.Lines(), c.vacuous.Lines()...) }

// unordered records a canceled run, or a run that finished behind one.
func (c *campaign) unordered(p *fuzz.Played) {
	switch r := &p.Result; {
	case r.Verdict == scenarios.Stopped && p.Scenario == nil:
		c.abandoned = append(c.abandoned, c.s.ForUser(c.f.mutant.replay(r)))
	case r.Verdict == scenarios.Stopped: // no command generates its scenario
		c.abandoned = append(c.abandoned, fmt.Sprintf("seed %d", r.Seed))
	case triage.Failed(r):
		if c.unsaved == nil {
			c.unsaved = map[scenarios.Verdict]uint64{}
		}
		c.unsaved[r.Verdict]++
		c.failed.Assertions.Add(r.Assertions)
		c.Update(func() { c.runs++ })
		unwritten := c.saveScenario(p)
		c.err = cmp.Or(c.err, unwritten, c.report(p, newFailure(c.s, p, &c.f.mutant)))
	}
}

// saveScenario writes the scenario of a failure that no name and seed reproduce. Its usual file may hold the failure of
// another campaign, so this can change the run's path, and must precede any command that quotes it.
func (c *campaign) saveScenario(p *fuzz.Played) (err error) {
	if p.Scenario == nil {
		return nil
	}
	text := script.Format(p.File.For(c.s.Subject, p.Result.Seed))
	if name := subjectName(c.s.Subject); name != "" && p.Scenario.Subject == "" { // or another Raft would pass it
		text = fmt.Appendf(text, "subject: %q\n", name)
	}
	p.Result.File, err = userfile.SaveAs(p.Result.File, text)
	p.File.Path = p.Result.File
	return err
}

func (c *campaign) recordFailure(p *fuzz.Played) error {
	f, r := c.f, &p.Result
	unwritten := c.saveScenario(p)
	failure := newFailure(c.s, p, &f.mutant)
	failure.Continue = f.options.Continue
	isExample := slices.ContainsFunc(failure.Split(), func(one fuzz.Failure) bool {
		group := c.failed.GroupOf(&one)
		return group == nil || one.Events < group.Failures[0].Events
	})
	if isExample && (f.out.Given || f.resume.Given) && r.Shrink() != "" {
		failure.Checkpoints, _ = abandon.Call(c.running, func() []byte {
			return triage.Checkpoints(p.File, r.Seed, f.options, r.Events)
		})
	}
	return errors.Join(unwritten, c.log.Record(p, failure), c.report(p, failure))
}

// report adds a failure to its group, and writes the outputs that are wanted for each failure.
func (c *campaign) report(p *fuzz.Played, failure *fuzz.Failure) (err error) {
	f, r := c.f, &p.Result
	known, first := c.failed.add(failure)
	if f.json {
		c.Aside(func() { err = c.s.PrintJSON(c.s.recordOf(r, &f.mutant, c.failed.known)) })
	}
	if err != nil || known {
		return err
	}
	decisive, _ := c.failed.known.Decisive(r)
	c.found = f.first && decisive.Verdict == scenarios.Violation
	c.Aside(func() {
		c.newFailures++
		if !f.json && !c.found && f.now().Sub(c.begun) >= plainEvery {
			announce(c.s, first)
		}
		err = writePages(c.running, c.s, &f.reports, p.File, r, f.options, &f.mutant, c.failed.known)
	})
	return err
}

// reached describes the number of abstract states, if they are counted.
func (c *campaign) reached() string {
	switch {
	case c.states == 0:
		return ""
	case c.full:
		return fmt.Sprintf(", at least %d abstract states", c.states)
	}
	return fmt.Sprintf(", %d abstract states", c.states)
}

// text returns the progress line.
func (c *campaign) text() string {
	rate := float64(c.runs-c.before.Runs) / max(c.f.now().Sub(c.begun).Seconds(), 1e-9)
	return fmt.Sprintf("fuzz %s: %s, %s%s%s",
		c.f.strategy, phrase.Count(c.runs, "run"), phrase.Count(c.newFailures, "failure"), c.reached(), rateClause(rate))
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

// end closes the results file and prints the report. Only an interrupt cancels ctx: a campaign that reaches --time
// is complete, even if seeds remain.
func (c *campaign) end(ctx context.Context, seedsRemain bool) error {
	c.Stop()
	totals := c.log.Totals()
	unsaved := c.runs - totals.Runs
	totals.Runs = c.runs
	totals.Violations += c.unsaved[scenarios.Violation]
	totals.Inconclusive += c.unsaved[scenarios.Inconclusive]
	totals.Errors += c.unsaved[scenarios.Error]
	c.failed.Totals = totals
	c.failed.Assertions.Add(c.log.Assertions())
	interrupted := seedsRemain && (ctx.Err() != nil && !c.found || c.err != nil)
	ended := fuzz.Done
	// merge --known may accept the failure that --first stopped at.
	if interrupted || unsaved > 0 || seedsRemain && c.found {
		ended = fuzz.Interrupted
	}
	unwritten := cmp.Or(c.err, c.log.End(ended))
	runs := fmt.Sprintf("%s in %.1fs%s", phrase.Count(c.runs, "run"), c.f.now().Sub(c.begun).Seconds(), c.reached())
	if interrupted {
		runs = "interrupted after " + runs
	}
	c.failed.revisit(c.running, c.s, c.f.options)
	if junit := c.f.junit; junit.Given {
		name, notes := "fuzz "+c.f.strategy, append(c.notExercised(), limitsOf(&c.unchecked)...)
		err := writeJUnit(junit.Value, c.s, name, &c.failed.Report, interrupted, c.unchecked.Warnings(), notes)
		unwritten = errors.Join(unwritten, err)
	}
	out := c.s.ForReport(c.f.json)
	if !c.f.json {
		c.failed.print(out)
	}
	printUnchecked(out, &c.unchecked)
	for _, line := range c.notExercised() {
		out.Printf("%s\n", line)
	}
	if !interrupted && len(c.abandoned) > 0 {
		out.Printf("abandoned %s still in progress after --time, such as: %s\n",
			phrase.Count(len(c.abandoned), "run"), c.abandoned[0])
	}
	if unsaved > 0 && (c.f.out.Given || c.f.resume.Given) {
		out.Printf("the results file lacks %s that finished behind an abandoned run; --resume adds them\n",
			phrase.Count(unsaved, "failure"))
	}
	code := c.failed.conclude(out, runs, interrupted)
	if c.runs > c.before.Runs {
		out.Printf("%s\n", whatWentWrong(c.faults))
		c.printSnapshots(out)
	}
	if c.f.coverage || c.f.strategy == fuzz.Swarm && c.runs-c.before.Runs >= runsToMiss {
		c.met.print(out, c.f.coverage)
	}
	if unwritten != nil {
		return fmt.Errorf("cannot write results: %w", unwritten)
	}
	return End(code)
}

// printSnapshots reports a campaign in which a server sent no snapshot. --coverage counts the runs that sent one.
func (c *campaign) printSnapshots(s Streams) {
	runs := phrase.Count(c.runs-c.before.Runs, "run")
	switch {
	case !s.Subject.Capabilities().Has(capability.Operated | capability.WireElections):
	case c.withSnapshots == 0:
		s.Sayf("no snapshot was sent in %s, so snapshots are untested; if the server takes them, "+
			"fuzz for longer or lower its threshold\n", runs)
	case c.f.coverage:
		s.Sayf("a snapshot was sent in %d of %s\n", c.withSnapshots, runs)
	}
}

// conclude prints the totals of a campaign and returns its exit code.
func (all *failures) conclude(s Streams, runs string, unfinished bool) Exit {
	printAssertions(s, &all.Assertions)
	verdicts := all.verdicts()
	printOutcome(s, runs, time.Duration(all.VirtualS*float64(time.Second)), verdicts, unfinished)
	return campaignCode(verdicts, unfinished)
}

// campaignCode tells a scheduler to resume an unfinished campaign, unless it has already failed.
func campaignCode(verdicts map[scenarios.Verdict]uint64, unfinished bool) Exit {
	code := CodeFor(verdicts)
	if unfinished && code != ExitViolation && code != ExitUsage {
		return ExitUnfinished
	}
	return code
}
