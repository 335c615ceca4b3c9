package commands

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/recall"
	"raftsim/internal/cli/console"
	"raftsim/internal/cli/load"
	"raftsim/raft/nodeenv"
	"raftsim/raft/raftdef"
	"raftsim/raft/replica"
	"raftsim/scenarios/subject"
)

// panicsIf returns a Raft whose n1 panics at its first boot if a condition holds.
func panicsIf(message string, condition func(nodeenv.Env, nodeenv.Options) bool) *subject.Subject {
	boot := func(id raftdef.NodeID, env nodeenv.Env, o nodeenv.Options) (nodeenv.Process, error) {
		if id == 1 && env.Now() == 0 && condition(env, o) {
			panic(message)
		}
		return replica.New(o)(id, env)
	}
	return &subject.Subject{Name: "mine", Boot: boot}
}

// unlucky fails a quarter of the seeds. Two values of draw have no failing seed in common, like a build and its edit.
func unlucky(draw uint64, message string) *subject.Subject {
	return panicsIf(message, func(env nodeenv.Env, _ nodeenv.Options) bool { return env.Draw("bug", 4) == draw })
}

// printedReplay returns the arguments of the last replay command in an output.
func printedReplay(t *testing.T, output string) string {
	t.Helper()
	all := regexp.MustCompile(`replay: +raftsim replay (.*)`).FindAllStringSubmatch(output, -1)
	require.NotEmpty(t, all, output)
	return all[len(all)-1][1]
}

const brief = "name: brief\nduration: 400ms\ncluster: {nodes: 1}\n"

// saveInEveryForm finds a panic, and returns the printed command's arguments and the name of a run in a results file.
func saveInEveryForm(t *testing.T) (printed, place string) {
	inFolder(t, map[string]string{"brief.yaml": brief})
	buggy := unlucky(1, "bug")
	printed = printedReplay(t, remembering(t, buggy, 1, "run brief.yaml --seeds 1..40"))
	require.Regexp(t, `^brief.yaml --seed \d+ --failure no-panic/panic$`, printed)
	trace := remembering(t, buggy, 1, "replay --trace "+printed)
	require.Contains(t, trace, "\nfailed with \"no-panic/panic\"\n")
	saveAs(t, "trace.txt", trace)
	saveAs(t, "old-trace.txt", strings.Replace(trace, "failed with \"no-panic/panic\"\n", "", 1))
	// An earlier release stored no code in its commands.
	saveAs(t, "night.jsonl", fmt.Sprintf(`{"raftsim_fuzz":1,"strategy":"swarm","shard":"1/1","subject":"mine"}
{"failure":{"place":0,"seed":%s,"verdict":"violation","property":"no-panic","code":"panic","scenario":%q}}
{"totals":{"next":1,"runs":1,"violations":1}}
`, strings.Fields(printed)[2], brief))
	return printed, "night.jsonl:0"
}

func TestSavedFailureIsFoundAfterAnEdit(t *testing.T) {
	printed, place := saveInEveryForm(t)
	edited := unlucky(2, "bug")
	for _, saved := range []string{printed, place, "trace.txt", "old-trace.txt", ""} {
		require.NotContains(t, remembering(t, unlucky(1, "bug"), 1, "replay "+saved), "no longer")
		out := remembering(t, edited, 1, "replay "+saved)
		seed := regexp.MustCompile(`found it again with seed (\d+) `).FindStringSubmatch(out)
		require.NotNil(t, seed, out)
		require.Contains(t, out, "FAIL: no-panic/panic (brief, seed "+seed[1]+";")
		require.NotContains(t, out, "another")
		require.Contains(t, remembering(t, edited, 0, "shrink --runs 20 "+saved), "with seed "+seed[1]+".")
	}
	bare, _, _ := strings.Cut(printed, " --failure")
	require.Contains(t, remembering(t, edited, 0, "replay "+bare), "\nPASS")
	require.Contains(t, remembering(t, unlucky(2, "other"), 1, "replay"), "the recorded code but another cause")
}

func TestLostFailureIsNoPass(t *testing.T) {
	printed, place := saveInEveryForm(t)
	for _, saved := range []string{printed, place, "trace.txt", ""} {
		out := remembering(t, mine(""), console.ExitInconclusive, "replay "+saved)
		require.Contains(t, out, "\nNOT REPRODUCED: the recorded no-panic/panic (")
		require.NotContains(t, out, "PASS")
		check := regexp.MustCompile(`check a fix: raftsim (.*)`).FindStringSubmatch(out)
		require.NotNil(t, check, out)
		require.Contains(t, remembering(t, mine(""), 0, check[1]+" --failed 9/9"), "gone: no-panic/panic")
	}
	require.Contains(t, remembering(t, mine(""), console.ExitInconclusive, "replay --details "+place),
		"  not reproduced\n")
	require.Contains(t, remembering(t, mine(""), console.ExitInconclusive, "replay --json "+place), `"reproduced":false`)
	require.Contains(t, remembering(t, mine(""), console.ExitInconclusive, "shrink "+place), "raftsim retest")
}

func TestMinimalFileThatIsNotReproducedIsInconclusive(t *testing.T) {
	const text = "duration: 1s\nexpect: [{violates: election-safety}]\nseeds: "
	inFolder(t, map[string]string{"one.yaml": text + "7", "several.yaml": text + "1..3"})
	for _, args := range []string{"one.yaml", "one.yaml --seed 7", "one.yaml --search 3", "several.yaml"} {
		require.NotContains(t, exits(t, console.ExitInconclusive, "replay "+args), "FAIL")
		exits(t, console.ExitInconclusive, "shrink "+args)
	}
	exits(t, console.ExitViolation, "run one.yaml")
}

func TestAnotherFailureIsNotTheRecordedOne(t *testing.T) {
	_, place := saveInEveryForm(t)
	saveAs(t, "night.jsonl", strings.Replace(contentOf(t, "night.jsonl"), `"code":"panic"`, `"code":"halt"`, 1))
	require.Contains(t, remembering(t, unlucky(1, "bug"), 1, "replay "+place),
		"FAIL: no-panic/panic, not the recorded no-panic/halt")
	require.Regexp(t, `(?s)has another failure: no-panic.*NOT REPRODUCED`,
		remembering(t, unlucky(2, "bug"), console.ExitInconclusive, "replay "+place))
	remembering(t, unlucky(2, "bug"), console.ExitInconclusive, "replay --search 40 "+place)
}

func TestCampaignPrintsLastingCommands(t *testing.T) {
	inFolder(t, nil)
	buggy, edited := unlucky(1, "bug"), unlucky(2, "bug")
	for _, line := range []string{"fuzz --count 40 --first --out night.jsonl", "merge night.jsonl"} {
		printed := printedReplay(t, remembering(t, buggy, 1, line))
		require.Regexp(t, `^night.jsonl:\d+ --seed \d+ --failure no-panic/panic$`, printed)
		remembering(t, edited, 1, "replay "+printed)
	}
	printed := printedReplay(t, remembering(t, buggy, 1, "fuzz --count 40 --first"))
	pinned := "seed-" + strings.Fields(printed)[2] + ":fuzz"
	require.Contains(t, remembering(t, edited, 1, "replay "+printed), " of "+pinned+"\n")
	require.Contains(t, remembering(t, edited, 1, "retest "+printed), "replay "+pinned+" ")
}

func TestChangedGeneratorIsNoEdit(t *testing.T) {
	for _, campaign := range []string{"fuzz", "fuzz --strategy timeouts", "fuzz calm.yaml"} {
		inFolder(t, map[string]string{"calm.yaml": calm})
		remembering(t, panicsIf("bug", func(nodeenv.Env, nodeenv.Options) bool { return true }), 1, campaign+" --count 1")
		// Only the earlier generator chose this heartbeat.
		buggy := panicsIf("bug", func(_ nodeenv.Env, o nodeenv.Options) bool {
			return o.Timeouts.Heartbeat.Microseconds() == 41_001
		})
		memory := load.Memory(console.Streams{Program: console.Program{Subject: buggy, ResultDir: "cache"}})
		require.NoError(t, memory.Update(func(last *recall.Result) {
			run := &last.Findings[0].Runs[0]
			require.Len(t, run.Fingerprint, 16)
			run.Text, run.Symptom.Faults = "name: earlier\nduration: 1s\ncluster: {heartbeat: 41001us}\n", nil
		}))
		require.Contains(t, remembering(t, buggy, 1, "replay"), "(earlier, seed ")
		printed := printedReplay(t, remembering(t, buggy, 1, "retest"))
		require.Contains(t, remembering(t, buggy, 1, "replay "+printed), "(earlier, seed ")
		require.NotContains(t, remembering(t, mine(""), 0, "retest --failed 9/9 --keep tests"), "differs")
		remembering(t, buggy, 1, "run tests")
	}
}

func TestFuzzerInputBecomesARegressionTest(t *testing.T) {
	const input = "testdata/fuzz/FuzzFaults/input"
	inFolder(t, map[string]string{input: "go test fuzz v1\n[]byte(\"\\x0a\\x03\\xfa\\x32\")\n"})
	remembering(t, mine(""), 0, "retest --failed 10/40 --keep tests "+input)
	remembering(t, mine(""), 0, "run tests")
	require.Contains(t, remembering(t, mine(""), console.ExitInconclusive, "replay "+input), "NOT REPRODUCED")
	for draw := range uint64(2) { // at most one of them fails seed 1
		remembering(t, unlucky(draw, "bug"), 1, "replay "+input)
		remembering(t, unlucky(draw, "bug"), 1, "run tests --first")
	}
}
