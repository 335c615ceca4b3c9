// Package bench holds the workloads of `raftsim bench`. Each runs on one CPU and is measured in CPU time.
//
// The workloads are frozen so that figures stay comparable between releases: add a workload instead of changing one.
// Only swarm changes, because it follows the defaults of `raftsim fuzz`. The module in the peer directory runs the
// idle, load and lockstep workloads on go.etcd.io/raft.
package bench

import (
	"fmt"
	"runtime"
	"time"

	"raftsim/internal/util/collector"
	"raftsim/internal/util/cputime"
)

// Figures holds the measurements of one workload. Fields that do not apply are 0.
type Figures struct {
	Workload   string  `json:"workload"`
	NsPerEvent float64 `json:"ns_per_event"`
	// VirtualSPerCPUS is virtual seconds per second of CPU time.
	VirtualSPerCPUS float64 `json:"virtual_s_per_cpu_s"`
	CommitsPerS     float64 `json:"commits_per_s"`
	AllocsPerEvent  float64 `json:"allocs_per_event"`
	AllocsPerCommit float64 `json:"allocs_per_commit"`
	SeedsPerCPUS    float64 `json:"seeds_per_cpu_s,omitempty"`
	// MBPerSeed is the total allocation of one run, in megabytes.
	MBPerSeed float64 `json:"mb_per_seed,omitempty"`
	// EventsPerRun is the mean number of events in a run. In the lockstep workloads, an event is a delivered message.
	EventsPerRun float64 `json:"events_per_run"`
}

// Workload is one benchmark.
type Workload struct {
	Name string
	// About is a one-line description.
	About string
	run   func(*meter) error
}

// Run measures the workload, which takes a few seconds. It sets GOMAXPROCS to 1 until it returns.
func (w Workload) Run() (Figures, error) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	defer collector.Seldom()()
	m := &meter{}
	if err := w.run(m); err != nil {
		return Figures{}, fmt.Errorf("%s: %w", w.Name, err)
	}
	return m.figures(w.Name), nil
}

// meter collects what a workload did between start and stop.
type meter struct {
	cpu0, cpu      time.Duration
	mallocs, bytes uint64

	virtual time.Duration
	events  uint64
	commits uint64
	seeds   uint64
}

func (m *meter) start() {
	runtime.GC()
	var s runtime.MemStats
	runtime.ReadMemStats(&s)
	m.mallocs, m.bytes = s.Mallocs, s.TotalAlloc
	m.cpu0 = cputime.Used()
}

func (m *meter) stop() {
	m.cpu = cputime.Used() - m.cpu0
	var s runtime.MemStats
	runtime.ReadMemStats(&s)
	m.mallocs, m.bytes = s.Mallocs-m.mallocs, s.TotalAlloc-m.bytes
}

func (m *meter) figures(name string) Figures {
	f := Figures{Workload: name}
	cpu := m.cpu.Seconds()
	f.VirtualSPerCPUS = ratio(m.virtual.Seconds(), cpu)
	f.CommitsPerS = ratio(float64(m.commits), cpu)
	f.SeedsPerCPUS = ratio(float64(m.seeds), cpu)
	f.MBPerSeed = ratio(float64(m.bytes)/1e6, float64(m.seeds))
	f.EventsPerRun = ratio(float64(m.events), float64(max(m.seeds, 1)))
	f.NsPerEvent = ratio(cpu*1e9, float64(m.events))
	f.AllocsPerEvent = ratio(float64(m.mallocs), float64(m.events))
	f.AllocsPerCommit = ratio(float64(m.mallocs), float64(m.commits))
	return f
}

func ratio(a, b float64) float64 {
	if b == 0 {
		return 0
	}
	return a / b
}

// Workloads returns all workloads in display order.
func Workloads() []Workload {
	return []Workload{
		{"idle-3", "three nodes, five virtual hours, no clients", runIdle(3)},
		{"idle-5", "five nodes, five virtual hours, no clients", runIdle(5)},
		{"load-3", "three nodes, 1,000,000 proposals, one a millisecond", runLoad(3, batched)},
		{"load-3-unbatched", "load-3 without append batching", runLoad(3, unbatched)},
		{"load-5", "five nodes, 1,000,000 proposals, one a millisecond", runLoad(5, batched)},
		{"load-5-unbatched", "load-5 without append batching", runLoad(5, unbatched)},
		{"lockstep-3", "three Raft cores without the simulator, instant delivery, one proposal at a time", runLockstep(1)},
		{"lockstep-3-batch64", "the same, 64 proposals at a time", runLockstep(64)},
		{"chaos-5", "five nodes, every fault, two clients at 30 requests/s, 20 virtual seconds", runChaos(chaos5)},
		{"chaos-5-full", "chaos-5 with four clients at 50 requests/s and 10 ms heartbeats", runChaos(chaos5Full)},
		{"swarm", "the first 2,000 seeds of raftsim fuzz --strategy random", runSwarm},
	}
}
