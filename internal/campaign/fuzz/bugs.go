package fuzz

import (
	"cmp"
	"slices"

	"raftsim/internal/engine/verdict"
	"raftsim/internal/failure"
	"raftsim/internal/model/script"
	"raftsim/scenarios"
)

// Bug is the groups that one broken rule explains, or a single group. A missing sync, for example, shows as a forgotten
// term, a forgotten entry, a stale read and a node that cannot boot.
type Bug struct {
	// Rule is the broken rule, or "" if the group names none.
	Rule string
	// LostFiles lists the files with lost changes in runs whose failure vanished once no change was lost.
	LostFiles []string
	// Groups has those that show the rule being broken before those that are its consequences. The pointers are valid
	// until the next call of [Report.Add].
	Groups []*Group
	// Count is the number of failures.
	Count uint64
}

// lossEvidence holds the outcomes of repeating a group's failures without lost writes.
type lossEvidence struct {
	files []string
	// refuted is set if a failure occurred again.
	refuted bool
}

func (e *lossEvidence) add(f *Failure) {
	switch f.Losses {
	case verdict.LossesIrrelevant:
		e.refuted = true
	case verdict.LossesNeeded:
		e.files = union(e.files, f.LostFiles)
	}
}

func union(a, b []string) []string {
	return slices.Compact(slices.Sorted(slices.Values(slices.Concat(a, b))))
}

// explains reports whether every failure that was compared needed the lost changes.
func (e *lossEvidence) explains() bool { return !e.refuted && len(e.files) > 0 }

// showsLoss reports whether a group's own symptom is lost state: a node forgets something, or fails as it restarts.
func (g *Group) showsLoss() bool {
	return g.losses.explains() && (g.ownRule() == failure.RuleDurable || g.Property == script.NoPanic)
}

// Explain returns the broken rule that explains a group, or "", and the files whose lost changes do. Any failure may
// vanish in a comparison run by a change of timing, so one such as a stale read is put down to lost changes only if
// another group shows lost state directly. A stall or a lasting difference never is, because it shows no missing state.
func (r *Report) Explain(g *Group) (rule string, lostFiles []string) {
	fits := g.Property != script.Progress && g.Property != script.ReplicasAgree && g.losses.explains()
	if fits && slices.ContainsFunc(r.Groups, func(other Group) bool { return other.showsLoss() }) {
		// A node that cannot start has not been shown to forget its term, its vote or its log.
		forgets := func(other Group) bool { return other.showsLoss() && other.Property != script.NoPanic }
		if g.Property == script.NoPanic && !slices.ContainsFunc(r.Groups, forgets) {
			return failure.RuleStartable, g.losses.files
		}
		return failure.RuleDurable, g.losses.files
	}
	return g.ownRule(), nil
}

// ownRule returns the rule that the group's check verifies, or "".
func (g *Group) ownRule() string {
	switch kind := failure.Lookup(g.Property, g.Code); {
	case kind == nil || g.Verdict != string(scenarios.Violation):
		return ""
	case kind.Forgets():
		return failure.RuleDurable
	default:
		return kind.Rule
	}
}

// storageBug returns the class that separates a group from others with the same rule. It is "" for a missing sync,
// which shows in files and in names, and whose consequences have no class.
func (g *Group) storageBug() failure.StorageClass {
	switch class := g.cause.Storage; {
	case g.losses.refuted && (class.Unsynced() || class == failure.AfterTornWrite):
		return failure.NotRecovered
	case class.Unsynced():
		return ""
	default:
		return class
	}
}

// Bugs combines the groups that are not known, in the order of each bug's first group. Failures that need different
// faults outside the subject's model stay apart, and so do the known bugs of its library, which come last.
func (r *Report) Bugs() []Bug {
	var bugs []Bug
	for i := range r.Groups {
		g := &r.Groups[i]
		if g.Known != 0 {
			continue
		}
		rule, files := r.Explain(g)
		k := slices.IndexFunc(bugs, func(b Bug) bool {
			first := &b.Groups[0].cause
			same := g.cause.Library != "" || b.Rule != "" && b.Rule == rule && b.fitsStorage(g)
			return same && first.Library == g.cause.Library && first.Outside == g.cause.Outside
		})
		if k < 0 {
			k, bugs = len(bugs), append(bugs, Bug{Rule: rule})
		}
		b := &bugs[k]
		b.Groups, b.Count, b.LostFiles = append(b.Groups, g), b.Count+g.Count, union(b.LostFiles, files)
	}
	for _, b := range bugs {
		slices.SortStableFunc(b.Groups, func(x, y *Group) int {
			return cmp.Or(cmp.Compare(b.distance(x), b.distance(y)), cmp.Compare(x.Failures[0].Events, y.Failures[0].Events))
		})
	}
	return bugs
}

// fitsStorage reports whether a group's files have had the same fate as those of the bug's groups. A group without a
// class fits any, unless it needs lost changes and they do not.
func (b *Bug) fitsStorage(g *Group) bool {
	return !slices.ContainsFunc(b.Groups, func(other *Group) bool {
		return g.knowsStorage() && other.knowsStorage() && g.storageBug() != other.storageBug()
	})
}

func (g *Group) knowsStorage() bool { return g.cause.Storage != "" || g.losses.explains() }

// distance is 0 for a group that shows the bug's rule being broken, and 1 for a consequence.
func (b *Bug) distance(g *Group) int {
	if g.ownRule() == b.Rule {
		return 0
	}
	return 1
}
