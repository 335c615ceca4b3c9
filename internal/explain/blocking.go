package explain

import (
	"fmt"

	"raftsim/internal/engine/verdict"
)

// Of blockingSeeds other seeds, at least blockingEvidence must fail without Blocking, and none with it. If Blocking
// made no difference, that would happen in about 2% of comparisons at most.
const (
	blockingSeeds    = 20
	blockingEvidence = 5
)

// blockingAdvice says if a core fails only when it is called during its writes, as it does if its adapter describes
// another host than the core was written for. Blocking changes every run, so one passing seed would show nothing.
func (p *Replay) blockingAdvice() []string {
	boot, failed := p.o.Subject.Capabilities().BlockingBoot, p.result
	if boot == nil || p.o.Boot != nil || failed.Verdict != verdict.Violation {
		return nil
	}
	usual := p.o
	usual.Failure, usual.StopAt, usual.StopAtEvent = "", 0, 0
	blocking := usual
	blocking.Subject = new(*usual.Subject)
	blocking.Subject.Boot = boot
	failures := 0
	for i := range uint64(blockingSeeds + 1) {
		if verdict.Scenario(failed.File, p.scenario, failed.Seed+i, blocking, nil).Verdict != verdict.Pass {
			return nil
		}
		if i > 0 && verdict.Scenario(failed.File, p.scenario, failed.Seed+i, usual, nil).Verdict == verdict.Violation {
			failures++
		}
	}
	if failures < blockingEvidence {
		return nil
	}
	return []string{fmt.Sprintf("%d of %d other seeds fail too, and none with Blocking. If your host never calls the "+
		"core during a write, set Blocking: true in subject.Stepped", failures, blockingSeeds)}
}
