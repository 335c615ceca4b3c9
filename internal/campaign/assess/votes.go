package assess

import (
	"context"
	"slices"

	"raftsim/internal/campaign/triage"
	"raftsim/internal/generate/cases"
	"raftsim/internal/model/rule"
	"raftsim/internal/wire/check"
)

// askWithThirdCandidate repeats the test of one vote per term in a larger cluster, once a node has given the known
// leader a second vote. Only that test tells the harmless habit from a cleared vote.
func (r *Runner) askWithThirdCandidate(ctx context.Context, rows []*Row) {
	i := slices.IndexFunc(rows, func(row *Row) bool { return row.name.Source == cases.RuleGroup+"/"+rule.OneVote })
	if i < 0 || !rows[i].IsRule() || r.subject().Capabilities().Cluster.Size != 0 {
		return
	}
	row, id := rows[i], check.VoteForLeader.Check+"/"+check.VoteForLeader.Code
	if !slices.ContainsFunc(r.Account().Deviations, func(w triage.Warning) bool { return w.ID == id }) {
		return
	}
	name := row.name.WithSource(cases.ThreeCandidates)
	name.Shape.Nodes = 0
	for attempt := range maxRuleSeeds.at(Normal) {
		if row.Example != nil || attempt > 0 && row.Evidence.Outcome() == rule.Held || !r.proceeds(ctx) {
			return
		}
		r.sweep(ctx, row.with(r.load(name), row.Seeds[0].First+attempt))
	}
}
