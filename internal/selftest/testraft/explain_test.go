package main_test

import (
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/explain/words"
	"raftsim/internal/failure"
	"raftsim/internal/model/rule"
	"raftsim/internal/util/tier"
	"raftsim/scenarios"
	"raftsim/scenarios/subject/server"
)

// explained says how the failure of a bug must be explained.
type explained struct {
	bug string
	// scenario shows the bug. It is a rule's name, or the path of another built-in scenario.
	scenario string
	// statement is the rule that the explanation states, and evidence a pattern for its text, or "".
	statement, evidence string
}

var explanations = []explained{
	{"vote-cleared", rule.OneVote, failure.RuleOneVote, "between its two votes"},
	{"step-down-clears-vote", rule.OneVote, failure.RuleOneVote, ""},
	{"own-vote-unrecorded", rule.OneVote, failure.RuleOneVote, ""},
	{"same-candidate-id", rule.OneVote, failure.RuleOneVote, `both sent the candidate ID "0"`},
	{"vote-never-cleared", rule.OneVote, words.Grants, "refused its vote to the only candidate"},
	{"old-vote-counted", rule.LateVotes, failure.RuleMajorityVotes, `also received n\d's vote from term`},
	{"vote-counted-twice", rule.MajorityElects, failure.RuleMajorityVotes, `received n\d's vote \d+ times`},
	{"half-wins", rule.MajorityElects, failure.RuleMajorityVotes, "with 2 of 4 votes"},
	{"no-log-comparison", rule.UpToDate, failure.RuleUpToDate, ""},
	{"length-before-term", rule.UpToDate, failure.RuleUpToDate, ""},
	{"only-terms-compared", rule.UpToDate, failure.RuleUpToDate, ""},
	{"all-votes-awaited", "cases/leader-failure", words.Wins, "received a majority"},
	{"no-second-election", "failover", words.Retries, ""},
	{"step-back-clears-vote", rule.OneVote + "-five-nodes", failure.RuleOneVote, ""},
	{"winner-clears-vote", rule.OneVote, failure.RuleOneVote, ""},
	{"refusal-counted", rule.MajorityElects, failure.RuleMajorityVotes, ""},
	{"follower-counts-votes", rule.LateVotes, failure.RuleMajorityVotes, ""},
	{"last-term-compacted", rule.UpToDate, failure.RuleUpToDate, ""},
	{"fixed-timeout", "random-timeouts", "a node draws a random timeout", ""},
	{"no-failover", "failover", "starts an election", ""},
	{"heartbeat-no-reset", rule.Heartbeats, failure.RuleResetTimer, ""},
	{"rejection-keeps-timer", rule.Heartbeats, failure.RuleResetTimer, "after it rejected an append"},
	{"vote-keeps-timer", rule.Heartbeats, "restarts its election timer when it grants a vote", ""},
	{"leader-times-out", rule.Heartbeats, "only followers and candidates time out", ""},
	{"deposed-without-timer", "failover", "", `(?s)reported no new election.*a restart of n\d: a leader is`},

	{"deposed-keeps-role", rule.HigherTerm, failure.RuleAdoptTerm, ""},
	{"append-term-ignored", rule.HigherTerm, failure.RuleAdoptTerm, ""},
	{"vote-reply-term-ignored", rule.HigherTerm, failure.RuleAdoptTerm, ""},
	{"append-reply-term-ignored", rule.HigherTerm, failure.RuleAdoptTerm, ""},
	{"leader-keeps-role", rule.HigherTerm, failure.RuleAdoptTerm, "had sent no RequestVote in that term"},
	{"stale-append-accepted", rule.EarlierTerm, failure.RuleStaleTerm, ""},
	{"stale-vote-granted", rule.EarlierTerm, failure.RuleStaleTerm, ""},
	{"deposed-leader-replicates", rule.OneVote, failure.RuleAdoptTerm, "had sent no RequestVote in that term"},
	{"append-built-later", rule.HigherTerm, "a leader that learns of a later term stops sending", ""},

	{"prev-term-unchecked", rule.PreviousEntry, failure.RuleConsistency, ""},
	{"prev-index-unchecked", rule.PreviousEntry, failure.RuleConsistency, ""},
	{"late-append-truncates", rule.LateAppends, failure.RuleKeepMatching, `arrives after n. has acknowledged`},
	{"append-duplicates", rule.LateAppends, "each entry has the index that its leader gave it", ""},
	{"heartbeat-truncates", rule.LateAppends, failure.RuleKeepMatching, ""},
	{"suffix-kept", rule.PreviousEntry, failure.RuleKeepMatching, ""},
	{"heartbeat-moves-match", rule.LateReplies, failure.RuleMajorityCopies, ""},
	{"conflict-kept", rule.PreviousEntry, words.Conflicts, ""},
	{"no-backtracking", rule.UpToDate, "", `(?s)rejected \d+ appends.*the last \d+, .* prev index.*does not catch up`},
	{"reject-by-error", rule.UpToDate, "", "log does not match"},
	{"late-reply-moves-match", rule.LateReplies, failure.RuleMajorityCopies, ""},
	{"replies-add-up", rule.LateReplies, failure.RuleMajorityCopies, ""},
	{"rejections-add-up", rule.LateReplies, "", "out of range"},
	{"old-reply-counted", rule.LateReplies, failure.RuleMajorityCopies, ""},
	{"match-not-reset", rule.LateReplies, failure.RuleMajorityCopies, ""},

	{"commit-without-majority", rule.MajorityCommits, failure.RuleMajorityCopies, ""},
	{"commit-old-term", rule.OwnTermCommits, failure.RuleOwnTerm, ""},
	{"commit-not-learned", "follower-commits", failure.RuleCommitFromLeader, ""},
	{"commit-beyond-checked", rule.UpToDate, failure.RuleCommitMatching, ""},

	{"term-not-saved", rule.DurableVotes, failure.RuleDurable, ""},
	{"vote-not-saved", rule.DurableVotes, failure.RuleDurable, ""},
	{"own-vote-not-saved", rule.DurableVotes, failure.RuleDurable, ""},
	{"truncation-not-saved", rule.DurableEntries, failure.RuleDurable, ""},
	{"entries-not-saved", rule.DurableEntries, failure.RuleDurable, ""},
	{"saved-after-reply", rule.DurableEntries, failure.RuleDurable, ""},
	{"no-file-sync", rule.DurableVotes, failure.RuleSyncFirst, "(?s)lost a write to .*changes are the cause"},
	{"no-dir-sync", rule.DurableEntries, failure.RuleSyncFirst, "(?s)lost the rename of .*changes are the cause"},

	{"snapshot-drops-suffix", rule.Snapshots, failure.RuleKeepMatching, "a snapshot from n. reached it"},
	{"compaction-drops-suffix", rule.PreviousEntry, failure.RuleKeepMatching, ""},
	{"old-snapshot-installed", rule.Snapshots, failure.RuleKeepMatching, "a snapshot from n. reached it"},

	{"answer-before-commit", rule.AnswerAfterCommit, failure.RuleAnswerCommitted, ""},
	{"answer-by-index", rule.AnswerAfterCommit, failure.RuleAnswerCommitted, ""},
	{"timeout-succeeds", rule.AnswerAfterCommit, failure.RuleAnswerCommitted, ""},
	{"local-read", rule.FreshReads, failure.RuleConfirmRead, "answered as a leader"},
	{"old-reply-confirms-read", rule.FreshReads, failure.RuleConfirmRead, "answered as a leader"},
}

// causes maps each cause that an explanation can state to the bugs for which it is true.
var causes = map[string][]string{
	"split vote":            nil,
	"a snapshot from":       {"snapshot-drops-suffix", "old-snapshot-installed"},
	"changes are the cause": {"no-file-sync", "no-dir-sync"},
	"loses unsynced writes": {"no-file-sync", "no-dir-sync"},
	"the restart lost nothing": {"term-not-saved", "vote-not-saved", "entries-not-saved", "saved-after-reply",
		"own-vote-not-saved", "truncation-not-saved"},
	"sent the candidate ID":            {"same-candidate-id"},
	"'s vote from term":                {"old-vote-counted"},
	"received a majority of the votes": {"all-votes-awaited"},
	"with an error":                    {"reject-by-error"},
	"set `reads:":                      {"local-read", "old-reply-confirms-read"},
}

func TestEveryBugIsExplainedByItsRule(t *testing.T) {
	t.Parallel()
	file := buildServer(t)
	list, err := exec.Command(filepath.Join(filepath.Dir(file), "testraft"), "-bugs").Output()
	require.NoError(t, err)
	require.Len(t, explanations, strings.Count(string(list), "\n"), "every bug needs a row")

	var bugs []string
	for _, want := range explanations {
		bugs = append(bugs, want.bug)
	}
	if !tier.Includes(t, tier.All) {
		bugs = sampled(t, bugs)
	}
	for _, want := range explanations {
		if !slices.Contains(bugs, want.bug) {
			continue
		}
		t.Run(want.bug, func(t *testing.T) {
			t.Parallel()
			x := explain(t, file, want)
			text := x.Text()
			t.Log(text)
			require.Contains(t, x.Rule, strings.TrimPrefix(want.statement, "in Raft"))
			require.Regexp(t, want.evidence, text)
			for cause, bugs := range causes {
				if strings.Contains(text, cause) {
					require.Contains(t, bugs, want.bug, "false cause: %s", cause)
				}
			}
		})
	}
}

// explain returns the explanation of the first seed with which the bug fails its scenario.
func explain(t *testing.T, file string, want explained) scenarios.Explanation {
	const seeds = 2
	under, err := server.Open(file, "-bug="+want.bug)
	require.NoError(t, err)
	f := want.load(t)
	o := scenarios.Options{Subject: under}
	for seed := uint64(1); seed <= seeds; seed++ {
		if r := f.Run(seed, o); r.Verdict == scenarios.Violation {
			return f.Again(&r, o).Explain()
		}
	}
	require.FailNow(t, "the scenario does not show the bug")
	return scenarios.Explanation{}
}

// load returns the scenario that shows the bug.
func (e explained) load(t *testing.T) scenarios.File {
	f, err := scenarios.Load(e.path())
	require.NoError(t, err)
	return f
}

func (e explained) path() string {
	if strings.Contains(e.scenario, "/") {
		return e.scenario
	}
	return "rules/" + e.scenario
}
