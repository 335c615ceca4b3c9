package commands

import (
	"encoding/json"
	"fmt"
	"html"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/cli/console"
	"raftsim/internal/util/cmdline"
	"raftsim/scenarios"
	"raftsim/scenarios/suite"
)

// rareDelays delays about 1% of the writes, which is far more than that in some of its short runs.
const rareDelays = `start: ready
duration: 2s
seeds: 1..40
cluster: {election_timeout: 1s..2s}
network: {latency: 1ms, tail: {share: 0.4%, delay: 60ms}}
clients: {count: 1, rate: 10/s, mix: {put: 100%}}
`

func TestPooledPercentileHasOneVerdictEverywhere(t *testing.T) {
	if os.Getenv(asGoTest) != "" {
		suite.Scenario(t, "goal.yaml", scenarios.Options{})
		return
	}
	for limit, code := range map[string]int{
		`{p95: "< 50ms"}, seeds: pooled`:   console.ExitPass,
		`{p95: "< 50ms"}`:                  console.ExitViolation,
		`{p99.9: "< 50ms"}, seeds: pooled`: console.ExitViolation,
	} {
		inFolder(t, map[string]string{"goal.yaml": rareDelays + "expect: {latency: " + limit + "}"})
		exits(t, code, "run goal.yaml")
		exits(t, code, "sweep goal.yaml")
		cmd := process(t, "-test.run=^"+t.Name()+"$")
		cmd.Env = append(os.Environ(), asGoTest+"=Scenario")
		out, err := cmd.Output()
		require.Equal(t, code == console.ExitPass, err == nil, "%s", out)
	}
}

func TestPooledFigureAndWorstSeedAreThoseOfTheHistories(t *testing.T) {
	inFolder(t, map[string]string{"goal.yaml": rareDelays + `expect: {latency: {p90: "< 1ms"}, seeds: pooled}`})
	f, err := scenarios.Load("goal.yaml")
	require.NoError(t, err)
	goal := f.Goals(nil)[0]
	var all []time.Duration
	var worst scenarios.Result
	for seed := uint64(1); seed <= 40; seed++ {
		r := f.Run(seed, scenarios.Options{})
		goal.Add(&r)
		for _, o := range r.History.Operations() {
			if ready := r.Measurements.ReadyAt; o.Return >= ready && o.Call <= ready+2*time.Second {
				all = append(all, o.Return-max(o.Call, ready))
			}
		}
		if seed == 1 || r.Readings[0].Value > worst.Readings[0].Value {
			worst = r
		}
	}
	slices.Sort(all)
	figure, requests := goal.Pooled()
	require.InEpsilon(t, len(all), requests, 0.05)
	require.InEpsilon(t, all[len(all)*9/10], time.Duration(figure.Value), 0.02)
	require.Equal(t, worst.Seed, goal.Seed)

	printed := regexp.MustCompile(`replay: +(.*)`).FindStringSubmatch(exits(t, console.ExitViolation, "run goal.yaml"))
	c := cmdline.Parse(printed[1])
	replayed := exits(t, console.ExitViolation, fmt.Sprint(c.Verb, " ", c.Scenario, " ", c.Seeds))
	require.Contains(t, replayed, "expected p90 latency < 1ms")
}

func TestUndecidedSeedsCountAgainstAPass(t *testing.T) {
	// About half of the seeds start an outage that outlasts the run, but not the limit.
	const text = `duration: 2s
seeds: 1..40
clients: {count: 1, mix: {put: 100%}}
timeline: [{at: 1s..2s, await: {name: a}}, {after: a, delay: 500ms, apply: 1h}]
`
	for share, code := range map[string]int{
		"10%": console.ExitPass, "90%": console.ExitInconclusive, "100%": console.ExitInconclusive,
	} {
		inFolder(t, map[string]string{"goal.yaml": text + `expect: {downtime: "< 30s", seeds: ` + share + "}"})
		out := exits(t, code, "run goal.yaml --strict=false")
		if code != console.ExitPass {
			require.Regexp(t, `only\s+a\s+lower\s+bound`, out)
			require.Regexp(t, `raise\s+duration`, out)
			require.Regexp(t, `inconclusive +\d+ undecided: >`, exits(t, code, "sweep goal.yaml"))
			exits(t, console.ExitViolation, "run goal.yaml@duration=40s --seeds 1..10")
		}
	}
}

func TestCommandsRefuseAMissingDistance(t *testing.T) {
	const text = `duration: 1s
seeds: 1..2
clients: {count: 1}
network:
  regions: {a: [n1, c1], b: [n2], c: [n3]}
  links: [{between: [a, b], latency: 5ms}, {between: [c, rest], latency: 5ms}]
expect: {latency: "< 1s"}`
	inFolder(t, map[string]string{
		"placed.yaml":   text,
		"unplaced.yaml": strings.Replace(text, ", c1", "", 1),
		"kept.yaml":     text + "\nabout: Regression test for timing, from placed.yaml.",
	})
	exits(t, console.ExitPass, "run placed.yaml")
	for _, command := range []string{
		"run placed.yaml@cluster.nodes=4", "replay placed.yaml@cluster.nodes=4 --seed 1",
		"fuzz placed.yaml@cluster.nodes=4 --count 1", "sweep unplaced.yaml --vary cluster.nodes=3,4",
	} {
		require.Contains(t, exits(t, console.ExitUsage, command), "put n4 into a region", command)
	}
	exits(t, console.ExitPass, "run placed.yaml@cluster.nodes=4@name=placed-shrunk")
	exits(t, console.ExitPass, "run kept.yaml@cluster.nodes=4")
	require.Contains(t, exits(t, console.ExitInconclusive, "run unplaced.yaml"), "no client has a region")
	exits(t, console.ExitViolation, "run unplaced.yaml@expect.latency=<1ms")
}

func TestSweepHasOneVerdict(t *testing.T) {
	inFolder(t, map[string]string{
		"dead.yaml":  "duration: 3s\nseeds: 1..2\ntimeline: [{at: 1s, crash: all}]\nexpect: {first_leader: '< 1s'}",
		"few.yaml":   startsLate + `expect: {first_leader: "< 2s", seeds: 99%}`,
		"never.yaml": "duration: 3s\nseeds: 1..2\ntimeline: [{at: 2s, crash: all}]\nexpect: {failover: '< 1h'}",
		"terms.yaml": "duration: 2s\nseeds: 1..10\ntimeline: [{at: 0s, timeouts: {election: 2ms..20ms}}]\n" +
			"expect: {terms: '>= 1'}",
		"stop.yaml": "duration: 3s\ntimeline: [{during: 1s..2s, stop: leader}]",
	})
	out := exits(t, console.ExitInconclusive, "sweep dead.yaml --report r.html")
	require.Contains(t, out, "\ndead: the cluster did not work")
	require.NotContains(t, out, "--strict=false")
	page, err := os.ReadFile("r.html")
	require.NoError(t, err)
	gap := regexp.MustCompile(`(?m)^dead: not tested.*`).FindString(out)
	require.NotEmpty(t, gap)
	require.Contains(t, html.UnescapeString(string(page)), gap)

	require.Regexp(t, `as written +inconclusive`, exits(t, console.ExitInconclusive, "sweep few.yaml --seeds 1..4"))
	require.Regexp(t, `2 missed: >\d`, exits(t, console.ExitViolation, "sweep never.yaml"))
	require.Contains(t, exits(t, console.ExitUsage, "sweep stop.yaml"), "line 2: stop cannot be carried out")

	var terms []float64
	for line := range strings.Lines(raftsim(t, "run", "terms.yaml", "--json").out) {
		var run struct{ Readings []struct{ Figure float64 } }
		require.NoError(t, json.Unmarshal([]byte(line), &run))
		for _, reading := range run.Readings {
			terms = append(terms, reading.Figure)
		}
	}
	var swept struct{ Goals []struct{ Figure float64 } }
	require.NoError(t, json.Unmarshal([]byte(raftsim(t, "sweep", "terms.yaml", "--json").out), &swept))
	require.Less(t, slices.Min(terms), slices.Max(terms))
	require.Equal(t, slices.Min(terms), swept.Goals[0].Figure)
}

func TestStartReadyInEveryCommand(t *testing.T) {
	inFolder(t, map[string]string{"x.yaml": `start: ready
duration: 4s
cluster: {election_timeout: 5s..9s}
clients: {count: 1}
timeline: [{during: 100ms..200ms, pause: follower}, {at: 3s, crash: leader}]
expect: {downtime: "< 1s"}`})
	exits(t, console.ExitPass, "fuzz x.yaml --count 20")
	exits(t, console.ExitViolation, "fuzz x.yaml --deadlines --count 2")
	exits(t, console.ExitPass, "shrink x.yaml --seed 1 --out min.yaml")
	minimal, err := scenarios.Load("min.yaml")
	require.NoError(t, err)
	require.True(t, minimal.Scenario.StartsReady)
	require.Len(t, minimal.Scenario.Timeline, 1)
	require.Less(t, minimal.Scenario.Duration, 2*time.Second)
	exits(t, console.ExitPass, "run min.yaml")
}

func TestDirectoryOfGoalsWithOtherFiles(t *testing.T) {
	inFolder(t, map[string]string{
		"goals/a.yaml": metShare, "goals/.history/a_1.yaml": missedShare,
		"more/a.yaml": metShare, "more/accepted.yaml": "- check: timing\n  code: failover\n",
	})
	require.Contains(t, exits(t, console.ExitPass, "sweep goals"), "is in a hidden directory")
	require.Contains(t, exits(t, console.ExitUsage, "sweep more"), "pass it to --known")
}
