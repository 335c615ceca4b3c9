package main_test

import (
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/model/rule"
	"raftsim/internal/util/tier"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
	"raftsim/scenarios/subject/server"
)

// variants lists the flags of correct servers that change what raftsim can see. -client= and -threshold= stand for
// edits of the server file.
var variants = map[string]string{
	"initial-configuration":   "-option=initial-configuration",
	"bootstrap-entry":         "-option=bootstrap-entry",
	"hidden-members":          "-option=hidden-members",
	"blocking-senders":        "-option=blocking-senders -rpc-timeout=2s",
	"leader-compacts":         "-option=leader-compacts",
	"timer-compacts":          "-option=timer-compacts",
	"threshold-100":           "-snapshot-every=100",
	"threshold-from-scenario": "-threshold=scenario",
	"no-client":               "-client=none",
	"write-only":              "-client=write",
}

func openVariant(t *testing.T, flags string) *subject.Subject {
	file := buildServer(t)
	text, err := os.ReadFile(file)
	require.NoError(t, err)
	edits := map[string][2]string{
		"-threshold=scenario": {`-dir,`, `-snapshot-every, "{snapshot_every}", -dir,`},
		"-client=none":        {`(?s)client:.*`, "client: none\n"},
		"-client=write":       {` +read: .*\n`, "  guess: false\n"},
	}
	var args []string
	for flag := range strings.FieldsSeq(flags) {
		if edit, ok := edits[flag]; ok {
			text = regexp.MustCompile(edit[0]).ReplaceAllLiteral(text, []byte(edit[1]))
		} else {
			args = append(args, flag)
		}
	}
	require.NoError(t, os.WriteFile(file, text, 0o600))
	under, err := server.Open(file, args...)
	require.NoError(t, err)
	return under
}

func TestSurvivingBugHoldsInNoVariant(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	// A leader that begins with an entry, or has one request in flight, disarms the same bugs as those habits.
	like := map[string]string{"hidden-members": "noop", "blocking-senders": "one-in-flight"}
	var pairs []string
	for _, variant := range slices.Sorted(maps.Keys(variants)) {
		for _, bug := range slices.Sorted(maps.Keys(revealing)) {
			aboutSnapshots := strings.Contains(variant, "compacts") || strings.Contains(variant, "threshold")
			matters := !aboutSnapshots || rule.Named(revealing[bug][0]).Needs&rule.Compaction != 0
			if matters && !slices.Contains(disarmed[bug], like[variant]) {
				pairs = append(pairs, variant+"/"+bug)
			}
		}
	}
	if !*matrix {
		pairs = tier.Sample(t, pairs, 3)
	}
	for _, pair := range pairs {
		t.Run(pair, func(t *testing.T) {
			t.Parallel()
			variant, bug, _ := strings.Cut(pair, "/")
			under := openVariant(t, variants[variant]+" -bug="+bug)
			r := runRule(t, under, revealing[bug][0], 1)
			if r.Verdict == scenarios.Pass {
				e := &r.Rules[0]
				require.Zero(t, e.Count(revealing[bug][1]), e.Counts())
				require.NotEqual(t, rule.Held, e.Outcome(), e.String())
				requireNotGone(t, under, bug, 1)
				t.Log("survived")
			}
		})
	}
}

// outcomeRow gives a pattern for a rule's failure, or else for its outcome and its evidence.
type outcomeRow struct{ flags, rule, want string }

func requireOutcomes(t *testing.T, rows ...outcomeRow) {
	for _, row := range rows {
		t.Run(row.flags+"/"+row.rule, func(t *testing.T) {
			r := runRule(t, openVariant(t, row.flags), row.rule, 1)
			got := r.ID
			if r.Verdict == scenarios.Pass {
				got = r.Rules[0].Outcome() + ": " + r.Rules[0].String()
			}
			require.Regexp(t, row.want, got)
		})
	}
}

func TestControlsShowWhetherQuorumsAreChecked(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	requireOutcomes(t,
		outcomeRow{"-option=initial-configuration", rule.MajorityCommits, "^held"},
		outcomeRow{"-option=initial-configuration -bug=commit-old-term", rule.OwnTermCommits, "/earlier-term"},
		outcomeRow{"-option=hidden-members", rule.LateReplies, "would not notice a wrong answer .*show the voters"},
	)
}

func TestReelectedLeaderMustSendHeartbeats(t *testing.T) {
	t.Parallel()
	requireOutcomes(t,
		outcomeRow{"-option=heartbeats-start-once", rule.Heartbeats, "progress/no-heartbeats"},
		outcomeRow{"-option=heartbeats-start-once -quirk=prevote,noop", rule.Heartbeats, "progress/no-heartbeats"},
	)
}

func TestUnseenSituationsAreStillRequired(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	blocking := variants["blocking-senders"]
	requireOutcomes(t,
		outcomeRow{"-quirk=one-connection", rule.OneVote, "^partly: .*cannot overtake"},
		outcomeRow{"-option=leader-compacts", rule.Snapshots, "^partly: .*not seen to compact"},
		outcomeRow{"-option=leader-ignores-votes", rule.HigherTerm, "^partly: .*no follower was seen to do the same"},
		outcomeRow{"-option=leader-ignores-votes -quirk=sticky-leader", rule.HigherTerm, "^held: .*ignore candidates"},
		outcomeRow{"-client=none", rule.Heartbeats, "^partly: .*no log lags without writes"},
		outcomeRow{blocking, "random-timeouts", "^partly: .*wait for earlier calls"},
		outcomeRow{blocking, rule.LateVotes, "^held"},
		outcomeRow{blocking + " -bug=old-vote-counted", rule.LateVotes, "/minority-leader"},
		outcomeRow{blocking + " -bug=vote-counted-twice", rule.MajorityElects, "/minority-leader"},
		outcomeRow{"-threshold=scenario", rule.Snapshots, "^held"},
		outcomeRow{"-snapshot-every=100 -bug=last-term-compacted", rule.UpToDate, "/vote-for-stale-log"},
	)
}

func TestCrashPointsReachEveryCompaction(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	requireOutcomes(t,
		outcomeRow{"-option=compaction-removes-log,leader-compacts", rule.CrashRecovery, "/entry-forgotten"},
		outcomeRow{"-option=compaction-removes-log,timer-compacts", rule.CrashRecovery, "/entry-forgotten"},
		outcomeRow{"-option=leader-compacts", rule.CrashRecovery, "^held"},
	)
}
