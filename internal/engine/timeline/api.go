package timeline

import (
	"raftsim/internal/engine/workload"
	"raftsim/raft/nodeenv"
)

// ownClients is the workload that the subject brings for its own API.
type ownClients struct {
	activities []string
	// clients is nil until a node that takes part has booted.
	clients workload.APIClients
}

// API returns the subject's own workload, or nil if the run has none.
func (p *Play) API() workload.APIClients { return p.own.clients }

// joinAPI adds a process that has just booted to the subject's own workload.
func (p *Play) joinAPI(process nodeenv.Process) {
	if host, ok := process.(workload.APIHost); ok && len(p.own.activities) > 0 {
		p.own.clients = host.JoinAPI(p.workloadEnv(), p.own.activities)
	}
}

func (o *ownClients) disturbed() {
	if o.clients != nil {
		o.clients.Disturbed()
	}
}

func (o *ownClients) stop() {
	if o.clients != nil {
		o.clients.Stop()
	}
}
