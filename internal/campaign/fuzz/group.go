package fuzz

import (
	"cmp"
	"slices"

	"raftsim/internal/campaign/triage"
	"raftsim/scenarios"
)

// Group is a set of failures with the same cause: the same verdict, property, code, reason, panic site and
// class of storage. Failures without a code are grouped by their normalized message.
type Group struct {
	Verdict, Property string
	// Code names the way in which the property failed.
	Code string
	// Roles are the sorted roles of the nodes involved in the shortest run.
	Roles []string
	// Count is the number of failures. Failures holds up to five of them, the run with the fewest events first.
	Count    uint64
	Failures []Failure
	// Site is the location of a panic. Message is the shortest run's message with placeholders for nodes and numbers.
	// Scenario is set if the property is an expectation of one scenario. Once a report has 1,000 groups, further
	// causes are grouped by property alone, with Code and these fields empty.
	Site, Message, Scenario string
	// Known is the result of the report's Known function for these failures.
	Known int

	// finding decides the group's members and its place. The exported fields only show it.
	finding triage.Finding
}

const (
	// mostGroups and mostOfAKind bound the size of a report.
	mostGroups  = 1000
	mostOfAKind = 5
)

// Add puts each failure of a run into its group.
func (r *Report) Add(f *Failure) {
	outcome := knownOutcome
	for _, one := range f.Split() {
		r.addOne(&one)
		isNew := r.Known == nil || r.Known(&one) == 0
		if isNew && (outcome == knownOutcome || severity(one.Verdict) > severity(outcome)) {
			outcome = one.Verdict
		}
	}
	if outcome != f.Verdict {
		if r.corrections == nil {
			r.corrections = map[string]int64{}
		}
		r.corrections[f.Verdict]--
		r.corrections[outcome]++
	}
}

const knownOutcome = "known"

// Outcomes counts the runs by verdict. A run counts once, by its most severe failure that is not known, or as "known"
// if it has no other failures.
func (r *Report) Outcomes() map[string]uint64 {
	n := map[string]uint64{
		"pass": r.Runs - r.Violations - r.Errors - r.Inconclusive, "violation": r.Violations, "error": r.Errors,
		"inconclusive": r.Inconclusive,
	}
	// determinism: sums do not depend on the order
	for outcome, change := range r.corrections {
		n[outcome] += uint64(change)
	}
	return n
}

func (r *Report) addOne(f *Failure) {
	one, byCause := r.findingOf(f)
	g := r.find(&one)
	if g == nil {
		c := &one.Cause
		r.Groups = append(r.Groups, Group{
			Verdict: f.Verdict, Property: c.Check, Code: c.Code, Site: c.Site, Scenario: c.Scenario, Known: one.Entry,
			finding: one,
		})
		g = &r.Groups[len(r.Groups)-1]
	} else {
		g.finding.Absorb(&one)
	}
	g.Count, g.Failures = g.finding.Runs, append(g.Failures, *f)
	slices.SortStableFunc(g.Failures, func(a, b Failure) int {
		return cmp.Or(cmp.Compare(a.Events, b.Events), cmp.Compare(a.Seed, b.Seed))
	})
	g.Failures = g.Failures[:min(len(g.Failures), mostOfAKind)]
	g.Roles = slices.Sorted(slices.Values(g.Failures[0].Roles))
	if byCause {
		g.Message = SymptomOf(&g.Failures[0]).Message()
	}
	slices.SortStableFunc(r.Groups, func(a, b Group) int { return a.finding.Compare(&b.finding) })
}

// GroupOf returns the group that a failure belongs to, or nil if it would start a new one. The pointer is valid until
// the next call of Add.
func (r *Report) GroupOf(f *Failure) *Group {
	one, _ := r.findingOf(f)
	return r.find(&one)
}

func (r *Report) find(f *triage.Finding) *Group {
	for i := range r.Groups {
		if r.Groups[i].finding.Same(f) {
			return &r.Groups[i]
		}
	}
	return nil
}

// findingOf returns the finding of one failure. byCause is false if the report is too full for a further cause.
func (r *Report) findingOf(f *Failure) (one triage.Finding, byCause bool) {
	one = triage.NewFinding(SymptomOf(f).Cause(), 0, f.Events, f.Losses, f.LostFiles)
	one.EffectOf = f.Fields.EffectOf
	if r.Known != nil {
		one.Entry = r.Known(f)
	}
	byCause = len(r.Groups) < mostGroups || r.find(&one) != nil
	if !byCause {
		one.Cause = triage.Cause{Verdict: one.Cause.Verdict, Check: one.Cause.Check}
	}
	return one, byCause
}

func severity(verdict string) int { return triage.Severity(scenarios.Verdict(verdict)) }

// Title names the group, such as "election-safety (two-leaders)" or "no-panic (panic) at raft.commitTo (log.go:324)".
func (g *Group) Title() string {
	title := cmp.Or(g.Property, g.Verdict)
	if g.Code != "" {
		title += " (" + g.Code + ")"
	}
	if g.Verdict != "violation" && g.Property != "" {
		title += ", " + g.Verdict
	}
	if g.Scenario != "" {
		title += " in " + g.Scenario
	}
	if g.Site != "" {
		title += " at " + g.Site
	}
	return title
}
