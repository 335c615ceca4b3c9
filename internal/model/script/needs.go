package script

// features are the values of `needs`. A test in package subject keeps them equal to subject.Features.
var features = []string{
	"pre_vote", "check_quorum", "lease_reads", "membership", "learners", "transfer", "snapshots", "campaign",
	"set_timeouts", "named_rpcs", "slow_apply", "group_commit", "flow_control", "demotion", "mixed_options",
}

// needs reads one feature or a list of features.
func (r *reader) needs(n *node) {
	items := []*node{n}
	if n.kind == list {
		items = n.items
	}
	if len(items) == 0 {
		r.on(n, "the list is empty; name a feature or remove the key")
	}
	for _, item := range items {
		if feature, ok := r.word(item, "feature", features); ok {
			r.to.Needs = append(r.to.Needs, feature)
		}
	}
}
