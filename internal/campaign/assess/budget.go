package assess

import (
	"time"

	"raftsim/scenarios"
	"raftsim/scenarios/subject"
)

// DefaultRunCalls is the number of system calls that a run without --seeds aims to stay within. It takes about a
// minute of CPU time. It is a count, so every machine runs the same seeds.
const DefaultRunCalls = 8_000_000

// MaxDefaultRunCalls ends a default run even before every scenario has had one seed.
const MaxDefaultRunCalls = 5 * DefaultRunCalls

// StageCalls ends a later stage of the default run.
const StageCalls = DefaultRunCalls

// estimatedCalls predicts the system calls of a run.
func estimatedCalls(under *subject.Subject, length time.Duration) int64 {
	cost := under.Capabilities().Cluster
	return cost.BootCalls + int64((length+time.Second-1)/time.Second)*cost.CallsPerSecond
}

// fitToBudget drops the later seeds of jobs whose seeds raftsim has chosen, if the subject is expensive to simulate.
// Every job keeps its first seed. It returns the largest number of seeds in a job, after and before.
func fitToBudget(under *subject.Subject, jobs []scenarios.Job) (seeds, usual uint64) {
	calls := func(seeds uint64) (total int64) {
		for _, job := range jobs {
			if job.Seeds != nil {
				total += int64(min(job.Seeds.Len(), seeds)) * estimatedCalls(under, job.File.Scenario.Duration)
			}
		}
		return total
	}
	for _, job := range jobs {
		usual = max(usual, job.Seeds.Len())
	}
	seeds = usual
	for seeds > 1 && calls(seeds) > DefaultRunCalls {
		seeds--
	}
	if seeds == usual {
		return seeds, usual
	}
	for i, job := range jobs {
		if job.Seeds != nil {
			jobs[i].Seeds = job.Seeds.First(seeds)
		}
	}
	return seeds, usual
}
