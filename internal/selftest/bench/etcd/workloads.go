package main

import (
	"runtime"
	"time"

	"raftsim/internal/util/cputime"
)

// figures is the part of a `raftsim bench --json` record that the table shows.
type figures struct {
	Workload       string  `json:"workload"`
	VirtualSeconds float64 `json:"virtual_s_per_cpu_s"`
	Commits        float64 `json:"commits_per_s"`
	Seeds          float64 `json:"seeds_per_cpu_s"`
	Events         float64 `json:"events_per_run"`
}

// rate returns the workload's headline figure per CPU second, and its unit.
func (f figures) rate() (float64, string) {
	switch {
	case f.Seeds > 0:
		return f.Seeds, "runs"
	case f.Commits > 0:
		return f.Commits, "commits"
	}
	return f.VirtualSeconds, "virtual seconds"
}

type workload struct {
	nodes int
	run   func(*cluster) error
}

// workloads maps raftsim's workloads to their equivalents. The peer does not batch appends, so load-3 and load-5
// have none.
var workloads = map[string]workload{
	"idle-3":             {3, idle(5 * time.Hour)},
	"idle-5":             {5, idle(5 * time.Hour)},
	"load-3-unbatched":   {3, load(1_000_000)},
	"load-5-unbatched":   {5, load(1_000_000)},
	"lockstep-3":         {3, lockstep(1_000_000, 1)},
	"lockstep-3-batch64": {3, lockstep(1_000_000, 64)},
}

func idle(duration time.Duration) func(*cluster) error {
	return func(c *cluster) error {
		c.startClock()
		return c.runUntil(duration, 0)
	}
}

func load(proposals int) func(*cluster) error {
	return func(c *cluster) error {
		c.startClock()
		c.queue.push(event{at: time.Second, kind: proposeEvent})
		return c.runUntil(time.Duration(proposals)*time.Millisecond+2*time.Second, proposals)
	}
}

func lockstep(proposals, batch int) func(*cluster) error {
	return func(c *cluster) error {
		for c.proposed < proposals {
			if err := c.propose(min(batch, proposals-c.proposed)); err != nil {
				return err
			}
			if err := c.deliverAll(); err != nil {
				return err
			}
		}
		return nil
	}
}

func (w workload) measure() (figures, error) {
	c, err := newCluster(w.nodes)
	if err != nil {
		return figures{}, err
	}
	runtime.GC()
	start := cputime.Used()
	if err := w.run(c); err != nil {
		return figures{}, err
	}
	cpu := (cputime.Used() - start).Seconds()
	return figures{
		VirtualSeconds: c.now.Seconds() / cpu,
		Commits:        float64(c.proposed) / cpu,
		Events:         float64(c.events),
	}, c.verify()
}
