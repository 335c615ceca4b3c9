package verdict

import (
	"fmt"
	"strings"

	"raftsim/internal/engine/progress"
	"raftsim/raft/raftdef"
	"raftsim/scenarios/subject"
)

// checkSize returns an error if the subject cannot form the scenario's cluster.
func (r *Run) checkSize() error {
	under, c := r.opts.Subject, &r.scenario.Cluster
	switch size := under.Capabilities().Cluster.Size; {
	case size == 0:
	case c.Names > size && c.Nodes <= size:
		return fmt.Errorf("%s has %d nodes, so n%d cannot join; to start a node late, use cluster.late",
			under.Name, size, c.Names)
	case c.Nodes > size || c.Nodes < size && !under.Has(subject.Membership):
		return fmt.Errorf("%s has %d nodes, but the scenario has %d; remove cluster.nodes", under.Name, size, c.Nodes)
	}
	return nil
}

// latencyWarnings warns if the scenario's network is too slow for the subject's RPC or election timeouts.
func (r *Run) latencyWarnings() []string {
	cluster, latency := r.opts.Subject.Capabilities().Cluster, r.scenario.Network.Latency.Max
	if cluster.FitLatency(latency) == latency {
		return nil
	}
	return []string{fmt.Sprintf("a latency of %v may exceed the timeouts of %s; set network.latency to at most %v",
		latency, r.opts.Subject.Name, cluster.MaxLatency)}
}

// splitVoteWarnings repeats a finding of the start-up check in a fuzz campaign, which runs no rule to report it.
func (r *Run) splitVoteWarnings() []string {
	latency := r.opts.Subject.Capabilities().Cluster.SplitLatency
	if latency == 0 || !strings.HasPrefix(r.scenario.Generator(), "fuzz") {
		return nil
	}
	return []string{fmt.Sprintf("votes kept splitting in the start-up check, with %v of latency; "+
		"run rules/random-timeouts to repeat that", latency)}
}

// Excused returns the exemption under which the cluster did not have to make progress at the end, or "".
func (r *Result) Excused() string { return progress.ExcusedBy(r.Exemptions) }

// services returns the names of each node's services, or nil if the subject has none.
func (r *Run) services() (names []string) {
	if cluster := r.opts.Subject.Capabilities().Cluster; len(cluster.Services) > 0 {
		for id := range raftdef.NodeID(r.scenario.Cluster.Names) {
			names = append(names, cluster.Name(id+1))
		}
	}
	return names
}
