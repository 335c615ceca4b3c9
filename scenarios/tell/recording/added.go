package recording

import (
	"fmt"
	"slices"

	"raftsim/raft"
	"raftsim/raft/kv"
	"raftsim/scenarios/watch"
)

// SessionsExpire describes a session expiry entry.
const SessionsExpire = "idle sessions expire"

// adds says beside an event what a leader has added to its log of its own accord: a change of the members, or that sessions expire. Nothing else tells of these.
func (r *Recorder) adds(n *watch.Node, from raft.Index) {
	e := &r.Events[r.main]
	if e.Kind == Request || e.Kind == Gap || n.View == nil || n.Seen.LastIndex-from > 8 {
		return
	}
	for _, entry := range slices.Clone(n.View.Entries(from, n.Seen.LastIndex)) {
		what := ""
		switch {
		case entry.Kind == raft.EntryConfiguration && n.Seen.ConfigurationIndex == entry.Index && n.Configuration() != nil:
			what = fmt.Sprintf("entry %d sets the membership to %v", entry.Index, n.Configuration())
		case entry.Kind == raft.EntryCommand:
			if c, err := kv.Decode(entry.Data); err == nil && c.Request.Op == kv.Expire {
				e.Expires = true
				what = fmt.Sprintf("with entry %d, %s", entry.Index, SessionsExpire)
			}
		}
		if what != "" {
			e.Text = r.Texts.Phrase(r.Texts.Text(e.Text) + "; " + what)
		}
	}
}
