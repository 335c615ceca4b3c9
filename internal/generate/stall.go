package generate

import (
	"slices"
	"time"

	"raftsim/internal/model/script"
)

// stallFiles stalls the syncs of one kind of file on a node under load, so that one part of the server lags behind the
// others. The node may meanwhile have to catch up twice, and may crash before the syncs complete.
func (o *operator) stallFiles() {
	var patterns []string
	for _, l := range o.Landmarks {
		if l.Event == script.EventFileSync && !slices.Contains(patterns, l.Match) {
			patterns = append(patterns, l.Match)
		}
	}
	if len(patterns) == 0 {
		return
	}
	stall := script.SetDisk{Stall: asFilePattern(one(o.d, patterns...))}
	if !o.supports(stall) {
		return
	}
	start := o.await(o.d.moment(o.s.Duration/2), script.Await{Nodes: o.anyNode()})
	node, turn := nodeOf(start), o.d.time(o.election/2, 2*o.election)
	absences := one(o.d, 0, 1, 2, 2)
	if !o.supports(script.Partition{}) {
		absences = 0
	}
	length := turn * time.Duration(max(2*absences, 1))
	o.s.Duration = max(o.s.Duration, o.s.Duration/2+length)
	o.add(afterFor(start, length), stall, node)
	o.load(start, length)
	for i := range absences {
		o.snapshotOften()
		absent := o.await(script.Trigger{Kind: script.When, After: start, Delay: 2 * time.Duration(i) * turn},
			script.Await{Nodes: node})
		o.add(afterFor(absent, turn), script.Partition{Groups: []script.Selector{node, others}})
		o.load(absent, turn)
	}
	if o.d.chance(30) && o.supports(script.Crash{}) {
		late := script.Trigger{Kind: script.When, After: start, Delay: o.d.time(length/2, length)}
		o.crash(o.await(late, script.Await{Nodes: node}))
	}
}
