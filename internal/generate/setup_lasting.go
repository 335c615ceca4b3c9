package generate

import (
	"slices"

	"raftsim/internal/model/script"
)

// lastingPart returns a setting at 0s without the values that a later entry replaces, and reports whether any remain.
// A replaced value is a fault that ends, so it does not describe the cluster.
func lastingPart(e script.Entry, timeline []script.Entry) (script.Entry, bool) {
	for _, later := range timeline {
		t := &later.Trigger
		windowed := t.Kind == script.During || t.For+t.ForSpread > 0 || t.Until != ""
		if windowed || DescribesCluster(later) || later.Action.Verb() != e.Action.Verb() || disjoint(e, later) {
			continue
		}
		rest, remains := withoutReplaced(e.Action, later.Action)
		if !remains {
			return e, false
		}
		e.Action = rest
	}
	return e, true
}

// disjoint reports whether two entries with the same verb are certain to affect different nodes or links.
func disjoint(a, b script.Entry) bool {
	x, isNetwork := a.Action.(script.SetNetwork)
	if !isNetwork {
		return differentNodes(a.On, b.On)
	}
	y, _ := b.Action.(script.SetNetwork)
	return x.From != nil && y.From != nil && (differentNodes(*x.From, *y.From) || differentNodes(*x.To, *y.To))
}

// differentNodes reports whether two selectors consist of node names, and share none.
func differentNodes(a, b script.Selector) bool {
	return !slices.ContainsFunc(script.Parts(a), func(x script.Selector) bool {
		return slices.ContainsFunc(script.Parts(b), func(y script.Selector) bool {
			return x.Kind != script.SelNode || y.Kind != script.SelNode || x.Node == y.Node
		})
	})
}

// withoutReplaced clears the fields that a later action with the same verb sets, and reports whether any remain.
func withoutReplaced(action, later script.Action) (script.Action, bool) {
	switch a := action.(type) {
	case script.SetApply:
		return a, false
	case script.SetTimeouts:
		b, _ := later.(script.SetTimeouts)
		clearIfSet(&a.Election, b.Election)
		clearIfSet(&a.Heartbeat, b.Heartbeat)
		return a, a != script.SetTimeouts{}
	case script.SetTimers:
		b, _ := later.(script.SetTimers)
		clearIfSet(&a.Late, b.Late)
		clearIfSet(&a.Early, b.Early)
		return a, a != script.SetTimers{}
	case script.SetClock:
		b, _ := later.(script.SetClock)
		return a, b.Drift == nil
	case script.SetDisk:
		b, _ := later.(script.SetDisk)
		clearIfSet(&a.Sync, b.Sync)
		clearIfSet(&a.Unsynced, b.Unsynced)
		return a, a != script.SetDisk{}
	case script.SetNetwork:
		b, _ := later.(script.SetNetwork)
		c := &a.Change
		clearIfSet(&c.Latency, b.Change.Latency)
		clearIfSet(&c.Tail, b.Change.Tail)
		clearIfSet(&c.Bandwidth, b.Change.Bandwidth)
		clearIfSet(&c.Loss, b.Change.Loss)
		clearIfSet(&c.Duplicate, b.Change.Duplicate)
		clearIfSet(&c.Reorder, b.Change.Reorder)
		if c.Loss == nil && c.Duplicate == nil && c.Reorder == nil {
			c.Some = script.Some{}
		}
		return a, *c != script.NetworkChange{}
	}
	return action, true
}

func clearIfSet[T comparable](field *T, later T) {
	var unset T
	if later != unset {
		*field = unset
	}
}
