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
