package invariants

// change is a set of ways in which an observation differs from the node's previous one.
type change uint16

const (
	synced       change = 1 << iota // the durable index
	appended                        // the end of the log, or any entry
	commitMoved                     // the commit index
	appliedMoved                    // the applied index
	firstCommit                     // the commit index, beyond that of every other node
	diverged                        // an entry differs from another of its index and term
	// truncated means that entries were removed or written again, or that acknowledged ones are not durable.
	truncated
	compacted    // the base of the log
	reconfigured // the configuration, or a configuration entry
	roleChanged
	termChanged // the term or the vote, in memory or on disk
	booted

	anyChange = 2*booted - 1
	// progress holds the changes of steady replication, which make up nearly all observations.
	progress = synced | appended | commitMoved | appliedMoved | firstCommit
)

func (c change) when(differs bool) change {
	if differs {
		return c
	}
	return 0
}

// stateChanges compares the fields that [Checker.ObserveProgress] may not change. A boot may change anything.
func (n *node) stateChanges(o *Observation) change {
	s := &n.seen
	return anyChange.when(o.Boot != s.boot) | roleChanged.when(o.Role != s.role) | compacted.when(o.Base != s.base) |
		termChanged.when(o.Term != s.term || o.Vote != s.vote || o.DurableTerm != s.durableTerm ||
			o.DurableVote != s.durableVote) |
		reconfigured.when(o.ConfigurationIndex != s.configuredAt || o.Configuration != n.shown)
}

// progressChanges compares the other fields.
func (s *state) progressChanges(o *Observation) change {
	return synced.when(o.DurableIndex != s.synced) | appended.when(o.Changed != 0 || o.LastIndex != s.last) |
		commitMoved.when(o.Commit != s.commit) | appliedMoved.when(o.Applied != s.applied)
}
