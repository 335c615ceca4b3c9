package situation

import (
	"cmp"

	"raftsim/internal/engine/observe"
	"raftsim/internal/failure"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/variant"
)

// Warn reports a departure from the paper that mature libraries share. The text is for the rule's evidence.
func (d *Tester) Warn(k *failure.Kind, f failure.Fields, text string) {
	if k.About&failure.Timers != 0 && d.Subject.Capabilities().Waives(capability.PromiseTimers) {
		return
	}
	if !variant.Waives(d.Watch().Variant, k.Check, k.Code) { // the watch records a waived clause as broken
		d.Evidence.Warning = cmp.Or(d.Evidence.Warning, text)
	}
	f.To = d.World().Now()
	observe.Warn(d.Play.Watch, k, f)
	if d.Play.Watch.Finding() != nil { // the run has selected this warning
		d.Wait(0)
	}
}
