package main_test

import (
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/shrink"
	"raftsim/internal/engine/verdict"
	"raftsim/internal/model/obligation"
	"raftsim/internal/model/shape"
	"raftsim/internal/util/tier"
	"raftsim/scenarios"
)

// unequalOptions opens the test Raft with the scenario's snapshot threshold, and with calls that time out.
func unequalOptions(t *testing.T, flags ...string) scenarios.Options {
	return withFlags(t, unequalServer(t), append(flags, "-quirk=short-deadlines")...)
}

func unequalServer(t *testing.T) string {
	file := buildServer(t)
	text, err := os.ReadFile(file)
	require.NoError(t, err)
	edited := strings.Replace(string(text), "-dir,", `-snapshot-every, "{snapshot_every}", -dir,`, 1)
	require.NoError(t, os.WriteFile(file, []byte(edited), 0o600))
	return file
}

func TestShapesRevealBugs(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	correct := unequalOptions(t)
	for bug, name := range map[string]string{
		"compacted-append-refused": "interrupt/write/backlog-20:shape=target,compacts-early,loses-replies",
		"snapshot-rewinds":         "rules/snapshots:shape=target,compacts-late",
		"pair-needs-no-vote":       "cases/log-inconsistency:shape=two-nodes",
	} {
		t.Run(bug, func(t *testing.T) {
			plain, form, err := shape.CutSuffix(name)
			require.NoError(t, err)
			pair := shape.Pair{Test: strings.TrimSuffix(plain, "/backlog-20"), Shape: form}
			require.True(t, slices.Contains(shape.Pairs(shape.All), pair), "the default run lacks it")
			broken := unequalOptions(t, "-option="+bug)
			f, err := scenarios.LoadFor(broken.Subject, name)
			require.NoError(t, err)
			for seed := uint64(1); seed <= 2; seed++ {
				r := f.Run(seed, broken)
				require.Equal(t, scenarios.Violation, r.Verdict, r.Line())
				require.Equal(t, form.Traits != 0, strings.Contains(r.Detail, "; in this run, n3 compacts"), r.Detail)
				require.Contains(t, r.Replay(), name)
			}
			r := f.Run(1, correct)
			require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
		})
	}
}

func TestShrinkKeepsOnlyTheTraitsThatMatter(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	o := unequalOptions(t, "-option=compacted-append-refused")
	f, err := scenarios.LoadFor(o.Subject, "interrupt/write:shape=target,compacts-early,syncs-slowly,loses-replies")
	require.NoError(t, err)
	minimum, err := shrink.Shrink(f, 1, shrink.Options{Run: o})
	require.NoError(t, err)
	require.Equal(t, shape.CompactsEarly, minimum.Scenario.Shape.Traits&^shape.LosesReplies)
}

// A trait may delay an activity, but must not turn a failure or an incomplete test into a pass.
func TestTraitsHideNoBugs(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	for _, c := range []struct{ bug, name, failure, explanation string }{
		{"removal-refused", "interrupt/removal:shape=target,times-out-early", "", ""},
		{
			"promotion-needs-write", "interrupt/promotion:shape=target,times-out-early",
			"progress/needs-traffic", `(?s)the check waits for n.*no client request arrives`,
		},
		{
			"forwarded-read-hangs", "interrupt/read/end/crash-leader:shape=target,replies-late",
			"progress/follower-ignores-reads", `(?s)the check waits for n.*no change: n\d answers no read`,
		},
	} {
		t.Run(c.bug, func(t *testing.T) {
			file := extendedServer(t, "members.yaml", "")
			text, err := os.ReadFile(file)
			require.NoError(t, err)
			require.NoError(t, os.WriteFile(file, []byte(strings.Replace(string(text), "clock_drift: 10%", "", 1)), 0o600))
			o := withFlags(t, file, "-quirk=no-leases", "-quirk=forwards-reads", "-bug="+c.bug)
			f, err := scenarios.LoadFor(o.Subject, c.name)
			require.NoError(t, err)
			r := f.Run(1, o)
			require.Equal(t, c.failure, r.ID, r.Line())
			require.False(t, r.Interruption.Tested)
			require.Regexp(t, c.explanation, new(f.Again(&r, o).Explain()).Text())
		})
	}
}

func TestThresholdCountsOnlyIfTheServerCompacts(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	state := func(o scenarios.Options) obligation.State {
		f, err := scenarios.LoadFor(o.Subject, "interrupt/write/backlog-20:shape=target,compacts-early")
		require.NoError(t, err)
		r := f.Run(1, o)
		require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
		i := slices.IndexFunc(r.Obligations, func(o obligation.Obligation) bool { return verdict.IsShape(o.Key) })
		return r.Obligations[i].State
	}
	require.Equal(t, obligation.Shown, state(unequalOptions(t)))
	require.Equal(t, obligation.NotShown, state(unequalOptions(t, "-snapshot-every=1000000")))
}

func TestTermsOutgrowTheLog(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	o := withFlags(t, buildServer(t), "-option=term-as-index")
	for seed := uint64(1); seed <= 2; seed++ {
		r := runRule(t, o.Subject, "previous-entry", seed)
		require.Equal(t, "no-panic/halt", r.ID, r.Line())
	}
}
