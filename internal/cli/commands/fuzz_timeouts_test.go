package commands

import (
	"context"
	"encoding/json"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/fuzz"
	"raftsim/internal/cli/console"
	"raftsim/internal/engine/verdict"
	"raftsim/scenarios"
)

const slowCluster = `name: slow
duration: 5s
cluster: {nodes: 4, election_timeout: 1s..2s, heartbeat: 200ms}
network: {latency: 40ms}
timeline: [{at: 1s, wipe: n1}]
`

func TestTimeoutFuzzingTakesTheUsersCluster(t *testing.T) {
	inFolder(t, map[string]string{"slow.yaml": slowCluster})
	for args, want := range map[string][]string{
		"slow.yaml --strategy timeouts":                        {"nodes: 4", "timeout: 1s..2s", "latency: 40ms"},
		"slow.yaml@cluster.heartbeat=70ms --strategy timeouts": {"nodes: 4", "heartbeat: 70ms"},
		"slow.yaml --strategy timeouts --nodes 7":              {"nodes: 7", "heartbeat: 200ms"},
		"--strategy timeouts --nodes 7":                        {"nodes: 7"},
		"fuzz-timeouts@cluster.election_timeout=4s..5s":        {"timeout: 4s..5s"},
		"fuzz-timeouts@network.latency=90ms@clients.keys=9":    {"latency: 90ms", "keys: 9"},
	} {
		for _, seed := range []string{"1", "2", "3"} {
			got := raftsim(t, strings.Fields("fuzz --print --seed "+seed+" "+args)...)
			require.NotContains(t, got.out, "wipe")
			for _, line := range want {
				require.Contains(t, got.out, line+"\n", "%s: %s", args, got.err)
			}
		}
	}
	for args, want := range map[string]string{
		"slow.yaml --strategy aimed":                "generates its own clusters",
		"slow.yaml --strategy timeouts --deadlines": "needs the scenario's timeline",
		"fuzz-timeouts --strategy random":           "remove --strategy",
		"fuzz-timeouts@duration=1s":                 "generates duration",
		"fuzz-timeouts@heartbeat=1s":                "did you mean cluster.heartbeat?",
	} {
		got := raftsim(t, strings.Fields("fuzz --count 1 "+args)...)
		require.Equal(t, console.ExitUsage, got.code, args)
		require.Contains(t, got.err, want)
	}
}

func TestTimeoutFuzzingReportsItsWorstOutage(t *testing.T) {
	inFolder(t, map[string]string{"slow.yaml": slowCluster})
	got := raftsim(t, "fuzz", "slow.yaml", "--strategy", "timeouts", "--count", "30")
	require.Equal(t, console.ExitPass, got.code, got)
	require.Contains(t, got.out, "slow.yaml:5: timeline is not used")
	require.Regexp(t, "(?s)tested:.*worst outage", got.out)
	require.NotContains(t, got.out, "replay:")
	outage := regexp.MustCompile(`worst outage: .* for \d[\d.]*s .*1s..2s\)\n +raftsim (.*)`)
	found := outage.FindStringSubmatch(got.out)
	require.NotNil(t, found, got.out)
	require.Equal(t, console.ExitPass, raftsim(t, strings.Fields(found[1])...).code)
}

func TestUnusedKeysAreGapsInJSON(t *testing.T) {
	inFolder(t, map[string]string{"slow.yaml": slowCluster})
	const want = "slow.yaml:5: timeline is not used"
	for _, verb := range []string{"run", "replay"} {
		var record struct{ Warnings, Gaps json.RawMessage }
		got := raftsim(t, verb, "fuzz-timeouts-on:slow.yaml", "--seed", "20", "--json")
		require.NoError(t, json.Unmarshal([]byte(got.out), &record))
		require.NotContains(t, string(record.Warnings), want)
		require.Contains(t, string(record.Gaps), want)
	}
}

// warnedRuns gives every generated run a warning, and runs the follow-ups with some options.
func warnedRuns(t *testing.T, followUps scenarios.Options) scenarios.Options {
	t.Helper()
	return scenarios.Options{Elsewhere: func(path string, source []byte, seed uint64, _ scenarios.Options) verdict.Result {
		if source != nil {
			file, err := scenarios.Parse(path, source)
			require.NoError(t, err)
			return file.Run(seed, followUps)
		}
		file, err := scenarios.Load(path)
		require.NoError(t, err)
		r := file.Run(seed, scenarios.Options{})
		r.Deviations = []verdict.Failure{{
			ID: "promises/election-late", Property: "promises", Code: "election-late", At: time.Second,
		}}
		return r
	}}
}

func TestTimeoutFuzzingFollowsUpOnWarnings(t *testing.T) {
	for want, followUps := range map[string]scenarios.Options{
		`followed up on promises/election-late: no new violation in 60 further runs`:             {},
		`(?s)replay follow-up-4.yaml --seed 4.*continued from it failed with no-panic.*1 failed`: panicking(),
	} {
		inFolder(t, nil)
		f := fuzzFlags{strategy: fuzz.Timeouts, now: time.Now, options: warnedRuns(t, followUps)}
		f.count.Value = 8
		got := running(t.Context(), func(ctx context.Context, s console.Streams) error { return fuzzWorlds(ctx, s, f) })
		require.Regexp(t, want, got.out)
	}
}

func TestTimeoutFuzzingKeepsLastingSettings(t *testing.T) {
	const command = "fuzz x.yaml --strategy timeouts "
	file := func(entry string) {
		inFolder(t, map[string]string{"x.yaml": "{name: x, duration: 5s, timeline: [{at: 0s, " + entry + "}]}"})
	}
	for entry, want := range map[string]string{
		"disk: {sync: 17ms}":               "disk_sync: 17ms",
		"disk: {sync: 17ms}, on: n2":       "disk: {sync: 17ms}\n    on: n2",
		"network: {latency: 17ms}":         "\n  latency: 17ms",
		"network: {latency: 17ms, to: n1}": "{latency: 17ms, from: all, to: n1}",
		"apply: 17ms":                      "apply: 17ms",
	} {
		file(entry)
		require.Contains(t, exits(t, console.ExitPass, command+"--print --seed 1 --skip-faults slow-disk"), want)
		out := exits(t, console.ExitPass, command+"--count 20")
		require.Contains(t, out, "worst outage")
		require.NotContains(t, out, "not used")
	}
	file("disk: {sync: 800ms}")
	require.Contains(t, exits(t, console.ExitInconclusive, command+"--count 3"), "syncs of 800ms")
	file("for: 1s, disk: {sync: 800ms}")
	require.Contains(t, exits(t, console.ExitPass, command+"--count 3"), "timeline is not used")
}

func TestTimeoutFuzzingDropsReplacedSettings(t *testing.T) {
	for _, c := range []struct {
		first, later string
		kept         bool
	}{
		{"disk: {sync: 17017us}", "at: 2s, disk: {sync: 1ms}", false},
		{"disk: {sync: 17017us}, on: n1", "at: 2s, disk: {sync: 1ms}", false},
		{"network: {latency: 17017us, loss: 1%}", "at: 2s, network: {latency: 1ms}", false},
		{"network: {loss: 17.017%}", "at: 2s, network: {loss: 0%}", false},
		{"timeouts: {heartbeat: 17017us}", "at: 2s, timeouts: {heartbeat: 50ms}", false},
		{"apply: 17017us", "at: 2s, apply: 1ms", false},
		{"disk: {sync: 17017us}", "during: 2s..3s, disk: {sync: 1ms}", true},
		{"disk: {sync: 17017us}, on: n1", "at: 2s, disk: {sync: 1ms}, on: n2", true},
		{"network: {latency: 17017us, loss: 100%}", "at: 2s, network: {loss: 0%}", true},
		{"network: {loss: 17.017%, to: n1}", "at: 2s, network: {loss: 0%, to: n2}", true},
	} {
		text := "{name: x, duration: 5s, timeline: [{at: 0s, " + c.first + "}, {" + c.later + "}]}"
		inFolder(t, map[string]string{"x.yaml": text})
		out := exits(t, console.ExitPass, "fuzz x.yaml --strategy timeouts --print --seed 1")
		if c.kept {
			require.Regexp(t, `17\.?017`, out, text)
		} else {
			require.NotRegexp(t, `17\.?017`, out, text)
		}
	}
}
