package render

import (
	"bytes"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/assess"
	"raftsim/internal/campaign/triage"
	"raftsim/internal/cli/console"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/noeffect"
	"raftsim/internal/model/rule"
	"raftsim/internal/model/script"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
)

func TestMergedLinesNameEveryIncompleteTest(t *testing.T) {
	lines := []assess.Line{
		{Name: "a", Outcome: rule.Partly}, {Name: "b", Outcome: assess.Failed}, {Name: "c", Outcome: rule.Partly},
		{Name: "d", Outcome: rule.NotProvoked},
	}
	require.Equal(t, lines, mergeLines(lines, "rule", console.ClipReasons))
	want := []assess.Line{{Title: "2 rules", Outcome: rule.Partly, Text: "a, c"}, lines[1], lines[3]}
	require.Equal(t, want, mergeLines(lines, "rule", console.MergeIncomplete))
}

func TestListOfChecksIsWrapped(t *testing.T) {
	var checks triage.SkippedChecks
	checks.Add(&scenarios.Result{Checked: script.Properties(), NotJudged: []string{"refinement: no log"}})
	require.Greater(t, console.ColumnsOf(checks.Summary()), console.ScreenColumns)
	var out strings.Builder
	printUnchecked(console.Streams{Out: &out, Unchecked: new(false)}, &checks)
	require.Equal(t, strings.Count(out.String(), "\n"), console.RowsOf(out.String()), out.String())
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
	runner := assess.Runner{Assessment: table.Assessment, Observer: unobserved{}}
	runner.Default, runner.Effort = true, assess.Quick
	require.NoError(t, runner.Run(t.Context()))
	tests := 0
	for _, row := range table.Rows {
		if row.Stage() == "" {
			continue
		}
		// Two reasons alternate, so lines are merged both by reason and by outcome.
		row.Runs, row.Case.Rule, row.Case.Trial = 1, &rule.Rule{}, nil
		row.Evidence = rule.Evidence{Reason: "reason " + strconv.Itoa(tests%2)}
		tests++
	}
	for b := range console.MergeFailures + 1 {
		var out strings.Builder
		table.printResults(console.Streams{Out: &out, Brevity: b})
		counted := 0
		for _, m := range regexp.MustCompile(`(\d+) (later-stage )?tests`).FindAllStringSubmatch(out.String(), -1) {
			n, err := strconv.Atoi(m[1])
			require.NoError(t, err)
			counted += n
		}
		require.Equal(t, tests, counted, "brevity %d:\n%s", b, &out)
	}
}

type unobserved struct{}

func (unobserved) Planned(uint64)             {}
func (unobserved) Reduced(_, _ uint64)        {}
func (unobserved) Ran(_, _ *scenarios.Result) {}

func TestUnexercised(t *testing.T) {
	passed := func(notes ...noeffect.Note) *scenarios.Result {
		return &scenarios.Result{Verdict: scenarios.Pass, Omissions: notes}
	}
	crash := func(line, round int, reason string) noeffect.Note {
		return noeffect.Note{Line: line, Round: round, Topic: "crash", Reason: reason}
	}
	loss := noeffect.Note{Topic: "network", Detail: ": loss", Reason: "none"}
	reorder := noeffect.Note{Topic: "network", Detail: ": reorder", Reason: "none"}
	join := noeffect.Note{Line: 7, Topic: "join", Reason: "the membership change was not committed"}
	say := func(results ...*scenarios.Result) string {
		var u unexercised
		for _, r := range results {
			u.add(r)
		}
		var err bytes.Buffer
		u.print(console.Streams{Err: &err}, "x")
		return err.String()
	}
	many := func(n int, r *scenarios.Result) (all []*scenarios.Result) {
		for range n {
			all = append(all, r)
		}
		return all
	}
	require.Empty(t, say())
	require.Empty(t, say(many(10, passed())...))
	require.Equal(t, "x: not exercised in any of the 4 runs that passed: line 5: crash: no node matched the selector\n",
		say(append(many(3, passed(crash(5, 0, "no node matched the selector"))),
			passed(crash(5, 0, "the run ended before it was due")))...),
		"for whatever reasons")
	require.Equal(t, "x: exercised in only 1 of the 20 runs that passed: network: loss: none\n",
		say(append(many(19, passed(loss)), passed())...))
	require.Empty(t, say(append(many(18, passed(loss)), passed(), passed())...), "one in ten is not hardly any")
	require.Equal(t, "x: line 7: join: the membership change was not committed in 3 of the 10 runs that passed\n",
		say(append(many(3, passed(join)), many(7, passed())...)...),
		"a pass may rest on members that never came")
	require.Empty(t, say(append(many(9, passed(loss)), many(9, passed(reorder))...)...),
		"these are two things")
	require.Empty(t, say(&scenarios.Result{Verdict: scenarios.Violation, Omissions: []noeffect.Note{loss}}),
		"a run that was cut short tried what it could")
	require.Empty(t, say(passed(crash(5, 0, "c"), crash(5, 0, "d")), passed()), "a run counts once")
	var seven []noeffect.Note
	for line := range 7 {
		seven = append(seven, crash(line+1, 0, "nobody"))
	}
	require.Contains(t, say(passed(seven...)), "x: 2 more actions were rarely or never exercised")
	require.Equal(t,
		"x: not exercised: line 5, rounds 2 and 4: crash: nobody\nx: not exercised: line 6, round 2: crash: nobody\n",
		say(passed(crash(5, 1, "nobody"), crash(6, 1, "nobody"), crash(5, 3, "nobody"))),
		"rounds of an entry go together")
}

// What a core has no method for is one line for each method, however many scenarios ask for it.
func TestMissingMethodsAreToldOnce(t *testing.T) {
	table := NewTable(nil)
	for range 2 {
		r := &assess.Row{}
		for range 2 {
			table.notesOf(r).unexercised.add(&scenarios.Result{Verdict: scenarios.Pass, Omissions: []noeffect.Note{
				{Line: 5, Topic: "join", Reason: "its core has no ChangeMembers"},
				{Line: 7, Round: 1, Topic: "join", Reason: "its core has no ChangeMembers"},
				{Line: 8, Topic: "remove", Reason: "its core has no ChangeMembers"},
				{Line: 9, Topic: "transfer", Reason: "its core has no TransferLeader"},
			}})
		}
		table.Rows = append(table.Rows, r)
	}
	var err bytes.Buffer
	table.PrintUntold(console.Streams{Err: &err,
		Program: console.Program{Subject: &subject.Subject{Name: "mini", Version: "v0"}}})
	require.Equal(t,
		"not exercised with mini v0: join, remove, in 2 scenarios that passed (its core has no ChangeMembers)\n"+
			"not exercised with mini v0: transfer, in 2 scenarios that passed (its core has no TransferLeader)\n", err.String())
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
	printOmissions(console.Streams{Out: &out}, &assess.Record{Functions: functions})
	require.Contains(t, out.String(), "never ran: 4 of 9 functions, such as onTimeoutNow, a, b (")
}
