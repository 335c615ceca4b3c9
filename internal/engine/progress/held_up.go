package progress

import (
	"time"

	"raftsim/internal/model/capability"
	"raftsim/internal/model/script"
	"raftsim/raft/raftdef"
)

// maxRetransmitTimeout is Linux's TCP_RTO_MAX.
const maxRetransmitTimeout = 2 * time.Minute

// HeldUp returns the time until which past faults may still delay some nodes. TCP doubles its timeout, so a connection
// may stall for as long again as it was cut, also by several faults in a row.
func (env *Env) HeldUp(nodes []raftdef.NodeID) time.Duration {
	w := env.Play.World
	if !env.Subject.Capabilities().Has(capability.Streams) {
		return w.HeldUp(nodes)
	}
	var cutSince, retried time.Duration
	for _, f := range w.Faults().All() {
		losesPackets := script.PropertiesOf(f.Kind).Stops || f.Kind == script.SetNetwork{}.Verb()
		if f.Open() || !f.Lasts() || !losesPackets {
			continue
		}
		if f.Start.At > retried {
			cutSince = f.Start.At
		}
		retried = max(retried, f.End.At+min(f.End.At-cutSince, maxRetransmitTimeout))
	}
	return max(w.HeldUp(nodes), retried)
}
