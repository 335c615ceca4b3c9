package etcd

import (
	"os"
	"strings"
	"testing"

	"raftsim/scenarios"
)

func runText(t *testing.T, text string) scenarios.Result {
	t.Helper()
	f, err := scenarios.Parse("test.yaml", []byte(text))
	if err != nil {
		t.Fatal(err)
	}
	return f.Run(1, scenarios.Options{Subject: Sync})
}

func TestDirectVoterCountsWhileDown(t *testing.T) {
	r := runText(t, `
name: direct
duration: 6s
clients: {count: 2}
timeline:
  - {at: 1s, join: {nodes: n4, catch_up: false, start: false}}
  - {at: 2s, crash: follower}
  - {at: 4s, restart: n4}
expect:
  - {by: 1500ms, members: [n1, n2, n3, n4]}
  - {during: 2100ms..4s, commits: 0}
  - {leader: elected, replicas: identical}`)
	if r.Verdict != scenarios.Pass || len(r.NotExercised) > 0 {
		t.Error(r.Line(), r.NotExercised)
	}
}

func TestMixedCheckQuorumIsBlamedOnlyWithEvidence(t *testing.T) {
	text, err := os.ReadFile("found/mixed-check-quorum.yaml")
	if err != nil {
		t.Fatal(err)
	}
	scenario, _, _ := strings.Cut(string(text), "  - violates")
	for _, c := range []struct{ old, replacement, code string }{
		{"", "", "mixed-check-quorum"},
		{"during: 500ms..2s", "at: 500ms", "follower-behind"},
		{"check_quorum: false", "check_quorum: false, pre_vote: true", ""},
		{"check_quorum: true", "check_quorum: false", ""},
	} {
		if r := runText(t, strings.Replace(scenario, c.old, c.replacement, 1)); r.Code != c.code {
			t.Errorf("with %q: want code %q, got %s", c.replacement, c.code, r.Line())
		}
	}
}
