package wasinode_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/hosts/wasi"
	"raftsim/internal/hosts/wasi/guest"
	"raftsim/internal/hosts/wasi/wasinode"
	"raftsim/internal/util/tier"
	"raftsim/scenarios"
)

// stage plays scenarios with the program in testdata, whose first node serves clients, and does what it is told to.
type stage struct{ program *wasi.Program }

func (s stage) play(t *testing.T, name, more string, seed uint64) scenarios.Result {
	t.Helper()
	under := wasinode.Subject("test", s.program, name)
	text := "name: " + name + `
duration: 4s
cluster: {nodes: 3}
clients: {count: 2, rate: 20/s, mix: {get: 40%, put: 40%, cas: 20%}}
` + more
	file := filepath.Join(t.TempDir(), name+".yaml")
	require.NoError(t, os.WriteFile(file, []byte(text), 0o666))
	f, err := scenarios.Load(file)
	require.NoError(t, err)
	r := f.Run(seed, scenarios.Options{Subject: under})
	again := f.Run(seed, scenarios.Options{Subject: under})
	require.Equal(t, r.Fingerprint, again.Fingerprint, "a run is the same every time")
	require.Equal(t, r.Detail, again.Detail)
	return r
}

const judged = `
expect:
  - always: safety
  - history: linearizable
`

func TestNodes(t *testing.T) {
	tier.Require(t, tier.CI) // it compiles the standard library for WASI
	s := stage{guest.Open(t, "testdata/node", wasinode.Memory)}
	for name, test := range map[string]func(*testing.T, stage){
		"what was synced outlives crashes": outlives, "what was not is lost": loses, "a full disk, and one that fails": disks,
		"misbehaviour is a finding": misbehaves, "what has no end": endless, "a node shows itself": shows, "clocks": clocks,
	} {
		t.Run(name, func(t *testing.T) { test(t, s) })
	}
}

const crashes = `
timeline:
  - during: 1s..1500ms
    crash: n1
  - during: 2s..2500ms
    crash: leader
  - at: 3s
    pause: n2
` + judged

func outlives(t *testing.T, s stage) {
	for seed := range uint64(8) {
		r := s.play(t, "saves", crashes, seed+1)
		require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
		require.Greater(t, r.Events, uint64(300))
		r = s.play(t, "o-sync", crashes, seed+1)
		require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
	}
}

func loses(t *testing.T, s stage) {
	found := 0
	for seed := range uint64(8) {
		r := s.play(t, "saves-unsynced", crashes, seed+1)
		if r.Verdict == scenarios.Violation {
			require.Equal(t, "linearizability", r.Property, r.Line())
			found++
		}
	}
	require.Positive(t, found)
}

func disks(t *testing.T, s stage) {
	for _, fault := range []string{"full", "{fail: sync}"} {
		r := s.play(t, "saves", `
timeline:
  - during: 1s..2s
    disk: `+fault+`
    on: n1
`+judged, 1)
		require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
	}
}

func misbehaves(t *testing.T, s stage) {
	for what, want := range map[string]string{
		"half-a-line": `did not reply to init within 10s; its last output has no newline: {"src":"n1"`,
		"silent":      "did not reply to init within 10s",
		"no-json":     "wrote a line to stdout that is not a message: hello",
		"long-line":   "wrote a line of more than 16 MiB",
		"nowhere":     `sent a message to "n9", which is not a node or client`,
		"service":     "uses Maelstrom's lin-kv service",
		"another":     `with src "n9"`,
		"exit":        "exited with code 3",
		"ends":        "exited with code 0",
		"panic":       "exited with code 2: panic: as asked (at main.go:",
		"memory":      "exited with code 2: fatal error: out of memory",
		"spin":        "is spinning without waiting, sleeping or reading the clock: in main.spin",
		"wrong-type":  "want write_ok",
	} {
		t.Run(what, func(t *testing.T) {
			if what == "spin" { // it takes seconds to use up its budget
				tier.Require(t, tier.CI)
			}
			r := s.play(t, what, "", 1)
			require.Equal(t, scenarios.Violation, r.Verdict, r.Line())
			require.Equal(t, "no-panic", r.Property)
			require.Contains(t, r.Detail, "n1 halted: ")
			require.Contains(t, r.Detail, want)
			require.NotEmpty(t, r.Replay())
		})
	}
}

// Time passes for a program that writes, or looks at its clock, without end.
func endless(t *testing.T, s stage) {
	tier.Require(t, tier.CI)
	for _, what := range []string{"logs", "litters", "stares"} {
		r := s.play(t, what, "", 1)
		require.Contains(t, r.Detail, "n1 halted: the program did not reply to init within 10s")
	}
	require.Contains(t, s.play(t, "chatters", "", 1).Detail, "message storm")
	r := s.play(t, "stares-later", "", 1)
	require.Equal(t, "progress", r.Property, r.Line())
	require.GreaterOrEqual(t, r.Virtual, 4*time.Second)
}

// withServer is a seed with which n1, which alone serves clients, is among the nodes that are repaired at the end.
const withServer = 1

func shows(t *testing.T, s stage) {
	r := s.play(t, "two-leaders", "", 1)
	require.Equal(t, scenarios.Violation, r.Verdict, r.Line())
	require.Equal(t, "election-safety", r.Property)
	for how, unseen := range map[string][]string{
		"shows": {"counts: its nodes do not report commits"},
		"saves": {"counts: its nodes do not report commits", "counts: its nodes do not report terms"},
	} {
		r = s.play(t, how, "expect: [{commits: '>= 10'}, {terms: '<= 1'}, {by: 3s, leader: elected}]", 1)
		require.Equal(t, scenarios.Inconclusive, r.Verdict, r.Line())
		require.Subset(t, r.NotJudged, unseen)
		require.Equal(t, len(unseen), strings.Count(strings.Join(r.NotJudged, "\n"), "counts: "))
	}
	for _, how := range []string{"shows", "names-no-leader"} {
		r = s.play(t, how, "expect: [{liveness: core}]", withServer)
		require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
	}
	r = s.play(t, "shows", `
timeline: [{at: 1s, transfer: n2}, {at: 2s, timeout: n3}, {at: 2s, join: n4}]
expect: [{terms: ">= 2"}, {by: 4s, members: [n1, n2, n3, n4]}]
`, 1)
	require.Equal(t, scenarios.Inconclusive, r.Verdict, r.Line())
	const reason = "the program does not declare the feature transfer"
	require.Subset(t, r.NotJudged, []string{"counts: " + reason, "members: " + reason})
	for _, action := range []string{"transfer", "timeout", "join"} {
		require.Contains(t, strings.Join(r.NotExercised, "\n"), action+": ")
	}
}

func clocks(t *testing.T, s stage) {
	r := s.play(t, "clock", `
timeline:
  - at: 1s
    clock: {jump: -10s}
    on: n1
  - at: 2s
    clock: {drift: 20%}
    on: n1
`, 1)
	require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
	r = s.play(t, "saves", "timeline: [{at: 0s, clock: {jump: 1h}}]", 1)
	require.Equal(t, scenarios.Pass, r.Verdict, "a clock that is set forward is no reason to miss the answer to init: %s", r.Line())
}
