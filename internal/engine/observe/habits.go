package observe

// UntestedHabits names the assumptions about the subject's messages that weaken the wire checks.
func (w *Watch) UntestedHabits() []string {
	if w.wire == nil {
		return nil
	}
	return w.wire.check.Untested().Names()
}

// LastIndexInexact reports whether the last index in a vote request may be too high by one.
func (w *Watch) LastIndexInexact() bool {
	return w.wire != nil && w.wire.check.Dialect.LastIndexInexact
}

// CommitInexact reports whether the commit index in an append may be too low by one.
func CommitInexact(w *Watch) bool { return w.wire != nil && w.wire.check.Dialect.CommitInexact }
