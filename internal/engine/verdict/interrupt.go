package verdict

import (
	"raftsim/internal/engine/interrupt"
	"raftsim/internal/model/interruption"
	"raftsim/internal/model/script"
)

// interruptFormation runs the one trial that must precede the scenario, if the scenario has it.
func (r *Run) interruptFormation() {
	if want, ok := r.scenario.Interrupt(); ok && want.Activity == interruption.Formation && !r.external() {
		r.interrupt(want)
	}
}

// interrupt runs the scenario's trial, unless it has already run.
func (r *Run) interrupt(want script.Interrupt) {
	defer r.abandonTest()
	p := &r.provocation
	if p.interruption != nil {
		return
	}
	p.interruption = interrupt.Run(r.provokeEnv(), want)
}
