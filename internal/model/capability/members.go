package capability

import "raftsim/internal/model/script"

// MemberLimits lists the restrictions on a server's membership changes. The zero value has none.
type MemberLimits struct {
	// NoAdd and NoRemove are set if only the other kind of change is possible.
	NoAdd, NoRemove bool
	// LearnedAdd and LearnedRemove are set if the server file does not describe the change. It is then known to work only
	// without faults: a node may ask a fixed address, and a repeated request may fail.
	LearnedAdd, LearnedRemove bool
}

// memberChanges reports whether an action needs a way to add a member, and a way to remove one.
func memberChanges(action script.Action) (adds, removes bool) {
	switch a := action.(type) {
	case script.Join:
		return true, a.InsteadOf != nil
	case script.Remove:
		return false, true
	case script.Wipe: // the node leaves, and joins as a new member
		return true, true
	}
	return false, false
}

func memberGap(action script.Action, noAdd, noRemove bool) Gap {
	switch adds, removes := memberChanges(action); {
	case adds && noAdd:
		return Gap{"the server file has no members.add", "set members.add in the server file"}
	case removes && noRemove:
		return Gap{"the server file has no members.remove", "set members.remove in the server file"}
	}
	return Gap{}
}

// AmidFaults returns the reason why raftsim's own scenarios must not combine an action with faults, or the zero Gap.
func (l MemberLimits) AmidFaults(action script.Action) Gap {
	return memberGap(action, l.NoAdd || l.LearnedAdd, l.NoRemove || l.LearnedRemove)
}
