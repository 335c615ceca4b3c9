package commands

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/engine/verdict"
	"raftsim/internal/generate/cases"
	"raftsim/internal/model/rule"
	"raftsim/raft"
	"raftsim/scenarios"
	"raftsim/sim"
)

// tableAfter returns a table of the cases and rules that has seen some results.
func tableAfter(t *testing.T, results ...scenarios.Result) *Table {
	var files []scenarios.File
	for _, path := range append(cases.Paths(), cases.RulePaths()...) {
		f, err := scenarios.Load(path)
		require.NoError(t, err)
		files = append(files, f)
	}
	table := NewTable(files)
	for i := range results {
		table.Add(&results[i])
	}
	return table
}

// violation returns a result of a case or a rule that has failed with "check/code".
func violation(path, id string) scenarios.Result {
	r := scenarios.Result{File: path, Verdict: scenarios.Violation, ID: id}
	r.Property, r.Code, _ = strings.Cut(id, "/")
	if name, ok := strings.CutPrefix(path, cases.RuleGroup+"/"); ok {
		r.Rules = []rule.Evidence{{Rule: name, Checkable: true}}
	}
	return r
}

// failedLines returns the text of each failed line but those of the cases, by name.
func failedLines(table *Table) map[string]string {
	failed := map[string]string{}
	for _, l := range append(table.ruleLines(), table.otherLines()...) {
		if l.outcome == ruleFailed {
			failed[l.name] = l.text
		}
	}
	return failed
}

func TestOneBugFailsOneLine(t *testing.T) {
	const (
		minority, deleted = "election-safety/minority-leader", "durable-promises/entry-deleted"
		read, forgotten   = "linearizability/wrong-read", "durable-promises/entry-forgotten"
		vote              = "leader-completeness/vote-for-stale-log-after-restart"
		noWinner          = "progress/no-winner"
	)
	needingLoss := func(r scenarios.Result) scenarios.Result {
		r.Losses = verdict.LossesNeeded
		return r
	}
	withSnapshot := violation("rules/snapshots", deleted)
	withSnapshot.SnapshotsSent = 1
	for name, test := range map[string]struct {
		results []scenarios.Result
		want    map[string]string
	}{
		"the rule whose test fails takes the failures of other scenarios": {
			[]scenarios.Result{violation("cases/rapid-timeouts", minority), violation("rules/late-votes", minority)},
			map[string]string{rule.LateVotes: "2 runs: " + minority},
		},
		"otherwise they go to the general rule": {
			[]scenarios.Result{violation("cases/rapid-timeouts", minority)},
			map[string]string{rule.MajorityElects: "1 run: " + minority},
		},
		"a symptom follows the test that has shown it": {
			[]scenarios.Result{violation("cases/late-joiner", read), violation("rules/fresh-reads", read)},
			map[string]string{rule.FreshReads: "2 runs: " + read},
		},
		"a wrong read alone has its own line": {
			[]scenarios.Result{violation("cases/late-joiner", read)},
			map[string]string{"linearizability": "1 run: " + read},
		},
		"a wrong read that needs a lost write belongs to durability": {
			[]scenarios.Result{
				needingLoss(violation("cases/late-joiner", read)), needingLoss(violation("rules/durable-entries", forgotten)),
			},
			map[string]string{rule.DurableEntries: "1 run: " + read + "; 1 run: " + forgotten},
		},
		"so does a wrong vote in the test of its own rule": {
			[]scenarios.Result{
				needingLoss(violation("rules/up-to-date-logs", vote)), needingLoss(violation("rules/durable-entries", forgotten)),
			},
			map[string]string{rule.DurableEntries: "1 run: " + vote + "; 1 run: " + forgotten},
		},
		"a cluster that does not campaign also has no winner": {
			[]scenarios.Result{violation("rules/failover", "progress/no-campaign"), violation("cases/election", noWinner)},
			map[string]string{"failover": "1 run: progress/no-campaign; 1 run: " + noWinner},
		},
		"a Raft without snapshots does not break their rule": {
			[]scenarios.Result{violation("rules/snapshots", deleted)},
			map[string]string{rule.LateAppends: "1 run: " + deleted},
		},
		"a Raft with snapshots can": {
			[]scenarios.Result{withSnapshot},
			map[string]string{rule.Snapshots: "1 run: " + deleted},
		},
	} {
		require.Equal(t, test.want, failedLines(tableAfter(t, test.results...)), name)
	}
}

func TestFailureInAuditDoesNotFailItsCase(t *testing.T) {
	const forgotten = "durable-promises/term-forgotten"
	for at, want := range map[time.Duration]string{time.Second: ruleFailed, 3 * time.Second: "pass"} {
		r := violation("cases/election", forgotten)
		r.At, r.AuditAt = at, 2*time.Second
		table := tableAfter(t, r)
		outcome, _, _ := table.rows[0].outcome()
		require.Equal(t, want, outcome)
		require.Equal(t, map[string]string{rule.DurableVotes: "1 run: " + forgotten}, failedLines(table))
	}
}

func TestJUnitFailsTheSameLinesAsTheReport(t *testing.T) {
	inFolder(t, nil)
	got := mysim(t, unrestartableSubject(), "run", "--seed", "1", "--junit", "r.xml")
	require.Equal(t, ExitViolation, got.code)
	var failed []string
	for _, c := range readJUnit(t, "r.xml").Cases {
		if c.Failure != nil {
			failed = append(failed, c.Name)
			require.Contains(t, c.Failure.Text, "replay: ")
		}
	}
	require.Len(t, failed, strings.Count(got.out, "  FAIL  "), got.out)
	require.Contains(t, failed, "no-panic")
	require.NotContains(t, failed, "case-election")
}

func TestDefaultReportFitsAScreen(t *testing.T) {
	inFolder(t, nil)
	under := costlySubject(func(id raft.NodeID, world *sim.World) {
		if world.Boots(id) > 1 && id == 1 {
			panic("the first node cannot restart")
		}
		if world.Boots(id) > 1 {
			panic("another node cannot restart")
		}
	})
	got := mysim(t, under, "run")
	require.Equal(t, ExitViolation, got.code)
	require.LessOrEqual(t, strings.Count(got.out, "\n"), screenLines, got.out)
	require.Regexp(t, `\n  \d+ rules +held +all that are not listed below\n`, got.out)
	require.Contains(t, got.out, "check a fix:")
}
