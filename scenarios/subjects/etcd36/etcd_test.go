package etcd36

import (
	"path/filepath"
	"strings"
	"testing"

	"raftsim/scenarios"
	"raftsim/scenarios/subject"
)

// TestScenarios runs a sample of the built-in scenarios, and checks that the bugs in docs/bugs/etcd-raft.md reproduce.
func TestScenarios(t *testing.T) {
	found, err := filepath.Glob("../etcd/found/*.yaml")
	if err != nil || len(found) == 0 {
		t.Fatal("there are none", err)
	}
	found = append(found, "found/retried-read.yaml")
	for _, name := range append(found, "leader-failure", "membership-churn", "wiped-node", "slow-disk", "reads-when-cut-off") {
		f, err := scenarios.Load(name)
		if err != nil {
			t.Fatal(err)
		}
		all := []*subject.Subject{Sync, Async, Blocking}
		for _, under := range []*subject.Subject{Sync, Async, Early} {
			if strings.HasPrefix(f.Scenario.Subject, under.Name+" ") {
				all = []*subject.Subject{under}
			}
		}
		for _, under := range all {
			for seed := range f.Scenario.Seeds.First(1).All() {
				if r := f.Run(seed, scenarios.Options{Subject: under}); r.Verdict != scenarios.Pass {
					t.Errorf("%s, %s: %s", under.Name, name, r.Line())
				}
			}
		}
	}
}
