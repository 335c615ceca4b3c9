package commands

import (
	"encoding/json"
	"encoding/xml"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/assess"
	"raftsim/internal/campaign/testrun"
	"raftsim/internal/campaign/triage"
	"raftsim/internal/campaign/userfile"
	"raftsim/internal/cli/console"
	"raftsim/internal/model/obligation"
	"raftsim/internal/util/tier"
	"raftsim/scenarios"
)

// usersScenario generates a file as a user might write it. Its parts pass, fail with some or all seeds, have no effect,
// or cannot be checked.
func usersScenario(seed uint64) string {
	random := rand.New(rand.NewPCG(seed, 0))
	first := 1 + random.IntN(5000)
	text := fmt.Sprintf("name: s%d\nduration: 1s\nseeds: %d..%d\ncluster: {nodes: %d}\n",
		seed, first, first+1+random.IntN(4), 3+random.IntN(3))
	section := func(key string, items ...string) {
		text += key + ":\n"
		for _, i := range random.Perm(len(items))[:1+random.IntN(2)] {
			text += "  - " + items[i] + "\n"
		}
	}
	section("timeline",
		"{during: 500ms..700ms, stop: n3}", "{during: 400ms..600ms, crash: leader}", "{at: 900ms, restart: n2}",
		"{during: 100ms..800ms, pause: n1}", "{during: 300ms..900ms, partition: [[n1], rest]}",
		"{during: 200ms..600ms, cut: {from: all, to: all, messages: [RequestPreVote]}}")
	section("expect",
		fmt.Sprintf("{by: %dms, leader: elected}", 150+random.IntN(200)), "sometimes: [all-down]", "always: safety",
		"history: linearizable", `latency: "< 2s"`, `elections: "< 3"`, "{by: end, replicas: identical}",
		`commits: "> 999"`)
	if random.IntN(2) == 0 || strings.Contains(text, "latency") {
		text += "clients: {count: 1, rate: 10/s}\n"
	}
	return text
}

const asGoTest = "RAFTSIM_TEST_RUNS_SCENARIOS"

func TestCommandsAgree(t *testing.T) {
	if os.Getenv(asGoTest) == "" {
		checkAgreement(t, 1, 30)
		return
	}
	found, err := userfile.Scenarios("suite")
	require.NoError(t, err)
	runner := testrun.New(t, testrun.Config{Commands: func(*testing.T, *scenarios.Result) string { return "" }})
	for _, path := range found.Paths {
		file, err := scenarios.Load(path)
		require.NoError(t, err)
		t.Run(file.Scenario.Name, func(t *testing.T) { runner.Run(t, assess.Test{File: file}) })
	}
}

func TestCommandsAgreeOnManyScenarios(t *testing.T) {
	tier.Require(t, tier.CI)
	checkAgreement(t, 1001, 1300)
}

func checkAgreement(t *testing.T, first, last uint64) {
	pathOf := func(seed uint64) string {
		return fmt.Sprintf("suite/%ss%d.yaml", strings.Repeat("d/", int(seed%3)), seed)
	}
	files := map[string]string{}
	for seed := first; seed <= last; seed++ {
		files[pathOf(seed)] = usersScenario(seed)
	}
	inFolder(t, files)
	exits(t, console.ExitViolation, "run suite --junit all.xml --details")
	require.Len(t, junitCases(t, "all.xml"), len(files))

	exe, err := os.Executable()
	require.NoError(t, err)
	cmd := exec.CommandContext(t.Context(), exe, "-test.v", "-test.run=^TestCommandsAgree$")
	cmd.Env = append(os.Environ(), asGoTest+"=1")
	out, err := cmd.Output()
	require.Error(t, err)

	codes, noted := map[int]bool{}, 0
	for seed := first; seed <= last; seed++ {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			path := pathOf(seed)
			t.Log(files[path])
			run := raftsim(t, "run", "--details", path, "--junit", "r.xml")
			codes[run.code], noted = true, noted+len(notesIn(run.out))
			requireGoTestAgrees(t, string(out), seed, run)
			requireJUnitAgrees(t, junitCases(t, "r.xml")[0], run)
			requireJSONAndReplayAgree(t, path, run)
			requireRetestAgrees(t, path, run)
			requireFuzzAgrees(t, path, run)
		})
	}
	require.Equal(t, map[int]bool{console.ExitPass: true, console.ExitViolation: true, console.ExitInconclusive: true},
		codes)
	require.NotZero(t, noted)
}

var neverExercised = regexp.MustCompile(`not tested(?: in any of the \d+ runs that passed)?: ` +
	`((?:line |clients|history|network|liveness|failover|a working cluster).*) \(.*\)`)

func notesIn(text string) (notes []string) {
	for _, match := range neverExercised.FindAllStringSubmatch(text, -1) {
		notes = append(notes, match[1])
	}
	return notes
}

func junitCases(t *testing.T, path string) []xmlCase {
	var report xmlReport
	require.NoError(t, xml.Unmarshal([]byte(contentOf(t, path)), &report))
	return report.Suites[0].Cases
}

func requireGoTestAgrees(t *testing.T, out string, seed uint64, run said) {
	name := fmt.Sprintf("TestCommandsAgree/s%d", seed)
	require.Contains(t, out, "=== RUN   "+name+"\n")
	log := "" // the test's own lines, before and after the subtests of its failing seeds
	for section := range strings.SplitSeq(out, "=== ") {
		if header, lines, _ := strings.Cut(section, "\n"); strings.HasSuffix(header, " "+name) {
			log += lines
		}
	}
	require.Equal(t, run.code == console.ExitPass, strings.Contains(out, "--- PASS: "+name+" "))
	require.Equal(t, notesIn(run.out), notesIn(log))
}

func requireJUnitAgrees(t *testing.T, c xmlCase, run said) {
	require.Equal(t, run.code == console.ExitPass, strings.Contains(run.out, "all passed"), run.out)
	require.Equal(t, run.code == console.ExitViolation, c.Failure != nil)
	require.Equal(t, run.code == console.ExitInconclusive, c.Error != nil)
	require.Equal(t, notesIn(run.out), notesIn(c.Output))
}

// codeOf returns the exit code that follows from the JSON of some runs.
func codeOf(verdicts map[scenarios.Verdict]uint64, gaps []assess.ObligationRecord) int {
	var plan obligation.Plan
	for _, gap := range gaps {
		if gap.Required {
			plan.Add(obligation.Obligation{Need: obligation.Once})
		}
	}
	return obligation.Decide(triage.Runs(verdicts), plan).Outcome.ExitCode()
}

func requireJSONAndReplayAgree(t *testing.T, path string, run said) {
	got := raftsim(t, "run", path, "--json")
	require.Equal(t, run.code, got.code)
	verdicts, notes := map[scenarios.Verdict]uint64{}, []string{}
	var unmet []assess.ObligationRecord
	for _, r := range records(t, got.out) {
		verdict := scenarios.Verdict(r.Verdict)
		verdicts[verdict]++
		unmet = r.Unmet
		verdicts[scenarios.Violation] += uint64(len(r.Unreached))
		replay := fmt.Sprint("replay --details ", path, " --seed ", r.Seed)
		text := exits(t, codeOf(map[scenarios.Verdict]uint64{verdict: 1}, r.Gaps), replay)
		require.Contains(t, text, r.Fingerprint)
		if verdict == scenarios.Pass {
			require.Equal(t, r.NotExercised, notesIn(text))
			notes = append(notes, r.NotExercised...)
		}
	}
	require.Equal(t, run.code, codeOf(verdicts, unmet))
	require.Subset(t, notes, notesIn(run.out))
	if run.code == console.ExitViolation {
		saveAs(t, "records.jsonl", got.out)
		exits(t, console.ExitViolation, "retest records.jsonl")
	}
}

// requireRetestAgrees allows retest to be stricter than run, because it also tries fresh seeds. It does not
// require the file's steps, because a fix may remove the event that one awaits.
func requireRetestAgrees(t *testing.T, path string, run said) {
	got := raftsim(t, "retest", path, "--failed", "9/9", "--json")
	var record retestRecord
	require.NoError(t, json.Unmarshal([]byte(got.out), &record), got.err)
	lacksOnlySteps := strings.Contains(run.out, "no run has carried out") &&
		!strings.Contains(run.out, "no run has tested")
	if (got.code == console.ExitPass && !lacksOnlySteps) || run.code == console.ExitViolation {
		require.Equal(t, run.code, got.code, got.out)
	}
	if got.code != console.ExitViolation {
		require.Equal(t, notesIn(run.out), notesIn(strings.Join(record.NotExercised, "\n")))
	}
}

// requireFuzzAgrees compares the notes that hold at any timing. fuzz drops the deadlines, so no variation fails.
func requireFuzzAgrees(t *testing.T, path string, run said) {
	got := raftsim(t, "fuzz", path, "--count", "2", "--junit", "f.xml", "--details", "--strict=false")
	unshown := got.code == console.ExitInconclusive && strings.Contains(got.out, "no run has tested linearizability")
	require.True(t, got.code == console.ExitPass || unshown, got.out+got.err)
	notes := notesIn(got.out + got.err)
	c := junitCases(t, "f.xml")[0]
	require.Equal(t, "runs that passed", c.Name)
	require.Equal(t, notes, notesIn(c.Output))
	for _, note := range notesIn(run.out) {
		if strings.Contains(note, ": stop: ") || strings.Contains(note, ": cut: ") {
			require.Contains(t, notes, note)
		}
	}
}

func TestRetestRunsTheSeedsOfTheFile(t *testing.T) {
	inFolder(t, map[string]string{"x.yaml": impatient + "seeds: 1..5\n"})
	require.Contains(t, exits(t, console.ExitViolation, "retest x.yaml"), "replay x.yaml --seed 3 --failure")
	require.Contains(t, exits(t, console.ExitViolation, "retest x.yaml --seed 5"), "replay x.yaml --seed 3 --failure")
}

func TestRetestCountsKnownFailures(t *testing.T) {
	inFolder(t, map[string]string{
		"all.yaml": tooEarly, "some.yaml": impatient + "seeds: 1..5\n",
		"known.yaml": "- {check: leader-elected, code: never-elected}\n",
	})
	const flags = " --known known.yaml --failed 1/4"
	require.Regexp(t, `all \d+ runs failed with a known cause`,
		exits(t, console.ExitInconclusive, "retest all.yaml"+flags))
	require.Regexp(t, `of which \d+ failed with a known cause`, exits(t, console.ExitPass, "retest some.yaml"+flags))
}

func TestUnreachedStateIsNamedByEveryCommand(t *testing.T) {
	inFolder(t, map[string]string{"x.yaml": calm + "  - sometimes: [all-down]\n"})
	for _, command := range []string{"run", "retest"} {
		require.Contains(t, exits(t, console.ExitViolation, command+" x.yaml"), `no seed reached "all-down"`)
	}
	for _, command := range []string{"run --details", "replay"} {
		require.Contains(t, exits(t, console.ExitPass, command+" x.yaml --seed 1"), `no run reached "all-down"`)
	}
}

func TestOutputsThatWouldNotBeWrittenAreRefused(t *testing.T) {
	inFolder(t, map[string]string{"x.yaml": calm, "a.info": "TN:\nSF:a.go\nDA:1,1\nend_of_record\n"})
	require.Contains(t, exits(t, console.ExitUsage, "fuzz --seed 1 --print --junit r.xml"), "--print runs nothing")
	require.Contains(t, exits(t, console.ExitUsage, "merge a.info --cover b.info --junit r.xml"), "need a results file")
	for _, flag := range []string{"--json", "--junit r.xml", "--reports r", "--coverage"} {
		require.Contains(t, exits(t, console.ExitUsage, "run x.yaml --check-determinism "+flag), "cannot be combined")
	}
}

func TestRetestRepeatsTheWarningsOfRun(t *testing.T) {
	inFolder(t, map[string]string{"x.yaml": `
name: x
duration: 4s
seeds: 1..2
expect: [{leader: elected}, {commits: 0, subject: etcd}]
`})
	const warning = "warning in 2 of 2 runs: x: line 5 is expected only of etcd"
	for _, command := range []string{"run --details", "retest --failed 9/9", "retest --failed 9/9 --json"} {
		require.Contains(t, exits(t, console.ExitPass, command+" x.yaml"), warning)
	}
}

func TestRetestNamesTheSavedRunsThatItLeavesOut(t *testing.T) {
	inFolder(t, map[string]string{"fixed.yaml": tooEarly, "x.yaml": `
name: x
duration: 1s
seeds: 1..2
timeline: [{at: 500ms, crash: all}]
expect: {replicas: identical}
`})
	saveAs(t, "records.jsonl", raftsim(t, "run", "fixed.yaml", "x.yaml", "--json").out)
	out := exits(t, console.ExitViolation, "retest records.jsonl")
	require.Equal(t, 1, strings.Count(out, "not retested"), out)
	require.Contains(t, out, "x.yaml: cannot check replicas-identical")
}
