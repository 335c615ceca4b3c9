package etcd

import (
	"sync"
	"testing"

	"raftsim/internal/model/rule"
	"raftsim/scenarios"
)

func TestTheLibrarysOwnDrawIsTested(t *testing.T) {
	r := load(t, "rules/random-timeouts").Run(1, scenarios.Options{Subject: Sync})
	expectPass(t, Sync, r)
	if e := &r.Rules[0]; e.Outcome() != rule.Held {
		t.Errorf("the rule has not held: %v", e)
	}
}

func TestTimeoutFuzzingUsesTheLibrarysDraw(t *testing.T) {
	o := scenarios.Options{Subject: Sync}
	for seed := range uint64(20) {
		s := load(t, scenarios.FuzzTimeouts).For(Sync, seed)
		own := scenarios.File{Scenario: s}.Run(seed, o)
		s.Cluster.OwnTimeouts = false
		if hosts := (scenarios.File{Scenario: s}).Run(seed, o); hosts.Fingerprint == own.Fingerprint && s.Cluster.Nodes > 1 {
			t.Errorf("seed %d: the run is the same with the host's draw", seed)
		}
	}
}

func TestParallelRunsDrawFromTheirOwnSeeds(t *testing.T) {
	f := load(t, scenarios.FuzzTimeouts)
	var runs sync.WaitGroup
	for _, under := range safeSubjects {
		for seed := range uint64(15) {
			runs.Go(func() {
				o := scenarios.Options{Subject: under}
				first, second := f.Run(seed, o), f.Run(seed, o)
				if first.Fingerprint != second.Fingerprint {
					t.Errorf("%s, seed %d: two runs differ", under.Name, seed)
				}
			})
		}
	}
	runs.Wait()
}
