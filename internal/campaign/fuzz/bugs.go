package fuzz

import "raftsim/internal/campaign/triage"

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

func (r *Report) findings() (all []*triage.Finding) {
	for i := range r.Groups {
		all = append(all, &r.Groups[i].finding)
	}
	return all
}

// Explain returns the broken rule that explains a group, or "", and the files whose lost changes do.
func (r *Report) Explain(g *Group) (rule string, lostFiles []string) {
	return g.finding.Explain(r.findings())
}

// Bugs combines the groups that are not known, starting with the bug to fix first. Failures that need different
// faults outside the subject's model stay apart, and so do the known bugs of its library, which come last.
func (r *Report) Bugs() (bugs []Bug) {
	for _, b := range triage.Bugs(r.findings()) {
		view := Bug{Rule: b.Rule, LostFiles: b.LostFiles, Count: b.Runs}
		for _, f := range b.Findings {
			view.Groups = append(view.Groups, r.find(f))
		}
		bugs = append(bugs, view)
	}
	return bugs
}
