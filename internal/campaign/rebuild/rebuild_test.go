package rebuild_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/rebuild"
	"raftsim/internal/campaign/recall"
	"raftsim/internal/util/testcache"
	"raftsim/internal/util/tier"
)

const coreMain = `package main

import (
	"os"

	"raftsim/scenarios/cli"
	"raftsim/scenarios/subject"
)

var core = subject.Stepped[*Message]{
	Name: "mine", New: New, Lacks: []string{subject.PreVote, subject.CheckQuorum, subject.FlowControl},
}.Subject()

func main() {
	os.Mkdir("started", 0o700)
	cli.Main(core)
}
`

const coreTest = `package main

import (
	"os"
	"testing"

	"raftsim/scenarios/suite"
)

func TestCore(t *testing.T) {
	t.Cleanup(func() { os.MkdirTemp(".", "cleaned-") })
	suite.Run(t, core)
}
`

// Any seed elects a leader, which a core with the bug does too early.
const (
	scenario = "name: quiet\nduration: 2s\ncluster: {nodes: 5}\n"
	correct  = "2*len(r.votes)"
	bug      = "3*len(r.votes)"
)

// coreModule writes a user's module with a copy of the small Raft. It has the bug, and an unusual name for its role.
func coreModule(t *testing.T) string {
	require.NoError(t, testcache.DependOnModule())
	root, err := filepath.Abs("../../..")
	require.NoError(t, err)
	read := func(name string) string {
		text, err := os.ReadFile(filepath.Join(root, name))
		require.NoError(t, err)
		return string(text)
	}
	edit := strings.NewReplacer("package small", "package main", correct, bug, "role", "hat")
	head := "module mine\nrequire raftsim v0.0.0\nreplace raftsim => " + strconv.Quote(root)
	t.Setenv(recall.Variable, t.TempDir())
	dir := t.TempDir()
	require.NoError(t, os.MkdirAll(filepath.Join(dir, "testdata", "scenarios"), 0o700))
	for name, text := range map[string]string{
		"go.mod": strings.Replace(read("go.mod"), "module raftsim", head, 1), "go.sum": read("go.sum"),
		"raft.go": edit.Replace(read("scenarios/subjects/small/raft.go")), "main.go": coreMain, "main_test.go": coreTest,
		"testdata/scenarios/quiet.yaml": scenario,
	} {
		require.NoError(t, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600))
	}
	return dir
}

// run returns the output of a command that must end with an exit code. env is one more variable, or "".
func run(t *testing.T, dir, env string, code int, args ...string) string {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), args[0], args[1:]...)
	cmd.Dir = dir
	cmd.Env = append(cmd.Environ(), rebuild.Variable+"=on", env)
	out, err := cmd.CombinedOutput()
	require.Equal(t, code, cmd.ProcessState.ExitCode(), "%v\n%s", err, out)
	return string(out)
}

func editCore(t *testing.T, dir, from, to string) {
	source := filepath.Join(dir, "raft.go")
	text, err := os.ReadFile(source)
	require.NoError(t, err)
	require.NoError(t, os.WriteFile(source, []byte(strings.Replace(string(text), from, to, 1)), 0o600))
}

const decidingLines = `(?s)majority.*where: (?:these lines ran .*)?n. handled RequestVoteReply.*` +
	`branch +raft.go:\d+ \+? +if 3\*len\(r.votes\).*set +raft.go:\d+ +r.hat = hat`

func TestReplayShowsTheLinesOfACore(t *testing.T) {
	tier.Require(t, tier.CI)
	dir := coreModule(t)
	run(t, dir, "", 0, "go", "build", "-ldflags=-s -w", "-o", "mine.exe")
	replay := func(env string, flags ...string) string {
		args := []string{filepath.Join(dir, "mine.exe"), "replay", "testdata/scenarios/quiet.yaml", "--seed", "1"}
		return run(t, dir, env, 1, append(args, flags...)...)
	}
	require.Regexp(t, decidingLines, replay(""))
	require.NotContains(t, replay(rebuild.Variable+"=off"), "where:")
	require.NotContains(t, replay("", "--json"), `"where"`)
	require.Regexp(t, `(?s)majority.*no source lines, because .* not in PATH`, replay("PATH="))

	t.Run("debug", func(t *testing.T) { testDebug(t, dir) })

	editCore(t, dir, bug, correct)
	require.Contains(t, replay(rebuild.Variable+"=off", "--source"), "the source has changed")
	require.NoError(t, os.Remove(filepath.Join(dir, "go.mod")))
	require.Contains(t, replay(""), "the source of mine cannot be loaded")
}

func TestGoTestWithOneSeedShowsTheLinesOfACore(t *testing.T) {
	tier.Require(t, tier.CI)
	dir := coreModule(t)
	editCore(t, dir, bug, correct)
	commitAll(t, dir)
	editCore(t, dir, correct, bug)
	run(t, dir, "", 0, "go", "test", "-c", "-vet=off", "-ldflags=-s -w", "-o", "test.exe")
	test := func(seedFlag string) string {
		return run(t, dir, "", 1, filepath.Join(dir, "test.exe"), "-test.run=TestCore/^leader-failure$", seedFlag)
	}
	out := test("-raftsim.seed=1")
	require.Regexp(t, decidingLines, out)
	require.Regexp(t, `edited raft.go:\d+ \+ +if 3\*len`, out)
	require.NotContains(t, out, "explain:")
	require.NoDirExists(t, filepath.Join(dir, "started"), "the user's main has run")
	cleaned, err := filepath.Glob(filepath.Join(dir, "cleaned-*"))
	require.NoError(t, err)
	require.Len(t, cleaned, 2, "both the test and its copy clean up")

	byName := "-test.run=TestCore/^leader-failure$/seed=777"
	require.Regexp(t, decidingLines, run(t, dir, "", 1, filepath.Join(dir, "test.exe"), byName))

	out = test("-raftsim.seeds=1..2")
	require.NotContains(t, out, "where:")
	require.Regexp(t, `explain: go test mine -run \S+ -raftsim.seed [12]\n`, out)
	run(t, dir, "", 0, "go", "build", "-ldflags=-s -w", "-o", "mine.exe")
	program := filepath.Join(dir, "mine.exe")
	require.Contains(t, run(t, dir, rebuild.Variable+"=off", 1, program, "replay"), "leader-failure")
	require.Contains(t, run(t, dir, "", 1, program, "retest"), "still fails")
}

func TestReplayShowsTheLinesOfTheBuiltInRaft(t *testing.T) {
	tier.Require(t, tier.CI)
	require.NoError(t, testcache.DependOnModule())
	out := run(t, ".", "", 1, "go", "run", "raftsim/cmd/raftsim", "replay", "leader-failure", "--seed", "1",
		"--mutant", "quorum-third")
	require.Regexp(t, `(?s)where: .*majority.go:\d+ +func Majority.*n/3`, out)
}

func TestReplayShowsTheLinesOfALibraryInTheModuleCache(t *testing.T) {
	tier.Require(t, tier.CI)
	require.NoError(t, testcache.DependOnModule())
	out := run(t, "../../../scenarios/subjects/etcd", "", 0, "go", "run", "./cmd/raftsim-etcd", "replay",
		"leader-failure", "--seed", "1", "--source", "--event", "1")
	require.Regexp(t, `(?s)where: n1 started.*raft.go:\d+ +func newRaft`, out)
}
