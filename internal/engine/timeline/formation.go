package timeline

import (
	"slices"

	"raftsim/internal/fault"
	"raftsim/internal/generate/faultmodel"
	"raftsim/internal/model/operator"
)

// Formation returns how far the nodes have become one cluster, or nil if the subject does not show that.
func (p *Play) Formation() operator.Formation { return p.formation }

// Ready reports whether clients may start. They wait for the cluster to form, because a node that has yet to join may
// answer from a store of its own. A fault can keep a node out for good, so after one they wait only for the usual time.
func (p *Play) Ready() bool {
	return p.formation == nil || p.formation.Formed() ||
		p.Disturbed() && p.World.Now() >= p.caps.Cluster.FormedBy(p.Scenario.Cluster.Nodes)
}

// Disturbed reports whether the network is faulty, or the timeline has injected a fault.
func (p *Play) Disturbed() bool {
	injected := func(f *fault.Fault) bool {
		return f.Origin == fault.Timeline && len(faultmodel.Faults(p.Scenario.Timeline[f.Entry].Action)) > 0
	}
	return slices.ContainsFunc(p.World.Faults().All(), injected) || len(faultmodel.NetworkFaults(p.Scenario.Network)) > 0
}
