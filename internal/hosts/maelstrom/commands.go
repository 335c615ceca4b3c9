package maelstrom

import (
	"errors"
	"fmt"

	"raftsim/raft/nodeenv"
	"raftsim/raft/raftdef"
)

// Commands extend Maelstrom's protocol, so a program only receives those of the features it supports. They have no
// reply: their effect shows in the program's state reports.

// Cannot implements [raftsim/scenarios/subject.Limited].
func (n *Node) Cannot(action string) string { return n.config.Profile.cannot(action) }

// TransferLeadership implements [nodeenv.Transferable].
func (n *Node) TransferLeadership(to raftdef.NodeID) error {
	return n.command("transfer", fmt.Sprintf(`{"type":"transfer","target":%q}`, n.name(to)))
}

// Compact implements [nodeenv.Compactable].
func (n *Node) Compact() error { return n.command("snapshot", `{"type":"snapshot"}`) }

// Reconfigure implements [nodeenv.Reconfigurable].
func (n *Node) Reconfigure(c *nodeenv.Change) error {
	return n.command("join", fmt.Sprintf(`{"type":"reconfigure","join":%s,"learn":%s,"remove":%s}`,
		n.names(c.Join), n.names(c.Learn), n.names(c.Remove)))
}

func (n *Node) command(action, body string) error {
	if reason := n.Cannot(action); reason != "" {
		return errors.New(reason)
	}
	n.deliverRequest(n.clients.line(Testbed, n.name(n.config.ID), []byte(body)))
	return nil
}

func timeoutFields(t nodeenv.Timeouts) string {
	return fmt.Sprintf(`"election_timeout":[%d,%d],"heartbeat":%d`,
		t.ElectionMin.Milliseconds(), t.ElectionMax.Milliseconds(), max(t.Heartbeat.Milliseconds(), 1))
}
