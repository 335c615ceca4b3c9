package testrun

import (
	"cmp"
	"fmt"
	"slices"
	"testing"

	"raftsim/internal/campaign/assess"
	"raftsim/internal/campaign/triage"
	"raftsim/scenarios"
)

// Digest collects the failures of many tests of one Raft. One bug fails most scenarios, so each kind of failure is
// reported in full only once, and [Digest.Summary] says where to start. The zero value is empty.
type Digest struct {
	// kinds is in order of appearance.
	kinds []*failureKind
	tests map[string]bool
}

const enoughTests = 10

// failureKind holds the failures with one check and code.
type failureKind struct {
	check, code string
	// test is the first test that had such a failure, and text describes that failure with its commands.
	test, text string
	namesBug   bool
}

// add records a failure of a test. It returns the earlier test that had the same kind of failure, or "".
// explain repeats the run, so it is called only for a new kind whose code names no rule.
func (d *Digest) add(
	test string, r *scenarios.Result, commands string, explain func() scenarios.Explanation,
) (earlier string) {
	if d.tests == nil {
		d.tests = map[string]bool{}
	}
	d.tests[test] = true
	same := func(k *failureKind) bool { return k.check == r.Property && k.code == r.Code }
	if i := slices.IndexFunc(d.kinds, same); i >= 0 {
		return d.kinds[i].test
	}
	k := &failureKind{check: r.Property, code: r.Code, test: test, text: describe(r), namesBug: true}
	if brokenRule(r) == "" && r.Stack == "" {
		x := explain()
		k.namesBug = x.Rule != ""
		if k.namesBug {
			k.text += "\n  cause: " + x.Summary + "\n  broken rule: " + x.Rule
		}
	}
	k.text += "\n" + commands
	d.kinds = append(d.kinds, k)
	return ""
}

// Empty reports whether no test has failed.
func (d *Digest) Empty() bool { return len(d.kinds) == 0 }

// Enough reports whether so many tests have failed that more would add nothing. A broken Raft can also make a scenario
// very slow.
func (d *Digest) Enough() bool { return len(d.tests) >= enoughTests && !testing.Verbose() }

// Summary describes the failure to look into first, or returns "" if there is none. That is the earliest one that names
// a broken rule or a line of code. A missed count or deadline is usually a consequence.
func (d *Digest) Summary() string {
	if d.Empty() {
		return ""
	}
	rank := func(k *failureKind) int {
		if k.namesBug && k.check != scenarios.ExpectedViolation {
			return -1
		}
		return triage.Remoteness(k.check)
	}
	first := slices.MinFunc(d.kinds, func(a, b *failureKind) int { return cmp.Compare(rank(a), rank(b)) })
	tests := "1 test"
	if len(d.tests) > 1 {
		tests = fmt.Sprintf("%d tests", len(d.tests))
	}
	return fmt.Sprintf("Raft failed %s. Start with %s:\n  %s\n", tests, first.test, first.text)
}

// describe returns a failure's line, followed by the rule that it breaks if that is known.
func describe(r *scenarios.Result) string {
	if rule := brokenRule(r); rule != "" {
		return r.Line() + "\n  broken rule: " + rule
	}
	return r.Line()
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
