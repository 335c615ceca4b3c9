package explain_test

import (
	"fmt"
	"io"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/scenariotest"
	"raftsim/internal/engine/observe"
	"raftsim/internal/model/script"
	"raftsim/raft/raftdef"
	"raftsim/scenarios"
)

// claim is a statement that explanations make about a node. The pattern's first group is the node, and the other
// groups must equal the node's actual values.
type claim struct {
	pattern string
	actual  func(n *observe.Node) []any
}

func vote(n *observe.Node) []any {
	if n.Seen.Vote == n.ID {
		return []any{"itself"}
	}
	return []any{n.Seen.Vote}
}

func roleAndTerm(n *observe.Node) []any { return []any{n.Seen.Role, n.Seen.Term} }
func lastEntry(n *observe.Node) []any   { return []any{n.Seen.LastIndex, n.Seen.LastTerm} }

var claims = []claim{
	{`n(\d+) has already voted for (\w+)`, vote},
	{`^n(\d+)\b.* votes for (\w+)`, vote},
	{`^n(\d+)\b.*: becomes (\w+) (?:in|of) term (\d+)`, roleAndTerm},
	{`^n(\d+) is a (\S+) in term (\d+)`, roleAndTerm},
	{`n(\d+)'s log is newer: it ends at index (\d+) of term (\d+)`, lastEntry},
	{`^n(\d+)\b.* its log ends at index (\d+) of term (\d+)`, lastEntry},
	{`^n(\d+)\b.* moves to term (\d+)`, func(n *observe.Node) []any { return []any{n.Seen.Term} }},
	{`^n(\d+)\b.* commits index (\d+)`, func(n *observe.Node) []any { return []any{n.Seen.Commit} }},
	{`n(\d+) has lost entr\w+ (\d+)`, func(n *observe.Node) []any { return []any{n.Seen.LastIndex + 1} }},
	{`n(\d+) still believes it is the (leader)`, func(n *observe.Node) []any { return []any{n.Seen.Role} }},
	{`^n(\d+) .* to acknowledge entries (\d+) to (\d+)`, func(n *observe.Node) []any {
		return []any{n.Seen.Commit + 1, n.Seen.LastIndex}
	}},
	{`^n(\d+) is (down)`, func(n *observe.Node) []any { return []any{map[bool]string{false: "down"}[n.Up]} }},
}

// verifyClaims compares a sentence with the nodes of a run, and counts the claims that it found.
func verifyClaims(r *scenarios.Run, text string, seen map[string]int) (wrong []string) {
	for _, c := range claims {
		for _, m := range regexp.MustCompile(c.pattern).FindAllStringSubmatch(text, -1) {
			seen[c.pattern]++
			id, err := strconv.Atoi(m[1])
			if actual := fmt.Sprint(c.actual(r.Watch().Node(raftdef.NodeID(id)))); err != nil || actual != fmt.Sprint(m[2:]) {
				wrong = append(wrong, fmt.Sprintf("%q: the node has %s", m[0], actual))
			}
		}
	}
	return wrong
}

// strict returns a generated scenario with a bound on outages that most runs miss.
func strict(t *testing.T, seed uint64) scenarios.File {
	t.Helper()
	fuzz, err := scenarios.Load(scenarios.Fuzz)
	require.NoError(t, err)
	sc := *fuzz.With(seed)
	bound := []string{`failover: "< 100ms"`, `downtime: "< 100ms"`}[seed%2]
	sc.Expect = scenariotest.Parse(t, "duration: 1s"+scenariotest.Clients+"expect: {"+bound+"}").Scenario.Expect
	return scenarios.File{Path: sc.Name, Scenario: &sc}
}

// Explanations are built from a recording. This test checks them against independent runs that stop at each event.
func TestStatementsHoldAtTheirEvent(t *testing.T) {
	seen := map[string]int{}
	check := func(f scenarios.File, seed uint64) {
		res := f.Run(seed, scenarios.Options{})
		again := f.Again(&res, scenarios.Options{})
		x := again.Explain()
		require.NoError(t, again.WriteReport(io.Discard))
		var wrong []string
		at := func(o scenarios.Options, texts ...string) {
			o.AtEnd = func(r *scenarios.Run) {
				for _, text := range texts {
					wrong = append(wrong, verifyClaims(r, text, seen)...)
				}
			}
			require.NotEqual(t, scenarios.Error, f.Run(seed, o).Verdict)
		}
		for _, l := range x.Lines {
			at(scenarios.Options{StopAtEvent: l.Event}, l.Text)
		}
		if len(x.Waiting) > 0 {
			at(scenarios.Options{StopAt: x.WaitingAt - time.Nanosecond}, x.Waiting...)
		}
		require.Empty(t, wrong, "%s, seed %d:\n%s", f.Path, seed, x.Text())
	}
	check(load(t, "cut-off"), 35)
	check(load(t, "patient-survivor"), 1)
	check(scenariotest.Parse(t, cutOffLeader), 2)
	check(scenariotest.Parse(t, lostWrites), 1)
	for _, c := range claims {
		require.NotZero(t, seen[c.pattern], "no explanation matches %s", c.pattern)
	}
	for seed := uint64(1); seed <= 30 && (seed <= 4 || !testing.Short()); seed++ {
		check(strict(t, seed), seed)
	}
}

// However many actions a scenario has, each that precedes the failure is a step or is listed.
func TestNoActionIsOmitted(t *testing.T) {
	text := "duration: 5s\ncluster: {nodes: 3}\nnetwork: {loss: 1%}\nexpect: {by: 4s, leader: elected}\ntimeline:\n"
	for k := range 40 {
		text += fmt.Sprintf("  - {during: %dms..%dms, disk: {sync: %dms}, on: n1}\n", 50*k, 50*k+40, k+1)
	}
	f := scenariotest.Parse(t, text+"  - {at: 3s, crash: all}\n  - {at: 4500ms, restart: all}\n")
	x := f.Explain(1, scenarios.Options{})
	for _, e := range f.Scenario.Timeline {
		if d, ok := e.Action.(script.SetDisk); ok {
			require.Equal(t, 1, strings.Count(x.Text(), fmt.Sprintf("disk {sync: %v} on n1", d.Sync)), x.Text())
		}
	}
	require.True(t, slices.Contains(texts(x), "n1 crashes; n2 crashes; n3 crashes; "+
		"from now on no node can reach a majority (at most 0 of 3 voters)"), x.Text())
	require.Contains(t, x.Text(), "1% loss")
	require.NotContains(t, x.Text(), "restarts")
}
