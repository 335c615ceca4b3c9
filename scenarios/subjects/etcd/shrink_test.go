package etcd

import (
	"regexp"
	"testing"

	"raftsim/internal/campaign/shrink"
	"raftsim/scenarios"
)

// The second election happens after the scenario's duration, during the liveness check.
func TestDoubleElectionShrinks(t *testing.T) {
	f, err := scenarios.Load("testdata/known/early-twice.yaml")
	if err != nil {
		t.Fatal(err)
	}
	o := scenarios.Options{Subject: Early}
	m, err := shrink.Shrink(f, 1993, shrink.Options{Run: o, Runs: 200})
	if err != nil {
		t.Fatal(err)
	}
	if got, was := len(m.Scenario.Timeline), len(f.Scenario.Timeline); got > was/2 {
		t.Errorf("%d of %d entries are left", got, was)
	}
	want := regexp.MustCompile(`(?s)sets disk .*becomes leader.* crashes.*restarts in term.*becomes leader`)
	shrunk := scenarios.File{Scenario: m.Scenario}
	for _, x := range []scenarios.Explanation{f.Explain(1993, o), shrunk.Explain(m.Result.Seed, o)} {
		if !want.MatchString(x.Text()) {
			t.Errorf("the explanation lacks the slow disk, an election or the crash:\n%s", x.Text())
		}
	}
}
