package commands

import (
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/cli/console"
	"raftsim/internal/util/phrase"
)

func TestReplay(t *testing.T) {
	withoutDeclaration(t)
	inFolder(t, map[string]string{"calm.yaml": calm, "impatient.yaml": impatient})
	got := raftsim(t, "replay", "--details", "calm.yaml", "--seed", "2")
	require.Zero(t, got.code)
	require.Empty(t, got.err)
	require.Regexp(t, `^calm  seed 2  pass
  1\.\d+s of virtual time, \d+ events, \d+ commits, 1 election, term 1
  \d+ operations, 0 with unknown outcome, fingerprint [0-9a-f]{16}
available: .*
( .*\n)?timeline:
    0\.\d{6}s  n\d becomes leader of term 1
--log .*, --open .*
PASS \(calm, seed 2\)
$`, got.out)

	got = raftsim(t, "replay", "--details", "impatient.yaml", "--seed", "3")
	require.Equal(t, 1, got.code)
	require.Regexp(t, `(?s)^impatient.yaml:7: expected a leader .*
impatient  seed 3  violation
impatient.yaml:7: expected a leader by 300ms, but .* \(leader-elected/never-elected, t=0\.300s, event \d+\)
`, got.out)

	again := records(t, raftsim(t, "replay", "impatient.yaml", "--seed", "3", "--json").out)
	swept := records(t, raftsim(t, "run", "impatient.yaml", "--seed", "3", "--json").out)
	require.Len(t, again, 1)
	again[0].WallS, swept[0].WallS = 0, 0
	require.Equal(t, swept, again, "a replay is the run that was swept")
}

func TestReplayStartsWithTheFinding(t *testing.T) {
	got := raftsim(t, "replay", "--details", "lease-beyond-bound", "--seed", "2")
	require.Zero(t, got.code)
	require.Regexp(t, `^client \d+ read \S+ from k1 after .*;\n  outside .*\nas expected, linearizability fails`, got.out)
	require.NotContains(t, got.out, "for example")
	require.NotContains(t, got.out, "where:")
}

// Of a file that expects a violation the run to look into is the first that shows it, and need not be looked for.
func TestAFileThatExpectsAViolationIsReplayedWithASeedThatShowsIt(t *testing.T) {
	expecting := func(seeds string) string { return impatient + "  - violates: leader-elected\nseeds: " + seeds + "\n" }
	inFolder(t, map[string]string{"third.yaml": expecting("1..5"), "never.yaml": expecting("5,1..2"), "only.yaml": expecting("4")})

	given := raftsim(t, "replay", "--details", "third.yaml", "--seed", "3")
	require.Zero(t, given.code, given.err)
	require.Contains(t, given.out, "as expected, leader-elected fails")
	given.err = "third.yaml: seed 3 is the first of 1..5 that violates leader-elected\n"
	require.Equal(t, given, raftsim(t, "replay", "--details", "third.yaml"))
	shrunk := raftsim(t, "shrink", "third.yaml")
	require.Zero(t, shrunk.code)
	require.Contains(t, shrunk.out, "Shrunk from third.yaml with seed 3.")
	require.Contains(t, shrunk.err, given.err)

	given = raftsim(t, "replay", "--details", "never.yaml", "--seed", "5")
	require.Equal(t, 3, given.code)
	require.Regexp(t, `no seed of 5,1..2 violates leader-elected\n.*\nfound it again with seed 3 `,
		raftsim(t, "replay", "--details", "never.yaml").err)

	require.Equal(t, raftsim(t, "replay", "only.yaml", "--seed", "4"), raftsim(t, "replay", "only.yaml"))
}

var logged = regexp.MustCompile(`^ +\d+\.\d{6}s  (.*)\n$`)

// --log prints the nodes' lines to the letter, and what the scenario did as lines of its own.
func TestReplayLog(t *testing.T) {
	withoutDeclaration(t)
	got := raftsim(t, "replay", "leader-failure", "--seed", "7", "--log=all")
	require.Zero(t, got.code)
	var nodes, own []string
	for line := range strings.Lines(got.out) {
		m := logged.FindStringSubmatch(line)
		if m == nil {
			require.Regexp(t, `^(leader-failure  seed 7  pass|  |available:|PASS)`, line, "what follows the log")
			continue
		}
		if rest, is := strings.CutPrefix(m[1], "scenario: "); is {
			own = append(own, rest)
			continue
		}
		require.Regexp(t, `^Node n[1-5] `, m[1])
		nodes = append(nodes, m[1])
	}
	for _, form := range []string{
		`^Node n\d timed out, starting election$`,
		`^Node n\d sends RPC RequestVote to Node n\d$`,
		`^Node n\d sends RPC AppendEntries to Node n\d$`,
		`^Node n\d becomes leader$`,
	} {
		require.NotEmpty(t, matching(nodes, form), form)
	}
	require.Len(t, matching(own, `^line \d+: crash \[n\d\]$`), 2)
	require.Len(t, matching(own, `^line \d+: \[n\d\] restart$`), 2)
}

func matching(lines []string, form string) (found []string) {
	for _, l := range lines {
		if regexp.MustCompile(form).MatchString(l) {
			found = append(found, l)
		}
	}
	return found
}

// --trace prints what is played, every event, and which one caused it.
func TestReplayTrace(t *testing.T) {
	inFolder(t, map[string]string{"calm.yaml": calm})
	got := raftsim(t, "replay", "calm.yaml", "--seed", "1", "--trace")
	require.Zero(t, got.code)
	lines := strings.Split(strings.TrimSpace(got.out), "\n")
	head := 4 + strings.Count(calm, "\n")
	require.Equal(t,
		[]string{"raftsim trace 1", "source: calm.yaml", "seed: 1", "by: " + console.Source(), "| ", "| name: calm"},
		lines[:6])
	last := slices.IndexFunc(lines, func(l string) bool { return strings.HasPrefix(l, "end of trace") })
	events, end, summary := lines[head:last], lines[last], lines[last+2]
	require.Regexp(t, `^end of trace: pass, fingerprint [0-9a-f]{16}$`, end)
	for _, l := range events {
		require.Regexp(t, `^#\d+ \S+ \S`, l)
	}
	// The totals leave out the final reads.
	virtual, err := time.ParseDuration(strings.Fields(summary)[0])
	require.NoError(t, err)
	firstRead := (virtual + time.Microsecond).String()
	before := slices.IndexFunc(events, func(l string) bool { return strings.Fields(l)[1] == firstRead })
	require.Contains(t, summary, " of virtual time, "+phrase.Count(before, "event")+",")
	require.Regexp(t, `(?m)^#\d+ \S+ n\d receives AppendEntries from n\d \(by #\d+\)$`, got.out)
}

// --at and --event stop there and show every node; a place that the run does not come to is said not to be there.
func TestReplayStops(t *testing.T) {
	inFolder(t, map[string]string{"calm.yaml": calm, "impatient.yaml": impatient})
	for _, c := range []struct {
		args  []string
		file  string
		code  int
		shows string
		says  string
	}{
		{args: []string{"--at", "500ms"}, shows: `^at 500ms, after event \d+\nn1  (follower|leader)  term 1 `},
		{args: []string{"--at", "0.5s"}, shows: `^at 500ms, after event \d+\n`},
		{args: []string{"--at", "0"}, shows: `^at 1ns, after event [3-9]\nn1  follower  term 0  vote none  leader none  boot 1\n`},
		{args: []string{"--event", "3"}, shows: `^at 0s, after event 3\nn1  follower  term 0 `},
		{args: []string{"--event", "#20"}, shows: `^at \S+ms, after event 20\n`},
		{args: []string{"--at", "1h"}, shows: `^at 1\.\d+s, after event \d+\n`,
			says: `^the run ended before 1h0m0s\n$`},
		{args: []string{"--event", "99999999"}, shows: `^at 1\.\d+s, after event \d+\n`,
			says: `^the run ended before event 99999999\n$`},
		{args: []string{"--at", "1s"}, file: "impatient.yaml", code: 1, shows: `^at 300ms, after event \d+\n`,
			says: `^the run ended before 1s\n$`},
	} {
		file, seed := "calm.yaml", "1"
		if c.file != "" {
			file, seed = c.file, "3"
		}
		got := raftsim(t, append([]string{"replay", file, "--seed", seed}, c.args...)...)
		require.Equal(t, c.code, got.code, c.args)
		require.Regexp(t, c.shows, got.out, c.args)
		require.Len(t, matching(strings.Split(got.out, "\n"), `^n\d  `), 3, "every node is shown: %v", c.args)
		if c.says == "" {
			require.Contains(t, got.out, "seed 1  stopped\n", c.args)
			require.Empty(t, got.err, c.args)
		} else {
			require.NotContains(t, got.out, "stopped", c.args)
			require.Regexp(t, c.says, got.err, c.args)
		}
	}
}

func TestReplayPanic(t *testing.T) {
	inFolder(t, map[string]string{"calm.yaml": calm})
	got := running(t.Context(), replays(panicking(), "--details", "calm.yaml"))
	require.Equal(t, 1, got.code)
	require.Regexp(t, `(?m)^no-panic: n\d panicked: out of patience \(t=0\.\d{3}s, event \d+\)$`, got.out)
	require.Contains(t, got.out, "panics.Timer")
}

// Where the history is what was wrong, replay says how to get a picture of it, and writes it; what the
// clients saw can be had of any run, and `raftsim check` comes to the same verdict.
func TestReplayHistory(t *testing.T) {
	inFolder(t, map[string]string{"calm.yaml": calm, "impatient.yaml": impatient})
	got := running(t.Context(), replays(lying(), "--details", "calm.yaml"))
	require.Equal(t, 1, got.code)
	require.Regexp(t, `(?m)^linearizability: key "k\d": client \d+`, got.out)
	require.Equal(t, "  --picture FILE draws the history\n", got.err)

	got = running(t.Context(), replays(lying(), "--details", "calm.yaml", "--picture", "p.html", "--history", "h.jsonl"))
	require.Equal(t, 1, got.code)
	require.Empty(t, got.err)
	picture, err := os.ReadFile("p.html")
	require.NoError(t, err)
	require.Contains(t, string(picture), "<html")
	require.Contains(t, string(picture), " or so")
	require.Equal(t, 1, raftsim(t, "check", "h.jsonl").code)

	got = raftsim(t, "replay", "--details", "calm.yaml", "--seed", "1", "--history", "good.jsonl",
		"--picture", "good.html")
	require.Zero(t, got.code)
	require.Equal(t, "no picture was written: the history is linearizable\n", got.err)
	require.NoFileExists(t, "good.html")
	require.Zero(t, raftsim(t, "check", "good.jsonl").code)

	got = raftsim(t, "replay", "--details", "impatient.yaml", "--seed", "3", "--picture", "p.html")
	require.Equal(t, 1, got.code)
	require.Equal(t, "no picture was written: the clients' history was not checked\n", got.err)

	got = raftsim(t, "replay", "--details", "calm.yaml", "--seed", "1", "--history", "nowhere/h.jsonl")
	require.Equal(t, 2, got.code)
	require.Contains(t, got.err, "nowhere/h.jsonl: no such file or directory")
}

var folded = regexp.MustCompile(`^ +… ([\d,]+) AppendEntries$`)

// A log is to be read: what comes all the time is counted, and told only when asked for.
func TestTheLogFoldsHeartbeats(t *testing.T) {
	inFolder(t, map[string]string{"calm.yaml": calm})
	short := raftsim(t, "replay", "calm.yaml", "--seed", "2", "--log").out
	all := raftsim(t, "replay", "calm.yaml", "--seed", "2", "--log=all").out
	require.NotContains(t, short, "sends RPC AppendEntries")
	many := 0
	for line := range strings.Lines(short) {
		if m := folded.FindStringSubmatch(strings.TrimRight(line, "\n")); m != nil {
			n, err := strconv.Atoi(strings.ReplaceAll(m[1], ",", ""))
			require.NoError(t, err)
			many += n
			continue
		}
		require.Contains(t, all, line)
	}
	require.Equal(t, strings.Count(all, "sends RPC AppendEntries"), many)
	require.Greater(t, many, 10)

	got := raftsim(t, "replay", "calm.yaml", "--seed", "2", "--log=some")
	require.Equal(t, 2, got.code)
	require.Contains(t, got.err, "--log=all")
}
