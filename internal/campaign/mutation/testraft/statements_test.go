package main_test

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/mutation/statements"
	"raftsim/internal/campaign/scenariotest"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/interruption"
	"raftsim/internal/util/tier"
	"raftsim/scenarios"
)

// bugRun is a test that reveals a bug. members selects the server file that has member commands.
type bugRun struct {
	flags, test string
	members     bool
}

// bugRuns returns a run for each bug that a rule's test reveals.
func bugRuns() map[string]bugRun {
	runs := map[string]bugRun{}
	for bug, p := range plantedBugs() {
		runs[bug] = bugRun{"-bug=" + bug + " " + strings.Join(p.flags, " "), "rules/" + p.rule, memberRules[bug] != nil}
	}
	for _, e := range explanations {
		runs[e.bug] = bugRun{flags: "-bug=" + e.bug, test: e.path()}
	}
	return runs
}

// needCompaction lists the bugs that show only with the program's own threshold for snapshots.
var needCompaction = []string{"-bug=compaction-drops-suffix", "-bug=boot-skips-entries", "-bug=chunk-offset-ignored"}

func (b bugRun) open(t *testing.T) scenarios.Options {
	if b.members {
		return withFlags(t, membersFile(t, ""), strings.Fields(b.flags)...)
	}
	if slices.Contains(needCompaction, strings.Fields(b.flags)[0]) {
		return withFlags(t, buildServer(t), strings.Fields(b.flags)...)
	}
	return withFlags(t, unequalServer(t), strings.Fields(b.flags)...)
}

// verifyStatements checks the first failure among some seeds, and reports whether there is one.
func verifyStatements(t *testing.T, f scenarios.File, o scenarios.Options, seeds uint64) bool {
	for seed := uint64(1); seed <= seeds; seed++ {
		if report := statements.Verify(f, seed, o); report.Account != "" {
			t.Log(report.Account)
			for _, problem := range report.Problems {
				t.Error(problem)
			}
			return true
		}
	}
	return false
}

// revealingSeeds is the number of seeds that a rule gets in the default run.
const revealingSeeds = 4

// `make statements` runs every bug, and those of -bugs with every shape. A shape may hide the bug.
func TestStatementsAboutBugs(t *testing.T) {
	t.Parallel()
	runs, shapes := bugRuns(), map[string][]string{}
	var names []string
	for _, bug := range slices.Sorted(maps.Keys(runs)) {
		for _, shape := range statements.Shapes() {
			if shape == "" || slices.ContainsFunc(explanations, func(e explained) bool { return e.bug == bug }) {
				names = append(names, bug+" "+shape)
			}
		}
	}
	if !*matrix {
		tier.Require(t, tier.CI)
		names = append(tier.Sample(t, names, 3), "no-backtracking :shape=target,replies-late")
	}
	for _, name := range names {
		bug, shape, _ := strings.Cut(name, " ")
		shapes[bug] = append(shapes[bug], shape)
	}
	for _, bug := range slices.Sorted(maps.Keys(shapes)) {
		t.Run(bug, func(t *testing.T) {
			t.Parallel()
			o := runs[bug].open(t)
			for _, shape := range shapes[bug] {
				t.Run("run"+shape, func(t *testing.T) {
					switch f, err := scenarios.LoadFor(o.Subject, runs[bug].test+shape); {
					case shape == "":
						require.NoError(t, err)
						require.True(t, verifyStatements(t, f, o, revealingSeeds), "the test does not reveal the bug")
					case err != nil:
						t.Log("the test does not take this shape:", err)
					default:
						verifyStatements(t, f, o, 1)
					}
				})
			}
		})
	}
}

// These runs reveal bugs that need an interruption, a second switch or their own scenario.
func TestStatementsAboutRarerFailures(t *testing.T) {
	t.Parallel()
	const (
		load  = "duration: 9s\ncluster: {nodes: 3}\nclients: {count: 1, rate: 3/s, mix: {put: 100%}}\ntimeline: "
		write = "interrupt/write/"
	)
	runs := map[string]bugRun{}
	for _, run := range []bugRun{
		{"-bug=joint-commits-by-new -quirk=joint", "rules/one-change", true},
		{"-bug=joint-elects-by-new -quirk=joint", "rules/one-change", true},
		{"-bug=boot-drops-vote -snapshot-every=0", "rules/durable-votes", true},
		{"-bug=batch-commits-all -snapshot-every=0", "interrupt/repair/backlog-20", true},
		{"-bug=idle-not-resent", "interrupt/catch-up", true},
		{"-bug=read-needs-write", write + "end/crash-all", true},
		{"-bug=promotion-needs-write", "interrupt/promotion", true},
		{"-bug=forwarded-read-hangs", "interrupt/read", true},
		{"-bug=forwarded-read-shared", "interrupt/read/leader-answers-target/overtake", true},
		{"-bug=loser-ignores-clients", write + "leader-sends-entries-to-target/outage-target", true},
		{"-bug=reset-ends-appends", write + "leader-sends-entries-to-target/lose", true},
		{"-bug=timeout-ends-appends", "interrupt/join/leader-sends-configuration-to-target/outage-target", true},
		{"-bug=compaction-stays-busy", "interrupt/compaction/target-syncs-log-json-tmp/transient-error", true},
		{"-bug=proposals-stay-blocked", write + "leader-syncs-log-json-tmp/transient-error", true},
		{"-bug=appends-stay-refused", write + "target-writes-log-json-tmp/transient-error", true},
		{"-bug=apply-skips-backlog", "interrupt/catch-up/backlog-130", true},
		{"-bug=write-needs-all", "rules/failover", true},
		{"-bug=removal-refused", load + "[{at: 3s, remove: n3}]\nexpect: {members: [n1, n2]}", true},
		{"-bug=reject-by-error -quirk=checkquorum", laggingQuorum, false},
		{"-option=commit-stops-at-old", load + "[{during: 6s..7s, crash: all}]", false},
		{"-option=leader-ignores-votes -quirk=sticky-leader -bug=append-reply-term-ignored",
			load + "[{during: 3s..7s, partition: [[follower], rest]}]", false},
		{"-option=save-error-ignored", load + "[{during: 3s..4500ms, disk: {fail: sync}, on: all}, " +
			"{during: 4s..4500ms, crash: followers}, {at: 4s, crash: leader}]", false},
		{"-option=rejection-loop", load + "[{during: 2s..6s, crash: follower}, {during: 5900ms..6100ms, crash: leader}]",
			false},
		{"-bug=entries-not-saved", "duration: 9s\nclients: {count: 1, rate: 10/s, keys: 4, mix: {get: 80%, put: 20%}}\n" +
			"timeline: [{during: 4s..5s, crash: all}]\nexpect: [{always: [election-safety]}, {history: linearizable}]", false},
		{"-bug=no-file-sync", "duration: 9s\nclients: {count: 1, rate: 10/s, keys: 4, mix: {get: 80%, put: 20%}}\n" +
			"timeline: [{at: 1ms, disk: {unsynced: lost}}, {during: 4s..5s, crash: all}]\n" +
			"expect: [{always: [election-safety]}, {history: linearizable}]", false},
		{"-option=term-as-index", "rules/previous-entry", false},
		{"-storage=torn-record-fatal", "rules/crash-recovery", false},
		{"-option=snapshot-never-sent", "rules/snapshots", false},
		{"-option=heartbeats-start-once", "rules/heartbeats", false},
		{"-option=refusal-without-term", "rules/earlier-term", false},
		{"-option=own-copy-uncounted", "rules/failover", false},
		{"-storage=sync-retried", write + "target-syncs-journal/file-error", false},
		{"-storage=torn-record-kept", "rules/crash-recovery", false},
	} {
		runs[run.flags] = run
	}
	names := slices.Sorted(maps.Keys(runs))
	if !*matrix {
		tier.Require(t, tier.CI)
		names = tier.Sample(t, names, 1)
	}
	for _, name := range names {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			o, test := runs[name].open(t), runs[name].test
			f, err := scenarios.LoadFor(o.Subject, test)
			if strings.Contains(test, "\n") {
				f, err = scenariotest.Parse(t, test), nil
			}
			require.NoError(t, err)
			require.True(t, verifyStatements(t, f, o, revealingSeeds), "the test does not reveal the bug")
		})
	}
}

func TestStatementsAboutAStalledThread(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	o := withFlags(t, buildServer(t), "-option=append-race")
	if !o.Subject.Capabilities().Has(capability.ThreadStalls) {
		t.Skip("locks are trapped only on amd64")
	}
	r, _ := firstFailure(t, o, interruption.Stall, interruption.Write)
	f, err := scenarios.LoadFor(o.Subject, r.File)
	require.NoError(t, err)
	require.True(t, verifyStatements(t, f, o, 1))
}
