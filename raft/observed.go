package raft

// Changes combines the questions that the testbed asks after every event into one dynamic call. changed is
// [Core.TakeChanged]. still reports whether nothing has changed since s, and steady whether only the log has.
func (c *Core) Changes(s *Status, config *Configuration) (changed Index, still, steady bool) {
	changed = c.TakeChanged()
	if changed == 0 && c.Still(s) {
		return 0, true, true
	}
	return changed, false, c.Steady(s) && c.Configuration() == config
}
