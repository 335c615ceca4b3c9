package main_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/model/rule"
	"raftsim/internal/util/tier"
	"raftsim/scenarios"
)

func TestHabitsHideNoBug(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	usual := buildServer(t)
	text, err := os.ReadFile(usual)
	require.NoError(t, err)
	variant := func(name, text string) string {
		file := filepath.Join(filepath.Dir(usual), name)
		require.NoError(t, os.WriteFile(file, []byte(text), 0o600))
		return file
	}
	head, _, _ := strings.Cut(string(text), "client:")
	three, clientless := variant("three.yaml", string(text)+"size: 3\n"), variant("none.yaml", head+"client: none\n")
	for _, c := range []struct{ file, rule, flags, want string }{
		{usual, rule.OneVote, "-quirk=ask-once -option=refusal-recorded", "durable-promises/two-votes"},
		{usual, rule.OneVote, "-quirk=ask-once -option=loser-keeps-role", ""},
		{clientless, rule.MajorityCommits, "-option=own-entries,commit-lags", "progress/commit-withheld"},
		{clientless, rule.MajorityCommits, "-option=own-entries", ""},
		{three, rule.LateReplies, "-bug=old-reply-counted", "committed-entries/not-acknowledged"},
		{three, rule.LateReplies, "-bug=match-not-reset", "committed-entries/not-acknowledged"},
		{three, rule.LateReplies, "", ""},
	} {
		t.Run(c.rule+c.flags, func(t *testing.T) {
			r := runRule(t, withFlags(t, c.file, strings.Fields(c.flags)...).Subject, c.rule, 1)
			require.Equal(t, c.want, r.ID, "%s: %s", r.Line(), &r.Rules[0])
			if c.want == "" {
				require.Equal(t, rule.Held, r.Rules[0].Outcome(), r.Rules[0].String())
			}
		})
	}
}

func TestBugOfAnotherRuleDoesNotEndATest(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	const forgotten = "durable-promises/entry-forgotten"
	file := buildServer(t)
	r, ids := failuresOf(t, file, "failover", "entries-not-saved")
	require.Equal(t, []string{forgotten}, ids, "its effects are no further bugs")
	require.Equal(t, rule.Held, r.Rules[0].Outcome(), r.Rules[0].String())

	r, _ = failuresOf(t, file, "failover", "entries-not-saved,no-second-election")
	require.Equal(t, scenarios.Violation, r.Verdict)
	require.NotEqual(t, rule.Held, r.Rules[0].Outcome(), "the second bug cannot be told from an effect of the first")
}

func TestUnreportedStallKeepsARuleFromHolding(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	const earlyCommit = "-bug=leader-commit-is-last-index"
	file := membersFile(t, "")
	for name, c := range map[string]struct {
		flags string
		held  bool
	}{
		"no stall":                {earlyCommit, true},
		"ended by a restart":      {earlyCommit + ",reset-ends-appends", false},
		"only in the final check": {earlyCommit + " -option=reads-end", false},
	} {
		t.Run(name, func(t *testing.T) {
			r := runRule(t, withFlags(t, file, strings.Fields(c.flags)...).Subject, "failover", 1)
			require.Equal(t, "committed-entries/not-acknowledged", r.ID)
			require.Equal(t, c.held, r.Rules[0].Outcome() == rule.Held, r.Rules[0].String())
		})
	}
}
