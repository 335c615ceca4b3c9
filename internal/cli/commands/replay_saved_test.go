package commands

import (
	"encoding/binary"
	"encoding/json"
	"regexp"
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

func TestOldTraceThatLostItsFailure(t *testing.T) {
	const trace = "testdata/1ff3bd4/trace.txt"
	found := raftsim(t, "replay", trace)
	require.Regexp(t, `differs from the trace from event \d+ on`, found.err)
	require.Contains(t, found.err, "seed 101 no longer shows the recorded counts/too-little-progress")
	require.Equal(t, console.ExitViolation, found.code)
	require.Contains(t, found.out, "expected commits >= 1 from 400ms to 600ms, but there were 0")
	_, verdict, _ := strings.Cut(found.out, "(quick-failover, seed ")
	seed, _, _ := strings.Cut(verdict, ";")
	require.Equal(t, found.out, raftsim(t, "replay", trace, "--seed", seed).out)

	require.Contains(t, raftsim(t, "shrink", trace).out, "violates: counts")
	require.Contains(t, raftsim(t, "shrink", trace, "--search", "100").out, "violates: counts")
}

func TestOldMinimalFileThatLostItsFailure(t *testing.T) {
	const minimal = "testdata/1ff3bd4/minimal.yaml"
	const shown = "PASS: the scenario expects this failure"
	for _, command := range []string{"run ", "replay --seed 1 "} {
		out := exits(t, console.ExitViolation, command+minimal+" --details")
		require.Contains(t, out, "no longer shows")
		require.Contains(t, followSearch(t, out).out, shown)
	}
	require.Regexp(t, shown+`(?s:.*)found it again with seed`, exits(t, console.ExitPass, "replay "+minimal))
	got := raftsim(t, "replay", "--details", minimal, "--search", "1")
	require.Equal(t, console.ExitInconclusive, got.code)
	require.Contains(t, got.err, "no seed of 1 violates linearizability")
}

func TestOldTraceInAnyEncoding(t *testing.T) {
	text := contents(t, "testdata/7ff84d8/trace.txt")
	windows := "\ufeff" + strings.ReplaceAll(text, "\n", "\r\n")
	wide, err := binary.Append(nil, binary.LittleEndian, utf16.Encode([]rune(windows)))
	require.NoError(t, err)
	files := map[string]string{"plain.txt": text, "bom.txt": windows, "utf16.txt": string(wide)}
	inFolder(t, files)
	for name := range files {
		got := raftsim(t, "replay", name)
		require.Empty(t, got.err, name)
		require.Contains(t, got.out, "split vote", name)
	}
}

func TestReplayOddsAsJSON(t *testing.T) {
	inFolder(t, map[string]string{"impatient.yaml": impatient})
	got := raftsim(t, "replay", "impatient.yaml", "--seed", "3", "--odds", "50", "--json")
	require.Equal(t, console.ExitViolation, got.code)
	var record struct {
		Verdict string
		Odds    struct {
			Points []struct{ Event, Failed int }
		}
	}
	require.NoError(t, json.Unmarshal([]byte(got.out), &record))
	require.Equal(t, "violation", record.Verdict)
	require.Contains(t, got.out, `"odds":{"reruns":50,"certain_event":3,"description":"n3 starts","points":[{"event":0,`)
	require.Subset(t, record.Odds.Points, []struct{ Event, Failed int }{{2, 42}, {3, 50}})

	got = raftsim(t, "replay", "impatient.yaml", "--seed", "1", "--odds", "5", "--json")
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
