package main

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"sync"
)

// benchmarks are the workloads of `raftsim bench` that the release has, without the servers of other projects.
var benchmarks = []string{
	"idle-3", "idle-5", "load-3", "load-3-unbatched", "load-5", "load-5-unbatched", "lockstep-3", "lockstep-3-batch64",
	"chaos-5", "chaos-5-full", "swarm", "raftd",
}

// A timer returns the CPU seconds of one run of a benchmark.
type timer func(context.Context, side) (float64, error)

func speedChecks(_ context.Context, w *workspace) (checks []check, err error) {
	status, err := os.ReadFile("/proc/self/status")
	if err != nil {
		return nil, fmt.Errorf("the comparison of speed needs Linux: %w", err)
	}
	cpu := regexp.MustCompile(`Cpus_allowed_list:\s*(\d+)`).FindSubmatch(status)
	if cpu == nil {
		return nil, errors.New("/proc/self/status names no CPU on which the benchmarks may run")
	}
	for _, name := range benchmarks {
		checks = append(checks, check{"bench " + name, w.timer(name, string(cpu[1])).compare})
	}
	return checks, nil
}

func (w *workspace) timer(benchmark, cpu string) timer {
	return func(ctx context.Context, s side) (float64, error) {
		cmd := exec.CommandContext(ctx, "taskset", "-c", cpu, w.program(s, "raftsim"), "bench", "--json", benchmark)
		var stderr bytes.Buffer
		cmd.Stderr = &stderr
		out, err := cmd.Output()
		if err != nil {
			return 0, fmt.Errorf("%s: %w\n%s", cmd, err, &stderr)
		}
		return secondsPerRun(out)
	}
}

// secondsPerRun reads a line of `raftsim bench --json`. The time per event would reward a build that makes more events.
func secondsPerRun(line []byte) (float64, error) {
	var f struct {
		Seconds    float64 `json:"cpu_s_per_run"`
		NsPerEvent float64 `json:"ns_per_event"`
		Events     float64 `json:"events_per_run"`
	}
	if err := json.Unmarshal(line, &f); err != nil {
		return 0, fmt.Errorf("the output of bench: %w", err)
	}
	seconds := cmp.Or(f.Seconds, f.NsPerEvent*f.Events/1e9)
	if seconds <= 0 {
		return 0, fmt.Errorf("the output of bench has no time: %s", line)
	}
	return seconds, nil
}

// compare finds the current build worse if it takes over 5% longer in the median pair. Both runs of a pair share one
// CPU at the same time, because a virtual CPU's speed varies by far more than the limit from one second to the next.
// Three pairs suffice only if their median is well below the limit.
func (measure timer) compare(ctx context.Context) (finding, error) {
	const limit, wellBelow, fewPairs, manyPairs = 1.05, 1.025, 3, 11
	var ratios []float64
	var median float64
	for pair := range manyPairs {
		if pair == fewPairs && median <= wellBelow {
			break
		}
		var seconds [sides]float64
		var errs [sides]error
		var runs sync.WaitGroup
		for s := range sides {
			runs.Go(func() { seconds[s], errs[s] = measure(ctx, s) })
		}
		runs.Wait()
		if err := errors.Join(errs[:]...); err != nil {
			return finding{}, err
		}
		ratios = append(ratios, seconds[current]/seconds[released])
		slices.Sort(ratios)
		median = ratios[len(ratios)/2]
	}
	text := fmt.Sprintf("%+.1f%% CPU time in the median of %d pairs (%+.1f to %+.1f%%)",
		100*(median-1), len(ratios), 100*(ratios[0]-1), 100*(slices.Max(ratios)-1))
	return finding{worse: median > limit, text: text}, nil
}
