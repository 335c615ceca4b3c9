package fuzz

import (
	"cmp"
	"slices"
	"strings"

	"raftsim/internal/campaign/triage"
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

	cause  triage.Cause
	losses lossEvidence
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
		if isNew && (outcome == knownOutcome || rank(one.Verdict) < rank(outcome)) {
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
	g := r.GroupOf(f)
	if g == nil {
		r.Groups = append(r.Groups, r.keyOf(f, len(r.Groups) < mostGroups))
		g = &r.Groups[len(r.Groups)-1]
	}
	g.Count++
	g.losses.add(f)
	g.Failures = append(g.Failures, *f)
	slices.SortStableFunc(g.Failures, func(a, b Failure) int {
		return cmp.Or(cmp.Compare(a.Events, b.Events), cmp.Compare(a.Seed, b.Seed))
	})
	g.Failures = g.Failures[:min(len(g.Failures), mostOfAKind)]
	g.Roles = slices.Sorted(slices.Values(g.Failures[0].Roles))
	if g.cause != (triage.Cause{}) {
		g.Message = g.Failures[0].symptom().Message()
	}
	slices.SortStableFunc(r.Groups, func(a, b Group) int {
		return cmp.Or(cmp.Compare(a.Known, b.Known), cmp.Compare(a.cause.Library, b.cause.Library),
			cmp.Compare(rank(a.Verdict), rank(b.Verdict)),
			cmp.Compare(triage.Remoteness(a.Property), triage.Remoteness(b.Property)),
			cmp.Compare(a.Count, b.Count), cmp.Compare(a.Failures[0].Events, b.Failures[0].Events), compareKeys(&a, &b))
	})
}

// GroupOf returns the group that a failure belongs to, or nil if it would start a new one. The pointer is valid until
// the next call of Add.
func (r *Report) GroupOf(f *Failure) *Group {
	g := r.find(r.keyOf(f, true))
	if g == nil && len(r.Groups) >= mostGroups {
		g = r.find(r.keyOf(f, false))
	}
	return g
}

func (r *Report) find(key Group) *Group {
	for i := range r.Groups {
		if compareKeys(&r.Groups[i], &key) == 0 {
			return &r.Groups[i]
		}
	}
	return nil
}

// keyOf returns an empty group for a failure.
func (r *Report) keyOf(f *Failure, byCause bool) Group {
	g := Group{Verdict: f.Verdict, Property: f.Property}
	if r.Known != nil {
		g.Known = r.Known(f)
	}
	if byCause {
		g.cause = f.symptom().Cause()
		g.Code, g.Site, g.Scenario = g.cause.Code, g.cause.Site, g.cause.Scenario
	}
	return g
}

func compareKeys(a, b *Group) int {
	return cmp.Or(cmp.Compare(a.Known, b.Known), cmp.Compare(a.Verdict, b.Verdict), cmp.Compare(a.Property, b.Property),
		cmp.Compare(a.Code, b.Code), cmp.Compare(a.Site, b.Site), cmp.Compare(a.Scenario, b.Scenario),
		cmp.Compare(a.cause.Reason, b.cause.Reason), cmp.Compare(a.cause.Outside, b.cause.Outside),
		cmp.Compare(a.cause.Message, b.cause.Message), cmp.Compare(a.cause.Library, b.cause.Library),
		cmp.Compare(a.cause.Storage, b.cause.Storage))
}

// rank orders verdicts by severity.
func rank(verdict string) int { return strings.Index("violation error inconclusive", verdict) }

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
