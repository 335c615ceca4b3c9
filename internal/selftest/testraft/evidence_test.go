package main_test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/hosts/native/nativetest"
	"raftsim/internal/model/rule"
	"raftsim/internal/model/script"
	"raftsim/internal/selftest/scenariotest"
	"raftsim/internal/util/tier"
	"raftsim/scenarios"
	"raftsim/scenarios/subject/server"
)

// buildServer builds the program beside a copy of its server file, and returns the path of that file.
func buildServer(t testing.TB) string {
	t.Helper()
	nativetest.Require(t)
	dir := t.TempDir()
	nativetest.Build(t, filepath.Join(dir, "testraft"), ".")
	text, err := os.ReadFile("server.yaml")
	require.NoError(t, err)
	file := filepath.Join(dir, "server.yaml")
	require.NoError(t, os.WriteFile(file, text, 0o600))
	return file
}

// laggingQuorum leaves a majority that needs a follower whose log is behind.
const laggingQuorum = `
duration: 7s
cluster: {nodes: 3}
clients: {count: 1, rate: 2/s}
timeline:
  - {during: 2s..4s, crash: follower}
  - {at: 3900ms, crash: leader}
`

func TestLeadersThatStepDownAreNotASplitVote(t *testing.T) {
	t.Parallel()
	under, err := server.Open(buildServer(t), "-bug=reject-by-error", "-quirk=checkquorum")
	require.NoError(t, err)
	x := scenariotest.Parse(t, laggingQuorum).Explain(1, scenarios.Options{Subject: under})
	require.Regexp(t, `; \d+ leaders stepped down`, x.Summary, x.Text())
	require.NotRegexp(t, "split vote|SYN|FIN", x.Text())
}

// failuresOf runs a rule's test with some bugs, and returns its result and the IDs of its failures.
func failuresOf(t *testing.T, file, name, bugs string) (r scenarios.Result, ids []string) {
	under, err := server.Open(file, "-bug="+bugs)
	require.NoError(t, err)
	f, err := scenarios.Load("rules/" + name)
	require.NoError(t, err)
	r = f.Run(1, scenarios.Options{Subject: under})
	for _, one := range r.Split() {
		ids = append(ids, one.ID)
	}
	return r, ids
}

func TestFollowerThatAnswersWithErrorsShowsItsLog(t *testing.T) {
	t.Parallel()
	_, ids := failuresOf(t, buildServer(t), rule.LateAppends, "late-append-truncates,reject-by-error")
	require.Equal(t, []string{"durable-promises/entry-deleted"}, ids)
}

func TestRuleDoesNotHoldOnceItsChecksHaveEnded(t *testing.T) {
	t.Parallel()
	under, err := server.Open(buildServer(t), "-bug=prev-term-unchecked")
	require.NoError(t, err)
	f, err := scenarios.Load("rules/" + rule.PreviousEntry)
	require.NoError(t, err)
	r := f.Run(1, scenarios.Options{Subject: under, Continue: script.Properties()})
	require.Len(t, r.Rules[0].Situations, 1, "only the append beyond the log precedes the failure")
	require.Contains(t, r.Rules[0].String(), "log-matching/accepted-without-previous failed first and disabled this check")
}

func TestLeaderReadsCannotBeCheckedWithoutRoles(t *testing.T) {
	t.Parallel()
	file := buildServer(t)
	text, err := os.ReadFile(file)
	require.NoError(t, err)
	require.NoError(t, os.WriteFile(file, append(text, "  reads: leader\nwire: none\n"...), 0o600))
	r, _ := failuresOf(t, file, rule.FreshReads, "local-read")
	require.Equal(t, rule.NotCheckable, r.Rules[0].Outcome(), r.Rules[0].String())
}

func TestEarlyAnswersAndCommitsMaskNoRule(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	const answered, committed = "committed-entries/answered-before-commit", "committed-entries/not-acknowledged"
	file := buildServer(t)

	_, ids := failuresOf(t, file, rule.OneVote, "answer-before-commit,vote-cleared")
	require.Equal(t, []string{answered, "durable-promises/two-votes"}, ids)

	// The isolated leader's writes are lost, which is no further bug.
	for bug, id := range map[string]string{"answer-before-commit": answered, "commit-without-majority": committed} {
		r, ids := failuresOf(t, file, rule.EarlierTerm, bug)
		require.Equal(t, []string{id}, ids)
		require.Equal(t, rule.Held, r.Rules[0].Outcome(), r.Rules[0].Reason)
	}

	r, _ := failuresOf(t, file, rule.PowerFailure, "answer-before-commit")
	require.Equal(t, rule.Held, r.Rules[0].Outcome(), "the logs are checked, although the writes cannot be")

	r, _ = failuresOf(t, file, rule.OwnTermCommits, "commit-without-majority,commit-old-term")
	require.NotEqual(t, rule.Held, r.Rules[0].Outcome(), "the first bug hides the second")

	r, _ = failuresOf(t, file, rule.FreshReads, "answer-before-commit")
	require.Equal(t, "the run failed first with "+answered, r.Rules[0].String())
}
