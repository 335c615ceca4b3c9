package triage

import (
	"cmp"
	"slices"

	"raftsim/internal/failure"
	"raftsim/internal/model/script"
	"raftsim/scenarios"
)

// Bug is the findings that one broken rule explains, or a single finding. A missing sync, for example, shows as a
// forgotten term, a forgotten entry, a stale read and a node that cannot boot.
type Bug struct {
	// Rule is the broken rule, or "" if the finding names none.
	Rule string
	// LostFiles lists the files with lost changes in runs whose failure vanished once no change was lost.
	LostFiles []string
	// Findings has those that show the rule being broken before those that are its consequences.
	Findings []*Finding
	// Runs is the number of failures.
	Runs uint64
	// effects counts the last Findings, which have followed from the others in a run.
	effects int
}

// Bugs combines the findings that are not known, starting with the bug to fix first. Failures that need different
// faults outside the subject's model stay apart, and so do the known bugs of its library.
func Bugs(all []*Finding) (bugs []Bug) {
	for _, f := range all {
		if f.Entry != 0 {
			continue
		}
		broken, files := f.Explain(all)
		k := slices.IndexFunc(bugs, func(b Bug) bool {
			first := &b.Findings[0].Cause
			same := f.Cause.Library != "" || b.Rule != "" && b.Rule == broken && b.fitsStorage(f) && b.fitsBoot(f)
			return same && first.Library == f.Cause.Library && first.Outside == f.Cause.Outside
		})
		if k < 0 {
			k, bugs = len(bugs), append(bugs, Bug{Rule: broken})
		}
		b := &bugs[k]
		b.Findings, b.Runs, b.LostFiles = append(b.Findings, f), b.Runs+f.Runs, union(b.LostFiles, files)
	}
	for _, b := range bugs {
		slices.SortStableFunc(b.Findings, func(x, y *Finding) int {
			return cmp.Or(cmp.Compare(b.distance(x), b.distance(y)), cmp.Compare(x.Events, y.Events))
		})
	}
	bugs = foldEffects(bugs)
	slices.SortStableFunc(bugs, func(a, b Bug) int { return a.Compare(&b) })
	return bugs
}

// Causes returns the findings that are not just effects of the others.
func (b *Bug) Causes() []*Finding { return b.Findings[:len(b.Findings)-b.effects] }

// Compare orders bugs by [CompareCauses], and then the most frequent first: it ends the most tests early, and the rare
// ones may be its effects.
func (b *Bug) Compare(other *Bug) int {
	return cmp.Or(CompareCauses(&b.Findings[0].Cause, &other.Findings[0].Cause), cmp.Compare(other.Runs, b.Runs))
}

// foldEffects moves a bug under another if each of its findings has followed from that one in some run.
func foldEffects(bugs []Bug) []Bug {
	for i := len(bugs) - 1; i >= 0; i-- {
		effect := bugs[i]
		k := slices.IndexFunc(bugs, func(b Bug) bool {
			return b.Findings[0] != effect.Findings[0] && !slices.ContainsFunc(effect.Causes(), b.leavesUnexplained)
		})
		if k < 0 {
			continue
		}
		b := &bugs[k]
		b.Findings, b.effects = append(b.Findings, effect.Findings...), b.effects+len(effect.Findings)
		b.Runs += effect.Runs
		bugs = slices.Delete(bugs, i, i+1)
	}
	return bugs
}

func (b *Bug) leavesUnexplained(effect *Finding) bool {
	return !slices.ContainsFunc(b.Findings, func(f *Finding) bool {
		c := &f.Cause
		return effect.EffectOf == c.Check+"/"+c.Code && c.Library == effect.Cause.Library && c.Outside == effect.Cause.Outside
	})
}

// Explain returns the broken rule that explains a finding, or "", and the files whose lost changes do. Any failure may
// vanish in a comparison run by a change of timing, so one such as a stale read is put down to lost changes only if
// another finding shows lost state directly. A stall or a lasting difference never is: it shows no missing state.
func (f *Finding) Explain(all []*Finding) (rule string, lostFiles []string) {
	fits := f.Cause.Check != script.Progress && f.Cause.Check != script.ReplicasAgree && f.losses.explains()
	if !fits || !slices.ContainsFunc(all, (*Finding).showsLoss) {
		return f.ownRule(), nil
	}
	// A node that cannot start has not been shown to forget its term, its vote or its log. It is a consequence of
	// such a bug only if it needs the loss of the same file.
	needed := func(file string) bool { return slices.Contains(f.losses.files, file) }
	forgets := func(other *Finding) bool {
		return other.showsLoss() && other.Cause.Check != script.NoPanic && slices.ContainsFunc(other.losses.files, needed)
	}
	if f.Cause.Check == script.NoPanic && !slices.ContainsFunc(all, forgets) {
		return failure.RuleStartable, f.losses.files
	}
	return failure.RuleDurable, f.losses.files
}

// explains reports whether every failure that was compared needed the lost changes.
func (e *lossEvidence) explains() bool { return !e.refuted && len(e.files) > 0 }

// showsLoss reports whether the finding's own symptom is lost state: a node forgets something, or fails as it restarts.
func (f *Finding) showsLoss() bool {
	return f.losses.explains() && (f.ownRule() == failure.RuleDurable || f.Cause.Check == script.NoPanic)
}

// ownRule returns the rule that the finding's check verifies, or "".
func (f *Finding) ownRule() string {
	switch kind := failure.Lookup(f.Cause.Check, f.Cause.Code); {
	case kind == nil || f.Cause.Verdict != scenarios.Violation:
		return ""
	case f.Cause.Storage == failure.KeptConflict:
		return failure.RuleDiscardLog
	case kind.Forgets():
		return failure.RuleDurable
	default:
		return kind.Rule
	}
}

// storageBug returns the class that separates a finding from others with the same rule. It is "" for a missing sync,
// which shows in files and in names, and whose consequences have no class.
func (f *Finding) storageBug() failure.StorageClass {
	switch class := f.Cause.Storage; {
	case f.losses.refuted && (class.Unsynced() || class == failure.AfterTornWrite):
		return failure.NotRecovered
	case class.Unsynced():
		return ""
	default:
		return class
	}
}

// fitsStorage reports whether a finding's files have had the same fate as those of the bug's findings. One without a
// class fits any, unless it needs lost changes and they do not.
func (b *Bug) fitsStorage(f *Finding) bool {
	return !slices.ContainsFunc(b.Findings, func(other *Finding) bool {
		return f.knowsStorage() && other.knowsStorage() && f.storageBug() != other.storageBug()
	})
}

// fitsBoot keeps failures to start apart unless they give the same reason at the same site. Their rule covers all of a
// node's recovery code, so it is no evidence of a common bug.
func (b *Bug) fitsBoot(f *Finding) bool {
	first := &b.Findings[0].Cause
	return b.Rule != failure.RuleStartable || first.Reason == f.Cause.Reason && first.Site == f.Cause.Site
}

func (f *Finding) knowsStorage() bool { return f.Cause.Storage != "" || f.losses.explains() }

// distance is 0 for a finding that shows the bug's rule being broken, and 1 for a consequence.
func (b *Bug) distance(f *Finding) int {
	if f.ownRule() == b.Rule {
		return 0
	}
	return 1
}
