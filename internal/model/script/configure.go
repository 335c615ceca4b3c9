package script

import (
	"fmt"
	"slices"
)

// Configure changes options of the nodes in Entry.On, as an edit of their configuration files would: each node applies
// the change when it next boots. An entry at time 0 applies to the first boot.
type Configure struct {
	// Keys names the options that change, in the order of [NodeOptions]. Values holds their new values.
	Keys   []string
	Values Cluster
}

// Verb returns the action's key in a file.
func (Configure) Verb() string { return "configure" }

// nodeOption is a cluster option in which nodes may differ.
type nodeOption struct {
	key    string
	assign func(to, from *Cluster)
	format func(*Cluster) string
}

func optionOf[T any](key, format string, field func(*Cluster) *T) nodeOption {
	return nodeOption{
		key:    key,
		assign: func(to, from *Cluster) { *field(to) = *field(from) },
		format: func(c *Cluster) string { return fmt.Sprintf(format, *field(c)) },
	}
}

// nodeOptions leaves out the options of leases and of the state machine, which are safe only if all nodes agree, and
// the timeouts, which have an action of their own.
var nodeOptions = []nodeOption{
	optionOf("pre_vote", "%v", func(c *Cluster) *bool { return &c.PreVote }),
	optionOf("check_quorum", "%v", func(c *Cluster) *bool { return &c.CheckQuorum }),
	optionOf("reads", "%v", func(c *Cluster) *Reads { return &c.Reads }),
	{
		key:    "batch_delay",
		assign: func(to, from *Cluster) { to.BatchDelay = from.BatchDelay },
		format: func(c *Cluster) string { return max(c.BatchDelay, 0).String() },
	},
	optionOf("snapshot_every", "%d", func(c *Cluster) *int { return &c.SnapshotEvery }),
	optionOf("snapshot_keep", "%d", func(c *Cluster) *int { return &c.SnapshotKeep }),
	optionOf("snapshot_chunk", "%dB", func(c *Cluster) *int { return &c.SnapshotChunk }),
	optionOf("snapshot_write", "%dB", func(c *Cluster) *int { return &c.SnapshotWrite }),
	optionOf("max_inflight", "%d", func(c *Cluster) *int { return &c.MaxInflight }),
	optionOf("max_inflight_bytes", "%dB", func(c *Cluster) *int { return &c.MaxInflightBytes }),
	optionOf("max_uncommitted_bytes", "%dB", func(c *Cluster) *int { return &c.MaxUncommittedBytes }),
	optionOf("max_append_bytes", "%dB", func(c *Cluster) *int { return &c.MaxAppendBytes }),
	optionOf("max_entries", "%d", func(c *Cluster) *int { return &c.MaxEntries }),
	optionOf("max_apply", "%d", func(c *Cluster) *int { return &c.MaxApply }),
	optionOf("max_reads", "%d", func(c *Cluster) *int { return &c.MaxReads }),
	optionOf("segment_bytes", "%dB", func(c *Cluster) *int { return &c.SegmentBytes }),
}

// ClusterKeys returns the keys of the cluster section.
func ClusterKeys() []string { return slices.Clone(clusterKeys) }

// NodeOptions returns the keys of cluster that [Configure] can change.
func NodeOptions() []string {
	keys := make([]string, len(nodeOptions))
	for i, o := range nodeOptions {
		keys[i] = o.key
	}
	return keys
}

// Apply returns the options with the change made.
func (a Configure) Apply(options Cluster) Cluster {
	for _, o := range nodeOptions {
		if slices.Contains(a.Keys, o.key) {
			o.assign(&options, &a.Values)
		}
	}
	return options
}

// Settings returns the changed options, with their values in scenario syntax.
func (a Configure) Settings() (settings []Setting) {
	for _, o := range nodeOptions {
		if slices.Contains(a.Keys, o.key) {
			settings = append(settings, Setting{Key: o.key, Value: o.format(&a.Values)})
		}
	}
	return settings
}

// Without returns the change less one option.
func (a Configure) Without(key string) Configure {
	a.Keys = slices.DeleteFunc(slices.Clone(a.Keys), func(k string) bool { return k == key })
	a.Values = a.Apply(Cluster{})
	return a
}

func (a Configure) format() string {
	var parts []string
	for _, s := range a.Settings() {
		parts = append(parts, s.Key+": "+s.Value)
	}
	return "{" + join(parts) + "}"
}

// ConfiguresFirstBoot reports whether the entry sets the options with which nodes start.
func (e *Entry) ConfiguresFirstBoot() bool {
	_, ok := e.Action.(Configure)
	return ok && e.Trigger.Kind == At && e.Trigger.From+e.Trigger.Spread == 0
}

// Anywhere reports whether a condition on one option may hold for some node at some time.
func (s *Scenario) Anywhere(holds func(*Cluster) bool) bool {
	for i := range s.Timeline {
		if a, ok := s.Timeline[i].Action.(Configure); ok && holds(new(a.Apply(s.Cluster))) {
			return true
		}
	}
	return holds(&s.Cluster)
}

// Everywhere reports whether a condition on one option is certain to hold for all nodes throughout a run.
func (s *Scenario) Everywhere(holds func(*Cluster) bool) bool {
	return !s.Anywhere(func(c *Cluster) bool { return !holds(c) })
}

// HasPreVote is a condition for [Scenario.Anywhere] and [Scenario.Everywhere].
func HasPreVote(c *Cluster) bool { return c.PreVote }

// HasCheckQuorum is a condition for [Scenario.Anywhere] and [Scenario.Everywhere].
func HasCheckQuorum(c *Cluster) bool { return c.CheckQuorum }

func (r *reader) configure(n *node) (Action, bool) {
	before := len(r.errs)
	keys := NodeOptions()
	for _, p := range n.pairs {
		switch {
		case p.key == "election_timeout" || p.key == "heartbeat":
			r.at(p.pos, "configure cannot change %s; use the action timeouts", p.key)
		case slices.Contains(clusterKeys, p.key) && !slices.Contains(keys, p.key):
			r.at(p.pos, "%s is the same for all nodes; set it under cluster", p.key)
		}
	}
	if len(r.errs) > before {
		return nil, false
	}
	f, ok := r.mapping(n, "configure", keys)
	if !ok {
		return nil, false
	}
	if len(n.pairs) == 0 {
		r.on(n, "nothing is changed; give an option, as in {pre_vote: true}")
		return nil, false
	}
	a := Configure{Keys: slices.DeleteFunc(keys, func(key string) bool { return f.get(key) == nil })}
	r.switches(f, &a.Values)
	r.limits(f, &a.Values)
	a.Values.Reads = r.readMode(f.get("reads"))
	leased := r.to.Cluster.Reads == ReadsLease
	if n := f.get("reads"); n != nil && (leased || a.Values.Reads == ReadsLease) {
		r.on(n, "leases are safe only if all nodes have them; use reads: lease under cluster alone")
	}
	if n := f.get("check_quorum"); n != nil && leased && !a.Values.CheckQuorum {
		r.on(n, "leases require check_quorum: true on every node; use reads: index under cluster")
	}
	return a, len(r.errs) == before && !f.odd
}
