package variant_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/builtin"
	"raftsim/internal/campaign/assess"
	"raftsim/internal/campaign/shrink"
	"raftsim/internal/campaign/triage"
	"raftsim/internal/engine/verdict"
	"raftsim/raft/raftdef"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
)

// asOtherRaft returns the options that run a scenario as a built-in file, with another Raft than the one it describes.
func asOtherRaft() scenarios.Options {
	o := scenarios.Options{Subject: &subject.Subject{Name: "other"}}
	verdict.MarkShipped(&o, verdict.Shipped{BuiltIn: true})
	return o
}

func TestFiguresAreMeasurementsForAnotherRaft(t *testing.T) {
	const forced = "timeline: [{at: 1s, timeout: follower}], "
	for _, c := range []struct{ keys, measured string }{
		{`expect: {commits: "> 9999"}`, "expected commits > 9999, but there were "},
		{`expect: {elections: "> 99"}`, "expected elections > 99, but there w"},
		{"expect: {by: 10ms, leader: elected}", "expected a leader by 10ms, but "},
		{"timeline: [{at: 1500ms, remove: n3}], expect: {by: 1s, members: [n1, n2]}", "expected members"},
		{"timeline: [{at: 500ms, remove: n3}], expect: {by: 501ms, members: [n1, n2]}", "expected members"},
		{"timeline: [{at: 1500ms, remove: n2}], expect: {by: 1s, members: [n1, n2]}", "expected members"},
		{"expect: {by: 1s, members: [n1, n2]}", ""},
		{"expect: {during: 1s..2s, commits: 0}", ""},
		{`expect: {first_leader: "< 1ms"}`, "expected first_leader < 1ms, but "},
		{"expect: [{by: 10ms, leader: elected}, {during: 10ms..2s, terms: 0}]", "expected terms == 0"},
		{forced + "expect: {during: 900ms..2s, terms: 0}", ""},
		{forced + "expect: [{by: 10ms, leader: elected}, {during: 900ms..2s, terms: 0}]", ""},
		{"expect: {by: end, members: [n1, n2]}", ""},
		{"expect: {during: 1s..2s, leader: none}", ""},
	} {
		f, o := parse(t, c.keys), asOtherRaft()
		require.Equal(t, scenarios.Violation, f.Run(1, scenarios.Options{Subject: o.Subject}).Verdict, "a user's file")
		r := f.Run(1, o)
		require.Equal(t, c.measured != "", r.Verdict == scenarios.Pass, "%s: %s", c.keys, r.Line())
		require.Contains(t, strings.Join(r.NotJudged, "\n"), c.measured)
	}
}

func TestLivenessOfAnotherRaftGetsTheUsualBound(t *testing.T) {
	f, o := parse(t, "timeline: [{at: 1s, crash: all}], expect: {liveness: {within: 1ms}}"), asOtherRaft()
	require.Equal(t, scenarios.Violation, f.Run(1, scenarios.Options{Subject: o.Subject}).Verdict)
	require.Equal(t, scenarios.Pass, f.Run(1, o).Verdict)
}

func TestWindowWithoutCommitsFailsOnlyInMostSeeds(t *testing.T) {
	f := parse(t, `cluster: {nodes: 3}, expect: {during: 1s..2s, commits: "> 0"}`)
	// stallFirst keeps the nodes from committing in the first runs. The run under test is the first of all.
	stallFirst := func(runs int) scenarios.Options {
		o := asOtherRaft()
		o.Script = func(r *scenarios.Run) {
			if runs--; runs >= 0 {
				r.World().Crash(1)
				r.World().Crash(2)
			}
		}
		return o
	}
	rare := f.Run(100, stallFirst(1+4))
	require.Equal(t, scenarios.Pass, rare.Verdict, rare.Line())
	require.Contains(t, strings.Join(rare.NotJudged, "\n"), "but there were 0")

	usual := f.Run(100, stallFirst(1+5+1))
	require.Equal(t, verdict.StallID, usual.ID)
	require.EqualValues(t, 100, usual.Seed)
	replay := stallFirst(1)
	replay.Failure = usual.Selector
	require.Equal(t, usual.Fingerprint, f.Run(100, replay).Fingerprint)
}

func TestAssessmentShowsMeasurements(t *testing.T) {
	f := load(t, "leader-failure@clients.rate=1/s")
	q := assess.Request{Tests: []assess.Test{{File: f, Seeds: f.Scenario.Seeds.First(2)}}}
	q.Sweep.Run.Subject = asOtherRaft().Subject
	runner := assess.NewRunner(q)
	require.NoError(t, runner.Run(t.Context()))
	require.False(t, runner.AnyFailed())
	lines := runner.Gaps().In(triage.ShortView).Of(triage.MeasurementGap).Lines()
	require.Regexp(t, `measured: .*leader-failure.yaml:\d+: expected commits >= \d+ .* there were \d+ \(seed [12];`,
		strings.Join(lines, "\n"))
}

func TestWindowWithoutCommitsFailsInWorkers(t *testing.T) {
	f, o := parse(t, `timeline: [{at: 0s, crash: all}], expect: {during: 1s..2s, commits: "> 0"}`), asOtherRaft()
	o.Elsewhere = func(path string, _ []byte, seed uint64, o scenarios.Options) scenarios.Result {
		return verdict.Scenario(path, f.Scenario, seed, builtin.AsDefault(o), nil)
	}
	require.Equal(t, verdict.StallID, f.Run(1, o).ID)
}

func TestLargestMissComesFirstAndTrafficIsLeftOut(t *testing.T) {
	f := parse(t, `expect: [{rpcs: "< 2"}, {bytes: "< 2"}, {elections: "> 4"}, {commits: "> 9999"}, {terms: "> 9"}]`)
	q := assess.Request{Tests: []assess.Test{{File: f, Seeds: f.Scenario.Seeds.First(1)}}}
	q.Sweep.Run = asOtherRaft()
	runner := assess.NewRunner(q)
	require.NoError(t, runner.Run(t.Context()))
	require.False(t, runner.AnyFailed())
	require.Regexp(t, `\A.*expected commits.*\n.*expected terms.*\n.*expected elections.*\z`,
		strings.Join(runner.Gaps().Of(triage.MeasurementGap).Lines(), "\n"))
}

func TestUnchangedCopyIsBuiltIn(t *testing.T) {
	originOf := func(text, settings string) (origin verdict.Shipped) {
		path := filepath.Join(t.TempDir(), "copy.yaml")
		require.NoError(t, os.WriteFile(path, []byte(text), 0o600))
		elsewhere := func(_ string, _ []byte, _ uint64, o scenarios.Options) scenarios.Result {
			origin = verdict.ShippedOf(&o)
			return scenarios.Result{}
		}
		load(t, path+settings).Run(1, scenarios.Options{Elsewhere: elsewhere})
		return origin
	}
	text := string(load(t, "regressions/joiner-on-a-slow-link").Source)
	want := verdict.Shipped{BuiltIn: true, Regression: true}
	require.Equal(t, want, originOf(text, ""))
	require.Equal(t, want, originOf("\ufeff"+strings.ReplaceAll(strings.TrimSpace(text), "\n", "\r\n"), ""))
	want.Overridden = true
	require.Equal(t, want, originOf(text, "@network.loss=1%"))
	require.Zero(t, originOf(text, "@expect={commits: 0}"))
	require.Zero(t, originOf(strings.Replace(text, "name: ", "name: my-", 1), ""))
}

func TestShrinkIgnoresMeasurements(t *testing.T) {
	o := shrink.Options{Run: scenarios.Options{Subject: asOtherRaft().Subject}, Runs: 30}
	const slow = "leader-failure@clients.rate=1/s"
	_, err := shrink.Shrink(load(t, slow), 1, o)
	require.ErrorIs(t, err, shrink.ErrPasses)

	f := load(t, slow)
	o.Run.Script = func(r *scenarios.Run) {
		r.At(time.Second, func() { r.World().Partition([][]raftdef.NodeID{{1}}) })
	}
	failed := f.Run(1, o.Run)
	require.Contains(t, strings.Join(failed.NotJudged, "\n"), "expected commits")
	minimal, err := shrink.Shrink(f, 1, o)
	require.NoError(t, err)
	require.Equal(t, failed.ID, minimal.Result.ID)

	o.Run.Failure = "election-safety"
	_, err = shrink.Shrink(f, 1, o)
	require.ErrorContains(t, err, "election-safety")
}

func TestShrinkIgnoresAMeasurementBesideTheFailedCount(t *testing.T) {
	o := shrink.Options{Run: scenarios.Options{Subject: asOtherRaft().Subject}, Runs: 30}
	// The election fails the item, and the new leader's first entry is one commit too many for it.
	o.Run.Script = func(r *scenarios.Run) {
		r.At(1500*time.Millisecond, func() {
			leader := r.Watch().Leader()
			r.World().Crash(leader)
			r.World().Restart(leader)
		})
	}
	minimal, err := shrink.Shrink(load(t, "3b-fail-agree"), 1, o)
	require.NoError(t, err)
	require.Contains(t, minimal.Result.Line(), "expected elections")
}

func TestMissingPreVoteExcusesNoMissOfAUsersFile(t *testing.T) {
	for _, feature := range []string{subject.PreVote, subject.CheckQuorum} {
		o := scenarios.Options{Subject: &subject.Subject{Name: "other", Lacks: []string{feature}}}
		for _, expect := range []string{
			"{elections: 0}", "{by: 1500ms, leader: elected}", "{by: end, leader: elected}", "{by: end, members: [n1, n2]}",
		} {
			f := parse(t, "cluster: {"+feature+": true}, timeline: [{at: 1s, crash: [n1, n2]}], expect: "+expect)
			require.Equal(t, scenarios.Violation, f.Run(1, o).Verdict, "%s without %s", expect, feature)
		}
	}
}

func TestBuiltInFileExcusesALostQuorumOnlyIfDisksLie(t *testing.T) {
	o := scenarios.Options{Subject: asOtherRaft().Subject}
	o.Script = func(r *scenarios.Run) {
		for _, n := range r.Nodes() {
			r.At(time.Second, func() { r.World().Crash(n.ID) })
		}
	}
	for name, incomplete := range map[string]bool{"lying-disk": false, "regressions/learner-behind-slow-disks": true} {
		f := load(t, name)
		f.Scenario.Expect = nil
		r := f.Run(1, o)
		require.Equal(t, incomplete, strings.Contains(strings.Join(r.NotExercised, "\n"), "no quorum"), name)
	}
}
