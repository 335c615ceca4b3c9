package commands

import (
	"time"

	"raftsim/scenarios"
)

// defaultRunCalls is the number of system calls that a run without --seeds aims to stay within. It takes about a
// minute of CPU time. It is a count, so every machine runs the same seeds.
const defaultRunCalls = 8_000_000

// fitToBudget drops the later seeds of jobs whose seeds raftsim has chosen, if the subject is expensive to simulate.
// Every job keeps its first seed.
func fitToBudget(s Streams, jobs []scenarios.Job) {
	cost := s.Subject.Capabilities().Cluster
	calls := func(seeds uint64) (total int64) {
		for _, job := range jobs {
			if job.Seeds != nil {
				duration := int64((job.File.Scenario.Duration + time.Second - 1) / time.Second)
				total += int64(min(job.Seeds.Len(), seeds)) * (cost.BootCalls + duration*cost.CallsPerSecond)
			}
		}
		return total
	}
	var usual uint64
	for _, job := range jobs {
		usual = max(usual, job.Seeds.Len())
	}
	seeds := usual
	for seeds > 1 && calls(seeds) > defaultRunCalls {
		seeds--
	}
	if seeds == usual {
		return
	}
	for i, job := range jobs {
		if job.Seeds != nil {
			jobs[i].Seeds = job.Seeds.First(seeds)
		}
	}
	s.Sayf("the nodes make %s system calls per second, so each scenario gets %s; for more, add --seeds 1..%d\n",
		grouped(uint64(cost.CallsPerSecond)), Count(seeds, "seed"), usual)
}
