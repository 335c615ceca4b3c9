package replay

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/cli/console"
	"raftsim/internal/hosts/native/nativetest"
	"raftsim/internal/util/tier"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
	"raftsim/scenarios/subject/server"
	"raftsim/scenarios/subjects/small"
	"raftsim/sim"
)

const (
	faultFree      = "name: calm\nduration: 1s\ncluster: {nodes: 3}\nclients: {count: 2, rate: 20/s, keys: 2}\n"
	missesDeadline = `
name: impatient
duration: 2s
cluster: {nodes: 3, election_timeout: 500ms..1s, heartbeat: 50ms}
timeline: [{at: 10ms, timeout: all}]
expect:
  - {by: 300ms, leader: elected}
`
)

// stepped runs --step with one command per line, and returns the screens that it shows and its diagnostics.
func stepped(t *testing.T, commands, scenario, seed string) ([]string, string) {
	t.Helper()
	path := filepath.Join(t.TempDir(), "x.yaml")
	require.NoError(t, os.WriteFile(path, []byte(scenario), 0o666))
	var out, err strings.Builder
	cmd := Command(console.Streams{In: strings.NewReader(commands), Out: &out, Err: &err, Still: true},
		scenarios.Options{})
	cmd.SetArgs([]string{path, "--step", "--seed", seed})
	require.NoError(t, cmd.ExecuteContext(t.Context()))
	var screens []string
	for screen := range strings.SplitSeq(out.String(), stepHelp+"\n") {
		screens = append(screens, screen)
	}
	require.Empty(t, screens[len(screens)-1])
	return screens[:len(screens)-1], err.String()
}

// From the first event on, and back: the same event shows the same however one came to it.
func TestSteppingForwardsAndBackwards(t *testing.T) {
	screens, got := stepped(t, "n\n\np\nN\nP\ng 42\ng #1\nq\nn\n", faultFree, "1")
	require.Empty(t, got)
	var at []string
	for _, s := range screens {
		at = append(at, strings.TrimSuffix(s[strings.LastIndex(s, "[")+1:], "] "))
		require.Len(t, regexp.MustCompile(`(?m)^[* ] n\d  `).FindAllString(s, -1), 3, "every node is shown")
	}
	total := strings.Fields(at[0])[2]
	for i, id := range []string{"1", "2", "3", "2", "102", "2", "42", "1"} {
		require.Equal(t, id+" of "+total, at[i])
		require.Regexp(t, `(?m)^#`+id+` \S+ \S`, screens[i])
	}
	require.Equal(t, screens[1], screens[3])
	require.Equal(t, screens[1], screens[5])
	require.Len(t, screens, 8, "q quits")
	require.True(t, strings.HasPrefix(screens[0], "pass\n#1 0s n1 boots\n"), screens[0])
	require.Contains(t, screens[1], "#2 0s n2 boots\n  n1  ")
	require.Contains(t, screens[1], "\n* n2  ", "what the event changed is marked")
}

// A run that fails is entered where it failed.
func TestSteppingBeginsAtTheViolation(t *testing.T) {
	screens, _ := stepped(t, "", missesDeadline, "3")
	require.Len(t, screens, 1)
	require.Contains(t, screens[0], "expected a leader by 300ms, but none was elected")
	require.Regexp(t, `\[(\d+) of `, screens[0])
}

func TestSearchingAStep(t *testing.T) {
	screens, got := stepped(t, "/becomes leader\n/\n/ no such thing\ng 99999999\ng x\nfrob\nn\n", faultFree, "1")
	require.Regexp(t, `(?m)^    Node n\d becomes leader$`, screens[1])
	require.Contains(t, got, `contains "becomes leader"`)
	require.Contains(t, got, `contains "no such thing"`)
	require.Contains(t, got, "events range from 1 to ")
	require.Contains(t, got, "g needs an event number")
	require.Contains(t, got, stepHelp)
	require.Len(t, screens, 3, "the last event is as far as it goes")
}

// splitVote fails unless a node campaigns again before the deadline.
const splitVote = `
duration: 1s
cluster: {nodes: 3, election_timeout: 10s..20s, heartbeat: 50ms}
network: {latency: 5ms}
timeline: [{at: 10ms, timeout: all}, {at: 100ms, hold: {from: n2}, for: 1ms}]
expect: [{by: 300ms, leader: elected}]
`

func TestBranchingAndGoingBack(t *testing.T) {
	const commands = "g 1\n/are released\n! timeout: n1\nn\n! timeout: n1\nN\n! crash: n9\n!\nu\nu\nu\n"
	screens, got := stepped(t, commands, splitVote, "1")
	require.Len(t, screens, 9)
	require.NotContains(t, screens[2], "this branch")
	require.Contains(t, screens[3], "this branch: pass\n")
	require.Contains(t, screens[4], "n1 has its election timer forced")
	require.Equal(t, 2, strings.Count(screens[5], "@timeline.new="))
	require.Equal(t, screens[4], screens[7])
	require.Equal(t, screens[2], screens[8])
	for _, message := range []string{"n9", "! needs an action", "this is the original run"} {
		require.Contains(t, got, message)
	}

	printed := regexp.MustCompile(`replay: .*replay '(.*)' --seed 1\n`).FindStringSubmatch(screens[3])
	require.NotNil(t, printed, screens[3])
	require.Contains(t, printed[1], "@timeline.new={at: 101.000001ms, timeout: n1}")
	require.Regexp(t, `^pass\n`, stepThrough(t, "", printed[1]))
}

// A branch passes or fails as if its file expected no violation, also after it was saved as a trace.
func TestBranchOfAMinimalFile(t *testing.T) {
	minimal := strings.Replace(splitVote, "elected}]", "elected}, {violates: leader-elected}]", 1)
	path, trace := filepath.Join(t.TempDir(), "minimal.yaml"), filepath.Join(t.TempDir(), "trace.txt")
	require.NoError(t, os.WriteFile(path, []byte(minimal), 0o600))
	stepped := stepThrough(t, "g 1\n/are released\n! timeout: n1\n", path)
	require.Contains(t, stepped, "this branch: pass\n")
	require.Contains(t, stepped, "scenario: timeout of [n1]\n", "an added entry has no line")

	replay := func(args ...string) string {
		var out strings.Builder
		cmd := Command(console.Streams{Out: &out, Err: io.Discard, Still: true}, scenarios.Options{})
		cmd.SetArgs(append(args, "--seed", "1"))
		cmd.SilenceUsage, cmd.SilenceErrors = true, true
		err := cmd.ExecuteContext(t.Context())
		t.Log(args, err)
		return out.String()
	}
	for entry, verdict := range map[string]string{
		"{at: 150ms, timeout: n1}":         `PASS \(`,
		"{at: 150ms, pause: n1, for: 1ms}": "FAIL: leader-elected",
	} {
		name := path + "@timeline.new=" + entry
		require.Regexp(t, "\n"+verdict, replay(name))
		require.NoError(t, os.WriteFile(trace, []byte(replay(name, "--trace")), 0o600))
		require.Regexp(t, "\n"+verdict, replay(trace))
	}
	idle := replay(path + "@timeline.new={at: 150ms, timeout: n1}@timeline.new={at: 200ms, restart: n2}")
	require.Regexp(t, `(?s)not tested: restart: .*\nINCONCLUSIVE`, idle)
	require.NotRegexp(t, `line \d: restart|restart in line`, idle, "an added entry has no line")
}

// A minimal file may turn invariants off to reach its failure. A branch is not bound to that failure, so it needs all.
func TestBranchOfAMinimalFileChecksEveryInvariant(t *testing.T) {
	minimal := strings.Replace(splitVote, "elected}]", "elected}, {always: log-matching}, {violates: leader-elected}]", 1)
	path := filepath.Join(t.TempDir(), "minimal.yaml")
	require.NoError(t, os.WriteFile(path, []byte(minimal), 0o600))
	f, err := scenarios.Load(path + "@timeline.new={at: 150ms, timeout: n1}")
	require.NoError(t, err)
	r := f.Run(1, scenarios.Options{})
	require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
	require.Contains(t, r.Checked, "election-safety")
}

// stepThrough returns the output of --step for seed 1 of a name.
func stepThrough(t *testing.T, commands, name string) string {
	t.Helper()
	var out strings.Builder
	cmd := Command(console.Streams{In: strings.NewReader(commands), Out: &out, Err: &out, Still: true},
		scenarios.Options{})
	cmd.SetArgs([]string{name, "--step", "--seed", "1"})
	require.NoError(t, cmd.ExecuteContext(t.Context()))
	return out.String()
}

func TestBranchOfAGeneratedSeedOrATrace(t *testing.T) {
	f, err := scenarios.Load(scenarios.Fuzz)
	require.NoError(t, err)
	trace, path := f.TraceHeadOf(1, scenarios.Options{}, console.Source()), filepath.Join(t.TempDir(), "trace.txt")
	r := f.Run(1, scenarios.Options{Trace: func(e *sim.Event) { trace += scenarios.TraceLine(e) + "\n" }})
	require.NoError(t, os.WriteFile(path, []byte(trace+scenarios.TraceEnd(&r)+"\n"), 0o600))
	lastScreen := regexp.MustCompile(`(?s)replay '([^']*)'.*\[\d+ of (\d+)\]`)
	for _, name := range []string{scenarios.Fuzz, path} {
		branch := lastScreen.FindStringSubmatch(stepThrough(t, "g 20\n! crash: all, for: 1ms\n", name))
		require.NotNil(t, branch, name)
		require.NotEqual(t, strconv.FormatUint(r.Events, 10), branch[2])
		require.Contains(t, stepThrough(t, "", branch[1]), " of "+branch[2]+"]")
	}
}

func TestSteppingOpensAtAnOutageAndBranchesAfterTheStart(t *testing.T) {
	path := filepath.Join(t.TempDir(), "x.yaml")
	require.NoError(t, os.WriteFile(path, []byte("start: ready\nduration: 1s\ncluster: {election_timeout: 5s..6s}\n"+
		"timeline: [{at: 100ms, crash: leader}]\nexpect: {failover: '< 2s'}"), 0o600))
	require.Contains(t, stepThrough(t, "! timeout: follower\n", path), "this branch: pass")
	out := stepThrough(t, "g 1s\n! crash: n1\n", path)
	require.Contains(t, out, "cannot branch before the cluster is ready")
	advice := regexp.MustCompile(`with (g \S+), and n`).FindStringSubmatch(out)
	require.Contains(t, stepThrough(t, advice[1]+"\nn\n! pause: follower, for: 1ms\n", path), "this branch: ")
}

func TestBranchInTheTestOfARule(t *testing.T) {
	const name = "rules/one-vote-per-term"
	out := stepThrough(t, "g 100\n! crash: n1\n", name)
	require.Regexp(t, `(?s)n1 crashes\n.*this branch: .*cannot check .*rule one-vote-per-term and progress: `, out)
	require.NotContains(t, out, "the original failure")
	printed := regexp.MustCompile(`(?s)this branch: ([^\n]*).*replay '([^']*)'`).FindStringSubmatch(out)
	require.True(t, strings.HasPrefix(stepThrough(t, "", printed[2]), printed[1]), out)
}

func TestAdviceAtTheLastInstantWorks(t *testing.T) {
	path := filepath.Join(t.TempDir(), "x.yaml")
	text := strings.Replace(splitVote, "1ms}]", "1ms}, {at: 300ms, heal: all}]", 1)
	require.NoError(t, os.WriteFile(path, []byte(text), 0o600))
	out := stepThrough(t, "! heal: all\n", path)
	advice := regexp.MustCompile(`ends at this instant.* (g \d+)`).FindStringSubmatch(out)
	require.NotNil(t, advice, out)
	require.Regexp(t, `n2 crashes\n(?s:.*)the original failure leader-elected/\S+ still occurs`,
		stepThrough(t, advice[1]+"\n! crash: n2\n", path))
}

// neverCampaigns is a core whose election timer does not run, so that only a forced timeout elects a leader.
type neverCampaigns struct {
	subject.Core[*small.Message]
	forced bool
}

func (c *neverCampaigns) Tick() {
	if c.forced {
		c.Core.Tick()
	}
}

func (c *neverCampaigns) Campaign() error {
	c.forced = true
	return c.Core.Campaign()
}

func TestBranchSaysWhetherAStallStillOccurs(t *testing.T) {
	core := subject.Stepped[*small.Message]{Name: "idle"}
	core.New = func(h *subject.Host) (subject.Core[*small.Message], error) {
		c, err := small.New(h)
		return &neverCampaigns{Core: c}, err
	}
	under, path := core.Subject(), filepath.Join(t.TempDir(), "x.yaml")
	require.NoError(t, os.WriteFile(path, []byte("duration: 10ms\nclients: {count: 1}"), 0o600))
	for action, want := range map[string]string{"timeout: n1": "does not occur", "heal: all": "still occurs"} {
		var out strings.Builder
		in := strings.NewReader("g 100ms\n! " + action + "\n")
		cmd := Command(console.Streams{In: in, Out: &out, Err: &out, Still: true, Subject: under},
			scenarios.Options{Subject: under})
		cmd.SetArgs([]string{path, "--step", "--seed", "1"})
		require.NoError(t, cmd.ExecuteContext(t.Context()))
		const answer = `this branch: .*cannot check progress.*\nthe original failure progress/\S+ `
		require.Regexp(t, answer+want, out.String())
	}
}

func TestScreensDoNotDependOnTheRunThatRendersThem(t *testing.T) {
	last := func(commands string) string {
		screens := strings.Split(stepThrough(t, commands, "rules/late-appends"), stepHelp)
		return screens[len(screens)-2]
	}
	const event = reach + 2
	direct := last(fmt.Sprintf("g %d\n", event))
	require.Contains(t, direct, fmt.Sprintf("#%d ", event))
	for _, from := range []int{event - reach + 1, event + reach, event + reach + 1} {
		require.Equal(t, direct, last(fmt.Sprintf("g 99999\ng %d\ng %d\n", from, event)), "from event %d", from)
	}
}

// requireTimerRanges steps to a follower's first heartbeat and branches there. The subject sets only ticks or wake-ups,
// so the stepper has to show when its election timer is due.
func requireTimerRanges(t *testing.T, under *subject.Subject) {
	var out strings.Builder
	in := strings.NewReader("/receives AppendEntries from\n! crash: n1, for: 100ms\n")
	cmd := Command(console.Streams{In: in, Out: &out, Err: &out, Still: true, Subject: under},
		scenarios.Options{Subject: under})
	cmd.SetArgs([]string{"basic-election", "--step", "--seed", "1"})
	require.NoError(t, cmd.ExecuteContext(t.Context()))
	screens := strings.Split(out.String(), stepHelp)
	require.Len(t, screens, 4, out.String())
	require.Regexp(t, `\n  in \S+s\.\.\S+s: the election timer of n\d is due\n`, screens[1])
	require.Regexp(t, `(?s)n1 crashes\n.*this branch: `, screens[2])
}

func TestSteppingThroughATickingCore(t *testing.T) {
	core := subject.Stepped[*small.Message]{Name: "small", New: small.New}
	requireTimerRanges(t, core.Subject())
}

func TestSteppingThroughAServer(t *testing.T) {
	tier.Require(t, tier.CI)
	nativetest.Require(t)
	const source = "../../selftest/testraft"
	text, err := os.ReadFile(filepath.Join(source, "server.yaml"))
	require.NoError(t, err)
	dir := t.TempDir()
	nativetest.Build(t, filepath.Join(dir, "testraft"), source)
	path := filepath.Join(dir, "server.yaml")
	require.NoError(t, os.WriteFile(path, text, 0o600))
	under, err := server.Open(path)
	require.NoError(t, err)
	requireTimerRanges(t, under)
}

func TestStepShowsWhatCanHappenNext(t *testing.T) {
	screens, _ := stepped(t, "g 1\n/receives RequestVote\n", splitVote, "1")
	_, next, _ := strings.Cut(screens[2], "next timers:\n")
	require.Regexp(t, `^(  in \S+s: n\d has its election timer fire\n){3}in flight:\n`, next)
	require.GreaterOrEqual(t, strings.Count(next, " receives "), 5, "one of the six requests has arrived")
	require.Regexp(t, `: n\d receives RequestVote from n\d \(by #\d+\)\n`, next)

	held := strings.Replace(splitVote, "at: 100ms, hold: {from: n2}, for: 1ms", "during: 0s..1s, hold: {from: n2}", 1)
	screens, _ = stepped(t, "", held, "1")
	require.Contains(t, screens[0], "  held back: n1 receives RequestVote from n2")
}
