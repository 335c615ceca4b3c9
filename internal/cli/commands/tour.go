package commands

import (
	"context"
	"fmt"
	"strings"
	"time"
	"unicode/utf8"

	"raftsim/internal/campaign/assess"
	"raftsim/internal/campaign/triage"
	"raftsim/internal/cli/console"
	"raftsim/internal/cli/render"
	"raftsim/internal/generate/cases"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/interruption"
	"raftsim/internal/model/obligation"
	"raftsim/internal/model/script"
	"raftsim/internal/model/shape"
	"raftsim/internal/util/cmdline"
	"raftsim/scenarios"
)

// stop is a scenario of the tour, and what happens in it.
type stop struct{ name, what string }

// The tour is what `raftsim run` plays when it is asked for nothing in particular: a few telling scenarios, in seconds.
func tourStops() []stop {
	return []stop{
		{"leader-failure", "the leader crashes, and so does its successor"},
		{"log-inconsistency", "leaders are cut off, and their logs diverge"},
		{"membership-churn", "nodes join and leave while others crash"},
		{"rotten-log", "bits flip on the disks"},
		{"half-healed", "everything breaks, and only a majority is repaired"},
		{demonstration, "the leader's clock runs at half speed"},
	}
}

// demonstration is the scenario of the tour in which the shipped core fails, as it has to: what it relies on is taken away.
const demonstration = "lease-beyond-bound"

// tourSeeds is with how many seeds each is played.
const tourSeeds = 20

// found is a failure that the tour ends with.
type found struct {
	scenarios.Result
	// meant says that the scenario is made to show it.
	meant bool
}

// tour plays a few scenarios, says in plain words what they came to, and shows how to go on.
func tour(ctx context.Context, s console.Streams, f *runFlags) error {
	s.Printf("Simulating Raft clusters, %d seeds per scenario. Clients read and write while faults are injected:\n\n",
		tourSeeds)
	var all scenarios.Summary
	all.Verdicts = map[scenarios.Verdict]uint64{}
	var shown *found
	var virtual time.Duration
	begun := time.Now()
	widest := 0
	for _, at := range tourStops() {
		widest = max(widest, utf8.RuneCountInString(at.what))
	}
	for _, at := range tourStops() {
		file, err := scenarios.Load(at.name)
		if err != nil {
			return err
		}
		if reason := file.Skip(s.Subject); reason != "" {
			s.Printf("  %-*s  skipped: %s\n", widest, at.what, reason)
			continue
		}
		worst, sum := playStop(ctx, s, file, f.options, &virtual)
		if ctx.Err() != nil {
			s.Sayf("interrupted\n")
			return console.Exit(console.ExitInconclusive)
		}
		s.Printf("  %s%s  %s\n",
			at.what, strings.Repeat(" ", widest-utf8.RuneCountInString(at.what)), stopOutcome(s, &sum, worst))
		if worst != nil && (shown == nil || shown.meant) {
			shown = worst
		}
		all.Runs += sum.Runs
		for verdict, n := range sum.Verdicts {
			all.Verdicts[verdict] += n
		}
		all.Faults = append(all.Faults, sum.Faults...)
	}
	lived := console.Roughly(virtual)
	if faults := render.FaultWords(all.Faults, 4); faults != "" {
		lived += ", " + faults
	}
	s.Printf("\nIn %.1fs, %d runs simulated %s.\n", time.Since(begun).Seconds(), all.Runs, lived)
	s.Printf("Raft's safety properties were checked after every event, and each client history for linearizability.\n\n")
	if shown != nil {
		tellFound(s, shown)
	}
	decision := obligation.Decide(triage.Runs(all.Verdicts), nil) // built-in scenarios require nothing more
	if !s.Subject.Capabilities().Has(capability.Reference) && decision.Outcome == obligation.Pass {
		s.Printf("Testing Raft's rules one by one, and interrupting each activity:\n\n")
		return run(ctx, s, append(append(cases.RulePaths(), cases.InterruptPaths()...), shape.Group), *f)
	}
	if decision.Outcome == obligation.Pass {
		if err := tourInterruptions(ctx, s, f.options); err != nil {
			return err
		}
	}
	s.Printf("%s", s.InProse(`Next steps:

  raftsim run --all             run every built-in scenario with all its seeds
  raftsim run interrupt         interrupt every activity at every step
  raftsim fuzz --time 1m        search for failures in generated scenarios
  raftsim --help
`))
	if s.Subject.Capabilities().Has(capability.Reference) && s.Extension.TakeSubject != nil {
		s.Printf("\nTo test your own Raft:\n\n%s\n", s.InProse(waysIn))
	}
	return console.End(console.ExitOf(decision))
}

// tourInterruptions runs a sample of the sweep, and prints a line or its first failure.
func tourInterruptions(ctx context.Context, s console.Streams, o scenarios.Options) error {
	a, err := assess.Interrupt(ctx, o, nil, 1, interruption.Names()...)
	if err != nil {
		return err
	}
	if ctx.Err() != nil {
		s.Sayf("interrupted\n")
		return console.Exit(console.ExitInconclusive)
	}
	for _, row := range a.Rows {
		if row.Example != nil {
			tellFound(s, &found{Result: *row.Example})
			break
		}
	}
	if d := a.Decide(); d.Outcome != obligation.Pass {
		render.PrintUnmet(s, d)
		return console.ExitOf(d)
	}
	s.Printf("Another %d runs went through %d activities, such as a join, and interrupted some steps. All passed.\n\n",
		a.Verdicts[scenarios.Pass], len(a.Rows))
	return nil
}

// playStop plays a scenario, and returns the failure that is quickest to look at, nil where there is none.
func playStop(ctx context.Context, s console.Streams, file scenarios.File, o scenarios.Options,
	virtual *time.Duration) (*found, scenarios.Summary) {
	var worst *found
	p := console.NewProgress(s, tourSeeds)
	defer p.Stop()
	job := scenarios.Job{File: file, Seeds: script.Seeds{{First: 1, Last: tourSeeds}}}
	sum := scenarios.Sweep(ctx, []scenarios.Job{job}, scenarios.SweepOptions{Run: o}, func(r scenarios.Result) {
		p.Step(file.Scenario.Name, r.Verdict != scenarios.Pass)
		*virtual += r.Virtual
		if r.Property == "" {
			return
		}
		one := &found{r, r.Verdict == scenarios.Pass}
		if worst == nil || worst.meant && !one.meant || worst.meant == one.meant && one.Events < worst.Events {
			worst = one
		}
	})
	return worst, sum
}

// stopOutcome says in a few words what became of a scenario.
func stopOutcome(s console.Streams, sum *scenarios.Summary, worst *found) string {
	passed := sum.Verdicts[scenarios.Pass]
	switch {
	case worst == nil && passed == sum.Runs:
		return s.Paint(console.Green, "all passed")
	case worst != nil && worst.meant:
		return s.Paint(console.Red, inPlainWords(worst.Property))
	}
	return s.Paint(console.Red, fmt.Sprintf("%d of %d failed", sum.Runs-passed, sum.Runs))
}

// inPlainWords says what a client or an operator would call the violation of a property.
func inPlainWords(property string) string {
	if property == script.Linearizability {
		return "stale reads"
	}
	return property + " violated"
}

// tellFound says what was found, and what to type to see it.
func tellFound(s console.Streams, f *found) {
	if f.meant {
		s.Printf("The last scenario expects stale reads, so it counts as a pass. A leader with a lease answers reads\n" +
			"without contacting its followers, which is safe only while clock drift is bounded. This leader's\n" +
			"clock was too slow: it kept answering long after a new leader had been elected.\n")
	} else {
		s.Printf("%s\n", f.Line())
	}
	name := strings.TrimPrefix(strings.TrimSuffix(f.File, ".yaml"), "scenarios/")
	replay := cmdline.Command{Verb: "replay", Scenario: name, Seeds: cmdline.Seed(f.Seed)}
	s.Printf("See what led to it:\n\n  %s\n\n", s.ForUser(replay))
}
