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

// This file finds the file operations that failed, or that a power failure undid.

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
