package commands

import (
	"context"
	"encoding/csv"
	"encoding/json"
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/cli/console"
)

const leaderCrash = `
name: leader-crash
duration: 3s
seeds: 1..10
clients: {count: 2}
timeline: [{at: 1s..1.075s, crash: leader}]
`

func TestSweepWorstSeedReplays(t *testing.T) {
	inFolder(t, map[string]string{"a.yaml": leaderCrash})
	got := raftsim(t, "sweep", "a.yaml", "--json", "--vary", "cluster.election_timeout=100ms..200ms,400ms..800ms")
	require.Equal(t, console.ExitPass, got.code, got.err)
	var medians []float64
	for line := range strings.Lines(got.out) {
		var row struct {
			Replay     string
			Leaderless struct{ P50, Max float64 } `json:"leaderless_s"`
		}
		require.NoError(t, json.Unmarshal([]byte(line), &row))
		medians = append(medians, row.Leaderless.P50)
		args := strings.Fields(strings.ReplaceAll(row.Replay, "'", ""))[1:]
		again := raftsim(t, append(args, "--json")...)
		require.Equal(t, row.Leaderless.Max, *records(t, again.out)[0].LeaderlessS)
	}
	require.Greater(t, medians[1], 2*medians[0])
}

func TestSweepOutputs(t *testing.T) {
	inFolder(t, map[string]string{"a.yaml": leaderCrash})
	args := []string{"sweep", "a.yaml", "--vary", "cluster.nodes=2,3", "--vary", "network.loss=0%,1%"}
	got := raftsim(t, append(args, "--report", "a.html", "--plots", "plots")...)
	require.Contains(t, got.out, "cluster.nodes=2 network.loss=0%: 10 of 10 runs passed (100%), 10 never recovered")
	require.Contains(t, got.out, "cluster.nodes=3 network.loss=0%: 10 of 10 runs passed (100%)\n")
	require.FileExists(t, "plots/downtime-heat.svg")
	page, err := os.ReadFile("a.html")
	require.NoError(t, err)
	require.Contains(t, string(page), "(10 never recovered)</text>")
	require.NotRegexp(t, `(src|href)=`, string(page))

	rows, err := csv.NewReader(strings.NewReader(raftsim(t, append(args, "--csv")...).out)).ReadAll()
	require.NoError(t, err)
	require.Len(t, rows, 5)
	require.Equal(t, []string{"2", "1%", "10", "true", "1", "10"}, rows[2][:6])

	got = raftsim(t, "sweep", "a.yaml", "--vary", `expect.failover="< 1ms"`)
	require.Equal(t, console.ExitViolation, got.code)
	require.Contains(t, got.out, "expected failover < 1ms, but there was no leader for")
}

func TestSweepRefusesBeforeRunning(t *testing.T) {
	inFolder(t, map[string]string{"a.yaml": leaderCrash})
	for args, want := range map[string]string{
		"--vary cluster.node=3":                         `did you mean "nodes"?`,
		"--vary cluster.heartbeat=10ms,1s":              "with cluster.heartbeat=1s:",
		"--vary cluster.nodes=3 --vary cluster.nodes=5": "vary each key once",
		"--vary cluster.nodes":                          "want KEY=A,B,C",
		"--report missing/a.html":                       "--report",
		"--report a.yaml":                               "would overwrite an input",
		"--csv a.csv":                                   "redirect",
	} {
		got := raftsim(t, strings.Fields("sweep a.yaml "+args)...)
		require.Equal(t, console.ExitUsage, got.code, args)
		require.Contains(t, got.err, want)
		require.Empty(t, got.out)
	}
}

// cancelOnWrite interrupts a command when it prints its first result.
type cancelOnWrite context.CancelFunc

func (cancel cancelOnWrite) Write(p []byte) (int, error) {
	cancel()
	return len(p), nil
}

func TestInterruptedSweepIsNoPass(t *testing.T) {
	inFolder(t, map[string]string{"a.yaml": leaderCrash})
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	var stderr strings.Builder
	s := console.Streams{Out: cancelOnWrite(cancel), Err: &stderr, Still: true}
	require.Equal(t, console.ExitInconclusive, Execute(ctx, []string{"sweep", "a.yaml", "--vary", "cluster.nodes=3,5"}, s))
	require.Contains(t, stderr.String(), "interrupted after 10 of 20 runs")
}

func TestSweepNamesTheGapOfOneCombination(t *testing.T) {
	inFolder(t, map[string]string{"x.yaml": calm +
		"timeline: [{during: 0s..300ms, cut: {from: all, to: all, messages: [RequestPreVote]}}]\n"})
	out := exits(t, console.ExitPass, "sweep x.yaml --seeds 1..20 --vary cluster.pre_vote=false,true")
	require.Regexp(t, `cluster.pre_vote=false: not tested in any .*: cut: `, out)
	require.NotContains(t, out, "cluster.pre_vote=true: not tested")
}

func TestSweepSummaryHasDowntimeAndSupportedPercentiles(t *testing.T) {
	inFolder(t, map[string]string{"a.yaml": leaderCrash})
	const command = "sweep a.yaml@duration=1.5s --vary cluster.pre_vote=false,true --seeds "
	require.NotRegexp(t, `median +p99`, exits(t, console.ExitPass, command+"1..99"))
	require.Regexp(t, `mean failover +median +p99 +max +mean downtime +max\s`,
		exits(t, console.ExitPass, command+"1..100"))
}

func TestSweepGivesTheSeedOfAWarning(t *testing.T) {
	inFolder(t, map[string]string{"x.yaml": `
name: x
duration: 4s
expect: [{leader: elected}, {elections: ">= 1", subject: etcd}]
`})
	out := exits(t, console.ExitPass, "sweep x.yaml --seeds 7..8 --vary expect.1.subject=raftsim,etcd")
	require.Regexp(t, `warning in 2 of 4 runs: .*\n  replay: .*subject=etcd'? --seed 7\n`, out)
	require.Equal(t, 1, strings.Count(out, "warning in"))
}

func TestSweepComparesWithTheFirstRow(t *testing.T) {
	inFolder(t, map[string]string{"a.yaml": leaderCrash})
	const command = "sweep a.yaml@clients.count=0 --vary cluster.heartbeat=20ms,80ms"
	out := exits(t, console.ExitPass, command+" --seeds 1..40 --plots plots")
	require.Regexp(t, `^(.*passed.*\n  worst: .*\n\n){2}comparison .*\n  heartbeat +passed`, out)
	require.Regexp(t, `bytes .* -\S+ +-\S+\.\.-\S+\n`, exits(t, console.ExitPass, command+" --seeds 1..40 --details"))
	require.Regexp(t, `80ms against cluster.heartbeat=20ms:\n  lower: .*messages -\d\d%, bytes`, out)
	require.FileExists(t, "plots/syncs-difference.svg")
	require.Contains(t, exits(t, console.ExitPass, command+" --json"), `"difference":{"differing":10,"direction":"lower"`)
	require.Contains(t, exits(t, console.ExitPass, command+" --csv"), ",lower,")
	require.Contains(t, exits(t, console.ExitPass, command+" --seeds 1..9"), "too few seeds")

	out = exits(t, console.ExitPass, "sweep a.yaml --vary about=a,b --plots same --report same.html --details")
	require.Contains(t, out, "no clear difference")
	for _, text := range []string{out, contentOf(t, "same/syncs-difference.svg"), contentOf(t, "same.html")} {
		require.Contains(t, text, "(0 of 10 pairs differ)")
		require.NotContains(t, text, "0..0")
	}
}

func TestSweepAcceptsKnownFailures(t *testing.T) {
	inFolder(t, map[string]string{
		"a.yaml":     leaderCrash + `expect: {during: 1s..2s, failover: "< 1ms"}`,
		"known.yaml": "- {check: timing, code: failover, note: slow}",
	})
	out := exits(t, console.ExitPass, "sweep a.yaml --known known.yaml")
	require.Contains(t, out, "10 failed with a known cause\n")
	require.Regexp(t, `known: .*failover in 10 runs`, out)
	exits(t, console.ExitViolation, "sweep a.yaml@expect.commits=0 --known known.yaml")
	exits(t, console.ExitUsage, "sweep a.yaml --known missing.yaml")
}

func TestSweepMarksTheOutagesAfterALateFirstLeader(t *testing.T) {
	inFolder(t, map[string]string{"a.yaml": leaderCrash})
	const command = "sweep a.yaml@duration=8s@timeline.0.crash=all@timeline.0.for=100ms " +
		"--vary cluster.election_timeout=150ms..300ms,2s..4s"
	out := exits(t, console.ExitPass, command)
	require.Equal(t, 1, strings.Count(out, "10 had no leader yet at 1s"), out)
	require.Contains(t, out, "mean first_leader")
	require.Regexp(t, `unknown, .*failover, .*downtime, .*latency_max`, out)

	out = exits(t, console.ExitPass, strings.Replace(command, "a.yaml", "a.yaml@start=ready", 1))
	require.NotContains(t, out, "had no leader yet")
	require.Regexp(t, `higher: failover .* downtime `, out)
}

func TestSweepLeavesSettlingOutOfItsCounts(t *testing.T) {
	inFolder(t, map[string]string{"a.yaml": "{name: a, duration: 3s, timeline: [{at: 0s, timeouts: {heartbeat: 1s}}]}"})
	var row struct{ Elections, Messages struct{ Max float64 } }
	require.NoError(t, json.Unmarshal([]byte(raftsim(t, "sweep", "a.yaml", "--seeds", "1..3", "--json").out), &row))
	require.InDelta(t, 14, row.Elections.Max, 6, "a term lasts at least 150ms")
	require.InDelta(t, 150, row.Messages.Max, 100)
}

func TestSweepCitesTheLinesOfARepeat(t *testing.T) {
	inFolder(t, map[string]string{"x.yaml": `name: x
duration: 3s
timeline:
  - repeat: 50
    timeline:
      - {at: 0s, await: {name: winner, event: elected}}
      - {after: winner, for: 500ms, pause: node(winner)}
`})
	out := exits(t, console.ExitPass, "sweep x.yaml --seeds 1..3 --vary cluster.election_timeout=900ms..1800ms,1s..2s")
	require.Equal(t, 1, strings.Count(out, "lines 6 and 7"), out)
	require.NotRegexp(t, `line \d`, out)
}

func TestLongerOutageRaisesAPercentileOfASweep(t *testing.T) {
	inFolder(t, map[string]string{"s.yaml": "name: s\nduration: 10s\nclients: {count: 1, rate: 40/s, timeout: 10s}\n" +
		"timeline: [{during: 2s..5s, disk: {sync: 1ms}, on: followers}, {at: 0s, timeout: n1}]"})
	for values, want := range map[string]string{
		"100ms,3s": "higher: .*latency_p99", "3s,100ms": "lower: .*latency_p99",
		"100ms,1ms": "lower: .*latency_p99",
	} {
		require.Regexp(t, want, raftsim(t, "sweep", "s.yaml", "--seeds=1..10", "--vary=timeline.0.disk.sync="+values).out)
	}
}
