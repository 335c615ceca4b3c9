package inspect

import "raftsim/raft/raftdef"

// A Cursor follows the changes of a core. The view of a built-in node embeds one, and the engine polls it directly,
// because a second dynamic call after every event costs an idle cluster 3% of its speed.
type Cursor struct {
	Core
	// Changed is the lowest log index that was written between the last two polls, or 0.
	Changed raftdef.Index
}

// Poll reports whether nothing has changed since s and config were read, and whether at most the log has.
func (c *Cursor) Poll(s *raftdef.Status, config *raftdef.Configuration) (still, steady bool) {
	c.Changed, still, steady = c.Changes(s, config)
	return
}

func (c *Cursor) cursor() *Cursor { return c }

// CursorOf returns the cursor that a view embeds, or nil.
func CursorOf(view any) *Cursor {
	if v, ok := view.(interface{ cursor() *Cursor }); ok {
		return v.cursor()
	}
	return nil
}
