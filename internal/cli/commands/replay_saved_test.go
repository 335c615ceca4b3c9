package commands

import (
	"encoding/binary"
	"encoding/json"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"unicode/utf16"

	"github.com/stretchr/testify/require"

	"raftsim/internal/cli/console"
)

var suggestedSearch = regexp.MustCompile(`(?m)^  search: raftsim (.*)$`)

// followSearch runs the search command that an output suggests.
func followSearch(t *testing.T, output string) said {
	t.Helper()
	m := suggestedSearch.FindStringSubmatch(output)
	require.NotNil(t, m, output)
	return raftsim(t, strings.Fields(m[1])...)
}

// seedWithout returns the first seed from a given one with which a scenario does not fail a check.
func seedWithout(t *testing.T, check, scenario string, from uint64) string {
	t.Helper()
	scenario, _, _ = strings.Cut(scenario, "  - violates:")
	seed := from
	for ; runOf(t, scenario, seed).Property == check; seed++ {
		require.Less(t, seed, from+1000, "every seed fails %s", check)
	}
	return strconv.FormatUint(seed, 10)
}

func TestOldTraceThatLostItsFailure(t *testing.T) {
	const trace = "trace.txt"
	text := contents(t, "testdata/1ff3bd4/trace.txt")
	lost := seedWithout(t, "counts", scenarioOfTrace(text), 101)
	inFolder(t, map[string]string{trace: strings.Replace(text, "seed: 101", "seed: "+lost, 1)})
	found := raftsim(t, "replay", trace)
	require.Regexp(t, `differs from the trace from event \d+ on`, found.err)
	require.Contains(t, found.err, "seed "+lost+" no longer shows the recorded counts/too-little-progress")
	require.Equal(t, console.ExitViolation, found.code)
	require.Contains(t, found.out, "expected commits >= 1 from 400ms to 600ms, but there were 0")
	_, verdict, _ := strings.Cut(found.out, "(quick-failover, seed ")
	seed, _, _ := strings.Cut(verdict, ";")
	require.Equal(t, found.out, raftsim(t, "replay", trace, "--seed", seed).out)

	require.Contains(t, raftsim(t, "shrink", trace).out, "violates: counts")
	require.Contains(t, raftsim(t, "shrink", trace, "--search", "100").out, "violates: counts")
}

func TestOldMinimalFileThatLostItsFailure(t *testing.T) {
	const minimal = "minimal.yaml"
	text := contents(t, "testdata/1ff3bd4/minimal.yaml")
	lost, other := seedWithout(t, "linearizability", text, 5), seedWithout(t, "linearizability", text, 1)
	inFolder(t, map[string]string{
		minimal:      strings.Replace(text, "seeds: 5", "seeds: "+lost, 1),
		"fixed.yaml": strings.Replace(text, "drift: -50%", "drift: -0.01%", 1),
	})
	const shown = "PASS: the scenario expects this failure"
	codes := map[string]int{"run ": console.ExitViolation, "replay --seed " + other + " ": console.ExitInconclusive}
	for command, code := range codes {
		out := exits(t, code, command+minimal+" --details")
		require.Contains(t, out, "no longer shows")
		require.Contains(t, followSearch(t, out).out, shown)
	}
	require.Regexp(t, shown+`(?s:.*)found it again with seed`, exits(t, console.ExitPass, "replay "+minimal))
	got := raftsim(t, "replay", "--details", "fixed.yaml", "--search", "1")
	require.Equal(t, console.ExitInconclusive, got.code)
	require.Contains(t, got.err, "no seed of 1 violates linearizability")
}

func TestOldTraceInAnyEncoding(t *testing.T) {
	text := contents(t, "testdata/7ff84d8/trace.txt")
	windows := "\ufeff" + strings.ReplaceAll(text, "\n", "\r\n")
	wide, err := binary.Append(nil, binary.LittleEndian, utf16.Encode([]rune(windows)))
	require.NoError(t, err)
	inFolder(t, map[string]string{"trace.txt": text})
	plain := raftsim(t, "replay", "trace.txt")
	if reproduces(t, text, 3) {
		require.Empty(t, plain.err)
		require.Contains(t, plain.out, "split vote")
	} else {
		requireChangedRun(t, plain)
	}
	for name, encoded := range map[string]string{"BOM": windows, "UTF-16": string(wide)} {
		saveAs(t, "trace.txt", encoded)
		require.Equal(t, plain, raftsim(t, "replay", "trace.txt"), name)
	}
}

func TestReplayOddsAsJSON(t *testing.T) {
	// The vote splits if the selector picks n2 and n3, as it does with seed 3 and not with seed 2.
	inFolder(t, map[string]string{"impatient.yaml": `
name: impatient
duration: 2s
cluster: {nodes: 3, election_timeout: 500ms..1s, heartbeat: 50ms}
timeline: [{at: 160ms, timeout: n1}, {at: 160ms, timeout: random(2)}]
expect: {by: 300ms, leader: elected}
`})
	got := raftsim(t, "replay", "impatient.yaml", "--seed", "3", "--odds", "50", "--json")
	require.Equal(t, console.ExitViolation, got.code)
	var record struct {
		Verdict string
		Odds    struct {
			Certain int `json:"certain_event"`
			Points  []struct{ Event, Failed int }
		}
	}
	require.NoError(t, json.Unmarshal([]byte(got.out), &record))
	require.Equal(t, "violation", record.Verdict)
	certain := record.Odds.Certain
	require.Contains(t, got.out, `"odds":{"reruns":50,"certain_event":`+strconv.Itoa(certain)+
		`,"event":`+strconv.Itoa(certain)+
		`,"description":"the scenario forces an election timeout on n2 and n3","points":[{"event":0,`)
	require.Subset(t, record.Odds.Points, []struct{ Event, Failed int }{{certain - 1, 20}, {certain, 50}})

	got = raftsim(t, "replay", "impatient.yaml", "--seed", "2", "--odds", "5", "--json")
	require.Zero(t, got.code)
	require.NotContains(t, got.out, "odds")
}

func TestPassingReplayPrintsATimeline(t *testing.T) {
	inFolder(t, map[string]string{"busy.yaml": `
name: busy
duration: 6s
timeline:
  - {at: 0s, timeout: n1}
  - {during: 1s..2s, crash: n1}
  - {at: 3s, join: n4}
  - {repeat: 20, every: 50ms, timeline: [{during: 4s..4010ms, partition: [n4, rest]}]}
`})
	require.Regexp(t, `timeline:
 .* forces an election timeout on n1
 .* n1 becomes leader of term 1
    1.000000s  n1 crashes
 .* n[23] becomes leader of term \d
    2.000000s  n1 starts
(.*\n)+ .* n4 joins as a voter
    4.000000s  the network is partitioned into n4 \| n1, n2 and n3
    4.010000s  the partition that began at 4s ends
(.*\n){13} +… and 25 more
--log .* --open .*
PASS .*
$`, raftsim(t, "replay", "--details", "busy.yaml", "--seed", "1").out)
}
