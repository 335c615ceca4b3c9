package timeline

import (
	"raftsim/internal/model/capability"
	"raftsim/raft/raftdef"
	"raftsim/scenarios/subject"
)

// removedLeaderTimeouts is how long a removed leader gets to step down by itself, in election timeouts.
const removedLeaderTimeouts = 2

// endRemovedLeaders follows a change of the members. If a server waives the step-down of a removed leader, it does the
// operator's part and restarts that node. The voters could otherwise never elect a leader of their own.
func (p *Play) endRemovedLeaders() {
	caps := p.subject.Capabilities()
	if !caps.Has(capability.Operated) || !caps.Waives(capability.PromiseRemovedLeader) {
		return
	}
	p.World.At(p.World.Now()+removedLeaderTimeouts*p.Scenario.Cluster.ElectionTimeout.Max, func() {
		for _, n := range p.Watch.Nodes() {
			if !n.Up || n.Seen.Role != raftdef.Leader || p.Watch.Members.Find(n.ID) != nil || p.InDoubt(n.ID) {
				continue
			}
			p.Watch.Note("%v still leads after its removal, so it is stopped as its operator would stop it", n.ID)
			if p.subject.Survives(subject.FaultCrash) {
				p.World.Crash(n.ID)
				p.World.Restart(n.ID)
			} else {
				p.World.Pause(n.ID)
			}
		}
	})
}
