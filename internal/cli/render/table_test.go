package render

import (
	"bytes"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/assess"
	"raftsim/internal/campaign/triage"
	"raftsim/internal/cli/console"
	"raftsim/internal/cli/mutant"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/noeffect"
	"raftsim/internal/model/obligation"
	"raftsim/internal/model/rule"
	"raftsim/internal/model/script"
	"raftsim/internal/util/phrase"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
)

func TestListOfChecksIsWrapped(t *testing.T) {
	plan := obligation.Plan{{Key: obligation.Key{Kind: obligation.Part, Name: "refinement"}, Reason: "no log"}}
	for _, name := range script.Properties() {
		plan.Add(obligation.Obligation{Key: obligation.Key{Name: name}, Check: name, State: obligation.Shown})
	}
	var checks triage.Account
	checks.Add(&scenarios.Result{Obligations: plan})
	require.Greater(t, phrase.ColumnsOf(checks.Summary()), console.ScreenColumns)
	var out strings.Builder
	printChecks(console.Streams{Out: &out, Unchecked: new(false)}, &checks, checks.Gaps())
	for line := range strings.SplitSeq(out.String(), "\n") {
		require.LessOrEqual(t, phrase.ColumnsOf(line), console.ScreenColumns)
	}
}

func TestSharedLineNamesAFewTestsThatDidNotRun(t *testing.T) {
	lines := []assess.Line{{Name: "x", Outcome: assess.Passed}, {Name: "y", Outcome: assess.Passed}}
	for _, name := range "abc" {
		lines = append(lines, assess.Line{Name: string(name), Outcome: assess.NotRun, Text: "why"})
	}
	require.Equal(t, "why (a, b)", shareLines(lines[:4], "case")[2].Text)
	require.Equal(t, "why", shareLines(lines, "case")[2].Text)
}

func TestMergedLinesCountEveryLaterTest(t *testing.T) {
	file, err := scenarios.Load("cases/election")
	require.NoError(t, err)
	table := NewTable([]scenarios.File{file})
	runner := assess.Runner{Assessment: table.Assessment, Observer: assess.Each(nil)}
	runner.Default, runner.Effort = true, assess.Quick
	require.NoError(t, runner.Run(t.Context()))
	tests := 0
	for _, row := range table.Rows {
		if row.Stage() == "" {
			continue
		}
		// Two reasons alternate, so the tests share two lines.
		row.Runs, row.Case.Rule, row.Case.Trial = 1, &rule.Rule{}, nil
		row.Evidence = rule.Evidence{Reason: "reason " + strconv.Itoa(tests%2)}
		tests++
	}
	var out strings.Builder
	table.printResults(console.Streams{Out: &out})
	counted := 0
	for _, m := range regexp.MustCompile(`(\d+) tests`).FindAllStringSubmatch(out.String(), -1) {
		n, err := strconv.Atoi(m[1])
		require.NoError(t, err)
		counted += n
	}
	require.Equal(t, tests, counted, out.String())
}

// What a core has no method for is one line for each method, however many scenarios ask for it.
func TestMissingMethodsAreToldOnce(t *testing.T) {
	lacks := func(line int, action, method string) obligation.Obligation {
		key := obligation.Key{Kind: obligation.Effect, Name: action, Line: line}
		return obligation.Obligation{Key: key, Reason: "its core has no " + method, LacksMethod: true}
	}
	table := NewTable(nil)
	for i := range 2 {
		r := &assess.Row{Name: strconv.Itoa(i)}
		for range 2 {
			r.Account.Add(&scenarios.Result{Verdict: scenarios.Pass, Obligations: obligation.Plan{
				lacks(5, "join", "ChangeMembers"), lacks(7, "join", "ChangeMembers"), lacks(8, "remove", "ChangeMembers"),
				lacks(9, "transfer", "TransferLeader"),
			}})
		}
		table.Rows = append(table.Rows, r)
	}
	var err bytes.Buffer
	table.PrintUntold(console.Streams{Err: &err,
		Program: console.Program{Subject: &subject.Subject{Name: "mini", Version: "v0"}}})
	require.Equal(t,
		"not tested with mini v0: join, remove, in 2 scenarios that passed: "+
			"its core has no ChangeMembers (add that method)\n"+
			"not tested with mini v0: transfer, in 2 scenarios that passed: its core has no TransferLeader (add that method)\n",
		err.String())
}

func TestCoverageSeparatesInvisibleStates(t *testing.T) {
	printed := func(r scenarios.Result) string {
		var out strings.Builder
		var visible visibleStates
		visible.add(&r)
		printCoverage(console.Streams{Err: &out}, &scenarios.Summary{Runs: runsToMiss}, &visible)
		return out.String()
	}
	require.Regexp(t, `never [^:\n]*snapshot-installed  not visible: .*logs-diverge,`,
		printed(scenarios.Result{Shown: capability.Wire}))
	require.Regexp(t, `never conflict-truncated.* not visible: .*snapshot-installed`,
		printed(scenarios.Result{Shown: capability.Wire, SnapshotsSent: 1}))
}

func TestFunctionsOfRaftAreNamedFirst(t *testing.T) {
	var out strings.Builder
	functions := &assess.Functions{Total: 9, NeverRan: []string{"a", "b", "c", "onTimeoutNow"}}
	printOmissions(console.Streams{Out: &out}, nil, &assess.Record{Functions: functions})
	require.Contains(t, out.String(), "never ran: 4 of 9 functions, such as onTimeoutNow, a, b (")
}

func TestUndecidedHistoryOutweighsAHeldRuleAndUncheckedReads(t *testing.T) {
	const why = "the history of seed 1 is undecided"
	file, err := scenarios.Load("rules/leases")
	require.NoError(t, err)
	table := NewTable([]scenarios.File{file})
	for seed := range file.Scenario.Seeds.All() {
		r := file.Run(seed, scenarios.Options{})
		for _, detail := range []string{"", noeffect.Decision} {
			key := obligation.Key{Kind: obligation.Effect, Name: noeffect.History, Detail: detail}
			r.Obligations.Add(obligation.Obligation{Key: key, Reason: "a gap"})
		}
		table.Add(&r)
	}
	require.Equal(t, rule.Held, table.Rows[0].Line().Label(), table.Rows[0].Line().Text)
	var out strings.Builder
	s := console.Streams{Out: &out}
	require.Equal(t, &junitFault{Message: "incomplete: " + why}, table.junit(s, &mutant.Flag{}, nil).Cases[0].Skipped)
	PrintUndecided(s, "title", table.Account())
	require.Equal(t, "incomplete: title: "+why+"\n", out.String())

	runner := assess.Runner{Assessment: table.Assessment}
	runner.Default = true
	require.NotNil(t, runner.UncheckedReads())
	require.Contains(t, runner.Incomplete(), why)
}

func TestGapIsReplayedWithASeedThatRan(t *testing.T) {
	file, err := scenarios.Load("rules/late-votes")
	require.NoError(t, err)
	table := NewTable([]scenarios.File{file})
	table.Rows[0].Seeds = script.Seeds{{First: 7, Last: 8}}
	for seed := range table.Rows[0].Seeds.All() {
		r := file.Run(seed, scenarios.Options{})
		r.Rules = []rule.Evidence{{Rule: rule.LateVotes, Checkable: true, Reason: "no vote was late"}}
		r.Rules[0].Require("a late vote").Futile = true
		table.Add(&r)
	}
	require.Regexp(t, `look into a gap .*replay rules/late-votes --seed 7 `,
		fmt.Sprint(table.ruleSteps(console.Streams{}, &mutant.Flag{}, nil)))
}
