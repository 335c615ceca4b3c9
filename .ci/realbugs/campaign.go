package main

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"log"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"
)

type result struct {
	found bool
	cpu   time.Duration
	// runs is 0 for the guided strategy, whose runs reuse seeds.
	runs uint64
}

func (r result) String() string {
	if !r.found {
		return "missed in " + seconds(r.cpu)
	}
	return seconds(r.cpu)
}

// campaign fuzzes until each bug has a confirmed failure, or until the CPU limit. The bugs have one subject and goal.
func campaign(parent context.Context, group []bug, o options, seed uint64) ([]result, error) {
	b := group[0]
	limit := cmp.Or(o.limit, max(b.goal, 5*time.Minute))
	// A WebAssembly program is compiled on its first run. That is not part of the search.
	if _, err := b.subject.output(parent, "run", "basic-election", "--seed", "1"); err != nil {
		return nil, err
	}
	// The results file keeps the campaign's other failures for raftsim merge.
	first := strconv.FormatUint(seed, 10)
	if err := os.RemoveAll(first + ".jsonl"); err != nil {
		return nil, err
	}
	args := []string{"fuzz", "--json", "--workers", "1", "--seed", first, "--out", first + ".jsonl"}
	if o.strategy != "" {
		args = append(args, "--strategy", o.strategy)
	}
	ctx, cancel := context.WithCancel(parent)
	defer cancel()
	cmd := b.subject.command(ctx, args...)
	var stderr strings.Builder
	cmd.Stderr = &stderr
	stdout, err := cmd.StdoutPipe()
	if err != nil {
		return nil, err
	}
	if err := cmd.Start(); err != nil {
		return nil, err
	}
	// The buffer lets the reader record CPU times promptly while an earlier failure is being confirmed.
	failures := make(chan *failure, 10_000)
	go func() {
		defer close(failures)
		for records := json.NewDecoder(stdout); ; {
			f := &failure{subject: b.subject}
			if records.Decode(f) != nil {
				return
			}
			f.cpu = treeCPU(cmd.Process.Pid)
			for _, one := range f.split() {
				if slices.ContainsFunc(group, func(b bug) bool { return b.matches(one) }) {
					failures <- one
				}
			}
		}
	}()
	go func() {
		for ctx.Err() == nil && treeCPU(cmd.Process.Pid) < limit {
			time.Sleep(500 * time.Millisecond)
		}
		cancel()
	}()
	found, err := firstConfirmed(parent, group, failures)
	stoppedEarly := slices.Contains(found, nil) && ctx.Err() == nil
	cancel()
	exit := cmd.Wait() // the interrupt always causes an error
	switch {
	case err != nil || parent.Err() != nil:
		return nil, cmp.Or(parent.Err(), err)
	case stoppedEarly:
		return nil, fmt.Errorf("the campaign ended early: %w: %s", exit, &stderr)
	}
	results := make([]result, len(group))
	for i, f := range found {
		if results[i].cpu = limit; f == nil || f.cpu >= limit {
			continue
		}
		if results[i] = (result{found: true, cpu: f.cpu}); o.strategy != "guided" {
			results[i].runs = f.Seed - seed + 1
		}
	}
	return results, nil
}

// firstConfirmed returns the first confirmed failure of each bug, or nil for a bug without one.
func firstConfirmed(ctx context.Context, group []bug, failures <-chan *failure) ([]*failure, error) {
	found := make([]*failure, len(group))
	for f := range failures {
		for i, b := range group {
			if found[i] != nil || !b.matches(f) {
				continue
			}
			if b.confirm != nil {
				if ok, err := b.confirm(ctx, f); err != nil {
					return nil, err
				} else if !ok {
					continue
				}
			}
			found[i] = f
			log.Printf("%s: found after %s: %s", b.name, seconds(f.cpu), f.Replay)
		}
		if !slices.Contains(found, nil) {
			break
		}
	}
	return found, nil
}

// treeCPU returns the CPU time of a process and all its descendants, running or finished.
func treeCPU(root int) time.Duration {
	const tick = 10 * time.Millisecond // USER_HZ; see proc_pid_stat(5)
	children, used := map[string][]string{}, map[string]time.Duration{}
	paths, _ := filepath.Glob("/proc/[0-9]*/stat") // the pattern is valid
	for _, path := range paths {
		stat, err := os.ReadFile(path)
		fields := strings.Fields(string(stat[strings.LastIndexByte(string(stat), ')')+1:]))
		if err != nil || len(fields) < 15 {
			continue // the process has exited
		}
		pid, parent := filepath.Base(filepath.Dir(path)), fields[1]
		children[parent] = append(children[parent], pid)
		for _, field := range fields[11:15] { // utime, stime, cutime and cstime
			if ticks, err := strconv.Atoi(field); err == nil {
				used[pid] += time.Duration(ticks) * tick
			}
		}
	}
	var total time.Duration
	for queue := []string{strconv.Itoa(root)}; len(queue) > 0; queue = queue[1:] {
		total += used[queue[0]]
		queue = append(queue, children[queue[0]]...)
	}
	return total
}
