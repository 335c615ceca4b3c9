package assess

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/triage"
	"raftsim/internal/engine/verdict"
	"raftsim/internal/failure"
	"raftsim/internal/generate/cases"
	"raftsim/internal/model/rule"
	"raftsim/internal/model/script"
	"raftsim/scenarios"
)

// assessmentOf returns an assessment of the cases and rules that has seen some results.
func assessmentOf(t *testing.T, results ...scenarios.Result) *Assessment {
	var files []scenarios.File
	for _, path := range append(cases.Paths(), cases.RulePaths()...) {
		f, err := scenarios.Load(path)
		require.NoError(t, err)
		files = append(files, f)
	}
	a := New(TestsOf(files...), nil)
	for i := range results {
		a.Add(&results[i])
	}
	return a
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
func failedLines(a *Assessment) map[string]string {
	failed := map[string]string{}
	for _, l := range a.Record().Lines {
		if l.Outcome == Failed && cases.At(cases.Group+"/"+l.Name) == nil {
			failed[l.Name] = l.Text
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
		"a mere symptom in that test does not account for it": {
			[]scenarios.Result{violation("rules/failover", "progress/not-committed"), violation("cases/election", noWinner)},
			map[string]string{"failover": "1 run: progress/not-committed", "progress": "1 run: " + noWinner},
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
		require.Equal(t, test.want, failedLines(assessmentOf(t, test.results...)), name)
	}
}

func TestLeasesOwnTheStaleReadThatTheyFind(t *testing.T) {
	r := violation("rules/"+rule.Leases, "linearizability/wrong-read")
	r.WritesAccounted = true
	require.Equal(t, rule.Named(rule.Leases), BrokenRule(&r))
}

func TestCrashRecoveryOwnsTheLossThatItFinds(t *testing.T) {
	r := violation("rules/"+rule.CrashRecovery, "durable-promises/entry-forgotten")
	require.Equal(t, rule.CrashRecovery, BrokenRule(&r).Name)
}

func TestFailureInAuditDoesNotFailItsCase(t *testing.T) {
	const forgotten = "durable-promises/term-forgotten"
	for at, want := range map[time.Duration]string{time.Second: Failed, 3 * time.Second: rule.Partly} {
		r := violation("cases/election", forgotten)
		r.At, r.AuditAt = at, 2*time.Second
		a := assessmentOf(t, r)
		outcome := a.Rows[0].Line().Outcome
		require.Equal(t, want, outcome)
		require.Equal(t, map[string]string{rule.DurableVotes: "1 run: " + forgotten}, failedLines(a))
	}
}

func TestEveryFailureOfARunCountsForItsRule(t *testing.T) {
	const answered, votes = "committed-entries/answered-before-commit", "durable-promises/two-votes"
	var files []scenarios.File
	for _, name := range []string{rule.OneVote, rule.AnswerAfterCommit} {
		f, err := scenarios.Load("rules/" + name)
		require.NoError(t, err)
		files = append(files, f)
	}
	r := scenarios.Result{
		File: files[0].Path, Verdict: scenarios.Violation, ID: answered,
		Property: "committed-entries", Code: "answered-before-commit",
		Others: []verdict.Failure{
			{ID: votes, Verdict: scenarios.Violation, Property: "durable-promises", Code: "two-votes"},
		},
		Rules: []rule.Evidence{{Rule: rule.OneVote, Checkable: true}},
	}
	require.Equal(t, []RuleRecord{
		{Name: rule.AnswerAfterCommit, Outcome: Failed, Detail: answered},
		{Name: rule.OneVote, Outcome: Failed, Detail: votes},
	}, RuleRecords(&r))

	a := New(TestsOf(files...), nil)
	a.known = &triage.Known{Entries: []*triage.Entry{{Cause: triage.SymptomOf(&r).Cause()}}}
	a.Add(&r)
	require.Equal(t, "0 of 2 rules held, 1 failed, 1 failed with a known cause", a.RulesSummary())
}

func TestRetestHintCountsOneScenarioOfARow(t *testing.T) {
	a := New(TestsOf(scenarios.File{Path: "small", Scenario: &script.Scenario{}}), nil)
	a.index["large"] = a.index["small"]
	a.Add(&scenarios.Result{File: "small", Verdict: scenarios.Pass})
	a.Add(&scenarios.Result{File: "large", Verdict: scenarios.Violation, Property: "no-panic", ID: "no-panic/exit"})
	require.EqualValues(t, 1, a.Leading().Runs)
	require.EqualValues(t, 1, a.RunsOf(a.Leading()))
}

func TestLibraryBugDoesNotStopLaterStages(t *testing.T) {
	r := &Runner{Assessment: New(nil, nil)}
	result := scenarios.Result{Verdict: scenarios.Violation, Property: "monotonic"}
	require.True(t, r.blocks(&result))
	result.Fields = failure.Fields{LibraryBug: "hashicorp/deposed-leader"}
	require.False(t, r.blocks(&result))
}

func TestJoinerThatHasLedBreaksNoRule(t *testing.T) {
	r := violation("cases/election", "log-matching/accepted-without-previous")
	require.NotNil(t, BrokenRule(&r))
	r.Fields.Joiner = 2
	require.Nil(t, BrokenRule(&r))
}
