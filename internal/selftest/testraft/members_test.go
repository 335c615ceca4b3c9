package main_test

import (
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/hosts/native/nativetest"
	"raftsim/internal/model/rule"
	"raftsim/internal/util/tier"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
	"raftsim/scenarios/subject/server"
)

// memberRules gives the rule that each bug breaks, and the habits with which the bug is harmless.
var memberRules = map[string][]string{
	"members-not-rolled-back":       {"members-in-logs", "members-on-apply"},
	"boot-ignores-log-members":      {"members-in-logs", "members-on-apply"},
	"members-in-batch-missed":       {"members-in-logs", "members-on-apply"},
	"joiner-never-campaigns":        {"members-in-logs"},
	"learner-raises-majority":       {"only-voters", noLearners},
	"stale-progress":                {"members-in-logs"},
	"snapshot-omits-members":        {"members-in-snapshots"},
	"snapshot-members-too-new":      {"members-in-snapshots"},
	"install-ignores-members":       {"members-in-snapshots"},
	"boot-ignores-snapshot-members": {"members-in-snapshots"},
	"snapshot-promotes-learners":    {"members-in-snapshots", noLearners},
	"transfer-to-learner":           {"only-voters", noLearners},
	"two-changes":                   {"one-change"},
	"change-before-own-commit":      {"one-change", "members-on-apply", "joint"},
	"removed-leader-stays":          {"only-voters"},
	"removed-leader-counts":         {"only-voters", "members-on-apply"},
	"leaving-node-abstains":         {"only-voters", "members-on-apply", "joint"},
	"quorum-size-fixed":             {"only-voters"},
	"learner-refuses-votes":         {"only-voters", noLearners},
	"learner-commits":               {"only-voters", noLearners},
	"learner-votes":                 {"only-voters", noLearners},
	"learner-campaigns":             {"only-voters", noLearners},
	"learner-confirms-lease":        {"only-voters", noLearners, "no-leases"},
	"transfer-never-ends":           {"transfers"},
	"transfer-outlives-term":        {"transfers"},
	"transfer-before-catch-up":      {"transfers"},
	"transfer-skips-log-check":      {"transfers"},
	"successor-refused":             {"transfers"},
	"stale-timeout-now":             {"transfers"},
	"transfer-keeps-lease":          {rule.Leases, "no-leases"},
	"lease-after-failed-transfer":   {rule.Leases, "no-leases"},
	"lease-from-reply":              {rule.Leases, "no-leases"},
	"boot-forgets-lease":            {rule.Leases, "no-leases"},
	"lease-before-own-commit":       {rule.FreshReads, "no-leases"},
}

// The habits of the server file: its add makes a voter, it has no member commands, or it fixes the cluster's size.
const noLearners, noCommands, threeNodes = "no-learners", "no-commands", "three-nodes"

// memberDesigns lists correct designs.
var memberDesigns = []string{
	"plain", "joint,prevote", "members-on-apply,one-connection", "no-learners,unmarked-changes,queued-changes",
	"members-on-apply,unmarked-changes,no-leases", "one-in-flight,replicate-on-heartbeat,ask-once",
	"successor-waits",
}

func openMembers(t *testing.T, design, bug string) *subject.Subject {
	file := buildServer(t)
	text, err := os.ReadFile("members.yaml")
	require.NoError(t, err)
	if strings.Contains(design, noLearners) {
		text = regexp.MustCompile(`add: .*\n  promote:`).ReplaceAll(text, []byte("add:"))
	}
	if strings.Contains(design, noCommands) {
		text = regexp.MustCompile(`members:\n(  .*\n)+`).ReplaceAll(text, nil)
	}
	if strings.Contains(design, threeNodes) {
		text = append(text, "size: 3\n"...)
	}
	require.NoError(t, os.WriteFile(file, text, 0o600))
	quirks := strings.NewReplacer(noLearners, "", noCommands, "", threeNodes, "", "plain", "").Replace(design)
	under, err := server.Open(file, "-bug="+bug, "-quirk="+quirks)
	require.NoError(t, err)
	return under
}

// runPairs runs all cases "a/b" with -matrix, and otherwise a sample.
func runPairs(t *testing.T, pairs []string, test func(t *testing.T, a, b string)) {
	coverPairs(t, pairs, nil, test)
}

// coverPairs is like runPairs, but CI's sample has a case for each rule in broken.
func coverPairs(t *testing.T, pairs []string, broken map[string]string, test func(t *testing.T, a, b string)) {
	switch {
	case *matrix:
	case tier.Includes(t, tier.CI):
		pairs = tier.Cover(t, pairs, 2, func(pair string) string { return broken[pair] })
	default:
		pairs = tier.Sample(t, pairs, 1)
	}
	for _, pair := range pairs {
		a, b, _ := strings.Cut(pair, "/")
		t.Run(pair, func(t *testing.T) {
			t.Parallel()
			test(t, a, b)
		})
	}
}

func TestMemberDesignsRaiseNoAlarm(t *testing.T) {
	t.Parallel()
	var pairs []string
	for _, design := range memberDesigns {
		for _, r := range rule.All() {
			if r.Area == rule.Membership {
				pairs = append(pairs, design+"/"+r.Name)
			}
		}
	}
	runPairs(t, pairs, func(t *testing.T, design, name string) {
		under := openMembers(t, design, "")
		for seed := uint64(1); seed <= *matrixSeeds; seed++ {
			r := runRule(t, under, name, seed)
			require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
			if e := &r.Rules[0]; e.Outcome() != rule.Held {
				t.Logf("seed %d: %s: %s", seed, e.Outcome(), e)
			}
		}
	})
}

// In the plain design, every bug must fail. In the others, a bug that survives must not leave its rule held.
func TestMemberBugsBreakTheirRules(t *testing.T) {
	t.Parallel()
	var pairs []string
	for _, design := range memberDesigns {
		for _, bug := range slices.Sorted(maps.Keys(memberRules)) {
			if !slices.ContainsFunc(memberRules[bug][1:], func(habit string) bool { return strings.Contains(design, habit) }) {
				pairs = append(pairs, design+"/"+bug)
			}
		}
	}
	broken := map[string]string{}
	for bug, row := range memberRules {
		broken["plain/"+bug] = row[0]
	}
	coverPairs(t, pairs, broken, func(t *testing.T, design, bug string) {
		under := openMembers(t, design, bug)
		for seed := uint64(1); seed <= *matrixSeeds; seed++ {
			r := runRule(t, under, memberRules[bug][0], seed)
			if r.Verdict == scenarios.Violation {
				t.Logf("seed %d: %s", seed, r.ID)
				continue
			}
			e := &r.Rules[0]
			require.True(t, design != "plain" && e.Outcome() != rule.Held, "seed %d: survived, %s: %s", seed, e.Outcome(), e)
			t.Logf("seed %d: survived, %s: %s", seed, e.Outcome(), e)
		}
	})
}

func TestMemberRulesOnLimitedServers(t *testing.T) {
	t.Parallel()
	outcomes := map[string]string{
		"no-commands/leases":                           `^partly.*has no members.transfer`,
		"no-commands,no-leases/leases":                 `^held`,
		"no-commands/leases/boot-forgets-lease":        `^linearizability`,
		"plain/transfers":                              `^held`,
		"plain/transfers/successor-refused":            `^progress/successor-refused`,
		"plain/transfers/transfer-skips-first":         `^partly.*no transfer made n1 the leader`,
		"three-nodes/transfers/successor-refused":      `^partly.*fewer than four voters`,
		"three-nodes/only-voters":                      `^partly: 2 of`,
		"three-nodes/only-voters/removed-leader-stays": `^progress/removed-leader-leads`,
		"three-nodes/one-change":                       `^partly: 1 of`,
		"three-nodes/one-change/two-changes":           `^committed-entries`,
		"three-nodes/members-in-logs":                  `^partly: 2 of`,
		"three-nodes/members-in-snapshots":             `^partly: 2 of`,
	}
	runPairs(t, slices.Sorted(maps.Keys(outcomes)), func(t *testing.T, design, rest string) {
		name, bug, _ := strings.Cut(rest, "/")
		under := openMembers(t, design, bug)
		var sum rule.Evidence
		var got string
		for seed := uint64(1); seed == 1 || seed <= 3 && sum.NeedsMoreSeeds(); seed++ {
			r := runRule(t, under, name, seed)
			if r.Verdict == scenarios.Violation {
				got = r.ID
				break
			}
			sum.Add(&r.Rules[0])
			got = sum.Outcome() + ": " + sum.String()
		}
		require.Regexp(t, outcomes[design+"/"+rest], got)
		require.NotContains(t, got, "did not complete")
	})
}

func TestMemberBugsAreExplained(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	for bug, want := range map[string]string{
		"two-changes":              `(?s)changes the members.*changes the members`,
		"boot-ignores-log-members": `(?s)changes the members.*n\d starts`,
		"transfer-keeps-lease":     `had sent TimeoutNow to n\d`,
	} {
		o := scenarios.Options{Subject: openMembers(t, "plain", bug)}
		f, err := scenarios.LoadFor(o.Subject, "rules/"+memberRules[bug][0])
		require.NoError(t, err)
		r := f.Run(1, o)
		require.Equal(t, scenarios.Violation, r.Verdict, bug)
		x := f.Again(&r, o).Explain()
		require.Regexp(t, want, x.Text())
	}
}

func TestMemberRulesRequireWhatTheDesignAllows(t *testing.T) {
	t.Parallel()
	situations := map[string]string{
		"one-change": "joint change(s)", "only-voters": "to a learner", "members-in-snapshots": "got a learner",
	}
	var pairs []string
	for _, name := range slices.Sorted(maps.Keys(situations)) {
		pairs = append(pairs, "joint/"+name, noLearners+"/"+name)
	}
	runPairs(t, pairs, func(t *testing.T, design, name string) {
		e := &runRule(t, openMembers(t, design, ""), name, 1).Rules[0]
		required := func(r rule.Requirement) bool { return strings.Contains(r.What, situations[name]) }
		require.Equal(t, design == "joint", slices.ContainsFunc(e.Required, required), e.String())
	})
}

func TestDisruptionByARemovedNodeIsAWarning(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	file := buildServer(t)
	text, err := os.ReadFile("members.yaml")
	require.NoError(t, err)
	require.NoError(t, os.WriteFile(file, text, 0o600))
	r := runRule(t, withFlags(t, file, "-option=disloyal").Subject, "only-voters", 1)
	require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
	require.Contains(t, r.Rules[0].Warning, "after its own removal")
}

func TestLeaderMayLeaveThroughItsSuccessor(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	under := openMembers(t, "leaves-later", "")
	for seed := range nativetest.Seeds(t) {
		r := runTrial(t, under, "leader-removal", seed)
		require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
	}
}

func TestInterruptedCatchUpIsResumedBeforeAWipe(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	for bug, want := range map[string]string{"": "", "joiner-stays-down": "join-not-resumed"} {
		under := openMembers(t, "probes-joiner,"+noLearners, bug)
		for seed := range nativetest.Seeds(t) {
			r, got := runTrial(t, under, "join/leader-sends-heartbeat-to-target/crash-target", seed), ""
			require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
			for _, d := range r.Deviations {
				got += d.Code
			}
			require.Equal(t, want, got, "seed %d", seed)
		}
	}
}
