package main

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"log"
	"os"
	"path/filepath"
	"regexp"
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

// campaign fuzzes until a failure is confirmed as the bug, or until the CPU limit.
func campaign(parent context.Context, b bug, o options, seed uint64) (result, error) {
	limit := cmp.Or(o.limit, max(b.goal, 5*time.Minute))
	// A WebAssembly program is compiled on its first run. That is not part of the search.
	if _, err := b.subject.output(parent, "run", "basic-election", "--seed", "1"); err != nil {
		return result{}, err
	}
	// The results file keeps the campaign's other failures for raftsim merge.
	first := strconv.FormatUint(seed, 10)
	if err := os.RemoveAll(first + ".jsonl"); err != nil {
		return result{}, err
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
		return result{}, err
	}
	if err := cmd.Start(); err != nil {
		return result{}, err
	}
	// The buffer lets the reader record CPU times promptly while an earlier failure is being confirmed.
	failures := make(chan *failure, 10_000)
	go func() {
		defer close(failures)
		symptom := regexp.MustCompile(b.symptom)
		for records := json.NewDecoder(stdout); ; {
			f := &failure{subject: b.subject}
			if records.Decode(f) != nil {
				return
			}
			if symptom.MatchString(f.Property + ": " + f.Detail) {
				f.cpu = treeCPU(cmd.Process.Pid)
				failures <- f
			}
		}
	}()
	go func() {
		for ctx.Err() == nil && treeCPU(cmd.Process.Pid) < limit {
			time.Sleep(500 * time.Millisecond)
		}
		cancel()
	}()
	f, err := firstConfirmed(parent, b, failures)
	stoppedEarly := f == nil && ctx.Err() == nil
	cancel()
	exit := cmd.Wait() // the interrupt always causes an error
	switch {
	case err != nil || parent.Err() != nil:
		return result{}, cmp.Or(parent.Err(), err)
	case stoppedEarly:
		return result{}, fmt.Errorf("the campaign ended early: %w: %s", exit, &stderr)
	case f == nil || f.cpu >= limit:
		return result{cpu: limit}, nil
	}
	log.Printf("found after %s: %s", seconds(f.cpu), f.Replay)
	r := result{found: true, cpu: f.cpu}
	if o.strategy != "guided" {
		r.runs = f.Seed - seed + 1
	}
	return r, nil
}

func firstConfirmed(ctx context.Context, b bug, failures <-chan *failure) (*failure, error) {
	for f := range failures {
		if b.confirm == nil {
			return f, nil
		}
		if ok, err := b.confirm(ctx, f); ok || err != nil {
			return f, err
		}
	}
	return nil, nil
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
