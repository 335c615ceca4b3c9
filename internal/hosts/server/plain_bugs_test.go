package server_test

import (
	"context"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/hosts/native/nativetest"
	"raftsim/internal/hosts/server/project"
	"raftsim/internal/hosts/server/survey"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/rule"
	"raftsim/internal/util/activity"
	"raftsim/internal/util/tier"
	"raftsim/scenarios"
)

const threadsFile = `name: threads
command: [/usr/bin/python3, -S, threads.py, "{ip}", "{others}"]
peer: "{ip}"
election_timeout: 300ms..600ms
unsynced: kept
client:
  line: {address: "{ip}:8000", write: "SET {key} {value}", read: "GET {key}", ok: "^OK ", missing: "^MISSING"}
  definite: [^ERR]
  guess: false
`

// threadsServer returns the server file of testdata/threads.py, with pairs of old and new text.
func threadsServer(t *testing.T, edits ...string) string {
	nativetest.Require(t, "/usr/bin/python3", "-V")
	code, err := os.ReadFile("testdata/threads.py")
	require.NoError(t, err)
	dir := t.TempDir()
	require.NoError(t, os.WriteFile(filepath.Join(dir, "threads.py"), code, 0o600))
	file := filepath.Join(dir, "threads.yaml")
	require.NoError(t, os.WriteFile(file, []byte(strings.NewReplacer(edits...).Replace(threadsFile)), 0o600))
	return file
}

func runSeed(t *testing.T, o scenarios.Options, name string, seed uint64) (scenarios.File, scenarios.Result) {
	f, err := scenarios.LoadFor(o.Subject, name)
	require.NoError(t, err)
	return f, f.Run(seed, o)
}

func TestBugInTheStartupCheckIsAFailure(t *testing.T) {
	tier.Require(t, tier.CI)
	all := map[string]struct{ check, summary, where string }{
		"deadlock":    {"progress", "", ""},
		"no-wake-up":  {"progress", "", ""},
		"entry-term":  {"progress", `give entry \d+ the term \d+, although entry 1 has`, ""},
		"missing-key": {"progress", `^At \S+, n\d logs an uncaught KeyError: 'k\d+' \(threads.py:\d+\)`, "data[key]"},
		"typo":        {"no-panic", "NameError", "myself"},

		"dead-replicator": {"progress", `^At \S+, n\d logs an uncaught TimeoutError`, "raise TimeoutError"},
	}
	bugs := []string{"deadlock", "typo", "no-wake-up", "dead-replicator"}
	if tier.Includes(t, tier.All) { // a leader keeps sending heartbeats throughout these stalls
		bugs = append(bugs, "entry-term", "missing-key")
	}
	for _, bug := range bugs {
		t.Run(bug, func(t *testing.T) {
			under, _, err := project.OpenContext(survey.ReportingBugs(t.Context()), threadsServer(t), bug)
			require.NoError(t, err)
			o, want := scenarios.Options{Subject: under}, all[bug]
			caps := o.Subject.Capabilities()
			require.False(t, caps.Has(capability.CAS), "the client has none")
			f, r := runSeed(t, o, caps.StartupCase, caps.StartupSeed)
			require.Equal(t, want.check, r.Property, r.Line())
			require.Equal(t, want.where != "", r.Fields.Traceback != "", r.Fields.Traceback)
			require.Less(t, r.Virtual, time.Minute, "a stall without faults needs no extended wait")
			if want.summary == "" {
				return
			}
			again := f.Again(&r, o)
			x := again.Explain()
			require.Regexp(t, want.summary, x.Summary)
			if want.where != "" {
				require.Regexp(t, `> panic +threads.py:\d+ .*`+regexp.QuoteMeta(want.where), again.Where(&x).Text(false))
			}
		})
	}
}

// untimedServer has no timeouts in its file, so its start-up check deposes leaders to measure them.
func untimedServer(t *testing.T) string {
	return threadsServer(t, "election_timeout: 300ms..600ms\n", "")
}

// phaseContext is canceled once the start-up check is in a phase.
type phaseContext struct {
	context.Context
	cancel context.CancelFunc
	meter  *activity.Meter
	phase  string
}

func (c phaseContext) Err() error {
	if strings.HasPrefix(c.meter.Describe(), c.phase) {
		c.cancel()
	}
	return c.Context.Err()
}

func TestInterruptedStartupCheckReturnsNoSubject(t *testing.T) {
	tier.Require(t, tier.CI)
	for _, phase := range []string{"timing elections", "repeating a failure"} {
		meter := new(activity.Meter)
		ctx, cancel := context.WithCancel(survey.ReportingBugs(activity.With(t.Context(), meter)))
		_, _, err := project.OpenContext(phaseContext{ctx, cancel, meter, phase}, untimedServer(t), "exit-when-deposed")
		cancel()
		require.ErrorIs(t, err, context.Canceled, phase)
		require.NotErrorAs(t, err, new(*survey.Error), "there is no run to replay")
	}
}

func TestInterruptedSearchForLinesBlamesNoProgram(t *testing.T) {
	tier.Require(t, tier.CI)
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	o := open(t, untimedServer(t), "exit-when-deposed")
	o.Canceled = ctx.Err
	caps := o.Subject.Capabilities()
	f, r := runSeed(t, o, caps.StartupCase, caps.StartupSeed)
	again := f.Again(&r, o)
	x := again.Draft()
	cancel()
	require.Contains(t, again.Where(&x).Missing, "interrupted")
}

func TestMistakeInTheServerFileIsNoFailure(t *testing.T) {
	tier.Require(t, tier.CI)
	for _, edit := range [][]string{{"^OK ", "^FINE "}, {"SET ", "PUT "}, {`peer: "{ip}"`, `peer: "x{name}"`}} {
		_, err := project.Open(threadsServer(t, edit...))
		var failed *survey.Error
		require.ErrorAs(t, err, &failed, edit)
		_, err = failed.Subject()
		require.NoError(t, err)
	}
	_, err := project.Open(threadsServer(t), "early-deadlock")
	require.ErrorContains(t, err, "opened no TCP connection to each other), so raftsim cannot tell a deadlock")
	_, err = project.Open(threadsServer(t, "kept", "lost"))
	require.ErrorContains(t, err, "threads.yaml:5")
}

func TestServerWithoutSyncsSurvivesKills(t *testing.T) {
	tier.Require(t, tier.CI)
	kills := open(t, threadsServer(t))
	_, r := runSeed(t, kills, "rules/durable-entries", 1)
	require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
	require.Positive(t, r.Rules[0].Total())
	_, r = runSeed(t, kills, "rules/power-failure", 1)
	require.Equal(t, rule.NotCheckable, r.Rules[0].Outcome())

	_, r = runSeed(t, open(t, threadsServer(t, "unsynced: kept", "")), "rules/durable-entries", 1)
	require.Equal(t, scenarios.Violation, r.Verdict)
}
