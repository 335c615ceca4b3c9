package assess

import (
	"cmp"
	"slices"

	"raftsim/internal/campaign/triage"
	"raftsim/internal/failure"
	"raftsim/internal/model/library"
	"raftsim/internal/model/rule"
	"raftsim/internal/model/script"
	"raftsim/raft/raftdef"
	"raftsim/scenarios"
)

// This file decides under which line a failure is reported. One bug shows in many scenarios, and some failures fit
// several rules, so the tests of the rules decide: a failure belongs to the rule whose own test has produced it.

// Finding is a [triage.Finding] of one scenario, with its example runs.
type Finding struct {
	triage.Finding
	File scenarios.File
	// Known is the entry that accepts the failure, or nil.
	Known *triage.Entry
	// Example is the first run with the failure, and Shortest the run with the fewest events.
	Example, Shortest *scenarios.Result
	// Samples holds a few runs, the shortest first.
	Samples []*scenarios.Result
	// rule is the rule that the run alone points to, or "". ownTest is set if the scenario tests that rule.
	rule    string
	ownTest bool
	// basic is set if the failure points to no rule, and has occurred in the test of a basic one without snapshots.
	basic bool
}

const maxSamples = 5

func (f *Finding) absorb(other *Finding) {
	if other.Events < f.Events {
		f.File, f.Shortest = other.File, other.Shortest
	}
	f.Absorb(&other.Finding)
	f.Samples = slices.Concat(f.Samples, other.Samples)
	slices.SortStableFunc(f.Samples, func(a, b *scenarios.Result) int { return cmp.Compare(a.Events, b.Events) })
	f.Samples = f.Samples[:min(len(f.Samples), maxSamples)]
}

// Findings returns all findings in the order of their first runs.
func (a *Assessment) Findings() []*Finding { return a.findings }

// Causes merges the findings of different scenarios that have one cause. The File of each is that of its Shortest run.
// The subject's own failures come before a library's, safety before a scenario's expectations, and then the rarest.
func (a *Assessment) Causes() (merged []*Finding) {
	for _, f := range a.findings {
		if i := slices.IndexFunc(merged, func(m *Finding) bool { return m.Same(&f.Finding) }); i >= 0 {
			merged[i].absorb(f)
		} else {
			merged = append(merged, new(*f))
		}
	}
	slices.SortStableFunc(merged, func(x, y *Finding) int { return x.Compare(&y.Finding) })
	return merged
}

func (f *Finding) compare(other *Finding) int { return triage.CompareCauses(&f.Cause, &other.Cause) }

// violations returns the findings that count for a rule or a check.
func (a *Assessment) violations() []*Finding {
	return slices.DeleteFunc(slices.Clone(a.findings), func(f *Finding) bool {
		return f.Cause.Check == "" || f.Cause.Verdict != scenarios.Violation
	})
}

// addFindings records the failures of a run.
func (a *Assessment) addFindings(r *scenarios.Result) {
	for _, one := range triage.Failures(r) {
		symptom := triage.SymptomOf(&one)
		f := &Finding{File: a.FileOf(r), Known: a.known.Match(symptom), Example: &one, Shortest: &one}
		f.Finding = triage.NewFinding(symptom.Cause(), a.known.Number(f.Known), one.Events, one.Losses, one.LostFiles)
		f.Samples, f.EffectOf = []*scenarios.Result{&one}, one.Fields.EffectOf
		if broken, tested := BrokenRule(&one), testedRule(&one); broken != nil {
			f.rule, f.ownTest = broken.Name, tested != nil && tested.Name == broken.Name
		} else if tested != nil {
			f.basic = !tested.Later && tested.Needs&rule.Compaction == 0
		}
		i := slices.IndexFunc(a.findings, func(other *Finding) bool {
			return other.Example.File == one.File && other.Same(&f.Finding) && other.rule == f.rule &&
				other.hasLibraryMechanism() == f.hasLibraryMechanism()
		})
		if i < 0 {
			a.findings = append(a.findings, f)
		} else {
			a.findings[i].absorb(f)
		}
	}
}

// countBreaches counts all violations for their rules again, because a run's failure can move earlier ones.
func (a *Assessment) countBreaches(r *scenarios.Result) {
	if r.Verdict == scenarios.Pass || !slices.ContainsFunc(a.Rows, (*Row).IsRule) {
		return
	}
	owned := map[string][]*Finding{}
	for _, f := range a.violations() {
		name := a.owner(f)
		owned[name] = append(owned[name], f)
	}
	for _, row := range a.Rules() {
		row.breaches, row.knownBreaches = countFindings(owned[row.Case.Name])
	}
}

// owner returns the name of the rule under which a finding is reported, or else the name of its check.
func (a *Assessment) owner(f *Finding) string {
	var claims []string
	// A failure that needs no snapshot or membership change says nothing about the later rules, which test those.
	basic := slices.ContainsFunc(a.findings, func(other *Finding) bool { return other.basic && other.Cause == f.Cause })
	ownTest := func(f *Finding) bool {
		return f.ownTest && (!basic || !rule.Named(f.rule).Later || aboutDurability(f.rule))
	}
	needsLoss, durability := false, ""
	for _, other := range a.findings {
		same := other.label() == f.label() && (other.Known == nil) == (f.Known == nil)
		if same && ownTest(other) && (f.rule == "" || rule.SharesStatement(f.rule, other.rule)) {
			claims = append(claims, other.rule)
		}
		if other.ownTest && rule.Named(other.rule).Explains(other.Example.ID, f.Example.ID) {
			claims = append(claims, other.rule)
		}
		needsLoss = needsLoss || same && other.NeedsLoss()
		if other.NeedsLoss() && other.rule != "" && aboutDurability(other.rule) {
			durability = cmp.Or(durability, other.rule)
		}
	}
	switch {
	case needsLoss && durability != "" && (f.rule == "" && len(claims) == 0 || f.rule != "" && !aboutDurability(f.rule)):
		return durability // a node that has lost its state breaks other rules too
	case ownTest(f):
		return f.rule
	case len(claims) > 0 && !slices.Contains(claims, f.rule):
		return claims[0]
	case f.ownTest:
		return f.Example.Property
	}
	return cmp.Or(f.rule, f.Example.Property)
}

func aboutDurability(name string) bool { return rule.Named(name).Area == rule.Durability }

// FindingsOf returns the findings that are reported under a name.
func (a *Assessment) FindingsOf(name string) []*Finding {
	return slices.DeleteFunc(a.violations(), func(f *Finding) bool { return a.owner(f) != name })
}

// countFindings counts the new and the known failures.
func countFindings(findings []*Finding) (fresh, known codeCounts) {
	for _, f := range findings {
		if f.Known != nil {
			known.add(f.label(), f.Runs)
		} else {
			fresh.add(f.label(), f.Runs)
		}
	}
	return fresh, known
}

// label names the failure in a line.
func (f *Finding) label() string {
	if f.inLibrary() {
		return f.Example.ID + " (library bug)"
	}
	return f.Example.ID
}

func (f *Finding) inLibrary() bool { return f.Example.Fields.LibraryBug != "" }

func (f *Finding) hasLibraryMechanism() bool { return library.HasMechanism(&f.Example.Fields) }

// libraryFailures counts a scenario's failures that are or resemble a known bug of the subject's library.
func (a *Assessment) libraryFailures(path string) (count uint64) {
	for _, f := range a.findings {
		if f.Example.File == path && f.hasLibraryMechanism() {
			count += f.Runs
		}
	}
	return count
}

// OtherLines returns a line for each new failure that no rule with a row accounts for, such as a panic. Without
// rules, only the failures of audits need one, because the line of their case does not show them.
func (a *Assessment) OtherLines() (lines []Line) {
	rules := a.Rules()
	for _, f := range a.violations() {
		name := a.owner(f)
		listed := slices.ContainsFunc(rules, func(r *Row) bool { return r.Case.Name == name }) ||
			slices.ContainsFunc(lines, func(l Line) bool { return l.Name == name })
		if f.Known != nil || listed || len(rules) == 0 && !(a.OnlyCases() && InAudit(f.Example)) {
			continue
		}
		fresh, _ := countFindings(a.FindingsOf(name))
		l := Line{Name: name, Title: name, Outcome: Failed, Text: fresh.describe(countRuns)}
		if r := rule.Named(name); r != nil {
			l.Title = r.Title
		}
		lines = append(lines, l)
	}
	return lines
}

// InAudit reports whether a violation occurred in the audit, after the scenario itself had passed.
func InAudit(r *scenarios.Result) bool {
	return r.AuditAt > 0 && r.At > r.AuditAt && (r.Verdict == scenarios.Violation || r.Verdict == KnownFailure)
}

// Leading returns the new failure to look into first, or nil. It prefers the subject's own to a library's,
// safety to a scenario's expectations, the most frequent bug, and then one from the test of its own rule.
func (a *Assessment) Leading() *Finding {
	bugs := a.combined()
	fresh := slices.DeleteFunc(a.violations(), func(f *Finding) bool {
		return !slices.ContainsFunc(bugs, func(b triage.Bug) bool {
			return b.Compare(&bugs[0]) == 0 && slices.ContainsFunc(b.Causes(), f.Same)
		})
	})
	if len(fresh) == 0 {
		return nil
	}
	best := slices.MinFunc(fresh, (*Finding).compare)
	fresh = slices.DeleteFunc(fresh, func(f *Finding) bool { return f.compare(best) > 0 })
	return fresh[max(slices.IndexFunc(fresh, func(f *Finding) bool { return f.ownTest && a.owner(f) == f.rule }), 0)]
}

// testedRule returns the rule that a result's scenario tests, or nil.
func testedRule(r *scenarios.Result) *rule.Rule {
	if len(r.Rules) == 0 {
		return nil
	}
	return rule.Named(r.Rules[len(r.Rules)-1].Rule)
}

// BrokenRule returns the rule that a run's failure breaks, or nil.
func BrokenRule(r *scenarios.Result) *rule.Rule {
	if r.Property == "" || r.Verdict != scenarios.Violation && r.Verdict != KnownFailure {
		return nil
	}
	if r.Fields.Joiner != raftdef.None {
		return nil // the rules assume one cluster, and this node has led another
	}
	tested := testedRule(r)
	aboutReads := tested != nil && tested.WrongReads
	listed := tested != nil && slices.Contains(tested.Symptoms, r.Property+"/"+r.Code)
	if r.Property == script.Linearizability && r.WritesAccounted && !aboutReads && !listed {
		tested = nil // no write was lost, so the wrong read is not a symptom of that rule
	}
	hadSnapshot := r.SnapshotsSent > 0 || r.States.Has(script.StateSnapshotInstalled)
	if tested != nil && tested.AfterSnapshot && !hadSnapshot {
		tested = nil // the test did not get as far as a snapshot
	}
	return rule.BrokenBy(r.Property, r.Code, &r.Fields, tested)
}

// RunsOf returns the number of runs of the scenario that has had a finding.
func (a *Assessment) RunsOf(f *Finding) uint64 { return a.runsOf[f.Example.File] }

// Statement states the correct behavior that a run's failure contradicts, or returns "".
func Statement(r *scenarios.Result) string {
	if r.Fields.Storage.Class == failure.KeptConflict {
		return failure.RuleDiscardLog
	}
	// The failure's fields may point to another rule than its code does, whose statement would then mislead.
	if broken := BrokenRule(r); broken != nil && len(broken.Statements) > 0 {
		if usual := rule.Broken(r.Property, r.Code, broken); usual != nil && usual.Name != broken.Name {
			return broken.Statements[0]
		}
	}
	if kind := failure.Lookup(r.Property, r.Code); kind != nil && r.Verdict == scenarios.Violation {
		return kind.Rule
	}
	return ""
}
