package subject

import "raftsim/raft/replica"

// Limited is a process that has methods of package replica for more than it can do.
type Limited interface {
	// Cannot says why the process cannot do what an action of a scenario asks for, such as "join", and "" when it can.
	Cannot(action string) string
}

// Cannot says why a process cannot do what an action of a scenario asks for, and "" when it can. What fails after that is not the Raft's fault.
func Cannot(p replica.Process, action string) string {
	if l, ok := p.(Limited); ok {
		return l.Cannot(action)
	}
	able, why := true, ""
	switch action {
	case "join", "remove":
		_, able = p.(replica.Reconfigurable)
		why = "its members cannot change"
	case "transfer":
		_, able = p.(replica.Transferable)
		why = "leadership cannot be handed over"
	case "snapshot":
		_, able = p.(replica.Compactable)
		why = "it takes no snapshots"
	}
	if able {
		return ""
	}
	return why
}

// NoMethod begins what [Cannot] says of a [Stepped] core that lacks a method, whose name follows.
const NoMethod = "its core has no "

// Cannot implements [Limited].
func (n *node) Cannot(action string) string {
	switch {
	case (action == "join" || action == "remove" || action == "wipe") && n.can.Changer == nil:
		return NoMethod + "ChangeMembers"
	case action == "transfer" && n.can.Transferer == nil:
		return NoMethod + "TransferLeader"
	case action == "snapshot" && n.can.Compacter == nil:
		return NoMethod + "Compact"
	}
	return ""
}
