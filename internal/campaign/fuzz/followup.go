package fuzz

import (
	"context"
	"fmt"
	"slices"

	"raftsim/internal/campaign/triage"
	"raftsim/internal/engine/verdict"
	"raftsim/internal/generate"
	"raftsim/internal/model/capability"
	"raftsim/scenarios"
)

// FollowUps sums up the runs that continued from the warnings with one ID.
type FollowUps struct {
	Warning string
	Runs    int
	// Failed is the ID of the failure that one of them had, or "".
	Failed string
}

// followUpBudget returns the number of follow-ups for one run, and for one code.
func followUpBudget(caps capability.Set) (perRun, perCode int) {
	if caps.Has(capability.Costly) {
		return 3, 6
	}
	return 12, 60
}

// followWarnings follows up on the warnings of a passing run until ctx is done. A follow-up that fails takes the place
// of the run, so that results files, shards and reports need no second kind of run.
func (c *Campaign) followWarnings(ctx context.Context, p *Played, sampler *triage.Sampler) {
	// The test of a rule has no timeline to continue, and looks for the harm itself.
	if !TakesCluster(c.Options.Strategy) || p.Result.Verdict != scenarios.Pass || len(p.Result.Rules) > 0 {
		return
	}
	for i := range p.Result.Deviations {
		warning, all := describeWarning(p.Result, &p.Result.Deviations[i]), &c.outcome.FollowUps
		if c.Known.Match(triage.SymptomOf(&warning)) != nil {
			continue
		}
		k := slices.IndexFunc(*all, func(f FollowUps) bool { return f.Warning == warning.ID })
		if k < 0 {
			k, *all = len(*all), append(*all, FollowUps{Warning: warning.ID})
		}
		if failed := c.followUp(ctx, p, &warning, &(*all)[k]); failed != nil {
			sampler.Verify(c.running, p.Place, failed.File, &failed.Result)
			*p, (*all)[k].Failed = *failed, failed.Result.ID
			return
		}
	}
}

func describeWarning(r scenarios.Result, warning *verdict.Failure) scenarios.Result {
	r.Others = []verdict.Failure{*warning}
	return r.Split()[1]
}

// followUp returns a continuation of a run that has a violation which is not known, or nil.
func (c *Campaign) followUp(ctx context.Context, p *Played, warning *scenarios.Result, sum *FollowUps) *Played {
	o, seed := c.Options.Run, p.Result.Seed
	o.Canceled = c.running.Err
	perRun, perCode := followUpBudget(o.Subject.Capabilities())
	if sum.Failed != "" || sum.Runs >= perCode || ctx.Err() != nil {
		return nil
	}
	scenario := p.File.For(o.Subject, seed)
	clue := generate.Clue{Code: warning.Code, Node: warning.Fields.Node, At: min(warning.At, scenario.Duration)}
	watched := o
	watched.AtEnd = func(r *scenarios.Run) {
		for _, started := range r.Started() {
			clue.Include(scenario, started.Entry, started.At, started.EndedEarly)
		}
	}
	p.File.Run(seed, watched)
	for attempt := 0; attempt < perRun && ctx.Err() == nil; attempt++ {
		next := *p
		next.Scenario = generate.FollowUp(scenario, seed, clue, attempt, o.Subject, c.Options.Faults)
		next.File = scenarios.File{Path: followUpName(seed), Scenario: next.Scenario}
		next.Result = next.File.Run(seed, o)
		sum.Runs++
		c.noteOutage(&next)
		if next.Result.Verdict != scenarios.Violation {
			continue
		}
		if _, accepted := c.Known.Decisive(&next.Result); !accepted {
			return &next
		}
	}
	return nil
}

const followUpPrefix = "follow-up-"

func followUpName(seed uint64) string { return fmt.Sprintf("%s%d.yaml", followUpPrefix, seed) }
