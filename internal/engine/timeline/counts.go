package timeline

import (
	"slices"

	"raftsim/internal/fault"
	"raftsim/internal/model/operator"
)

// Fault counts how often one kind of fault was requested and how often it took effect. For per-message network faults,
// Asked is 0 and Fired counts messages.
type Fault struct {
	Kind         string
	Asked, Fired uint64
	// Refused counts the requests, such as transfers, that did not take effect because a node declined them.
	Refused uint64 `json:",omitempty"`
}

// Faults counts the run's faults by kind: the timeline's in file order, including the entries that have not started,
// then the network's, and then all others in the record. The isolation by the progress check is part of that check.
func (p *Play) Faults() []Fault {
	var counts []Fault
	count := func(f *fault.Fault, fired bool) {
		k := slices.IndexFunc(counts, func(c Fault) bool { return c.Kind == f.Kind })
		if k < 0 {
			k, counts = len(counts), append(counts, Fault{Kind: f.Kind})
		}
		counts[k].Asked++
		if fired {
			counts[k].Fired++
		} else if f.Refused {
			counts[k].Refused++
		}
	}
	for i := range p.timeline.entries {
		if e := &p.timeline.entries[i]; !isAwait(*e.Entry) || awaitsInside(*e.Entry) {
			count(&e.fault, p.lack(e, true) == "")
		}
	}
	c := p.World.Counters()
	for _, f := range [...]Fault{
		{Kind: "message lost", Fired: c.Lost},
		{Kind: "message repeated", Fired: c.Duplicated},
		{Kind: "message overtaken", Fired: c.Reordered},
	} {
		if f.Fired > 0 {
			counts = append(counts, f)
		}
	}
	for _, f := range p.World.Faults().All() {
		if f.Origin != fault.Timeline && f.Origin != fault.Liveness && f.Kind != fault.Activity {
			count(f, f.Effects > 0)
		}
	}
	return counts
}

// Work returns the cost of the run so far, or 0 if the subject is cheap; see [operator.Metered].
func (p *Play) Work() int64 {
	for _, n := range p.Watch.Nodes() {
		if meter, ok := p.World.Process(n.ID).(operator.Metered); ok {
			p.work = meter.Work()
			break
		}
	}
	return p.work
}
