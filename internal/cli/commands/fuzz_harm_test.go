package commands

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/cli/console"
	"raftsim/raft/raftdef"
	"raftsim/scenarios/subject"
	"raftsim/scenarios/subjects/small"
)

// retimedCore is the small Raft with another handler for its ticks.
type retimedCore struct {
	*small.Raft
	onTick func(*retimedCore) error
	host   *subject.Host
	ticks  int
	leads  bool
}

func (c *retimedCore) Tick() {
	c.ticks++
	if err := c.onTick(c); err != nil {
		c.host.Fail(err)
	}
}

func (c *retimedCore) Ready(out *subject.Ready[*small.Message]) bool {
	ready := c.Raft.Ready(out)
	c.leads = out.Role == raftdef.Leader
	return ready
}

// retimed returns a function that runs a command with such a core, and joins the wrapped lines of its output.
func retimed(t *testing.T, onTick func(*retimedCore) error) func(command string) string {
	t.Helper()
	under := subject.Stepped[*small.Message]{
		Name: "retimed", Lacks: []string{subject.PreVote, subject.CheckQuorum},
		New: func(h *subject.Host) (subject.Core[*small.Message], error) {
			core, err := small.New(h)
			if err != nil {
				return nil, err
			}
			return &retimedCore{Raft: core.(*small.Raft), onTick: onTick, host: h}, nil
		},
	}.Subject()
	return func(command string) string {
		got := mysim(t, under, strings.Fields(command)...)
		require.Equal(t, console.ExitPass, got.code, "%s\n%s%s", command, got.out, got.err)
		return strings.Join(strings.Fields(got.out), " ")
	}
}

// slowedBy multiplies the election timeout.
func slowedBy(factor int) func(*retimedCore) error {
	return func(c *retimedCore) error {
		if c.leads || c.ticks%factor == 0 {
			c.Raft.Tick()
		}
		return nil
	}
}

// twoSeries selects the turns of steady-leader and failover-series.
const twoSeries = "fuzz --strategy timeouts --nodes 3 --seed 4 "

func TestSlowFailoversAreJudgedAcrossShardsAndResumes(t *testing.T) {
	inFolder(t, map[string]string{"known.yaml": "[{check: progress, code: failovers-slow}]"})
	slow, run := regexp.MustCompile(`warning: \d+ of \d+ failovers took .*? --seed \d+`), retimed(t, slowedBy(5))
	whole := slow.FindString(run(twoSeries + "--count 2"))
	require.NotEmpty(t, whole)

	require.NotRegexp(t, slow, run(twoSeries+"--count 1 --resume r.jsonl"), "a few failovers prove nothing")
	require.Contains(t, run(twoSeries+"--count 2 --resume r.jsonl"), whole)
	run(twoSeries + "--count 1 --shard 1/2 --out a.jsonl")
	run(twoSeries + "--count 1 --shard 2/2 --out b.jsonl")
	require.Contains(t, run("merge b.jsonl a.jsonl"), whole)
	require.NotRegexp(t, slow, run("merge a.jsonl b.jsonl --known known.yaml"))

	earlier := strings.ReplaceAll(contentOf(t, "r.jsonl"), `"harm":`, `"unknown":`)
	require.NoError(t, os.WriteFile("earlier.jsonl", []byte(earlier), 0o600))
	require.NotContains(t, run("merge earlier.jsonl"), "failovers")

	require.NotRegexp(t, slow, retimed(t, slowedBy(2))(twoSeries+"--count 2"))
}

func TestDeposedHealthyLeadersAreJudged(t *testing.T) {
	inFolder(t, nil)
	run := retimed(t, func(c *retimedCore) error {
		if c.host.Draw("stale timer", 150) == 0 && !c.leads {
			*subject.Field[int](c.Raft, "ticks") = *subject.Field[int](c.Raft, "timeout")
		}
		c.Raft.Tick()
		return nil
	})
	out := run(twoSeries + "--count 2")
	found := regexp.MustCompile(`leaders lost their role .*? (replay \S+ --seed \d+)`).FindStringSubmatch(out)
	require.NotNil(t, found, out)
	require.Contains(t, run(strings.ReplaceAll(found[1], "'", "")), "loses its role or its followers, with no fault")
	require.NotContains(t, retimed(t, slowedBy(1))(twoSeries+"--count 2"), "warning")
}

func TestTheHostsDrawIsNoTestOfRandomness(t *testing.T) {
	inFolder(t, nil)
	asksHost := func(c *retimedCore) error {
		c.host.ElectionTimeout()
		c.Raft.Tick()
		return nil
	}
	for _, command := range []string{twoSeries + "--count 1", "run rules/random-timeouts --seed 1 --details"} {
		require.Contains(t, retimed(t, asksHost)(command), "Host.ElectionTimeout")
		require.NotContains(t, retimed(t, slowedBy(1))(command), "Host.ElectionTimeout")
	}
}

func TestShortCampaignTriesEveryActivity(t *testing.T) {
	inFolder(t, nil)
	require.NotContains(t, exits(t, console.ExitPass, "fuzz --strategy timeouts --count 17"), "not tested")
	out := exits(t, console.ExitPass, "fuzz --strategy timeouts --count 2")
	require.Contains(t, out, "timeout schedules for rules/random-timeouts, steady-leader,")
	require.Contains(t, out, "the length of failovers")
}

func TestPassSaysWhatItDidToTimers(t *testing.T) {
	inFolder(t, nil)
	const command, some = "fuzz --strategy timeouts --seed 1 --count ", `[1-9][\d,]*`
	summary := regexp.MustCompile(strings.ReplaceAll(
		`ran N activities; timers expired: N election, N heartbeat, N quorum check, N transfer`, "N", some))
	whole := summary.FindString(exits(t, console.ExitPass, command+"120"))
	require.NotEmpty(t, whole)

	exits(t, console.ExitPass, command+"60 --resume r.jsonl")
	require.Contains(t, exits(t, console.ExitPass, command+"120 --resume r.jsonl"), whole)
	details := exits(t, console.ExitPass, "merge r.jsonl --details")
	require.Contains(t, details, whole)
	require.Regexp(t, `(?s)checked: [^;]*promises`, details)
	require.NotContains(t, exits(t, console.ExitPass, "fuzz --count 2"), "timers expired")
}

func TestTimeoutFuzzingKeepsTimeoutsPerNode(t *testing.T) {
	const file = "name: p\nduration: 8s\ntimeline: [{at: 0s, timeouts: {election: 2s..3s}, on: [n2, n3]}]\n"
	inFolder(t, map[string]string{"p.yaml": file, "later.yaml": strings.Replace(file, "0s", "1s", 1)})
	const flags = " --strategy timeouts --skip-faults timeout --seed 5 --count 1"
	worst := regexp.MustCompile(`(worst outage: .* for [\d.]+s .*2s..3s\)\n) +raftsim (.*)`)
	found := worst.FindStringSubmatch(exits(t, console.ExitPass, "fuzz p.yaml"+flags))
	require.NotNil(t, found)
	steps := `.*n1, leader of term \d+, .* leaves n2 and n3\n.* campaigns for term (?s:.*) leads term`
	require.Regexp(t, regexp.QuoteMeta(found[1])+steps, exits(t, console.ExitPass, strings.ReplaceAll(found[2], "'", "")))
	require.NotRegexp(t, worst, exits(t, console.ExitPass, "fuzz later.yaml"+flags))
}
