package main_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/explain/narrative"
	"raftsim/internal/selftest/scenariotest"
	"raftsim/internal/util/tier"
	"raftsim/raft/raftdef"
	"raftsim/scenarios"
	"raftsim/scenarios/subject/server"
)

func TestExplanationAgreesWithTheMessages(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	const (
		load      = "duration: 9s\ncluster: {nodes: 3}\nclients: {count: 1, rate: 1/s}\n"
		isolation = load + "timeline: [{during: 3s..7s, partition: [[follower], rest]}]"
		outage    = load + "timeline: [{during: 6s..7s, crash: all}]"
	)
	// Each run has a second bug, which breaks another of the rules by which states are inferred.
	for _, c := range []struct{ flags, scenario, want, wrong string }{
		{"-option=refusal-without-term -bug=commit-not-learned", load + "expect: {rule: earlier-term}",
			`refuses an outdated append, but its reply has term 0`, `but accepts|deletes`},
		{"-option=leader-ignores-votes -quirk=sticky-leader -bug=append-reply-term-ignored,vote-cleared", isolation,
			`(?s)keeps leading after replies with term.*is a leader in term`, `no leader|no node acts|CheckQuorum`},
		{"-option=commit-stops-at-old -bug=commit-not-learned", outage,
			`does not commit entry .* first uncommitted entry, 1, has an earlier term`, `waits for a majority`},
	} {
		t.Run(c.flags, func(t *testing.T) {
			x := scenariotest.Parse(t, c.scenario).Explain(1, scenarios.Options{Subject: openVariant(t, c.flags)})
			require.Regexp(t, c.want, x.Text())
			require.NotRegexp(t, c.wrong, x.Text())
		})
	}
}

// stallingBugs are paired with each other, because either breaks the rules by which the other's stall is read.
var stallingBugs = []string{
	"vote-never-cleared", "all-votes-awaited", "no-second-election", "deposed-without-timer", "no-backtracking",
	"reject-by-error", "append-reply-term-ignored", "heartbeat-no-reset",
}

func TestTwoBugsGetNoThirdCause(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	file := buildServer(t)
	seconds := stallingBugs
	if !tier.Includes(t, tier.All) {
		seconds = tier.Sample(t, stallingBugs, len(stallingBugs)/4)
	}
	for i, first := range explanations {
		// Every third bug, and each that stalls, runs its scenario beside a second one.
		second := stallingBugs[i%len(stallingBugs)]
		if !slices.Contains(seconds, second) || first.bug == second ||
			i%3 != 0 && !slices.Contains(stallingBugs, first.bug) {
			continue
		}
		t.Run(first.bug+","+second, func(t *testing.T) {
			under, err := server.Open(file, "-bug="+first.bug+","+second)
			require.NoError(t, err)
			f, o := first.load(t), scenarios.Options{Subject: under}
			r := f.Run(1, o)
			if r.Verdict != scenarios.Violation {
				t.Logf("the second bug hides the first: %s", r.Line())
				return
			}
			x := f.Again(&r, o).Explain()
			t.Logf("%s, %s: %s", r.Code, r.Fields.Stall, x.Summary)
			for cause, bugs := range causes {
				if strings.Contains(x.Text(), cause) {
					require.True(t, slices.Contains(bugs, first.bug) || slices.Contains(bugs, second), "false cause: %s", cause)
				}
			}
			if r.Fields.Leader != raftdef.None {
				require.NotRegexp(t, `no leader|no node acts|no new election|cannot win`, x.Summary)
			} else if r.Fields.Stall != "" {
				require.NotEqual(t, narrative.SlowLeader, x.Cause)
			}
		})
	}
}
