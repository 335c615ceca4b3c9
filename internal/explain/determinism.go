package explain

import (
	"bytes"
	"fmt"
	"strings"
	"time"

	"raftsim/internal/engine/verdict"
	"raftsim/internal/model/capability"
	"raftsim/raft/raftdef"
	"raftsim/sim"
)

// Difference is the first divergence between two runs of one seed.
type Difference struct {
	// Event is the id of the first event that differs, 0 when all events agree and only the results differ.
	Event uint64
	// First and Second describe the event in each run, or are "" if that run had ended.
	First, Second string
}

// String describes the divergence in a few lines.
func (d *Difference) String() string {
	at := "the results differ"
	if d.Event != 0 {
		at = fmt.Sprintf("event %d differs", d.Event)
	}
	return fmt.Sprintf("%s\n  first run:  %s\n  second run: %s", at, orEnded(d.First), orEnded(d.Second))
}

// orEnded is an event as text, or what stands for none.
func orEnded(event string) string {
	if event == "" {
		return "(the run had ended)"
	}
	return event
}

// CheckDeterminism calls run twice and compares the events and running fingerprints. It returns the first difference,
// or nil. It keeps the text of every event in memory.
func CheckDeterminism(o verdict.Options, run func(verdict.Options) verdict.Result) *Difference {
	var first bytes.Buffer
	var output eventOutput
	if o.Subject.Capabilities().Has(capability.OpaqueEvents) && o.Log == nil {
		o.Log = output.add // a server's events are opaque, but its log often shows the value that differs
	}
	o.Each = func(r *verdict.Run, e *sim.Event) {
		first.WriteString(fingerprinted(r, e))
		output.end(e.ID)
	}
	one := run(o)
	firstOutput := output.byEvent
	output = eventOutput{}

	var diff *Difference
	o.Each = func(r *verdict.Run, e *sim.Event) {
		if diff != nil {
			return
		}
		output.end(e.ID)
		before, _ := first.ReadString('\n')
		if now := fingerprinted(r, e); now != before {
			diff = &Difference{uint64(e.ID), strings.TrimSpace(before), strings.TrimSpace(now)}
			diff.addOutput(firstOutput[e.ID], output.byEvent[e.ID])
			r.World().Stop()
		}
	}
	two := run(o)
	if diff != nil {
		return diff
	}
	if rest, _ := first.ReadString('\n'); rest != "" {
		return &Difference{Event: two.Events + 1, First: strings.TrimSpace(rest)}
	}
	if a, b := summary(&one), summary(&two); a != b {
		return &Difference{First: a, Second: b}
	}
	return nil
}

// eventOutput collects the log lines of each event.
type eventOutput struct {
	pending []string
	byEvent map[sim.EventID][]string
}

func (o *eventOutput) add(_ time.Duration, _ raftdef.NodeID, line string) {
	o.pending = append(o.pending, line)
}

func (o *eventOutput) end(id sim.EventID) {
	if o.pending == nil {
		return
	}
	if o.byEvent == nil {
		o.byEvent = map[sim.EventID][]string{}
	}
	o.byEvent[id], o.pending = append(o.byEvent[id], o.pending...), nil
}

// addOutput adds the first pair of log lines that differ.
func (d *Difference) addOutput(first, second []string) {
	for i := range min(len(first), len(second)) {
		if first[i] != second[i] {
			d.First += fmt.Sprintf(", output %.300q", first[i])
			d.Second += fmt.Sprintf(", output %.300q", second[i])
			return
		}
	}
}

func fingerprinted(r *verdict.Run, e *sim.Event) string {
	return fmt.Sprintf("%v [%016x]\n", e, r.World().Fingerprint())
}

// summary is what of a result must be the same in every run.
func summary(r *verdict.Result) string {
	return fmt.Sprintf("%s, %d events to %v, fingerprint %016x, %d commits, term %d, %d operations, %d unknown, %d rpcs, %d bytes, %v, %v",
		r.Line(), r.Events, r.Virtual, r.Fingerprint, r.Commits, r.Term, r.Ops, r.OpsUnknown, r.RPCs, r.Bytes, r.Reached, r.NotExercised)
}
