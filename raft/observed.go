package raft

import "raftsim/internal/util/private"

// inspection holds a core's [observed] for the testbed, which does not import this package.
type inspection = private.Field[any]

// observed is a core as the testbed sees it.
type observed struct{ *Core }

// Changes combines the questions that follow every event into one dynamic call. changed is [Core.TakeChanged].
// still reports whether nothing has changed since s, and steady whether only the log has.
func (c observed) Changes(s *Status, config *Configuration) (changed Index, still, steady bool) {
	changed = c.TakeChanged()
	if changed == 0 && c.Still(s) {
		return 0, true, true
	}
	return changed, false, c.Steady(s) && c.Configuration() == config
}

// UnwrapCore returns the argument for the Timers of [Variant].
func (c observed) UnwrapCore() any { return c.Core }

func (c *Core) allowInspection() { *private.Of(&c.inspection) = observed{c} }
