package observe

// UntestedHabits names the assumptions about the subject's messages that weaken the wire checks.
func (w *Watch) UntestedHabits() []string {
	if w.wire == nil {
		return nil
	}
	return w.wire.check.Dialect.Untested.Names()
}
