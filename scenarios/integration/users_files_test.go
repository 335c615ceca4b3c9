package integration_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/rebuild"
	"raftsim/internal/campaign/userfile"
)

const (
	passes = "name: other-than-the-file\nduration: 1s\nseeds: 1..2\n"
	fails  = passes + "timeline: [{at: 0s, crash: [n1, n2]}]\nexpect: [{by: end, leader: elected}]\n"
)

// goTest runs TestScenarios in a directory that holds a user's files. It selects those named mine.
func goTest(t *testing.T, files map[string]string, args ...string) (out string, passed bool) {
	t.Helper()
	dir := t.TempDir()
	files[userfile.NotRun] = "mine/listed.yaml\n"
	for name, text := range files {
		path := filepath.Join(dir, name)
		require.NoError(t, os.MkdirAll(filepath.Dir(path), 0o777))
		require.NoError(t, os.WriteFile(path, []byte(text), 0o666))
	}
	args = append([]string{"-test.run=^TestScenarios$/^mine", "-test.short"}, args...)
	cmd := exec.CommandContext(t.Context(), raftTests(t), args...)
	cmd.Dir = dir
	text, err := cmd.CombinedOutput()
	require.NotContains(t, string(text), "panic:")
	return string(text), err == nil
}

// replayOf returns a pattern for the command that replays a user's file, which has its absolute path.
func replayOf(name string) string {
	file := regexp.QuoteMeta(string(filepath.Separator) + filepath.FromSlash(name))
	return `replay: go run raftsim/cmd/raftsim replay '?(/|\w:)[^\n]*` + file + `'? --seed `
}

func TestUsersFilesAreFoundAnywhere(t *testing.T) {
	names := []string{
		"mine.yaml", "mine.yml", "mine-upper.YAML", "mine/testdata/a/b.yaml", "mine/_c/d.yaml", "mine/e/.f.yaml",
	}
	files := map[string]string{"mine/listed.yaml": fails, "mine/.editor.yaml": "tabs: 4\n", "mine/notes.txt": fails}
	files["mine/.history/old.yaml"] = fails
	for _, name := range names {
		files[name] = fails
	}
	out, passed := goTest(t, files)
	require.False(t, passed)
	for _, name := range names {
		require.Regexp(t, replayOf(name), out)
	}
	require.Equal(t, len(names), strings.Count(out, "replay: "), out)
	require.NotContains(t, out, "editor")
	require.Contains(t, out, "old.yaml, which is in a hidden directory")
}

func TestUsersFilesRunFirst(t *testing.T) {
	files := map[string]string{"mine.yaml": fails}
	out, passed := goTest(t, files, "-test.run=^TestScenarios$/^(mine|basic-election)$", "-test.v")
	require.False(t, passed)
	require.Regexp(t, `(?s)`+replayOf("mine.yaml")+`.*=== RUN +TestScenarios/basic-election`, out)
}

func TestUsersFilesGetTheVerdictOfRun(t *testing.T) {
	const stop = "timeline: [{during: 500ms..800ms, stop: all}]\n"
	for name, c := range map[string]struct {
		text, want string
		passes     bool
	}{
		"pass":          {passes, "--- PASS: TestScenarios/mine", true},
		"shrunk":        {strings.Replace(fails, "expect: [", "expect: [{violates: leader-elected}, ", 1), "PASS", true},
		"not exercised": {passes + stop, "inconclusive: no run has carried out line 4: stop", false},
		"inconclusive":  {passes + stop + `expect: [{elections: "> 9"}]`, "cannot check counts", false},
		"invalid":       {"name: x\n", "duration is missing", false},
		"other subject": {passes + "subject: etcd\n", "recorded with etcd", false},
		"sometimes":     {passes + "expect: [{sometimes: all-down}]", `no seed reached "all-down"`, false},
		"all its seeds": {strings.Replace(fails, "1..2", "1..12", 1), "12 of 12 runs failed", false},
	} {
		t.Run(name, func(t *testing.T) {
			out, passed := goTest(t, map[string]string{"mine.yaml": c.text}, "-test.v")
			require.Equal(t, c.passes, passed, out)
			require.Contains(t, out, c.want)
		})
	}
}

func TestGoTestNamesEntriesWithoutEffect(t *testing.T) {
	const (
		head   = "name: mine\nduration: 3s\nseeds: 1..2\n"
		missed = "\nexpect: {by: 2s, elections: 9}"
		// All nodes lose committed entries, which ends the run.
		unsafe = "{during: 1s..1550ms, disk: {end: as-begun}}, "
		late   = `{when: {commits: ">= 5000"}, crash: n1}, {at: 0s, await: {name: a, event: compact}}, ` +
			"{during: 0s..3s, cut: {messages: InstallSnapshot}}"
	)
	run := func(timeline, rest string) string {
		out, passed := goTest(t, map[string]string{"mine.yaml": head + "timeline: [" + timeline + "]" + rest})
		require.False(t, passed, out)
		return out
	}
	const restart = "not tested in 2 of 2 runs that did not pass: line 4: restart: its nodes were not down"
	require.Contains(t, run("{at: 1s, restart: n2}", missed), restart)

	out := run(late, missed)
	require.Equal(t, 3, strings.Count(out, "the run ended while it could still take effect"), out)

	out = run("{at: 1ms, restart: n2}, "+unsafe+late, "\nclients: {count: 1}")
	require.Contains(t, out, restart)
	require.Equal(t, 1, strings.Count(out, "not tested"), out)
}

func TestGoTestFailsADeadCluster(t *testing.T) {
	const (
		head = "name: mine\nduration: 4s\nseeds: 1..2\nclients: {count: 1}\n"
		dead = head + "network: {loss: 100%}\n"
		late = head + "timeline: [{at: 1s, apply: 1h}]\n"
	)
	for _, c := range []struct{ text, flags, failure string }{
		{dead, "", `expect {first_leader: ">= 4s"}`},
		{dead + `expect: {first_leader: ">= 4s"}`, "", ""},
		{dead + "expect: {during: 0s..4s, leader: none}", "", ""},
		{dead, "-raftsim.strict=false", ""},
		{late, "-raftsim.strict=false", ""},
		{late, "", "did not work in 2 of 2 runs: no request was answered from"},
	} {
		out, passed := goTest(t, map[string]string{"mine.yaml": c.text}, strings.Fields(c.flags)...)
		require.Equal(t, c.failure == "", passed, out)
		require.Contains(t, out, c.failure)
	}
}

func TestUsersFilesKeepAllTheirSeeds(t *testing.T) {
	files := map[string]string{"mine.yaml": strings.Replace(fails, "1..2", "1..60", 1)}
	out, _ := goTest(t, files, "-test.short=false")
	require.Contains(t, out, "60 of 60 runs failed")
}

func TestGoTestRunsWhatWasAsked(t *testing.T) {
	t.Setenv(rebuild.Variable, "off")
	for args, want := range map[string]string{
		"-test.run=TestScenarios/mine/seed=906":   "--- FAIL: TestScenarios/mine/seed=906 ",
		"-test.run=TestScenarios/mine/seed=5..7":  "3 of 3 runs failed",
		"-test.run=TestScenarios/^(mine|typo)$":   "there is no subtest typo",
		"-test.run=Scenarios/mine/seed=1 -seed=9": " --seed 9 --failure ",
		"-raftsim.seed=906":                       "--- FAIL: TestScenarios/mine/seed=906 ",
		"-seeds=906":                              "write 1..906 for that many seeds, or -raftsim.seed 906 for",
		"--seed=906":                              "--- FAIL: TestScenarios/mine/seed=906 ",
		"-seeds=all":                              "(leader-elected/",
		"-raftsim.known=missing.yaml":             "missing.yaml",
		"-raftsim.only=mine":                      "use -run",
		"-raftsim.shrink":                         "minimal.yaml",
		"-test.artifacts":                         "artifacts: [",
		"-test.run=TestScenarios/mine.yaml":       "did you mean TestScenarios/mine?",
		"-test.run=TestRules/no-such-rule-at-all": "there is no subtest no-such-rule-at-all",
	} {
		out, passed := goTest(t, map[string]string{"mine.yaml": fails}, strings.Fields(args)...)
		require.False(t, passed, args)
		require.Contains(t, out, want, args)
	}
	out, passed := goTest(t, map[string]string{"mine.yaml": passes}, "-test.run=TestScenarios/mine/seed=906", "-test.v")
	require.True(t, passed, out)
	require.Contains(t, out, "--- PASS: TestScenarios/mine/seed=906 ")
}

func TestFailuresBeforeTheTimeoutAreReported(t *testing.T) {
	if testing.Short() {
		t.Skip("waits for a timeout")
	}
	files := map[string]string{"mine-a.yaml": fails, "mine-b.yaml": passes}
	out, passed := goTest(t, files, "-seeds=1..1000000000", "-test.timeout=4s")
	require.False(t, passed)
	require.Regexp(t, replayOf("mine-a.yaml"), out)
	require.Regexp(t, `stopped after [1-9]\d* of 1000000000 runs`, out)
	require.Contains(t, out, "-timeout left no time for TestScenarios/mine-b")
}
