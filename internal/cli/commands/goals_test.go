package commands

import (
	"encoding/csv"
	"encoding/json"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/stretchr/testify/require"

	"raftsim/internal/cli/console"
	"raftsim/internal/util/cmdline"
	"raftsim/scenarios"
	"raftsim/scenarios/suite"
)

// startsLate elects n1 at a time that only the timeline and the latency decide, evenly between 100ms and 900ms.
const startsLate = `duration: 2s
seeds: 1..40
cluster: {election_timeout: 20s..30s}
network: {latency: 5ms}
clients: {count: 1, timeout: 2s}
timeline: [{at: 100ms..900ms, timeout: n1}]
`

const (
	metShare    = startsLate + `expect: [{members: [n1, n2, n3]}, {first_leader: "< 800ms", seeds: 50%}]`
	missedShare = startsLate + `expect: [{members: [n1, n2, n3]}, {first_leader: "< 300ms", seeds: 90%}]`
)

func TestShareHasOneVerdictEverywhere(t *testing.T) {
	if os.Getenv(asGoTest) != "" {
		suite.Scenario(t, "goal.yaml", scenarios.Options{})
		return
	}
	for _, c := range []struct {
		text, says string
		code       int
		outcome    scenarios.GoalOutcome
	}{
		{metShare, `in 50% of the seeds: \d+ of 40 missed it, and 20 may`, console.ExitPass, scenarios.GoalMet},
		{missedShare, `but \d+ of 40 missed it, and 4 may`, console.ExitViolation, scenarios.GoalMissed},
		{
			startsLate + `expect: {first_leader: "< 2s", seeds: 99%}`, "0 of 40 missed it, and it takes\\s+100\\s+to\\s+tell",
			console.ExitInconclusive, scenarios.GoalUndecided,
		},
	} {
		inFolder(t, map[string]string{"goal.yaml": c.text})
		for _, flag := range []string{"--workers=1", "--details", "--first"} {
			got := raftsim(t, "run", "goal.yaml", "--junit=r.xml", flag)
			require.Equal(t, c.code, got.code, got.out)
			require.Regexp(t, c.says, got.out+got.err)
			junit, err := os.ReadFile("r.xml")
			require.NoError(t, err)
			require.Regexp(t, c.says, string(junit))
			require.Equal(t, c.code == console.ExitViolation, strings.Contains(string(junit), "<failure"))
		}

		all := records(t, raftsim(t, "run", "goal.yaml", "--json").out)
		last := all[len(all)-1]
		require.Equal(t, c.outcome, last.Goals[0].Outcome)
		require.Empty(t, last.Unreached)
		require.Equal(t, c.code, raftsim(t, "sweep", "goal.yaml").code)

		cmd := process(t, "-test.v", "-test.run=^"+t.Name()+"$")
		cmd.Env = append(os.Environ(), asGoTest+"=Scenario")
		out, err := cmd.Output()
		require.Equal(t, c.code == console.ExitPass, err == nil, "%s", out)
		require.Regexp(t, c.says, string(out))
	}
}

func TestFewerSeedsLeaveAShareUntested(t *testing.T) {
	inFolder(t, map[string]string{"goal.yaml": startsLate + `expect: {first_leader: "< 50ms", seeds: 90%}`})
	const gap = `not tested: +first_leader < 50ms in 90% of the seeds: 1 of 1 missed it`
	require.Regexp(t, gap, exits(t, console.ExitPass, "run goal.yaml --seed 7"))
	require.Contains(t, exits(t, console.ExitPass, "replay goal.yaml --seed 7"), "@expect.seeds=100%")
	exits(t, console.ExitViolation, "replay goal.yaml@expect.seeds=100% --seed 7")
	exits(t, console.ExitViolation, "run goal.yaml --seeds 7..8")
	exits(t, console.ExitInconclusive, "sweep goal.yaml --seed 7")
	out := exits(t, console.ExitInconclusive, "fuzz goal.yaml --deadlines --count 3")
	require.Contains(t, out, "expect.seeds is not checked")
	exits(t, console.ExitViolation, "fuzz goal.yaml@expect.seeds=100% --deadlines --count 3")
}

func TestMissedShareReplaysAndShrinks(t *testing.T) {
	inFolder(t, map[string]string{"goal.yaml": missedShare})
	out := exits(t, console.ExitViolation, "run goal.yaml")
	for verb, code := range map[string]int{"replay": console.ExitViolation, "shrink": console.ExitPass} {
		printed := regexp.MustCompile(verb + `: +(.*)`).FindStringSubmatch(out)
		require.NotNil(t, printed, out)
		c := cmdline.Parse(printed[1])
		got := exits(t, code, fmt.Sprint(c.Verb, " ", c.Scenario, " ", c.Seeds))
		require.Contains(t, got, "expected first_leader < 300ms, but")
	}
}

func TestRetestOfAMissedShare(t *testing.T) {
	// With its own two seeds, the file would be undecided.
	text := strings.Replace(missedShare, "1..40", "1..2", 1)
	inFolder(t, map[string]string{"goal.yaml": text})
	remembering(t, nil, console.ExitViolation, "run goal.yaml --seeds 1..30")
	saveAs(t, "old.json", raftsim(t, "run", "goal.yaml", "--seeds", "1..30", "--json").out)
	for _, c := range []struct {
		old, edit, says string
		code            int
	}{
		{"", "", "still fails: goal/first_leader < 300ms in 90% of the seeds", console.ExitViolation},
		{"90%", "5%", "no longer expects", console.ExitInconclusive},
		{"900ms", "200ms", "no failure in 30 runs, and the goal was met", console.ExitPass},
	} {
		saveAs(t, "goal.yaml", strings.Replace(text, c.old, c.edit, 1))
		for _, command := range []string{"retest old.json", "retest"} {
			require.Contains(t, remembering(t, nil, c.code, command), c.says, command)
		}
	}
}

func lastLine(text string) string {
	return text[strings.LastIndex(strings.TrimSuffix(text, "\n"), "\n")+1:]
}

// twoGoals has a limit that a latency of 50ms misses, and a share that every latency meets.
var twoGoals = map[string]string{
	"goals/fast.yaml": "name: fast\n" + startsLate + `expect: {during: 1500ms..2s, latency: {p50: "< 100ms"}}`,
	"goals/slow.yaml": "name: slow\nabout: <b>bold</b>\n" + startsLate + `expect: {first_leader: "> 160ms", seeds: 50%}`,
}

func TestSweepNamesTheSettingsThatMeetEveryGoal(t *testing.T) {
	inFolder(t, twoGoals)
	got := raftsim(t, "sweep", "goals", "--vary", "network.latency=5ms,10ms,50ms", "--report", "r.html")
	require.Equal(t, console.ExitViolation, got.code)
	require.Equal(t, "2 of 3 meet every goal: 5ms; 10ms\n", lastLine(got.out))
	require.Regexp(t, `50ms +FAIL +40 missed: \d+ms +\d+ms\n`, got.out)

	page, err := os.ReadFile("r.html")
	require.NoError(t, err)
	require.Contains(t, string(page), `<h1 class="answer">2 of 3 meet every goal: 5ms; 10ms</h1>`)
	require.Equal(t, 2, strings.Count(string(page), `class="limit"`))
	require.Contains(t, string(page), "sweep goals --vary &#39;network.latency=5ms,10ms,50ms&#39;")
	require.Contains(t, string(page), "with the seeds 1..40")
	require.Contains(t, string(page), "Deployment of fast, slow, apart from latency")
	require.NotContains(t, string(page), "<b>")

	got = raftsim(t, "sweep", "goals", "--vary", "network.latency=90ms,50ms,70ms")
	require.Regexp(t, `^no setting meets every goal; nearest: 50ms \(misses p50 latency < 100ms, with \d+ms\) and 70ms`,
		lastLine(got.out))

	out := raftsim(t, "sweep", "goals", "--vary", "network.latency=5ms,50ms", "--csv").out
	rows, err := csv.NewReader(strings.NewReader(out)).ReadAll()
	require.NoError(t, err)
	require.Equal(t, []string{"network.latency", "verdict", "goal1_name", "goal1_outcome"}, rows[0][:4])
	require.Equal(t, []string{"50ms", "violation", "fast:8: p50 latency < 100ms", "missed"}, rows[2][:4])
}

func TestSweepRefusesAPathThatOneFileCannotTake(t *testing.T) {
	inFolder(t, map[string]string{"a.yaml": metShare, "b.yaml": "duration: 1s"})
	got := raftsim(t, "sweep", "a.yaml", "b.yaml", "--vary", "timeline.0.at=10ms,20ms")
	require.Equal(t, console.ExitUsage, got.code)
	require.Contains(t, got.err, "b.yaml")
	require.Empty(t, got.out)
}

// The first limit ends most runs before the second is checked, and the figures must not depend on that.
func TestSweepFiguresAreThoseOfTheRuns(t *testing.T) {
	const second = `{first_leader: "< 500ms", seeds: 75%}`
	inFolder(t, map[string]string{
		"plain.yaml": startsLate + "expect: [" + second + "]",
		"goal.yaml":  startsLate + "expect: [{by: 200ms, leader: elected}, " + second + "]",
	})
	var times []float64
	for _, r := range records(t, raftsim(t, "run", "plain.yaml", "--json").out) {
		times = append(times, *r.FirstLeaderS)
	}
	slices.Sort(times)
	misses, _ := slices.BinarySearch(times, 0.5)

	var object struct {
		Goals []struct {
			Figure           float64
			Examined, Missed int
		}
	}
	require.NoError(t, json.Unmarshal([]byte(raftsim(t, "sweep", "goal.yaml", "--json").out), &object))
	g := object.Goals[1]
	require.InDelta(t, times[29], g.Figure, 1e-9)
	require.Equal(t, []int{40, 40 - misses}, []int{g.Examined, g.Missed})
}

func TestEightGoalsFitAScreen(t *testing.T) {
	files := map[string]string{}
	for i := range 8 {
		files[fmt.Sprint("goals/", i, ".yaml")] = fmt.Sprint("name: a-goal-with-the-number-", i, "\n", metShare)
	}
	inFolder(t, files)
	out := raftsim(t, "sweep", "goals", "--seeds", "1..4", "--vary", "cluster.election_timeout=20s..30s,21s..31s").out
	for line := range strings.Lines(out) {
		require.LessOrEqual(t, utf8.RuneCountInString(line), 121, line)
	}
	require.Equal(t, 8, strings.Count(out, "< 800ms in 50%"))
}

func TestSweepIsNoPassIfEverySettingIsInconclusive(t *testing.T) {
	inFolder(t, map[string]string{
		"a.yaml": metShare, "b.yaml": "duration: 3s\nseeds: 1..2\nclients: {count: 1}\ntimeline: [{at: 1s, crash: all}]",
	})
	got := raftsim(t, "sweep", "a.yaml", "b.yaml")
	require.Equal(t, console.ExitInconclusive, got.code)
	require.Contains(t, lastLine(got.out), "no setting is known to meet every goal")
}

func TestPlacedClientsSurviveFuzzingAndShrinking(t *testing.T) {
	inFolder(t, map[string]string{"far.yaml": `
duration: 3s
cluster: {nodes: 4}
network:
  regions: {us: [n1, n2, c1], eu: [n3, n4, c2], ap: [c3]}
  links: [{between: [us, eu], latency: 15ms}, {between: [ap, all], latency: 100ms}]
clients: {count: 3}
expect: {on: region(ap), latency: "< 200ms"}`})
	exits(t, console.ExitPass, "shrink far.yaml --seed 1 -o minimal.yaml")
	minimal, err := os.ReadFile("minimal.yaml")
	require.NoError(t, err)
	require.Contains(t, string(minimal), "on: region(ap)")
	require.Contains(t, string(minimal), "{between: [ap, all], latency: 100ms}")

	for _, strategy := range []string{"", " --strategy timeouts"} {
		exits(t, console.ExitPass, "fuzz far.yaml --count 20"+strategy)
		printed := raftsim(t, strings.Fields("fuzz far.yaml --print --seed 3"+strategy)...).out
		f, err := scenarios.Parse("printed.yaml", []byte(printed))
		require.NoError(t, err, printed)
		require.Equal(t, "ap", f.Scenario.ClientRegions()[2].Name)
	}
}
