package testrun

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"

	"raftsim/internal/campaign/assess"
	"raftsim/internal/campaign/triage"
	"raftsim/internal/util/phrase"
	"raftsim/scenarios"
)

// Digest collects the failures of many tests of one Raft. One bug fails most scenarios, so each kind of failure is
// reported in full only once, and [Digest.Summary] says where to start. The zero value is empty.
type Digest struct {
	// kinds is in order of appearance.
	kinds []*failureKind
	tests map[string]bool
	// laterRuns counts the runs since the first failed test, and skipped the tests that were left out.
	laterRuns uint64
	skipped   int
	// budgets lists the tests with a changed budget. They are no failures of the Raft, and skip no other test.
	budgets []string
	// Totals sums up a variant's counters over all tests.
	Totals triage.Account
}

// If the first failure names no bug, the search for one that does ends after this many failed tests or further runs.
const (
	enoughTests = 3
	enoughRuns  = 1000
)

// failureKind holds the failures with one check and code, or with one broken rule.
type failureKind struct {
	check, code, rule string
	// test is the first test that had such a failure, and replay has the lines with its commands.
	test, replay string
	// cause has the lines that name the bug, if only the explanation does.
	cause    string
	namesBug bool
}

// add records a failure of a test. It returns its kind, and whether that has occurred before.
// explain repeats the run, so it is called only for a new kind whose code names no rule.
func (d *Digest) add(
	test string, r *scenarios.Result, replay string, explain func() scenarios.Explanation,
) (k *failureKind, repeated bool) {
	if d.tests == nil {
		d.tests = map[string]bool{}
	}
	d.tests[test] = true
	rule := brokenRule(r)
	same := func(k *failureKind) bool {
		return k.check == r.Property && k.code == r.Code || rule != "" && k.rule == rule
	}
	if i := slices.IndexFunc(d.kinds, same); i >= 0 {
		return d.kinds[i], true
	}
	k = &failureKind{check: r.Property, code: r.Code, rule: rule, test: test, replay: replay, namesBug: true}
	if rule == "" && r.Stack == "" {
		x := explain()
		k.namesBug = x.Rule != ""
		if k.namesBug {
			k.cause = "cause: " + x.Summary + "\n  broken rule: " + x.Rule + "\n"
		}
	}
	k.namesBug = k.namesBug && k.check != scenarios.ExpectedViolation
	d.kinds = append(d.kinds, k)
	return k, false
}

// namedBugIn reports whether a test has named a bug. Its other failures are probably symptoms of the same one.
func (d *Digest) namedBugIn(test string) bool {
	return slices.ContainsFunc(d.kinds, func(k *failureKind) bool { return k.namesBug && k.test == test })
}

// count records the runs of a test, before its failures are added.
func (d *Digest) count(runs uint64, counters map[string]uint64) {
	if d != nil {
		d.Totals.Merge(&triage.Account{Counters: counters})
	}
	if !d.Empty() {
		d.laterRuns += runs
	}
}

// Empty reports whether no test has failed. d may be nil.
func (d *Digest) Empty() bool { return d == nil || len(d.kinds) == 0 }

// Enough reports whether the remaining built-in tests should be skipped. go test prints nothing until they have ended,
// and a broken Raft can make them very slow. d may be nil.
func (d *Digest) Enough() bool { return !d.Empty() && d.settled() && !testing.Verbose() }

func (d *Digest) settled() bool {
	return len(d.tests) >= enoughTests || d.laterRuns >= enoughRuns ||
		slices.ContainsFunc(d.kinds, func(k *failureKind) bool { return k.namesBug })
}

// Skipped returns a line that says how to run the tests that were skipped, or "" if there are none. d may be nil.
func (d *Digest) Skipped() string {
	if d == nil || d.skipped == 0 {
		return ""
	}
	return fmt.Sprintf("The remaining built-in tests (%d) were skipped; -v runs them all.\n", d.skipped)
}

// Summary names the failure to look into first, or returns "" if there is none. That is the earliest one that names
// a broken rule or a line of code. A missed count or deadline is usually a consequence.
func (d *Digest) Summary() string {
	if d.Empty() {
		return ""
	}
	first := d.first()
	tests := "1 test"
	if len(d.tests) > 1 {
		tests = fmt.Sprintf("%d tests", len(d.tests))
	}
	return fmt.Sprintf("Raft failed %s. Start with %s in %s:\n%s\n",
		tests, cmp.Or(fullCode(first.check, first.code), "the error"), first.test, first.replay)
}

// ChangedBudgets names the tests whose budgets have changed, or returns "" if there are none.
func (d *Digest) ChangedBudgets() string {
	if len(d.budgets) == 0 {
		return ""
	}
	return fmt.Sprintf("Raft's behavior has changed in %s. This alone shows no bug; each test says how to accept it.\n",
		phrase.First(d.budgets, enoughTests))
}

// first returns the failure to look into first. The digest must not be empty.
func (d *Digest) first() *failureKind {
	rank := func(k *failureKind) int {
		if k.namesBug {
			return -1
		}
		return triage.Remoteness(k.check)
	}
	return slices.MinFunc(d.kinds, func(a, b *failureKind) int { return cmp.Compare(rank(a), rank(b)) })
}

func fullCode(check, code string) string { return strings.TrimSuffix(check+"/"+code, "/") }

// describe returns a failure's line with its code, followed by the rule that it breaks if that is known.
func describe(r *scenarios.Result) string {
	line := r.Line()
	if r.Fields.File == "" { // or else the line has the code
		line = fullCode(r.Property, r.Code) + strings.TrimPrefix(line, r.Property)
	}
	if rule := brokenRule(r); rule != "" {
		line += "\n  broken rule: " + rule
	}
	if r.Variant != "" {
		line += "\n  variant: " + r.Variant
	}
	if r.Fields.ByDesign != "" {
		line += "\n  " + r.Fields.ByDesign
	}
	return line
}

// brokenRule states the rule of Raft that a failure breaks, or returns "".
func brokenRule(r *scenarios.Result) string {
	statement, broken := assess.Statement(r), assess.BrokenRule(r)
	if broken == nil {
		return statement
	}
	title := fmt.Sprintf("%s (%s)", broken.Title, broken.Section)
	if statement == "" {
		return title
	}
	return title + ": " + statement
}
