package recording

import (
	"cmp"
	"fmt"
	"slices"

	"raftsim/internal/engine/observe"
	"raftsim/internal/explain/words"
	"raftsim/internal/linux/drive"
	"raftsim/raft/kv"
	"raftsim/raft/raftdef"
)

// SessionsExpire describes a session expiry entry.
const SessionsExpire = "idle sessions expire"

// adds says beside an event what a leader has added to its log of its own accord: a change of the members, or that sessions expire. Nothing else tells of these.
func (r *Recorder) adds(n *observe.Node, from raftdef.Index) {
	e := &r.Events[r.main]
	if e.Kind == Request || e.Kind == Gap || n.View == nil || n.Seen.LastIndex-from > 8 {
		return
	}
	for _, entry := range slices.Clone(n.View.Entries(from, n.Seen.LastIndex)) {
		what := ""
		switch {
		case entry.Kind == raftdef.EntryConfiguration && n.Seen.ConfigurationIndex == entry.Index && n.Configuration() != nil:
			what = fmt.Sprintf("entry %d sets the membership to %v", entry.Index, n.Configuration())
			before := r.Nodes[n.ID-1].membershipAt(r.main - 1).config
			if before == nil || !sameVoters(before, n.Configuration()) {
				r.voterChanges = append(r.voterChanges, r.main)
			}
		case entry.Kind == raftdef.EntryCommand:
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

// powerFailures adds to the text of each crash the changes to files that it lost.
func (r *Recorder) powerFailures() {
	for _, p := range r.run.World().PowerFailures() {
		if p.Lost = significant(p.Lost); len(p.Lost) == 0 {
			continue
		}
		r.PowerFailures = append(r.PowerFailures, p)
		if i := r.PlaceOfCrash(&p); i >= 0 {
			lost := p.Lost[0].String()
			if len(p.Lost) > 1 {
				lost += " and " + words.Count(len(p.Lost)-1, "other change")
			}
			e := &r.Events[i]
			e.Text = r.Texts.Phrase(fmt.Sprintf("%s; %v loses %s", r.Texts.Text(e.Text), p.Node, lost))
		}
	}
}

// crashedDisk lists the files that a node had when it crashed.
type crashedDisk struct {
	node  raftdef.NodeID
	files []string
}

// noteFiles remembers the files of a node that is about to crash. A program's drive reports its own losses.
func (r *Recorder) noteFiles(id raftdef.NodeID) {
	if w := r.run.World(); r.open && w.Drive(id) == nil {
		r.crashed = append(r.crashed, crashedDisk{id, w.Files(id)})
	}
}

// addLostFiles adds to the text of the last event the files that its crashes have removed.
func (r *Recorder) addLostFiles() {
	for _, c := range r.crashed {
		left, e := r.run.World().Files(c.node), &r.Events[r.main]
		for _, name := range c.files {
			if !slices.Contains(left, name) {
				e.Text = r.Texts.Phrase(fmt.Sprintf("%s; %v loses the file %s", r.Texts.Text(e.Text), c.node, name))
			}
		}
	}
	r.crashed = nil
}

// significant returns the losses, newest first, without those of temporary files whose creation and later removal were
// both lost.
func significant(lost []drive.Loss) []drive.Loss {
	temporary := map[string]bool{}
	for _, l := range lost {
		if _, created := temporary[l.Path]; l.Kind == drive.Create || created && l.Kind == drive.Remove {
			temporary[l.Path] = l.Kind == drive.Remove
		}
	}
	lost = slices.DeleteFunc(slices.Clone(lost), func(l drive.Loss) bool {
		return temporary[l.Path] && l.Kind != drive.Rename
	})
	slices.SortStableFunc(lost, func(a, b drive.Loss) int { return cmp.Compare(b.At, a.At) })
	return lost
}
