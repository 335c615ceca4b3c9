package script

import "slices"

// IsLastingSetting reports whether an entry describes the cluster rather than a fault: it sets the pace of some nodes
// or the quality of their links from 0s on, has no end, and depends on no other entry.
func IsLastingSetting(e Entry) bool {
	nodes := Parts(e.On)
	switch a := e.Action.(type) {
	case SetDisk:
		if a != (SetDisk{Sync: a.Sync, AnyOrder: a.AnyOrder, Unsynced: a.Unsynced}) {
			return false
		}
	case SetClock:
		if a.Drift == nil {
			return false
		}
	case SetNetwork:
		if a.From != nil {
			nodes = slices.Concat(Parts(*a.From), Parts(*a.To))
		}
	case RotDisk:
		return false
	}
	t := &e.Trigger
	awaited := slices.ContainsFunc(nodes, func(s Selector) bool { return s.Kind == SelAwaited })
	return VerbOf(e.Action).Has(Lasting) && t.Kind == At && t.From+t.Spread+t.For == 0 && !awaited
}
