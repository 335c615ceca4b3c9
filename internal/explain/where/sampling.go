package where

import (
	"time"

	"raftsim/internal/engine/verdict"
	"raftsim/internal/explain/narrative"
	"raftsim/internal/linux/source"
	"raftsim/raft/raftdef"
	"raftsim/sim"
)

// This file repeats a stalled run, and reads the goroutines of its Go programs. That only reads memory.

// samplesPerPeriod is the number of samples before a stall's onset, and again once the stall is established.
const samplesPerPeriod = 8

// goroutine is one in a sample. The process tells apart the programs of a node, and its boots.
type goroutine struct {
	source.Goroutine
	process *goProcess
}

// sample holds the goroutines of each running node at one time.
type sample [sim.MaxNodes + 1][]goroutine

// samples holds those from before the onset, and those between the times from and to.
type samples struct {
	before, during []sample
	from, to       time.Duration
}

// goProcess is a [source.GoroutineListener] that sets no traps.
type goProcess struct {
	node  raftdef.NodeID
	table *source.Table
	list  func() []source.Goroutine
}

func (*goProcess) Wants(int) bool       { return false }
func (*goProcess) MayWant(int) bool     { return false }
func (*goProcess) WantsLibrary() bool   { return true }
func (*goProcess) Round() uint64        { return 0 }
func (*goProcess) Hit(int, uint64) bool { return false }

func (p *goProcess) Start(table *source.Table, _ func() []source.Frame) { p.table = table }

func (p *goProcess) StartGo(list func() []source.Goroutine) { p.list = list }

// sampleTimes spreads the samples over a period. The intervals differ, so that no timer keeps step with them.
func sampleTimes(from, to time.Duration) (times []time.Duration) {
	for _, percent := range [samplesPerPeriod]time.Duration{0, 11, 28, 41, 60, 67, 90, 100} {
		times = append(times, from+(to-from)*percent/100)
	}
	return times
}

// sampleGoroutines returns no samples unless the nodes run Go programs.
func (r *Run) sampleGoroutines(onset *narrative.Onset) *samples {
	const longestPeriod = 2 * time.Second
	period := min((onset.SettledAt-onset.At)*3/4, 2*r.Recording.Scenario.Cluster.ElectionTimeout.Max, longestPeriod)
	s := &samples{from: onset.SettledAt - period, to: onset.SettledAt}
	due := append(sampleTimes(max(0, onset.At-longestPeriod), onset.At), sampleTimes(s.from, s.to)...)
	var processes []*goProcess
	var taken []sample
	var event sim.EventID
	o := r.Options
	o.Subject = Observed(o.Subject, func(node int, p source.Program) source.Listener {
		if p.Table == nil || p.Table.Language != source.Go || node < 1 || node > len(r.Recording.Nodes) {
			return nil
		}
		processes = append(processes, &goProcess{node: raftdef.NodeID(node)})
		return processes[len(processes)-1]
	})
	o.Each = func(run *verdict.Run, e *sim.Event) {
		for e.ID != event && len(taken) < len(due) && due[len(taken)] <= e.At { // a process may run within an event
			taken = append(taken, takeSample(run.World(), processes))
		}
		event = e.ID
		otherLanguage := processes == nil && len(r.Recording.Traffic) > 0 && e.At > r.Recording.Traffic[0].At
		if len(taken) == len(due) || otherLanguage {
			run.World().Stop()
		}
	}
	r.Repeat(o)
	if len(taken) == len(due) && period > 0 {
		s.before, s.during = taken[:samplesPerPeriod], taken[samplesPerPeriod:]
	}
	return s
}

func takeSample(w *sim.World, processes []*goProcess) (s sample) {
	for _, p := range processes {
		if p.list == nil || w.Paused(p.node) {
			continue
		}
		for _, g := range p.list() {
			s[p.node] = append(s[p.node], goroutine{g, p})
		}
	}
	return s
}
