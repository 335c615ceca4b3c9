package main_test

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/mutation/clause"
	"raftsim/internal/generate/cases"
	"raftsim/internal/model/obligation"
	"raftsim/internal/model/rule"
	"raftsim/internal/selftest/scenariotest"
	"raftsim/internal/util/tier"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
	"raftsim/scenarios/subject/server"
)

// harmless lists the options that add messages which are not Raft's.
var harmless = []string{"pings", "gossips", "forwards-append"}

// timerBugs may need the line that dismisses a method, because an unclassified message may restart a timer.
var timerBugs = []string{
	"fixed-timeout", "heartbeat-no-reset", "rejection-keeps-timer", "vote-keeps-timer", "leader-times-out",
	"stale-append-resets-timer", "stale-snapshot-resets-timer", "chunk-keeps-timer", "idle-leader-silent",
}

const dismissal = "wire: {fields: {heartbeat: none}}"

// revealingScenarios maps each planted bug to the built-in scenario that catches it without a habit.
func revealingScenarios() map[string]string {
	names := map[string]string{}
	for _, b := range clause.Breaches() {
		if b.Bug != "" && b.Applies(clause.Plain) {
			names[b.Bug] = b.Rule
		}
	}
	for _, e := range explanations {
		names[e.bug] = e.scenario
	}
	return names
}

// firstUnpassed returns the first of a few runs that does not pass, or else the last. A habit shifts the schedule, and
// the default run also tries further seeds.
func firstUnpassed(t *testing.T, under *subject.Subject, name string) (r scenarios.Result) {
	const seeds = 3
	if !strings.Contains(name, "/") {
		name = cases.RuleGroup + "/" + name
	}
	f, err := scenarios.LoadFor(under, name)
	require.NoError(t, err)
	for seed := uint64(1); seed <= seeds; seed++ {
		r = f.Run(seed, scenarios.Options{Subject: under})
		if r.Verdict != scenarios.Pass {
			break
		}
	}
	return r
}

// namedMethods returns the advice of a result on the methods that have limited its checks.
func namedMethods(r *scenarios.Result) string {
	if o := r.Obligations.Find(obligation.Exemption, "timers-hidden"); o != nil {
		return o.Remedy
	}
	return ""
}

// sampledHarmless returns all cells with -matrix. CI takes the fixed ones and a few others.
func sampledHarmless(t *testing.T, cells []string, others int, fixed ...string) []string {
	if *matrix {
		return slices.Sorted(slices.Values(cells))
	}
	tier.Require(t, tier.CI)
	require.Subset(t, cells, fixed)
	return slices.Compact(slices.Sorted(slices.Values(append(tier.Sample(t, cells, others), fixed...))))
}

// `make situations` crosses every bug with every harmless habit.
func TestHabitsThatAddMessagesHideNoBug(t *testing.T) {
	t.Parallel()
	names := revealingScenarios()
	var cells []string
	for bug := range names {
		for _, habit := range harmless {
			cells = append(cells, habit+"/"+bug)
		}
	}
	fixed := []string{"gossips/commit-not-learned", "pings/vote-keeps-timer", "gossips/no-log-comparison"}
	for _, cell := range sampledHarmless(t, cells, 2, fixed...) {
		habit, bug, _ := strings.Cut(cell, "/")
		t.Run(cell, func(t *testing.T) {
			t.Parallel()
			file, flags := buildServer(t), []string{"-bug=" + bug, "-option=" + habit}
			r := firstUnpassed(t, withFlags(t, file, flags...).Subject, names[bug])
			printed := strings.Contains(r.Detail+namedMethods(&r), "`"+dismissal+"`")
			if r.Verdict != scenarios.Violation && printed && slices.Contains(timerBugs, bug) {
				t.Logf("needs the line after: %s", r.Line())
				text, err := os.ReadFile(file)
				require.NoError(t, err)
				require.NoError(t, os.WriteFile(file, append(text, dismissal...), 0o600))
				r = firstUnpassed(t, withFlags(t, file, flags...).Subject, names[bug])
			}
			require.Equal(t, scenarios.Violation, r.Verdict, "%s: %v", r.Line(), r.Rules)
			t.Log(r.ID)
		})
	}
}

func TestHabitsThatAddMessagesRaiseNoAlarm(t *testing.T) {
	t.Parallel()
	var cells []string
	for _, c := range cases.Rules() {
		for _, habit := range harmless {
			cells = append(cells, habit+"/"+c.Name)
		}
	}
	rulesOf := map[string][]string{}
	for _, cell := range sampledHarmless(t, cells, 1, "forwards-append/"+rule.Heartbeats) {
		habit, name, _ := strings.Cut(cell, "/")
		rulesOf[habit] = append(rulesOf[habit], name)
	}
	for habit, names := range rulesOf {
		t.Run(habit, func(t *testing.T) {
			t.Parallel()
			under, err := server.Open(buildServer(t), "-option="+habit)
			require.NoError(t, err)
			for _, name := range names {
				t.Run(name, func(t *testing.T) {
					for seed := uint64(1); seed <= *matrixSeeds; seed++ {
						r := runRule(t, under, name, seed)
						require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
						require.Empty(t, r.Rules[0].Warning)
						if habit == "forwards-append" { // a client's request limits no check
							require.NotContains(t, namedMethods(&r), "/append")
						}
					}
				})
			}
		})
	}
}

func TestClientDecidesAnUncertainStall(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	const failover = "duration: 4s\nclients: {count: 0}\ntimeline: [{at: 3s, crash: leader}]"
	file := buildServer(t)
	run := func(text string) scenarios.Result {
		require.NoError(t, os.WriteFile(file, []byte(text), 0o600))
		return scenariotest.Play(t, failover, withFlags(t, file, "-bug=no-failover", "-option=pings"))
	}
	text, err := os.ReadFile(file)
	require.NoError(t, err)
	r := run(string(text))
	require.Equal(t, "progress/write-rejected", r.ID, r.Line())
	require.Contains(t, r.Detail, "a new client was not served")
	require.NotRegexp(t, "leader|campaign", r.Detail)
	require.Regexp(t, "/ping.*"+regexp.QuoteMeta(dismissal), namedMethods(&r))

	require.NoError(t, os.WriteFile(file, append(text, "skip_faults: [crash]"...), 0o600))
	r = firstUnpassed(t, withFlags(t, file, "-bug=no-failover", "-option=pings").Subject, "failover")
	require.Equal(t, scenarios.Violation, r.Verdict, "with a leader that is only paused: %s", r.Line())

	withoutClient, _, _ := strings.Cut(string(text), "client:")
	withoutClient += "client: none\n"
	r = run(withoutClient)
	require.Equal(t, scenarios.Error, r.Verdict, r.Line())
	require.Regexp(t, "/ping.*"+regexp.QuoteMeta(dismissal), r.Detail)
	require.Equal(t, "progress/no-campaign", run(withoutClient+dismissal).ID)
}
