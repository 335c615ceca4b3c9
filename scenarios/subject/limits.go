package subject

import "raftsim/raft/nodeenv"

// Limited is a process that implements optional replica interfaces without supporting all of them.
type Limited interface {
	// Cannot returns the reason an action such as "join" is unsupported, or "".
	Cannot(action string) string
}

// Cannot returns the reason a process does not support a scenario action, or "". Failures that follow from an
// unsupported action are not violations.
func Cannot(p nodeenv.Process, action string) string {
	if l, ok := p.(Limited); ok {
		return l.Cannot(action)
	}
	able, why := true, ""
	switch action {
	case "join", "remove":
		_, able = p.(nodeenv.Reconfigurable)
		why = "its members cannot change"
	case "transfer":
		_, able = p.(nodeenv.Transferable)
		why = "it does not support leadership transfer"
	case "snapshot":
		_, able = p.(nodeenv.Compactable)
		why = "it takes no snapshots"
	}
	if able {
		return ""
	}
	return why
}

// NoMethod prefixes the method name in the reason that [Cannot] gives for a [Stepped] core.
const NoMethod = "its core has no "

// Cannot implements [Limited].
func (n *node) Cannot(action string) string {
	switch {
	case (action == "join" || action == "remove" || action == "wipe") && n.can.Changer == nil:
		return missingMethod[Changer](n.can.core, "ChangeMembers")
	case action == "transfer" && n.can.Transferer == nil:
		return missingMethod[Transferer](n.can.core, "TransferLeader")
	case action == "snapshot" && n.can.Compacter == nil:
		return missingMethod[Compacter](n.can.core, "Compact")
	}
	return ""
}
