package main_test

import (
	"maps"
	"os"
	"regexp"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/model/rule"
	"raftsim/internal/util/tier"
	"raftsim/scenarios"
)

// The server file declares no features here, so raftsim has to notice that the voters protect their leader.
func TestBugsOfParticularDesigns(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	const (
		changes, votes, voters = "rules/one-change", "rules/durable-votes", "rules/only-voters"
		snapshots, repair      = "rules/members-in-snapshots", "interrupt/repair/backlog-20"
		joint, rarely, never   = "-quirk=joint", "-snapshot-every=70", "-snapshot-every=0"
	)
	rows := map[string]struct{ flag, path, want string }{
		"joint-commits-by-new":     {joint, changes, `commits a joint configuration without`},
		"joint-elects-by-new":      {joint, changes, `wins term \d+ in a joint configuration`},
		"vote-not-saved":           {never, votes, `votes for`},
		"boot-drops-vote":          {never, votes, `votes for`},
		"batch-commits-all":        {never, repair, `read`},
		"snapshot-members-too-new": {rarely, snapshots, `without replicating|majority`},
		"install-ignores-members":  {joint, snapshots, `fits the earlier voters.*received a snapshot`},
		"members-not-rolled-back":  {never, "rules/members-in-logs", `had replaced its membership change`},
		"learner-commits":          {never, voters, `a majority only with the non-voter n4`},
		"learner-confirms-lease":   {never, voters, `latest replies make a majority only with the non-voter n4`},
		"quorum-size-fixed":        {never, voters, `^[^;]*$`}, // it knows its voters
		"lease-from-reply":         {never, "rules/leases", `led term \d+$`},
		"boot-forgets-lease":       {never, "rules/leases", `had restarted and voted for`},
	}
	text, err := os.ReadFile("members.yaml")
	require.NoError(t, err)
	file := buildServer(t)
	require.NoError(t, os.WriteFile(file, regexp.MustCompile(`features: .*\n`).ReplaceAll(text, nil), 0o600))
	names := slices.Sorted(maps.Keys(rows))
	if !*matrix {
		names = tier.Cover(t, names, 2, func(bug string) string { return rows[bug].path })
	}
	for _, bug := range names {
		t.Run(bug, func(t *testing.T) {
			row := rows[bug]
			o := withFlags(t, file, row.flag, "-bug="+bug)
			f, err := scenarios.LoadFor(o.Subject, row.path)
			require.NoError(t, err)
			r := f.Run(1, o)
			for seed := uint64(2); seed <= 4 && r.Verdict == scenarios.Pass; seed++ { // timers may race
				require.False(t, len(r.Rules) > 0 && r.Rules[0].Outcome() == rule.Held)
				r = f.Run(seed, o)
			}
			require.Equal(t, scenarios.Violation, r.Verdict, r.Line())
			summary := f.Again(&r, o).Explain().Summary
			t.Logf("seed %d: %s", r.Seed, summary)
			require.Regexp(t, row.want, summary)
		})
	}
}

func TestRejectionMayDeleteTheConflict(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	requireHeld(t, withFlags(t, buildServer(t), "-option=drops-conflict").Subject, rule.PreviousEntry)
}
