package suite

import (
	"os"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/anishathalye/porcupine"
	"github.com/stretchr/testify/require"

	"raftsim/internal/model/capability"
	"raftsim/internal/util/tier"
	"raftsim/raft/raftdef"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
)

// counter adds its commands. If it is forgetful, its snapshots are empty.
type counter struct {
	sum       int
	forgetful bool
}

func (c *counter) Apply(n int) int {
	c.sum += n
	return c.sum
}

func (c *counter) Snapshot() ([]byte, error) {
	if c.forgetful {
		return []byte("0"), nil
	}
	return []byte(strconv.Itoa(c.sum)), nil
}

func (c *counter) Restore(data []byte) (err error) {
	c.sum, err = strconv.Atoi(string(data))
	return err
}

func counterSubject() *subject.Subject {
	forgetful := os.Getenv(example) == "broken"
	return subject.Application[int, int]{
		Name: "counter", New: func() subject.StateMachine[int, int] { return &counter{forgetful: forgetful} },
		Generate: func(t subject.Turn[int]) int { return 1 + t.Draw(9) },
		Model: porcupine.Model{Init: func() any { return 0 }, Step: func(sum, n, result any) (bool, any) {
			return result == sum.(int)+n.(int), result
		}},
	}.Subject()
}

// TestOutsider holds the tests of a user, which the other tests of this file run in a subprocess.
func TestOutsider(t *testing.T) {
	if os.Getenv(example) == "" {
		t.Skip("it is run by other tests")
	}
	t.Run("suite", func(t *testing.T) { Run(t, counterSubject()) })
	t.Run("restart", func(t *testing.T) {
		Scenario(t, `
			duration: 1s
			seeds: 1..5
			cluster: {nodes: 3, snapshot_every: 5}
			clients: {count: 2, rate: 50/s}
			timeline:
			  - {during: 500ms..600ms, crash: all}
		`, scenarios.Options{Subject: counterSubject()})
	})
	t.Run("reboot", func(t *testing.T) {
		const text = "duration: 3s\nseeds: 1..1\ncluster: {nodes: 1, snapshot_every: 5}\nclients: {count: 2, rate: 50/s}"
		Scenario(t, text, scenarios.Options{Subject: counterSubject(), Script: func(r *scenarios.Run) {
			r.At(700*time.Millisecond, func() { r.World().Crash(1) })
			r.At(750*time.Millisecond, func() { r.World().Restart(1) })
			r.OnEnd(func() { r.Failf("n1 has booted %d times", r.World().Boots(1)) })
		}})
	})
	t.Run("idle", func(t *testing.T) { Scenario(t, "duration: 1s", scenarios.Options{Subject: counterSubject()}) })
	t.Run("default", func(t *testing.T) {
		under := examples()
		if under.Declared == nil {
			under.Declared = &capability.Set{Have: under.Capabilities().Have | capability.Costly}
		}
		Default(t, under)
	})
	t.Run("fixed", func(t *testing.T) { Retest(t, counterSubject(), "failures") })
	t.Run("script", func(t *testing.T) {
		Scenario(t, "duration: 3s\nseeds: 1..3", scenarios.Options{Script: func(r *scenarios.Run) {
			var isolated raftdef.NodeID
			r.At(time.Second, func() {
				isolated = r.Leader()
				r.World().Partition([][]raftdef.NodeID{{isolated}})
			})
			r.OnEnd(func() {
				if keeps := os.Getenv(example) == "broken"; keeps != (r.Leader() == isolated) {
					r.Failf("%v leads after %v", r.Leader(), isolated)
				}
			})
		}})
	})
}

// printedArgs returns the arguments of the test binary for a go test command that a failure has printed.
func printedArgs(t *testing.T, out, label string) []string {
	t.Helper()
	m := regexp.MustCompile(label + `: go test raftsim/scenarios/suite -run '(.*)' (.*)`).FindStringSubmatch(out)
	require.NotNil(t, m, out)
	return append([]string{"-test.run=" + m[1]}, strings.Fields(strings.ReplaceAll(m[2], "'", ""))...)
}

func TestScriptedFailurePrintsACommandThatRepeatsIt(t *testing.T) {
	out, err := inTest(t, "sound", nil, "-test.run=TestOutsider/script")
	require.NoError(t, err, out)

	out, err = inTest(t, "broken", nil, "-test.run=TestOutsider/script")
	require.Error(t, err)
	line := regexp.MustCompile(`assertion/test-failed: n\d leads after n\d \(t=.*`).FindString(out)
	require.NotEmpty(t, line, out)
	require.Regexp(t, `what led to it:\n(.*\n)*.*partition`, out)

	again, err := inTest(t, "broken", nil, printedArgs(t, out, "again")...)
	require.Error(t, err)
	require.Contains(t, again, line)
	require.Contains(t, again, "1 of 1 runs failed")
}

func TestShrunkFailureBecomesARegressionTest(t *testing.T) {
	out, err := inTest(t, "broken", nil, "-test.run=TestOutsider/restart")
	require.Error(t, err)
	out, err = inTest(t, "broken", nil, append(printedArgs(t, out, "again"), "-raftsim.shrink")...)
	require.Error(t, err)
	_, minimal, found := strings.Cut(out, "into a regression test:\n")
	require.True(t, found, out)
	indent := minimal[:len(minimal)-len(strings.TrimLeft(minimal, " "))]
	var text strings.Builder
	for line := range strings.Lines(minimal) {
		if !strings.HasPrefix(line, indent) {
			break
		}
		text.WriteString(line[len(indent):])
	}
	files := map[string]string{"failures/minimal.yaml": text.String()}

	out, err = inTest(t, "broken", files, "-test.run=TestOutsider/fixed")
	require.Error(t, err)
	require.Contains(t, out, "still fails: replicas-identical")
	require.Contains(t, out, "after Restore")
	out, err = inTest(t, "sound", files, "-test.run=TestOutsider/fixed", "-test.v")
	require.NoError(t, err, out)
	require.Contains(t, out, "gone: ")
	out, err = inTest(t, "sound", map[string]string{"failures/notes.txt": ""}, "-test.run=TestOutsider/fixed")
	require.Error(t, err)
	require.Contains(t, out, "nothing to retest")
}

func TestShrunkFileThatNeedsItsScriptIsNotOffered(t *testing.T) {
	out, err := inTest(t, "sound", nil, "-test.run=TestOutsider/reboot", "-raftsim.shrink")
	require.Error(t, err)
	require.Contains(t, out, "fails only with the test's script")
	require.NotContains(t, out, "minimal.yaml")
}

func TestScenarioWithoutCommandsIsNoPass(t *testing.T) {
	out, err := inTest(t, "sound", nil, "-test.run=TestOutsider/idle")
	require.Error(t, err)
	require.Contains(t, out, "the state machine got no command")
}

func TestBrokenApplicationIsExplainedOnce(t *testing.T) {
	out, err := inTest(t, "broken", nil, "-test.run=TestOutsider/suite/mit/3d", "-raftsim.seeds=1")
	require.Error(t, err)
	require.Equal(t, 1, strings.Count(out, "suite.Steps("), out)
	require.Contains(t, out, "were skipped; -v runs them all")

	out, err = inTest(t, "broken", nil, "-test.run=TestOutsider/suite/mit/3d", "-raftsim.seeds=1", "-test.v")
	require.Error(t, err)
	require.Equal(t, 1, strings.Count(out, "suite.Steps("), out)
	require.Contains(t, out, "different-after-restore, as in TestOutsider/suite/")
}

func TestDefaultRunIncludesTheLaterStages(t *testing.T) {
	tier.Require(t, tier.CI)
	out, err := inTest(t, "sound", nil, "-test.run=TestOutsider/default", "-test.v")
	require.NoError(t, err, out)
	for _, name := range []string{"cases/election", "rules/one-vote-per-term", "interrupt/join", "fuzz"} {
		require.Contains(t, out, "--- PASS: TestOutsider/default/"+name+" ")
	}
}

func TestDefaultRunFails(t *testing.T) {
	out, err := inTest(t, "broken", nil, "-test.run=TestOutsider/default/fuzz")
	require.Error(t, err, "-run must not hide the failure of another line")
	require.Contains(t, out, "out of patience")
	out, err = inTest(t, "broken", nil, printedArgs(t, out, "again")...)
	require.Error(t, err)
	require.Contains(t, out, "1 of 1 runs failed")

	out, err = inTest(t, "opaque", nil, "-test.run=TestOutsider/default", "-test.short")
	require.Error(t, err)
	require.Contains(t, out, "inconclusive: ")
}
