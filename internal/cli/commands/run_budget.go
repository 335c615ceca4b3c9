package commands

import (
	"slices"
	"time"

	"raftsim/scenarios"
)

// defaultRunCalls is the number of system calls that a run without --seeds aims to stay within. It takes about a
// minute of CPU time. It is a count, so every machine runs the same seeds.
const defaultRunCalls = 8_000_000

// maxDefaultRunCalls ends a default run even before every scenario has had one seed.
const maxDefaultRunCalls = 5 * defaultRunCalls

// stageCalls ends a later stage of the default run.
const stageCalls = defaultRunCalls

// overLimit is the reason for a scenario that a default run did not reach.
const overLimit = "the default run reached its limit of system calls"

// estimatedCalls returns the system calls of runs that last for a virtual time in total.
func estimatedCalls(s Streams, runs uint64, total time.Duration) int64 {
	cost := s.Subject.Capabilities().Cluster
	return int64(runs)*cost.BootCalls + int64((total+time.Second-1)/time.Second)*cost.CallsPerSecond
}

// leftOut reports whether the limit has kept a scenario from running.
func (t *Table) leftOut() bool {
	return slices.ContainsFunc(t.rows, func(r *row) bool {
		return r.runs == 0 && r.notRun == overLimit && r.stage == nil
	})
}

// fitToBudget drops the later seeds of jobs whose seeds raftsim has chosen, if the subject is expensive to simulate.
// Every job keeps its first seed.
func fitToBudget(s Streams, jobs []scenarios.Job) {
	cost := s.Subject.Capabilities().Cluster
	calls := func(seeds uint64) (total int64) {
		for _, job := range jobs {
			if job.Seeds != nil {
				total += int64(min(job.Seeds.Len(), seeds)) * estimatedCalls(s, 1, job.File.Scenario.Duration)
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
