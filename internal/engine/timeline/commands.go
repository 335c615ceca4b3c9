package timeline

import (
	"time"

	"raftsim/internal/engine/observe"
	"raftsim/internal/failure"
	"raftsim/internal/fault"
	"raftsim/internal/model/template"
	"raftsim/raft/raftdef"
	"raftsim/sim"
)

// startTimeline schedules the timeline, unless the subject has workload commands or the scenario starts when the
// cluster is ready. [Play.BeginFaults] then follows the set-up.
func (p *Play) startTimeline() {
	if plan := p.caps.Commands; plan != nil {
		p.commands = template.NewRunner(plan, template.Env{World: p.World, Note: p.Watch.Note, Fail: p.commandFailed})
		p.FaultFreeLinks()
	} else if !p.Scenario.StartsReady {
		p.timeline.schedule()
	}
}

// FaultFreeLinks makes all links those of a local network. Commands that run without faults may rely on short timeouts,
// so even the scenario's base latency and loss are faults to them.
func (p *Play) FaultFreeLinks() {
	longest := min(p.Scenario.Network.Latency.Max, localLatency)
	link := sim.Link{Latency: sim.Range{Min: min(p.Scenario.Network.Latency.Min, longest/2), Max: longest}}
	p.resetLinks(func(_, _ raftdef.NodeID) (sim.Link, *fault.Layers) { return link, nil })
}

const localLatency = time.Millisecond

// resetLinks is like [Play.setBaseLinks], and includes the clients' links.
func (p *Play) resetLinks(settings func(from, to raftdef.NodeID) (sim.Link, *fault.Layers)) {
	p.setBaseLinks(settings)
	p.World.Faults().As(fault.Baseline, func() { p.setClientLink(settings(raftdef.None, raftdef.None)) })
}

// Commands returns the runner of the subject's workload commands, or nil if it has none.
func (p *Play) Commands() *template.Runner { return p.commands }

// BeginFaults starts the timeline and any drivers, once the cluster and the workload are set up. It postpones the times
// of the scenario, which must not be shared, and returns by how much.
func (p *Play) BeginFaults() time.Duration {
	delay := template.Postpone(p.Scenario, p.World.Now())
	if p.Scenario.StartsReady {
		p.Watch.Note("the cluster is ready; the times of the scenario count from here")
	} else if delay > 0 {
		p.Watch.Note("workload: the set-up postpones all times of the scenario by %v", delay)
	}
	if p.commands == nil {
		p.timeline.schedule()
		return delay
	}
	p.resetLinks(p.layeredLink)
	p.timeline.schedule()
	p.commands.StartDrivers()
	return delay
}

// EndEarly makes the present the end of the scenario, and undoes the timeline entries that would end later.
func (p *Play) EndEarly() {
	p.Scenario.Duration, p.timeline.closed = p.World.Now(), true
	for i := range p.timeline.entries {
		if p.timeline.entries[i].Trigger.Ends() {
			p.timeline.end(i)
		}
	}
}

func (p *Play) commandFailed(k *failure.Kind, f failure.Fields, output string) {
	p.Watch.Found(observe.Finding{
		Property: k.Check, Code: k.Code, Fields: f, Detail: k.Message(f), Event: uint64(p.World.Event()), At: p.World.Now(),
		Stack: output, Origin: failure.FromReport,
	})
}
