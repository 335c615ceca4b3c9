package capability

// Activity is an optional part of the workload that a subject brings for its own API, such as etcd's watches.
type Activity struct {
	// Name is its word under clients.api.
	Name string
	// Default activities run in a scenario that does not list any.
	Default bool
	// Percent is the share of generated scenarios that have it.
	Percent int
	// NeedsLag is set if it acts only while a node is cut off from a leader that takes snapshots.
	NeedsLag bool
}

// api returns the gap of the checks that belong to the subject's own workload.
func (s Set) api() Gap {
	if len(s.Activities) == 0 {
		return Gap{Reason: "the subject has no workload for its own API"}
	}
	return Gap{}
}
