package child_test

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/child"
	"raftsim/internal/campaign/recall"
	"raftsim/internal/util/tier"
	"raftsim/scenarios"
	"raftsim/scenarios/cli"
	"raftsim/scenarios/subject"
	"raftsim/scenarios/suite"
)

// With this variable, the test binary is a user's program, and has the traits that it lists.
const traitsVariable, stepsVariable = "USER_TRAITS", "USER_STEPS"

func has(trait string) bool { return slices.Contains(strings.Fields(os.Getenv(traitsVariable)), trait) }

func TestMain(m *testing.M) {
	if has("command") {
		cli.Main(leases(has("bug")))
	}
	if _, isUser := os.LookupEnv(traitsVariable); has("opt-in") || !isUser {
		suite.AllowChildProcesses()
	}
	if has("locks") && os.Mkdir("lock", 0o700) != nil {
		fmt.Println("the lock is held")
		os.Exit(1)
	}
	if has("records") { // each process leaves a file that names its temporary directory
		if err := os.WriteFile(fmt.Sprint("process-", os.Getpid()), []byte(os.TempDir()), 0o600); err != nil {
			panic(err)
		}
	}
	m.Run()
}

// lease is granted for an hour. Its command is the sender's Unix time.
type lease struct {
	Until    int64
	ownClock bool
}

func (l *lease) Apply(sent int64) (granted bool) {
	granted = sent >= l.Until
	if l.ownClock {
		granted = time.Now().Unix() >= l.Until
	}
	if granted {
		l.Until = sent + 3600
	}
	return granted
}

func (l *lease) Snapshot() ([]byte, error) { return json.Marshal(l) }
func (l *lease) Restore(data []byte) error { return json.Unmarshal(data, l) }
func (l *lease) Close()                    {}

func leases(ownClock bool) *subject.Subject {
	epoch := time.Date(2024, 1, 1, 0, 0, 0, 0, time.UTC)
	if has("1970") {
		epoch = time.Unix(1, 0)
	}
	return withWaiver(subject.Application[int64, bool]{
		Name: "lease", New: func() subject.StateMachine[int64, bool] { return &lease{ownClock: ownClock} },
		Generate: func(t subject.Turn[bool]) int64 { return epoch.Add(t.Now).Unix() },
	}.Subject())
}

func withWaiver(under *subject.Subject) *subject.Subject {
	if has("waived") {
		under.Unjudged = []string{"replicas-identical/clock"}
	}
	return under
}

const scenario, clockBug = "name: short\nduration: 1s\nseeds: 1..2\nclients: {count: 2}", "the machine reads the clock"

// passes matches the output of a test that passes without a gap.
const passes = `\APASS\n\z`

func TestUser(t *testing.T) {
	ownData := filepath.Join("data", fmt.Sprint(os.Getpid()))
	t.Run("scenario (one)", func(t *testing.T) {
		if has("second") {
			suite.Scenario(t, scenario, scenarios.Options{Subject: leases(false)})
		}
		if has("cleans") {
			require.NoError(t, os.MkdirAll(ownData, 0o700))
			defer func() { require.NoError(t, os.RemoveAll("data")) }()
		}
		suite.Scenario(t, scenario, scenarios.Options{Subject: leases(has("bug"))})
		if has("cleans") && os.Getenv(child.Variable) == "" {
			require.DirExists(t, ownData)
		}
	})
	t.Run("steps", func(t *testing.T) { suite.Steps(t, leases(has("bug")), os.Getenv(stepsVariable)+"\nsnapshot") })
}

func FuzzUser(f *testing.F) { suite.Fuzz(f, leases(has("bug"))) }

// asUser runs the user's program in a directory, and returns its output and exit code.
func asUser(t *testing.T, dir, traits string, args ...string) (string, int) {
	t.Helper()
	program, err := os.Executable()
	require.NoError(t, err)
	cmd := exec.CommandContext(t.Context(), program, args...)
	cmd.Dir, cmd.Env = dir, append(os.Environ(), traitsVariable+"="+traits, recall.Variable+"=off")
	out, err := cmd.CombinedOutput()
	require.NotNil(t, cmd.ProcessState, err)
	return string(out), cmd.ProcessState.ExitCode()
}

func TestOutcomes(t *testing.T) {
	for traits, want := range map[string]struct {
		code   int
		output string
	}{
		"opt-in":              {0, passes},
		"opt-in cleans":       {0, passes},
		"opt-in waived":       {0, `\APASS\n\z`},
		"opt-in second bug":   {1, clockBug},
		"bug":                 {1, `call suite.AllowChildProcesses\(\) in TestMain, or else .*Unjudged`},
		"waived":              {0, passes},
		"opt-in locks waived": {0, passes},
		"opt-in locks bug":    {1, `(?s)did not reach this test.*the lock is held.*` + child.Variable + `.*Unjudged`},
	} {
		out, code := asUser(t, t.TempDir(), traits, "-test.run=TestUser/scenario")
		require.Equal(t, want.code, code, "%s: %s", traits, out)
		require.Regexp(t, want.output, out, traits)
	}
}

func TestEachChildHasItsOwnTemporaryDirectory(t *testing.T) {
	for traits, children := range map[string]int{"opt-in": 6, "waived": 0, "opt-in waived": 0} {
		dir := t.TempDir()
		out, code := asUser(t, dir, traits+" records", "-test.run=TestUser/scenario")
		require.Zero(t, code, out)
		records, err := filepath.Glob(filepath.Join(dir, "process-*"))
		require.NoError(t, err)
		require.Len(t, records, 1+children, traits)
		own := map[string]bool{}
		for _, path := range records {
			temporary, err := os.ReadFile(path)
			require.NoError(t, err)
			if string(temporary) != os.TempDir() {
				own[string(temporary)] = true
				require.NoDirExists(t, string(temporary))
			}
		}
		require.Len(t, own, children)
	}
}

func TestStrayVariableIsAnError(t *testing.T) {
	t.Setenv(child.Variable, "1")
	out, code := asUser(t, t.TempDir(), "opt-in bug", "-test.run=TestUser/scenario")
	require.NotZero(t, code)
	require.Contains(t, out, "unset it")
}

func TestPrintedStepsFailUntilFixed(t *testing.T) {
	out, _ := asUser(t, t.TempDir(), "opt-in 1970 bug", "-test.run=TestUser/scenario")
	_, steps, _ := strings.Cut(out, "app.Subject(), `")
	steps, _, _ = strings.Cut(steps, "`")
	require.Regexp(t, `\A\s*wait \S+(\s+apply .*){2}\s*\z`, steps, out)
	requireSteps(t, steps, map[string]string{
		"opt-in 1970 bug": clockBug, "opt-in 1970": passes, "1970 bug": "AllowChildProcesses",
	})
}

func TestStepsOfEarlierReleases(t *testing.T) {
	const from1970 = "wait 1242414h26m54.925925781s\n"
	requireSteps(t, from1970+"apply 1\napply 2", map[string]string{"opt-in 1970 bug": clockBug, "opt-in 1970": passes})
	requireSteps(t, from1970+"apply 1704067200\napply 1704067201", map[string]string{
		"opt-in bug": clockBug, "opt-in": passes,
	})
	requireSteps(t, "apply 946684800\nwait 1h\napply 946684801", map[string]string{"opt-in bug": clockBug})
	requireSteps(t, "apply 946684800\nwait 59m\napply 946684801", map[string]string{"opt-in bug": passes})
}

func requireSteps(t *testing.T, steps string, outputs map[string]string) {
	t.Helper()
	t.Setenv(stepsVariable, steps)
	for traits, want := range outputs {
		out, _ := asUser(t, t.TempDir(), traits, "-test.run=TestUser/steps")
		require.Regexp(t, want, out, traits)
	}
}

func TestFuzzTestsTheClock(t *testing.T) {
	tier.Require(t, tier.CI)
	for traits, want := range map[string]string{"opt-in bug": clockBug, "opt-in": `PASS`, "bug": "AllowChildProcesses"} {
		dir := t.TempDir()
		out, _ := asUser(t, dir, traits, "-test.run=^$", "-test.fuzz=FuzzUser", "-test.fuzztime=12x",
			"-test.parallel=1", "-test.fuzzcachedir="+dir)
		require.Contains(t, out, want)
	}
}

func TestCommandsFollowAClockBugToItsFix(t *testing.T) {
	tier.Require(t, tier.CI)
	dir := t.TempDir()
	require.NoError(t, os.WriteFile(filepath.Join(dir, "short.yaml"), []byte(scenario), 0o600))
	for _, c := range []struct {
		traits, args, output string
		code                 int
	}{
		{"bug", "run short.yaml --workers 1", "nondeterministic-apply", 1},
		{"bug", "replay short.yaml --seed 1", "wait 1540979h", 1},
		{"bug", "shrink short.yaml --seed 1 --out minimal.yaml", "minimal.yaml", 0},
		{"bug", "retest minimal.yaml --workers 1", "still fails", 1},
		{"", "retest minimal.yaml --workers 1", "gone", 0},
	} {
		out, code := asUser(t, dir, "command "+c.traits, strings.Fields(c.args)...)
		require.Equal(t, c.code, code, "%s: %s", c.args, out)
		require.Contains(t, out, c.output, c.args)
	}
}
