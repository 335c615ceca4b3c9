package commands

import (
	"context"
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/fuzz"
	"raftsim/internal/cli/console"
	"raftsim/internal/engine/observe"
	"raftsim/internal/failure"
	"raftsim/internal/model/script"
	wirecheck "raftsim/internal/wire/check"
	"raftsim/raft/raftdef"
	"raftsim/scenarios"
	"raftsim/sim"
)

// requireShort checks the size and the words of a default result, and returns its last line.
func requireShort(t *testing.T, out string, most int) string {
	t.Helper()
	lines := strings.Split(strings.TrimSuffix(out, "\n"), "\n")
	require.LessOrEqual(t, len(lines), most, out)
	require.NotRegexp(t, `…|not shown|exemption|obligation|the subject|\bstages?\b|\bshapes?\b|situation`, out)
	return lines[len(lines)-1]
}

func TestShortPassSaysWhatWasTested(t *testing.T) {
	inFolder(t, map[string]string{"calm.yaml": calm, "idle.yaml": "name: idle\nduration: 1s\nseeds: 1\n"})
	got := mysim(t, correctSubject(), "run", "--effort", "quick")
	require.Regexp(t, `^PASS \(\d+ of \d+ rules tested(, \d of them in part)?; \d+ runs in `, requireShort(t, got.out, 12))
	require.Regexp(t, `^tested: +elections, log replication, crash recovery`, got.out)
	require.Regexp(t, `\nnot tested: .*--effort normal`, got.out)

	got = mysim(t, correctSubject(), "run", "--effort", "quick", "--skip-faults", "crash")
	require.NotRegexp(t, `(?m)^tested:.*crash recovery`, got.out)
	require.Regexp(t, `\nnot tested: +crash recovery: it needs the fault crash(?s:.*)\nPASS `, got.out)

	withoutDeclaration(t)
	require.Regexp(t, `^tested: +the built-in Raft: (?s:.*) reads and writes are linearizable`,
		raftsim(t, "run", "calm.yaml").out)
	require.NotContains(t, exits(t, console.ExitPass, "run idle.yaml"), "linearizable")
	require.Regexp(t, `not tested: +client reads and writes`, exits(t, console.ExitPass, "run idle.yaml"))
}

func TestWhatCannotExistIsNoGap(t *testing.T) {
	inFolder(t, nil)
	under := correctSubject()
	require.Contains(t, mysim(t, under, "run", "--effort", "quick").out, "new addresses")
	under.Declared.Inapplicable = []string{"move"}
	require.NotContains(t, mysim(t, under, "run", "--effort", "quick").out, "new addresses")
}

func TestResultWithManyBugsFitsAScreen(t *testing.T) {
	inFolder(t, nil)
	sites := []func(string){ // panics at one site are one bug
		func(text string) { panic(text) },
		func(text string) { panic(text) },
		func(text string) { panic(text) },
		func(text string) { panic(text) },
		func(text string) { panic(text) },
		func(text string) { panic(text) },
		func(text string) { panic(text) },
		func(text string) { panic(text) },
		func(text string) { panic(text) },
		func(text string) { panic(text) },
		func(text string) { panic(text) },
		func(text string) { panic(text) },
		func(text string) { panic(text) },
	}
	under := costlySubject(func(id raftdef.NodeID, world *sim.World) {
		if world.Boots(id) > 1 {
			k := int(world.Event()) % len(sites)
			sites[k](fmt.Sprintf("bug%c %s", 'a'+rune(k), strings.Repeat("with a long message ", 8)))
		}
	})
	got := mysim(t, under, "run")
	require.Equal(t, console.ExitViolation, got.code)
	require.Regexp(t, `^FAIL: no-panic/panic and \d+ other failures `, requireShort(t, got.out, 40))
	next := regexp.MustCompile(`replay: +go run \S+ (.*)`).FindStringSubmatch(got.out)[1]
	bug := regexp.MustCompile(`bug[a-z] with`)
	require.Equal(t, bug.FindString(got.out), bug.FindString(mysim(t, under, strings.Fields(next)...).out))
}

func TestShortFailureStatesItsFindingOnce(t *testing.T) {
	inFolder(t, map[string]string{"calm.yaml": calm})
	first := running(t.Context(), runs(runFlags{first: true, options: lying()}, "calm.yaml"))
	require.Regexp(t, `^FAIL: linearizability/`, requireShort(t, first.out, 10))
	require.Equal(t, 1, strings.Count(first.out, "raftsim "), "one next command")

	finding, _, _ := strings.Cut(first.out, "\n")
	replayed := running(t.Context(), replays(lying(), "calm.yaml"))
	require.Equal(t, 1, strings.Count(replayed.out, finding), replayed.out)
	require.Regexp(t, `\nafter a fix: raftsim retest .*\n\nFAIL: linearizability/.*\n$`, replayed.out)
	require.NotContains(t, replayed.out, "fingerprint")
	require.Contains(t, running(t.Context(), replays(lying(), "calm.yaml", "--details")).out, "fingerprint")
}

func TestUnfinishedRepeatIsOneGap(t *testing.T) {
	inFolder(t, map[string]string{"x.yaml": `name: x
duration: 4s
seeds: 1
timeline:
  - repeat: 100
    timeline:
      - {at: 0s, await: {name: winner, event: elected}}
      - {after: winner, for: 50ms, crash: node(winner)}
`})
	for _, flag := range []string{"--details", "--details=false"} {
		out := raftsim(t, "run", "x.yaml", flag).out
		require.Len(t, regexp.MustCompile(`not tested.*\blines? \d`).FindAllString(out, -1), 1, out)
		require.Regexp(t, `lines 7 and 8: only \d+ of 100 rounds took place`, out)
	}
}

const warningID = "durable-promises/second-vote-for-leader"

// warning returns options with which every run gets a warning, after an assertion has failed if fails is set.
func warning(fails bool) scenarios.Options {
	return scenarios.Options{Script: func(r *scenarios.Run) {
		r.At(500*time.Millisecond, func() {
			if fails {
				r.Watch().Report(&failure.Kind{Check: script.Assertion, Code: "mine", Detail: "false"}, failure.Fields{})
			}
			observe.Warn(r.Watch(), wirecheck.VoteForLeader, failure.Fields{Node: 1, Peer: 1, Other: 2, Term: 1})
		})
	}}
}

func TestWarningAppearsOnceInEveryOutput(t *testing.T) {
	withoutDeclaration(t)
	inFolder(t, map[string]string{
		"calm.yaml": calm, "known.yaml": "- {check: durable-promises, code: second-vote-for-leader}",
	})
	const command = "raftsim replay calm.yaml --seed 1 --failure " + warningID
	f := runFlags{options: warning(false)}
	f.junit.Value = "r.xml"
	got := running(t.Context(), runs(f, "calm.yaml"))
	require.Zero(t, got.code)
	require.Regexp(t, `^PASS with 1 warning \(4 runs`, requireShort(t, got.out, 11))
	require.Equal(t, 1, strings.Count(got.out, "refuses every other candidate\n"), got.out)
	require.Contains(t, got.out, command)
	report, err := os.ReadFile("r.xml")
	require.NoError(t, err)
	require.Contains(t, string(report), "warning in 4 runs: "+warningID)

	f.json = true
	got = running(t.Context(), runs(f, "calm.yaml"))
	require.Equal(t, command, records(t, got.out)[0].Deviations[0].Replay)
	require.Contains(t, got.err, "all passed, with 1 warning")

	f.json, f.known.Value = false, "known.yaml"
	got = running(t.Context(), runs(f, "calm.yaml"))
	require.NotContains(t, got.out, "warning")
	require.Contains(t, got.out, warningID+" in 4 runs")
}

func TestReplayExplainsAWarningWithoutFailing(t *testing.T) {
	inFolder(t, map[string]string{"calm.yaml": calm})
	for selection, last := range map[string]string{"": "PASS with 1 warning", warningID: "WARNING: " + warningID} {
		got := running(t.Context(), replays(warning(false), "calm.yaml", "--failure="+selection))
		require.Zero(t, got.code, got.err)
		require.Regexp(t, `^warning: n1 voted (?s:.*)\n`+last+`.*\n$`, got.out)
	}
	got := running(t.Context(), replays(warning(false), "calm.yaml", "--failure", warningID, "--json"))
	require.Equal(t, string(scenarios.Stopped), records(t, got.out)[0].Verdict)

	got = running(t.Context(), replays(warning(true), "calm.yaml", "--failure", warningID))
	require.Equal(t, console.ExitViolation, got.code, "the warning must not hide an earlier failure")
}

func TestShortCampaignEndsWithItsVerdict(t *testing.T) {
	inFolder(t, nil)
	require.Regexp(t, `^PASS \(20 runs `, requireShort(t, raftsim(t, "fuzz", "--count", "20").out, 8))
	require.Regexp(t, `\nFAIL: no-panic/panic \(2 runs .*\n$`, mysim(t, broken(), "fuzz", "--count", "2").out)
}

func TestCampaignAndMergePrintAWarningOnce(t *testing.T) {
	inFolder(t, nil)
	f := fuzzFlags{strategy: fuzz.Swarm, now: time.Now, options: warning(false)}
	f.count.Value, f.out.Value, f.out.Given = 3, "r.jsonl", true
	got := running(t.Context(), func(ctx context.Context, s console.Streams) error { return fuzzWorlds(ctx, s, f) })
	for _, out := range []string{got.out, raftsim(t, "merge", "r.jsonl").out} {
		require.Equal(t, 1, strings.Count(out, "--failure "+warningID), out)
		require.Regexp(t, `with 1 warning.*\n$`, out)
	}
}
