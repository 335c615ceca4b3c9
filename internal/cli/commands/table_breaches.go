package commands

import (
	"cmp"
	"slices"
	"strings"

	"raftsim/internal/campaign/retest"
	"raftsim/internal/campaign/triage"
	"raftsim/internal/engine/verdict"
	"raftsim/internal/model/rule"
	"raftsim/scenarios"
)

// This file decides under which line a failure is reported. One bug shows in many scenarios, and some failures fit
// several rules, so the tests of the rules decide: a failure belongs to the rule whose own test has produced it.

// breach stands for the violations of one kind that one scenario has had.
type breach struct {
	// example is the scenario's first such violation. runs counts them.
	example *scenarios.Result
	runs    uint64
	// rule is the rule that the run alone points to, or "". ownTest is set if the scenario tests that rule.
	rule    string
	ownTest bool
	known   bool
	// needsLoss is set once the failure has vanished in a run that lost no unsynced changes.
	needsLoss bool
}

// addBreaches records the violations of a run, and counts all so far for their rules.
func (t *Table) addBreaches(r *scenarios.Result) {
	if !triage.Failed(r) && r.Verdict != knownFailure {
		return
	}
	for _, one := range r.Split() {
		if one.Property == "" || one.Verdict != scenarios.Violation && one.Verdict != knownFailure {
			continue
		}
		b := &breach{example: &one}
		b.known = r.Verdict == knownFailure || t.known.Match(triage.SymptomOf(&one)) != nil
		if broken, tested := brokenRule(&one), testedRule(&one); broken != nil {
			b.rule, b.ownTest = broken.Name, tested != nil && tested.Name == broken.Name
		}
		i := slices.IndexFunc(t.breaches, func(other *breach) bool {
			return other.example.File == one.File && other.label() == b.label() && other.rule == b.rule &&
				other.known == b.known
		})
		if i < 0 {
			i, t.breaches = len(t.breaches), append(t.breaches, b)
		}
		t.breaches[i].runs++
		t.breaches[i].needsLoss = t.breaches[i].needsLoss || one.Losses == verdict.LossesNeeded
	}
	for _, row := range t.rules() {
		row.basic.breaches, row.basic.knownBreaches = t.countBreaches(row.basic.Name)
	}
}

// owner returns the name of the rule under which a breach is reported, or else the name of its check.
func (t *Table) owner(b *breach) string {
	var claims []string
	needsLoss, durability := false, ""
	for _, other := range t.breaches {
		same := other.label() == b.label() && other.known == b.known
		if same && other.ownTest && (b.rule == "" || rule.SharesStatement(b.rule, other.rule)) {
			claims = append(claims, other.rule)
		}
		// Nodes that never campaign also leave a stale candidate without a winner.
		if other.ownTest && other.example.ID == "progress/no-campaign" && b.example.ID == "progress/no-winner" {
			claims = append(claims, other.rule)
		}
		needsLoss = needsLoss || same && other.needsLoss
		if other.needsLoss && other.rule != "" && aboutDurability(other.rule) {
			durability = cmp.Or(durability, other.rule)
		}
	}
	switch {
	case needsLoss && durability != "" && (b.rule == "" && len(claims) == 0 || b.rule != "" && !aboutDurability(b.rule)):
		return durability // a node that has lost its state breaks other rules too
	case b.ownTest:
		return b.rule
	case len(claims) > 0 && !slices.Contains(claims, b.rule):
		return claims[0]
	}
	return cmp.Or(b.rule, b.example.Property)
}

func aboutDurability(name string) bool { return rule.Named(name).Area == rule.Durability }

// breachesOf returns the breaches that are reported under a name.
func (t *Table) breachesOf(name string) []*breach {
	return slices.DeleteFunc(slices.Clone(t.breaches), func(b *breach) bool { return t.owner(b) != name })
}

// countBreaches counts the new and the known failures that are reported under a name.
func (t *Table) countBreaches(name string) (fresh, known codeCounts) {
	for _, b := range t.breachesOf(name) {
		if b.known {
			known.add(b.label(), b.runs)
		} else {
			fresh.add(b.label(), b.runs)
		}
	}
	return fresh, known
}

// label names the failure in a line.
func (b *breach) label() string {
	if b.inLibrary() {
		return b.example.ID + " (library bug)"
	}
	return b.example.ID
}

func (b *breach) inLibrary() bool { return b.example.Fields.LibraryBug != "" }

// otherLines returns a line for each new failure that no rule of the table accounts for, such as a panic. Without
// rules, only the failures of audits need one, because the line of their case does not show them.
func (t *Table) otherLines() (lines []resultLine) {
	rules := t.rules()
	for _, b := range t.breaches {
		name := t.owner(b)
		listed := slices.ContainsFunc(rules, func(r *row) bool { return r.basic.Name == name }) ||
			slices.ContainsFunc(lines, func(l resultLine) bool { return l.name == name })
		if b.known || listed || len(rules) == 0 && !(t.onlyCases() && inAudit(b.example)) {
			continue
		}
		fresh, _ := t.countBreaches(name)
		l := resultLine{name: name, title: name, outcome: ruleFailed, color: red, text: fresh.describe(countRuns)}
		if r := rule.Named(name); r != nil {
			l.title = r.Title
		}
		lines = append(lines, l)
	}
	return lines
}

func countRuns(n uint64) string { return Count(n, "run") }

// inAudit reports whether a violation occurred in the audit, after the scenario itself had passed.
func inAudit(r *scenarios.Result) bool {
	return r.AuditAt > 0 && r.At > r.AuditAt && (r.Verdict == scenarios.Violation || r.Verdict == knownFailure)
}

// leadingBreach returns the new failure to look into first, or nil. It prefers the subject's own to a library's,
// and then one from the test of its own rule.
func (t *Table) leadingBreach() *breach {
	fresh := slices.DeleteFunc(slices.Clone(t.breaches), func(b *breach) bool { return b.known })
	if len(fresh) == 0 {
		return nil
	}
	if own := slices.DeleteFunc(slices.Clone(fresh), (*breach).inLibrary); len(own) > 0 {
		fresh = own
	}
	return fresh[max(slices.IndexFunc(fresh, func(b *breach) bool { return b.ownTest && t.owner(b) == b.rule }), 0)]
}

// rateOf returns how often a breach has occurred in the runs of its scenario.
func (t *Table) rateOf(b *breach) retest.Rate {
	return retest.Rate{Failed: b.runs, Runs: t.runsOf[b.example.File]}
}

// breachText lists an example of each new failure that is reported under a name, with the command that replays it.
func (t *Table) breachText(s Streams, m *mutantFlag, name string) string {
	var text strings.Builder
	for _, b := range t.breachesOf(name) {
		if !b.known {
			text.WriteString(failureText(s, m, b.example))
		}
	}
	return text.String()
}
