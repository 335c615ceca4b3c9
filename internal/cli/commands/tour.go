package commands

import (
	"context"
	"slices"

	"raftsim/internal/campaign/assess"
	"raftsim/internal/cli/console"
	"raftsim/internal/cli/render"
	"raftsim/internal/model/obligation"
	"raftsim/internal/util/cmdline"
	"raftsim/scenarios"
)

// stop is a scenario of the tour, and what happens in it.
type stop struct{ name, what string }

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

// demonstration expects a stale read of the built-in Raft, because it breaks the bound on clock drift.
const demonstration = "lease-beyond-bound"

// tour introduces the default run of the built-in Raft with a few of its runs. It decides nothing: the default run
// repeats them, and reports any failure.
func tour(ctx context.Context, s console.Streams, o scenarios.Options) error {
	var names, titles []string
	for _, at := range tourStops() {
		names, titles = append(names, at.name), append(titles, at.what)
	}
	files, err := scenarios.Shipped()
	if err != nil {
		return err
	}
	q := assess.Request{Sweep: scenarios.SweepOptions{Run: o}}
	for _, name := range names {
		file := files[slices.IndexFunc(files, func(f scenarios.File) bool { return f.Short() == name })]
		q.Tests = append(q.Tests, assess.Test{File: file, Seeds: file.Scenario.Seeds.First(assess.ScenarioSeeds)})
	}
	campaign := assess.NewRunner(q)
	if err := campaign.Run(ctx); err != nil || campaign.Decide().Outcome != obligation.Pass {
		return err
	}
	s.Printf("Simulating Raft clusters, %d seeds per scenario. Clients read and write while faults are injected:\n\n",
		assess.ScenarioSeeds)
	replay := cmdline.Command{Verb: "replay", Scenario: demonstration}
	for i, row := range campaign.Rows {
		outcome := s.Paint(console.Green, "all passed")
		if names[i] == demonstration {
			outcome, replay.Seeds = s.Paint(console.Red, "stale reads"), cmdline.Seed(row.Seeds[0].First)
		}
		s.Printf("  %s  %s\n", render.ToTheLeft(titles)(titles[i]), outcome)
	}
	s.Printf(`
The last scenario expects stale reads, so it counts as a pass. A leader with a lease answers reads
without contacting its followers, which is safe only while clock drift is bounded. This leader's
clock was too slow: it kept answering long after a new leader had been elected.
See what led to it:

  %s

`, s.ForUser(replay))
	if s.Extension.TakeSubject != nil {
		s.Printf("To test your own Raft:\n\n%s\n\n", s.InProse(waysIn))
	}
	s.Printf("Testing the built-in Raft:\n\n")
	return nil
}
