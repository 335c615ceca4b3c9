package play

import (
	"raftsim/internal/failure"
	"raftsim/scenarios/internal/engine/template"
	"raftsim/scenarios/watch"
)

// startTimeline schedules the timeline, unless the subject has workload commands. Their set-up then comes first, and
// [Play.BeginFaults] follows it.
func (p *Play) startTimeline() {
	plan := p.caps.Commands
	if plan == nil {
		p.timeline.schedule()
		return
	}
	p.commands = template.NewRunner(plan, template.Env{World: p.World, Note: p.Watch.Note, Fail: p.commandFailed})
}

// Commands returns the runner of the subject's workload commands, or nil if it has none.
func (p *Play) Commands() *template.Runner { return p.commands }

// BeginFaults starts the timeline and the drivers, once the workload is set up. It postpones the times of the scenario,
// which must not be shared, as far as necessary.
func (p *Play) BeginFaults() {
	if delay := template.Postpone(p.Scenario, p.World.Now()); delay > 0 {
		p.Watch.Note("workload: the set-up postpones all times of the scenario by %v", delay)
	}
	p.timeline.schedule()
	p.commands.StartDrivers()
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
	p.Watch.Found(watch.Finding{
		Property: k.Check, Code: k.Code, Fields: f, Detail: k.Message(f), Event: uint64(p.World.Event()), At: p.World.Now(),
		Stack: output, Origin: failure.FromReport,
	})
}
