package main_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/retest"
	"raftsim/internal/hosts/native/nativetest"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
)

const deposedByTransfer = "transfer/target-sends-vote-request-to-leader/isolate-leader"

func runTrial(t *testing.T, under *subject.Subject, trial string, seed uint64) scenarios.Result {
	f, err := scenarios.LoadFor(under, "interrupt/"+trial)
	require.NoError(t, err)
	return f.Run(seed, scenarios.Options{Subject: under})
}

func TestEachProbeRevealsABug(t *testing.T) {
	t.Parallel()
	runPairs(t, []string{
		// both sides
		"transfer-keeps-lease/" + deposedByTransfer,
		"removed-leader-counts/leader-removal/start/isolate-both",
		"transfer-never-ends/transfer/start/isolate-target",
		// silence, and lone requests
		"idle-not-resent/catch-up",
		"read-needs-write/write/end/crash-all",
		"promotion-needs-write/promotion",
		"forwarded-read-hangs/read",
		"loser-ignores-clients/write/leader-sends-entries-to-target/outage-target",
		// a failed call under the same leader
		"reset-ends-appends/write/leader-sends-entries-to-target/lose",
		"timeout-ends-appends/join/leader-sends-configuration-to-target/outage-target",
		// a reply that is not Raft's
		"forwarded-read-shared/read/leader-answers-target/overtake",
		// the same work after a disk error
		"compaction-stays-busy/compaction/target-syncs-log-json-tmp/transient-error",
		"proposals-stay-blocked/write/leader-syncs-log-json-tmp/transient-error",
		"appends-stay-refused/write/target-writes-log-json-tmp/transient-error",
		// every node leads
		"apply-skips-backlog/catch-up/backlog-130",
		"members-not-rolled-back/removal/leader-sends-configuration-to-follower/isolate-leader",
		// the final power failure
		"boot-ignores-snapshot-members/removal/backlog-20",
	}, func(t *testing.T, bug, trial string) {
		broken, correct := openMembers(t, "plain", bug), openMembers(t, "forwards-reads,saves-again", "")
		for seed := range nativetest.Seeds(t) {
			r := runTrial(t, broken, trial, seed)
			require.Equal(t, scenarios.Violation, r.Verdict, "seed %d", seed)
			for part := range strings.SplitSeq(trial, "/") {
				if !strings.HasPrefix(part, "backlog") {
					require.Contains(t, r.Detail, part)
				}
			}
			r = runTrial(t, correct, trial, seed)
			require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
			require.True(t, r.Interruption.Tested, r.Interruption.Reason)
		}
	})
}

func TestRequestThatCannotBeCompletedDoesNotCount(t *testing.T) {
	t.Parallel()
	runPairs(t, []string{
		"removal-refused/removal",
		"removal-refused/removal/start/isolate-target",
		"change-stays-pending/removal/leader-sends-configuration-to-follower/isolate-leader",
	}, func(t *testing.T, bug, trial string) {
		under := openMembers(t, "plain", bug)
		for seed := range nativetest.Seeds(t) {
			r := runTrial(t, under, trial, seed)
			require.True(t, r.Interruption.Unfinished, r.Line())
			require.False(t, r.Interruption.Tested)
		}
	})
}

func TestRuleRequiresProgressWhileAVoterIsDown(t *testing.T) {
	t.Parallel()
	under := openMembers(t, "plain", "write-needs-all")
	f, err := scenarios.LoadFor(under, "rules/failover")
	require.NoError(t, err)
	for seed := range nativetest.Seeds(t) {
		r := f.Run(seed, scenarios.Options{Subject: under})
		require.Equal(t, "progress", r.Property, r.Line())
		for _, fault := range r.Faults {
			if fault.Kind == "crash" {
				require.EqualValues(t, 1, fault.Fired, "the first crash must show it")
			}
		}
	}
}

// The isolated node campaigns, and then answers the held appends with its higher term.
func TestLeaderMayDiscardARemovedNodesReply(t *testing.T) {
	t.Parallel()
	under := openMembers(t, "members-on-apply,one-connection", "")
	for seed := range nativetest.Seeds(t) {
		r := runTrial(t, under, "removal/leader-sends-configuration-to-target/isolate-target", seed)
		require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
		require.True(t, r.Interruption.Tested, r.Interruption.Reason)
	}
}

func TestRetestOfAnInterruptionNeedsItsStep(t *testing.T) {
	t.Parallel()
	under := openMembers(t, "plain", "")
	for trial, want := range map[string]int{
		deposedByTransfer: 1, "transfer/target-sends-snapshot-to-leader/isolate-leader": 0,
	} {
		f, err := scenarios.LoadFor(under, "interrupt/"+trial)
		require.NoError(t, err)
		saved := &retest.Finding{Check: "linearizability", Code: "wrong-read", Examples: []retest.Example{{File: f}}}
		r := retest.Run(t.Context(), saved, retest.Options{Run: scenarios.Options{Subject: under}, Limit: 1})
		require.EqualValues(t, want, r.Provoked, trial)
	}
}

func TestWorkOfATrialGrowsWithItsBacklog(t *testing.T) {
	t.Parallel()
	under := openMembers(t, "plain", "")
	idle, loaded := runTrial(t, under, "catch-up", 1), runTrial(t, under, "catch-up/backlog-130", 1)
	require.Positive(t, idle.Work)
	require.Greater(t, loaded.Work, 2*idle.Work)
}
