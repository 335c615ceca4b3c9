package observe

import (
	"raftsim/internal/failure"
	"raftsim/internal/model/script"
	"raftsim/raft/raftdef"
)

// acked is up to where a node has told the leader of a term that it has the log, and in which boot it came back without that.
type acked struct {
	to    raftdef.NodeID
	term  raftdef.Term
	index raftdef.Index
	boot  uint32
}

// putsBack says whether disks are put back to older copies in a scenario, and the leader can tell: no message is so late that it could bring a node
// what it lacks.
func putsBack(s *script.Scenario) bool {
	if s.Network.Topology != nil || s.Network.Tail.Share > 0 {
		return false
	}
	back := false
	for i := range s.Timeline {
		switch a := s.Timeline[i].Action.(type) {
		case script.SetDisk:
			back = back || a.Copied
		case script.Hold, script.Pause:
			return false
		case script.SetNetwork:
			if a.Change.Latency != nil || a.Change.Bandwidth != nil || a.Change.Tail != nil {
				return false
			}
		}
	}
	return back && !script.AltersClocks(s) && s.Shape.Traits == 0
}

// acknowledges is told of a message that a node is about to handle: its leader may count on what it says.
func (p *promises) acknowledges(to raftdef.NodeID, m *raftdef.Message) {
	leader := &p.w.nodes[to].Seen
	if r := &m.AppendReply; m.Kind == raftdef.MsgAppendReply && r.Success && leader.Role == raftdef.Leader && leader.Term == m.Term {
		a := &p.w.nodes[m.From].acked
		if a.to != to || a.term != m.Term {
			*a = acked{to: to, term: m.Term}
		}
		a.index = max(a.index, r.Match)
	}
}

// forgets is told that a node goes on with an older copy of its disk.
func (p *promises) forgets(n *Node) {
	if p.copies {
		n.forgot, n.acked = n.acked, acked{}
		n.forgot.boot = n.Boot + 1
	}
}

// comesBack looks at what a node has at its first sight after that.
func (p *promises) comesBack(n *Node) {
	if n.Boot != n.forgot.boot || n.Seen.LastIndex >= n.forgot.index {
		n.forgot = acked{}
	}
}

// counted judges, once the run is over, a node that had forgotten what it told its leader. As long as that one leads it finds out, and counts the
// node no more; it does not send it what is missing, as if nothing had been. A snapshot that the node needs anyway hides what it lacks.
func (p *promises) counted(n *Node) {
	f := &n.forgot
	if leader := &p.w.nodes[f.to].Seen; f.index != 0 && n.Up && n.Boot == f.boot && n.Seen.LastIndex >= f.index && n.Seen.Base < f.index &&
		p.w.nodes[f.to].Up && leader.Role == raftdef.Leader && leader.Term == f.term {
		p.w.Fail(rollbackUnnoticed, failure.Fields{Node: n.ID, Index: f.index, Peer: f.to})
	}
}
