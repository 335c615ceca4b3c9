package where

import (
	"cmp"
	"fmt"
	"path"
	"slices"

	"raftsim/internal/failure"
	"raftsim/internal/linux/drive"
	"raftsim/internal/linux/fileop"
	"raftsim/internal/util/printable"
	"raftsim/raft/raftdef"
)

// This file finds the file operations that failed, that a power failure undid, or that discarded a node's own data.

// operation is a file operation with the user's line that asked for it.
type operation struct {
	fileop.Op
	failed bool
	at     hit
}

// fileTarget identifies the operation of a step.
type fileTarget struct {
	kind   fileop.Kind
	path   string
	failed bool
	// event is the ID of the last event in which it can have been made.
	event uint64
}

func (t *fileTarget) text(node raftdef.NodeID) string {
	name := printable.Text(t.path)
	if t.failed {
		return fmt.Sprintf("%v's %v of %s failed", node, t.kind, name)
	}
	return fmt.Sprintf("a power failure undid the %v of %s that %v made", t.kind, name, node)
}

var lostKinds = map[drive.Kind]fileop.Kind{
	drive.Write: fileop.Write, drive.Resize: fileop.Truncate, drive.Create: fileop.Create, drive.Rename: fileop.Rename,
	drive.Remove: fileop.Remove,
}

// filesMatter reports whether a node's files can have led to the failure. They cannot if the failure is about an
// election or a timer, and about no lost state.
func (q *inquiry) filesMatter() bool {
	r := q.Result
	if q.about.recovers || q.about.crash || r.Fields.Storage.Class != "" || q.Losses != nil && q.Losses.File != "" {
		return true
	}
	kind := failure.Lookup(r.Property, r.Code)
	if kind != nil && kind.About&(failure.Votes|failure.Timers) != 0 {
		return kind.About&failure.Disk != 0
	}
	elections := []failure.StallClass{failure.StallNoCampaign, failure.StallNoWinner, failure.StallUnstable}
	return q.blocked == nil && !slices.Contains(elections, r.Fields.Stall)
}

// findDiscardedFile adds the last operation by which a node that has lost state, or is stuck, cut or removed a file
// during its latest start. It must have written that file before the start.
func (q *inquiry) findDiscardedFile() {
	node, until := q.passages[0].Node, q.passages[0].of.last
	if onset := q.all.onset; onset != nil {
		node = cmp.Or(onset.Node, node)
	} else if !q.about.recovers && !q.about.crash && !q.about.application && !slices.Contains(q.about.watched, logState) {
		return
	}
	boot := q.all.latest(node, until, func(o *step) bool { return o.activity == booting })
	if boot == nil {
		return
	}
	first, last := q.all.Events[boot.first].ID, q.all.Events[boot.last].ID
	for _, op := range slices.Backward(q.operations[node]) {
		if first <= op.at.event && op.at.event <= last && op.discardsData(q.operations[node], first) {
			in := q.passageAt(node, op.at.event, "")
			in.Text = fmt.Sprintf("%v started, and removed %s", node, printable.Text(op.Path))
			if op.Kind == fileop.Truncate {
				in.Text = fmt.Sprintf("%v started, and truncated %s to %d bytes", node, printable.Text(op.Path), op.Size)
			}
			rank := len(q.acts) // it is the main fact only if state is known to be lost
			if q.about.recovers && rank > 0 && q.acts[0].message {
				rank = 0
			}
			q.acts = slices.Insert(q.acts, rank, fact{in: in, line: op.at.line(q.finder), role: discards, callers: 1})
			return
		}
	}
}

// discardsData reports whether an operation cuts or removes a file that was saved before the event of a start. A file
// that has been renamed after its writes is a temporary one.
func (op *operation) discardsData(all []operation, start uint64) (saved bool) {
	if op.failed || op.Kind != fileop.Remove && (op.Kind != fileop.Truncate || op.Space == fileop.NeedsBlocks) {
		return false
	}
	written := ""
	for _, o := range all {
		switch {
		case o.at.event >= start:
		case o.Kind == fileop.Rename && written == op.Path && o.Path != op.Path:
			return false
		case o.Kind == fileop.Write || o.Kind == fileop.Rename:
			written, saved = o.Path, saved || o.Path == op.Path
		}
	}
	return saved
}

// suspectedLosses returns a function that reports whether a lost change may have caused the failure.
func (r *Run) suspectedLosses(about *topic, action *step) func(drive.Loss) bool {
	return func(l drive.Loss) bool {
		if c := r.Losses; c != nil && (c.Same != nil || c.File != "") {
			return c.Same == nil && l.Path == c.File
		}
		torn := r.Result.Fields.Storage.Class == failure.AfterTornWrite && l.OnData()
		return torn || about.files || about.crash && action.activity == booting
	}
}

// fileSteps returns the step of the accused node's last injected file error. If there is none, it returns those of the
// last suspected changes that a power failure undid, among those made by the end of the decisive step.
func (s *steps) fileSteps(focus []*step, suspected func(drive.Loss) bool) (found []*step) {
	const maxLosses = 2
	node, end := focus[0].node, s.Events[focus[0].last]
	for _, e := range slices.Backward(s.FileErrors) {
		if event := s.Place(uint64(e.Event)); e.Node == node && event >= 0 && uint64(e.Event) <= end.ID {
			return []*step{s.fileStep(node, event, &fileTarget{kind: e.Op.Kind, path: e.Op.Path, failed: true})}
		}
	}
	madeBy := end.At
	if i := slices.IndexFunc(focus, func(o *step) bool { return o.decisive }); i >= 0 {
		madeBy = s.Events[focus[i].last].At
	}
	for _, p := range slices.Backward(s.PowerFailures) {
		if p.Node != node || uint64(p.Event) > end.ID || len(found) > 0 {
			continue
		}
		for _, l := range likeliestFirst(p.Lost) {
			kind, known := lostKinds[l.Kind]
			same := func(o *step) bool { return o.file.kind == kind && o.file.path == l.Path }
			event := s.lastUntil(l.At)
			if known && suspected(l) && l.At <= madeBy && event >= 0 &&
				len(found) < maxLosses && !slices.ContainsFunc(found, same) {
				found = append(found, s.fileStep(node, event, &fileTarget{kind: kind, path: l.Path}))
			}
		}
	}
	return found
}

// likeliestFirst sorts losses so that renames and writes, which hold state, precede the others, the latest first.
func likeliestFirst(lost []drive.Loss) []drive.Loss {
	return slices.SortedStableFunc(slices.Values(lost), func(a, b drive.Loss) int {
		order := []drive.Kind{drive.Write, drive.Rename}
		return cmp.Or(slices.Index(order, b.Kind)-slices.Index(order, a.Kind), cmp.Compare(b.At, a.At))
	})
}

func (s *steps) fileStep(node raftdef.NodeID, event int, target *fileTarget) *step {
	one := s.leadingTo(node, event)
	target.event = s.Events[event].ID
	one.last = max(event, s.around(node, event).last) // a sync, or the handling of the error, would follow
	one.file, one.title = target, target.text(node)
	return one
}

// findFileOperations adds the operation of each file step, and any operation that failed in another step.
func (q *inquiry) findFileOperations() {
	for _, p := range slices.Backward(q.passages) {
		target, role := p.of.file, Fails
		if target != nil && !target.failed {
			role = IsLost
		}
		for i, op := range slices.Backward(q.operations[p.Node]) {
			wanted := op.failed && len(q.acts) == 0
			if target != nil {
				wanted = op.Kind == target.kind && op.failed == target.failed && op.at.event <= target.event &&
					hasName(q.operations[p.Node][i:], target.path)
			}
			if wanted && p.FirstEvent <= op.at.event && op.at.event <= p.LastEvent {
				q.acts = slices.Insert(q.acts, 0, fact{in: p, line: op.at.line(q.finder), role: role, callers: 3})
				break
			}
		}
	}
}

// hasName reports whether the file of the first of some operations has a path. A loss names the file as it was at the
// crash, so that path may come from the next rename of the file or of its directory.
func hasName(ops []operation, name string) bool {
	if ops[0].Path == name || ops[0].Kind == fileop.Rename {
		return ops[0].Path == name
	}
	i := slices.IndexFunc(ops, func(o operation) bool { return o.Kind == fileop.Rename })
	return i >= 0 && (ops[i].Path == name || path.Join(ops[i].Path, path.Base(ops[0].Path)) == name)
}
