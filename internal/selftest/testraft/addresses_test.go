package main_test

import (
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/assess"
	"raftsim/internal/selftest/scenariotest"
	"raftsim/internal/util/tier"
	"raftsim/raft/raftdef"
	"raftsim/scenarios"
)

// extendedServer builds the server beside a copy of a server file with further lines.
func extendedServer(t *testing.T, base, more string) string {
	file := buildServer(t)
	text, err := os.ReadFile(base)
	require.NoError(t, err)
	require.NoError(t, os.WriteFile(file, append(text, more...), 0o600))
	return file
}

const (
	namedServer  = "testdata/named.yaml"
	movedInPlace = "member(s) moved to a new address under one leader"
	movedByJoin  = "node(s) joined again at a new address"
)

func TestLeaderMustUseTheNewAddress(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	for situation, more := range map[string]string{movedByJoin: "", movedInPlace: "skip_faults: [wipe]\n"} {
		file := extendedServer(t, namedServer, more)
		r := runRule(t, withFlags(t, file).Subject, "members-in-logs", 1)
		require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
		require.Positive(t, r.Rules[0].Count(situation), r.Rules[0].String())
		moved := func(f scenarios.Fault) bool { return f.Kind == "move" && f.Fired > 0 }
		require.True(t, slices.ContainsFunc(r.Faults, moved))

		r = runRule(t, withFlags(t, file, "-bug=keeps-old-address").Subject, "members-in-logs", 1)
		require.Equal(t, "progress/new-address-ignored", r.ID, r.Line())
	}
}

func TestMoveInAScenario(t *testing.T) {
	t.Parallel()
	o := withFlags(t, extendedServer(t, namedServer, ""))
	var log strings.Builder
	o.Log = func(_ time.Duration, _ raftdef.NodeID, line string) { log.WriteString(line + "\n") }
	r := scenariotest.Play(t, `
duration: 12s
clients: {count: 1, rate: 2/s}
timeline: [{at: 3s, move: [n1, n2]}, {at: 7s, crash: n3}]
expect: [{during: 8s..12s, commits: ">= 1"}]`, o)
	require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
	require.Empty(t, r.NotExercised)
	require.Contains(t, log.String(), "n2 moves from 127.0.1.2 to 127.0.2.2")
}

func TestUnfinishedMovesAreReported(t *testing.T) {
	t.Parallel()
	r := scenariotest.Play(t, `
duration: 4s
timeline: [{at: 3s, move: [n1, n2, n3]}, {at: 3200ms, crash: all}]`, withFlags(t, extendedServer(t, namedServer, "")))
	require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
	require.Regexp(t, "the run ended before the move of .*n3", strings.Join(r.NotExercised, "\n"))
}

func TestUntestedMovesAreListed(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	var r assess.Runner
	r.Sweep.Run = withFlags(t, extendedServer(t, "members.yaml", "ip: '10.5.0.{id+10}'\n"))
	want := assess.Omission{What: []string{"new addresses"}, Remedy: "leave out ip and subnet"}
	require.Contains(t, r.Omissions(), want)
	r.Summary.Faults = []scenarios.Fault{{Kind: "move", Fired: 1}}
	require.NotContains(t, r.Omissions(), want)
	want.What = []string{"members that keep their data at a new address"}
	require.Contains(t, r.Omissions(), want)
}

func TestAddThatCreatesAnotherMemberIsNoMove(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	file := extendedServer(t, "members.yaml", "")
	text, err := os.ReadFile(file)
	require.NoError(t, err)
	named := strings.Replace(string(text), "learner/{member_ip}:7000", "learner/{member_ip}:7000?name={member}", 1)
	require.NoError(t, os.WriteFile(file, []byte(named), 0o600))
	r := scenariotest.Play(t, `
duration: 10s
timeline:
  - {at: 3s, move: n2}
  - {at: 4s, remove: n3}
  - {at: 6s, wipe: n3}
  - {at: 6100ms, move: n3}
  - {at: 8s, join: n3}
expect: [{by: end, members: [n1, n2, n3]}]`, withFlags(t, file))
	require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
	require.Len(t, r.NotExercised, 1)
	require.Contains(t, r.NotExercised[0], "n2 was a member, and the server file has no members.move")
}
